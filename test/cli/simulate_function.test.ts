/** `simulate` of `sealstone/testnet`. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { findRuntime } from "../../command/runtimes.ts";
import { ScenarioFailure, simulate } from "../../scripts/entries/testnet.ts";
import { offendersOf, writeGuide } from "../support/attack_guide.ts";
import { useOwnRegistry } from "../testnet/own_registry.ts";

t.setTimeout(300_000);
useOwnRegistry(t);

const run = (executable, args) => promisify(execFile)(executable, args, { cwd: PROJECT_ROOT });
const SHORT = { version: 1, phases: { faultsMs: "1s" } };

t.test("SIM15: the function has the verdict and the trace of the command, on Node and on Deno", async (t) => {
  const { two } = writeGuide(t);
  const { verdict, text } = await simulate({ scenario: two, seeds: 2 });
  t.same(offendersOf(verdict), [2, 3]);
  const args = ["scripts/simulate.ts", "--scenario", two, "--seeds", "2", "--json"];
  const [node, deno] = [findRuntime("node"), findRuntime("deno")];
  for (const command of [node && [node.executable, args], deno && [deno.executable, ["run", "--allow-all", ...args]]].filter(Boolean)) {
    const summary = JSON.parse((await run(...command)).stdout.trim().split("\n").at(-1));
    t.same(summary.verdict, JSON.parse(JSON.stringify(verdict)));
    t.match(text, `trace ${summary.traceHash}`);
  }
});

t.test("SIM15: it rejects unless the verdict is held", async (t) => {
  const idle = { ...SHORT, byzantine: [{ validator: 3, strategy: "bidCensoring" }] };
  const inconclusive = await simulate({ scenario: idle }).catch((error) => error);
  t.type(inconclusive, ScenarioFailure);
  t.match(inconclusive, { run: { verdict: { outcome: "inconclusive" } }, message: /replay: the same call of simulate, with seed: 1/ });
  t.equal((await simulate({ scenario: idle, allowInconclusive: true })).verdict.outcome, "inconclusive");
  const byzantine = [2, 3].map((validator) => ({ validator, strategy: "silentLeader" }));
  const violated = await simulate({ scenario: { ...SHORT, byzantine, expect: "break" } }).catch((error) => error);
  t.match(violated, { run: { verdict: { outcome: "violated" } }, message: /no checker saw two different final blocks/ });
  t.equal(process.exitCode ?? 0, 0);
});

t.test("SIM15: mistakes in its options, and an abort between two seeds", async (t) => {
  for (const [options, message] of [
    [{ sedes: 2 }, /simulate has no option "sedes"/],
    [{ seed: 1, seeds: 2 }, /^seed, seeds and story exclude each other; give one of them$/],
    [{ shrink: "yes" }, /shrink must be true or false/],
    [{ scenario: { version: 2 } }, /the object is no scenario/],
    [{ scenario: { ...SHORT, faults: [{ type: "custom", name: "mine" }] } }, /custom needs runScenario/],
    ["halves", /simulate takes options/],
  ])
    await t.rejects(simulate(options), { code: "usage", message });
  const ending = new AbortController();
  const onProgress = () => setImmediate(() => ending.abort(new Error("enough")));
  await t.rejects(simulate({ scenario: SHORT, seeds: 10_000, cores: 1, signal: ending.signal, onProgress }), /enough/);
});
