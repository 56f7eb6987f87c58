/** The scripted scenarios of fast finality, on the simulated cluster. */

import t from "tap";
import { gapsOf } from "../../chaos/verdict/verdict.ts";
import { FAST_CATALOG } from "../../simulator/fast_finality/catalog.ts";
import { playFastScenario } from "../../simulator/fast_finality/scenario.ts";
import { modules } from "../support/simulator.ts";

t.test("FF1, FF3, FF4, FF5, FF6, FF7, FF8, FF10, FF13: each situation arises, and ends as the rules say", async (t) => {
  for (const { name, about, run } of FAST_CATALOG) {
    const result = await run(modules);
    t.same([result.violation?.detail, gapsOf(result)], [undefined, []], `${name}: ${about}`);
  }
});

t.test("playFastScenario: a script that never begins fails, and so does one whose expectation is false", async (t) => {
  const scenario = { name: "sample", options: { phases: { faultsMs: 500 } }, play: () => () => ({ this: true, that: false }) };
  const detailOf = (begins) => playFastScenario({ ...scenario, beginsAt: () => begins }, modules).violation?.detail;
  t.match(detailOf(false), /at which the script can begin/);
  t.equal(detailOf(true), "Expected, but not true: that.");
});
