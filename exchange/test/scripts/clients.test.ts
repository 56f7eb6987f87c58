/** `simulate --clients` as its users meet it. The gate runs further seeds as checks. */

import process from "node:process";
import t from "tap";
import { findPeer } from "../../../command/peers.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { runProcess } from "../../../scripts/gate/processes.ts";
import { parseSimulateOptions } from "../../../simulator/options.ts";
import { FRONT_ENDS, planOf } from "../../scripts/clients/plan.ts";

const ON_NODE = { skip: OWN_RUNTIME !== "node" && "it needs Node", timeout: 280_000 };

t.setTimeout(600_000);

async function simulate(words: string, more = {}) {
  const args = scriptArgs(OWN_RUNTIME, "scripts/simulate.ts", ["--clients", "--json", ...words.split(" ")]);
  const env = { ...GATE_ENVIRONMENT, ...more };
  const ended = await runProcess({ command: process.execPath, args, cwd: PROJECT_ROOT, env, deadlineMs: 280_000 });
  return { ...ended, events: ended.stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line))) };
}

t.test("CT2: 200 seeds draw every front end, fault and route, on both versions and both sizes of chain", async (t) => {
  const plans = Array.from({ length: 200 }, (_, seed) => planOf(seed));
  const counts = { frontEnds: FRONT_ENDS.length, faults: 16, route: 4, marginVersion: 2, validators: 2, isSpot: 2 };
  for (const [key, count] of Object.entries(counts)) t.equal(new Set(plans.flatMap((plan) => plan[key])).size, count, key);
});

t.test("--clients: options of clusters and a seed that is too high are refused", async (t) => {
  t.throws(() => parseSimulateOptions(["--clients", "--shrink"]), /does not go with --shrink/);
  t.throws(() => parseSimulateOptions(["--clients", "--seed", "1000001"]), /up to 1000000/);
});

t.test("CT1: a seed has the same trace alone and after others", ON_NODE, async (t) => {
  const [sweep, alone] = [await simulate("--seeds 3..4"), await simulate("--seed 4")];
  t.equal(sweep.exitCode, 0, sweep.stderr);
  t.match(alone.events, [{ type: "run", outcome: "held", traceHash: /^\w{16}$/ }, { type: "summary" }]);
  t.same(sweep.events[1], alone.events[0]);
});

t.test("CT1: a run does not see the memory and processor time of its process", ON_NODE, async (t) => {
  const script = `
    (await import("./exchange/scripts/clients/runtime/install.ts")).installRuntime();
    const usage = () => console.log(JSON.stringify([process.cpuUsage(), process.memoryUsage.rss()]));
    usage();
    globalThis.kept = Buffer.alloc(2 ** 26, 1);
    usage();`;
  const args = ["--input-type=module", "--eval", script];
  const { stdout, exitCode } = await runProcess({ command: process.execPath, args, cwd: PROJECT_ROOT, env: {}, deadlineMs: 60_000 });
  const [before, after] = stdout.split("\n");
  t.same([exitCode, after], [0, before]);
});

t.test("CT4: a false refusal ends with exit code 129, the order's history and the replay command", ON_NODE, async (t) => {
  const planting = { SEALSTONE_MUTANT: "busy-gateway-means-never", NODE_OPTIONS: "--import ./simulator/mutants/preload.ts" };
  const { exitCode, stderr } = await simulate("--seeds 3..43", planting);
  t.equal(exitCode, 129);
  t.match(
    stderr,
    /refusedNeverHappens: \w+ order (\d+):.*order \1: calls place.*order \1: the chain places.*replay: .* --clients --seed \d/s,
  );
});

/** Whether a child process finds it without the gate's NODE_PATH. */
const hasOwnCcxt = findPeer("ccxt")?.includes("sealstone-peers") === false;

t.test("VD2: without ccxt, its seed is unchecked", { ...ON_NODE, ...(hasOwnCcxt && { skip: "ccxt is installed" }) }, async (t) => {
  const { exitCode, stderr } = await simulate("--seed 8", { NODE_PATH: "" });
  t.equal(exitCode, 125);
  t.match(stderr, 'ccxt: ccxt is not installed; run "sealstone install ccxt"');
});
