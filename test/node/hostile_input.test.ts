/** A validator as a process, under limits of 1,024 open files and 256 MB of heap, meets hostile bytes on every listener, too many connections, and signals. It is
 *  one of two validators, so no block becomes final without it and its link. The tests share the process and run in order.
 *  Other seeds and larger counts: `test/support/send_hostile.ts`. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/paths.ts";
import { IGNORED_SIGNALS } from "../../command/signals.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import { ask } from "../../testnet/control/wire.ts";
import { writeNetworkFiles } from "../../testnet/network/network_files.ts";
import { TESTNET_PARAMETERS, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { open } from "../support/hostile/delivery.ts";
import { sendHostile } from "../support/hostile/listeners.ts";

t.setTimeout(280_000);

const AMOUNT = { seed: 1, count: 240 };
const HEAP_FLAG = "--max-old-space-size=256";
const RESIDENT_BYTES_MAX = 768 * 2 ** 20;
const WAIT_MS_MAX = 60_000;

async function until(what: string, isTrue: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + WAIT_MS_MAX; !(await isTrue()); await sleep(50))
    if (performance.now() > endMs) throw new Error(`waited in vain: ${what}`);
}

/** Resolves with the first line of its output. */
async function start<Line>(script: string, args: readonly string[]) {
  const runtime = OWN_RUNTIME === "deno" ? ["run", "-A", `--v8-flags=${HEAP_FLAG}`] : [HEAP_FLAG];
  const command = ["-c", 'ulimit -n 1024 && exec "$@"', "sh", process.execPath, ...runtime, join(PROJECT_ROOT, script), ...args];
  const child = spawn("sh", command, { env: { ...process.env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE } });
  const seen = { output: "", log: "", hasEnded: false };
  child.stdout.on("data", (data) => (seen.output += String(data)));
  child.stderr.on("data", (data) => (seen.log += String(data)));
  const ended = once(child, "close").finally(() => (seen.hasEnded = true));
  process.once("exit", () => child.kill("SIGKILL"));
  stops.push(() => Promise.all([child.kill("SIGKILL"), ended]));
  await until(`${script} serves`, () => seen.output.includes("\n") || seen.hasEnded);
  if (seen.hasEnded) throw new Error(seen.log);
  const signal = (name: NodeJS.Signals): void => void (child.pid !== undefined && process.kill(child.pid, name));
  return { seen, ended, signal, line: JSON.parse(seen.output.split("\n")[0] ?? "") as Line };
}

const stops: (() => Promise<unknown>)[] = [];
const directory = await mkdtemp(join(tmpdir(), "sealstone-hostile-"));
t.teardown(async () => {
  await Promise.all(stops.map((stop) => stop()));
  await rm(directory, { recursive: true, force: true });
});

const { validators } = await writeNetworkFiles({
  directory,
  validators: 2,
  builders: 0,
  takesBids: false,
  application: "ledger",
  accounts: 1,
  parameters: { ...TESTNET_PARAMETERS, heartbeatMs: 300 },
  bls: (await loadBlsBackend()).suite,
  sealing: await loadSealingBackend(),
});
const [configFile = "", otherFile = ""] = validators.map(({ configPath }) => configPath);
const config = JSON.parse(readFileSync(configFile, "utf8")) as { readonly listen: readonly string[] };
writeFileSync(configFile, JSON.stringify({ ...config, listen: [...config.listen, "/ip4/127.0.0.1/tcp/0/ws"] }));
const startValidator = (file: string) => start<{ rpc: string; addresses: string[] }>("scripts/validator.ts", ["--config", file]);
const [validator, other] = await Promise.all([startValidator(configFile), startValidator(otherFile)]);
const portIn = (pattern: RegExp): number => Number(pattern.exec(validator.line.addresses.join())?.[1]);
const ports = { rpc: Number(new URL(validator.line.rpc).port), tcp: portIn(/tcp\/(\d+)\/p2p/), ws: portIn(/tcp\/(\d+)\/ws/) };

async function get(port: number, path: string): Promise<{ readonly status: number; readonly json: Record<string, unknown> }> {
  if (validator.seen.hasEnded) throw new Error(`the validator has ended: ${validator.seen.log.slice(-3_000)}`);
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    headers: { connection: "close" },
    signal: AbortSignal.timeout(WAIT_MS_MAX),
  });
  return { status: response.status, json: (await response.json()) as Record<string, unknown> };
}

async function untilMoreIsFinal(): Promise<void> {
  const height = async (): Promise<number> => Number((await get(ports.rpc, "/v1/status")).json.finalHeight);
  const before = await height();
  await until("three more blocks are final", async () => (await height()) >= before + 3);
}

const faultsIn = (log: string): string[] => log.split("\n").filter((line) => /"level":("error"|"fatal"|50|60)|^[^{]/.test(line));

t.test(
  `Z1: hostile requests and frames of seed ${AMOUNT.seed} on every listener, all go on answering and blocks become final`,
  async (t) => {
    const control = join(directory, "control");
    const fronts = await start<{ gateway: number; dashboard: number; token: string }>("test/support/hostile/fronts.ts", [
      `${ports.rpc}`,
      control,
    ]);
    await untilMoreIsFinal();
    const { counts, release } = await sendHostile({ ...ports, ...fronts.line, control }, AMOUNT);
    t.teardown(release);
    t.comment(JSON.stringify(counts));
    await untilMoreIsFinal();
    t.notOk(fronts.seen.hasEnded, fronts.seen.log.slice(-2_000));
    const reached = {
      rpc: "HTTP 404",
      "event socket": "HTTP 101",
      tcp: "answered",
      ws: "HTTP 101",
      gateway: "HTTP 404",
      dashboard: "HTTP 404",
      "order link": "HTTP 101",
      "order link of the gateway": "HTTP 101",
      "order link of the dashboard": "HTTP 101",
      control: "close",
      "encrypted tcp": "full node",
      "encrypted ws": "full node",
    };
    for (const [name, what] of Object.entries(reached)) {
      t.ok(counts[name]?.[what], `${name}: some got as far as ${what}`);
      t.equal(counts[name]?.unreachable, undefined, `${name}: it listened all the time`);
    }
    const metrics = await (await fetch(`http://127.0.0.1:${ports.rpc}/metrics`)).text();
    t.match(metrics, /order_link_transactions_total\{outcome="refused"\} [1-9]/, "OL7: records of links reached the ingress");
    t.match(metrics, /order_link_ends_total\{reason="malformed"\} [1-9]/);
    t.strictSame(faultsIn(validator.seen.log), []);
    t.equal(counts.rpc?.["HTTP 500"], undefined);
    t.equal((await get(ports.rpc, "/ready")).status, 200);
    t.match(await get(fronts.line.gateway, "/v1/status"), { status: 200, json: { proven: { height: Number } } });
    t.match(await get(fronts.line.dashboard, "/nodes/0/v1/status"), { status: 200, json: { validator: 0 } });
    t.equal(await ask({ path: control, token: fronts.line.token }, { type: "echo" }, WAIT_MS_MAX).then(JSON.stringify), '{"type":"echo"}');
    t.ok(Number((await get(ports.rpc, "/v1/status")).json.memoryBytes) < RESIDENT_BYTES_MAX);
  },
);

t.test("Z4: more connections than the process may open files, the start has warned, and it still answers and finalizes", async (t) => {
  t.match(validator.seen.log, /may open only 1024 files.*raise the limit to 3584/);
  const sockets: (Socket | undefined)[] = [];
  t.teardown(() => {
    for (const socket of sockets) socket?.destroy();
  });
  const follow = "GET /v1/events?types=receipt HTTP/1.1\r\nHost: localhost\r\n\r\n";
  for (const [port, text, count] of [
    [ports.rpc, follow, 1_100] as const,
    [ports.ws, "GET", 1_100] as const,
    [ports.tcp, "", 200] as const,
  ]) {
    for (let opened = 0; opened < count; opened += 50) {
      const group = await Promise.all(Array.from({ length: 50 }, () => open({ port })));
      for (const socket of group) if (socket?.destroyed === false) socket.resume().write(text);
      sockets.push(...group);
      // The listener's queue is empty again when the process has answered.
      await get(ports.rpc, "/health");
    }
  }
  t.match(await get(ports.rpc, "/v1/events"), { status: 503, json: { error: { code: "busy", message: /^128 programs follow/ } } });
  await untilMoreIsFinal();
  t.strictSame(faultsIn(validator.seen.log), []);
});

t.test("Z5: SIGUSR1 opens no debugger, SIGHUP and its like are logged and ignored", async (t) => {
  for (const signal of ["SIGUSR1", "SIGPIPE", ...IGNORED_SIGNALS] as const) validator.signal(signal);
  const isLogged = (signal: string): boolean => new RegExp(`"${signal}".*signal ignored`).test(validator.seen.log);
  await until("each is logged", () => validator.seen.hasEnded || ["SIGHUP", "SIGUSR2", ...IGNORED_SIGNALS].every(isLogged));
  await untilMoreIsFinal();
  t.notMatch(validator.seen.log, /debugger/i);
});

t.test("Z5, Z6: SIGQUIT stops the other validator in order, and the one that is left is not ready", async (t) => {
  other.signal("SIGQUIT");
  await other.ended;
  t.match(other.seen.log, /"SIGQUIT".*shutting down.*"stopped"/s);
  await until("it is not ready", async () => (await get(ports.rpc, "/ready")).status === 503);
});
