/** The gateway and the SDK in workerd, the runtime of Cloudflare Workers, without its Node compatibility. The nodes are stand-ins on loopback with real
 *  certificates, and workerd may reach nothing else. `.ci/run` installs it. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { buildSync } from "esbuild";
import { Hono } from "hono";
import t, { type Test } from "tap";
import type { Fetch } from "../../client/http.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { startRpcServer } from "../../node/rpc/http/server.ts";
import { growing } from "../node/rpc/growing_node.ts";
import { needs } from "../testnet/export/programs.ts";
import { createFakeNode, FEE_ASSET } from "./fake_node.ts";
import { chainId, FIRST, NOW_MS, PAYMENT, payer, showChain } from "./shown_chain.ts";
import type { WorkerSettings } from "./workerd_worker.ts";

const CONFIG = `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "main", worker = (modules = [(name = "worker.js", esModule = embed "worker.js")], compatibilityDate = "2025-09-01")),
    (name = "internet", network = (allow = ["127.0.0.1/32"])),
  ],
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "main")],
);`;

/** Resolves with its address. */
async function startWorkerd(t: Test, settings: WorkerSettings): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-workerd-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const contents = `import { createWorker } from "./workerd_worker.ts"; export default createWorker(${JSON.stringify(settings)});`;
  buildSync({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    format: "esm",
    conditions: ["workerd", "worker"],
    outfile: join(folder, "worker.js"),
  });
  writeFileSync(join(folder, "config.capnp"), CONFIG);
  // A process group of its own, since the `workerd` that npm links is a script that starts the real one.
  const child = spawn("workerd", ["serve", "config.capnp", "--control-fd", "1"], {
    cwd: folder,
    stdio: ["ignore", "pipe", "inherit"],
    detached: true,
  });
  const ended = once(child, "close");
  const stop = (): void => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-(child.pid as number), "SIGKILL");
  };
  process.once("exit", stop);
  t.teardown(async () => {
    stop();
    await ended;
  });
  for await (const line of createInterface({ input: child.stdout })) {
    child.stdout.resume();
    return `http://127.0.0.1:${(JSON.parse(line) as { readonly port: number }).port}`;
  }
  throw new Error("workerd ended before it listened");
}

t.test("CL12: in workerd the gateway proves and forwards, and the SDK reads, seals and follows", needs("workerd"), async (t) => {
  t.setTimeout(300_000);
  const traded = createFakeNode({ accounts: [payer.id] });
  const events = growing();
  events.grow(2);
  const submitted: Uint8Array[] = [];
  const eventsBy: string[] = [];
  let redirectsFollowed = 0;
  const pass = async (to: Fetch, request: Request): Promise<Response> => {
    const { method, signal } = request;
    const body = method === "POST" ? { body: new Uint8Array(await request.arrayBuffer()) } : {};
    if (request.url.includes("/guarded/") && body.body !== undefined) submitted.push(body.body);
    const headers = Object.fromEntries(request.headers);
    return to(request.url.replace(/\/(guarded|traded)\//, "/"), { method, headers, signal, redirect: "manual", ...body });
  };
  const app = new Hono()
    .all("/moved/*", (context) => context.redirect("/elsewhere", 307))
    .all("/elsewhere", (context) => context.json({ count: ++redirectsFollowed }))
    .all("/guarded/*", ({ req }) =>
      req.header("authorization") === `Basic ${btoa("alice:open-sesame")}`
        ? pass(showChain(), req.raw)
        : new Response(null, { status: 401 }),
    )
    .all("/traded/*", ({ req }) => pass(traded.fetch, req.raw))
    .use("/v1/events", ({ req }, next) => {
      eventsBy.push(req.header("upgrade") ?? "stream");
      return next();
    })
    .route("/", events.app);
  const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax: 100 });
  t.teardown(() => server.stop());
  const url = await startWorkerd(t, { origin: server.url, chainId, tradedChainId: chainIdOf(traded.genesis), nowMs: NOW_MS });
  const ask = async (path: string, init?: RequestInit): Promise<unknown> => (await fetch(`${url}/${path}`, init)).json();

  t.match(await ask(`v1/accounts/${payer.id}?asset=${FEE_ASSET}`), { proven: { available: "10000" } });
  t.match(await ask("v1/status"), { proven: { height: FIRST.height } });
  t.match(await ask(`v1/transactions/${PAYMENT.hash}`), { proven: { height: FIRST.height, index: 0 } });
  t.match(await ask("v1/transactions", { method: "POST", body: new Uint8Array(PAYMENT.bytes) }), { status: "accepted" });
  t.strictSame(submitted, [new Uint8Array(PAYMENT.bytes)]);
  t.match(await ask("sdk/head"), { ok: true, value: FIRST.height });
  t.match(await ask("sdk/moved"), { failure: { type: "malformed", message: /redirects/ } });
  t.equal(redirectsFollowed, 0);
  t.match(await ask("sdk/sealed"), { type: "executed", status: { lane: "sealed" } });
  t.match(
    [await ask("sdk/socket"), await ask("sdk/stream")],
    [
      { type: "block", height: 1 },
      { type: "block", height: 1 },
    ],
  );
  t.strictSame(eventsBy, ["websocket", "stream"]);
});
