/** `runScenario` on real validators, around a user's own HTTP service. The service encrypts its transactions. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import t from "tap";
import { createClient } from "../../../client/index.ts";
import { findRuntime } from "../../../command/runtimes.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { linearizable, runScenario, ScenarioFailure } from "../../../scripts/entries/testnet.ts";

t.setTimeout(900_000);

const SCENARIO = {
  version: 1,
  name: "counters",
  protocol: { deltaMsMin: 100, deltaMsMax: 1_000, heartbeatMs: 15_000 },
  workload: { perSecond: 2, mix: { transfer: 1 } },
  sealing: { perSecond: 1 },
  faults: [{ type: "partition", groups: [[0, 1, 2], [3]], at: "1s", for: "12s" }],
  phases: { faultsMs: "14s" },
};

/** A counter that is the balance of one account. `/INDEX/add` and `/INDEX/read` use that validator. `/INDEX/peek` has the planted bug: it
 *  reads without a transaction first, so it can be stale. */
async function startService({ urls, chainId, accounts, signal }): Promise<string> {
  const { suite: bls } = await loadBlsBackend();
  const nodes = urls.map((url, index) => createClient({ url, chainId, bls, account: accounts[index] }));
  const counter = accounts[9].id;
  const unitsAt = async (node): Promise<bigint> => (await node.balance({ account: counter, asset: 2, signal })).units;
  // This waits for the sealing key, which would use up the partition on a slow machine.
  await Promise.all(nodes.map((node) => node.pay({ to: counter, asset: 1, amount: 1n, sealed: true })));
  const first = await unitsAt(nodes[0]);
  // Unproven, since a proven read would wait for the heal if the partition began before the last addition was certified.
  const peekAt = async (node): Promise<bigint> =>
    (await node.read((rpc) => rpc.account({ account: counter, asset: 2 }, { nonces: 0, signal }))).available;
  async function respond([, index, action]): Promise<string> {
    if (action === "peek") return `${(await peekAt(nodes[index])) - first}`;
    await nodes[index].pay({ to: counter, asset: action === "add" ? 2 : 1, amount: 1n, sealed: true, signal });
    return action === "add" ? "0" : `${(await unitsAt(nodes[index])) - first}`;
  }
  const server = createServer((request, response) =>
    respond(request.url.split("/")).then(
      (text) => response.end(text),
      (error) => response.writeHead(503).end(error.message),
    ),
  );
  await once(server.listen({ port: 0, host: "127.0.0.1", signal }), "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

const counter = linearizable({
  init: () => 0,
  step: (state, { name }) => (name === "add" ? { state: state + 1, output: 0 } : { state, output: state }),
});
const without = (name: string) => (history) => counter(history.filter((call) => call.name !== name));

t.test("CF20, CF21, CF22: under one partition, a planted stale read fails its checker, and the correct read holds", async (t) => {
  const directory = t.testdir();
  process.env.SEALSTONE_KEPT = join(directory, "kept");
  const files = Object.fromEntries(["report", "junit", "history"].map((name) => [name, join(directory, name)]));
  const listeners = () => ["exit", "SIGINT", "SIGTERM"].map((name) => process.listenerCount(name));
  const before = listeners();
  let service: string;
  const clientOf = (validator: number, name: string) => async (context) => {
    while (context.isRunning()) {
      await context.call(name, undefined, async (signal) => {
        const response = await fetch(`${service}/${validator}/${name}`, { signal });
        if (!response.ok) throw new Error(await response.text());
        return response.json();
      });
    }
  };
  const failure = await runScenario({
    scenario: SCENARIO,
    setUp: async (cluster) => (service = await startService(cluster)),
    clients: [clientOf(0, "add"), clientOf(1, "add"), clientOf(2, "read"), clientOf(3, "read"), clientOf(3, "peek")],
    pauseMsMax: 400,
    checkers: { correct: without("peek"), planted: without("read") },
    ...files,
  }).catch((error) => error);
  if (!(failure instanceof ScenarioFailure)) throw failure;
  const { verdict, history, keptDirectory } = failure.run;
  t.comment(failure.message);
  const namesOf = (outcome: string) => verdict.checks.flatMap((check) => (check.outcome === outcome ? check.name : []));
  t.same(namesOf("violated"), ["history.planted"]);
  for (const name of ["history.correct", "clientCalls", "callsDuringFaults", "agreement", "outcomes", "conservation"])
    t.ok(namesOf("held").includes(name), name);
  t.match(failure.message, /^counters FAILED.*invariant history\.planted: No order of .*client 4, .*: peek\(\) → \d+/s);
  t.match(readFileSync(files.report, "utf8"), "The calls that violate history.planted");
  t.match(readFileSync(files.junit, "utf8"), /<failure type="safety" message="history\.planted: /);
  const edn = readFileSync(files.history, "utf8");
  t.equal(edn.split("\n").length, 2 * history.length + 1);
  t.equal(readFileSync(join(keptDirectory, "history.edn"), "utf8"), edn);
  t.same(listeners(), before);
});

const deno = findRuntime("deno");

t.test("CF22: inside Deno.test, a run passes and leaves nothing open", { skip: deno === undefined && "needs Deno" }, async (t) => {
  const entry = (path: string): string => JSON.stringify(new URL(`../../../${path}`, import.meta.url).href);
  const source = `import { createClient } from ${entry("client/index.ts")};
import { runScenario } from ${entry("scripts/entries/testnet.ts")};
async function client({ urls, chainId, account, accounts, call, isRunning }) {
  const own = createClient({ urls, chainId, account, orderLinks: false });
  while (isRunning()) await call("pay", 1n, async (signal) => (await own.pay({ to: accounts[1].id, amount: 1n, signal })).height);
}
const scenario = { version: 1, validators: 1, workload: { perSecond: 2, mix: { transfer: 1 } }, phases: { faultsMs: "1s" } };
Deno.test({ name: "pays", sanitizeOps: true, sanitizeResources: true }, async () => {
  console.log((await runScenario({ scenario, clients: [client] })).text);
});`;
  const file = join(t.testdir({ "own.js": source }), "own.js");
  const options = { cwd: fileURLToPath(new URL("../../../", import.meta.url)), env: { ...process.env, NO_COLOR: "1" } };
  const { stdout } = await promisify(execFile)(deno.executable, ["test", "--allow-all", "--no-check", file], options);
  t.match(stdout, /unnamed passed.*clientCalls \d+.*ok \| 1 passed/s);
});
