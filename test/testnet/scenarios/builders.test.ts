/** Builders of a scenario on real processes: what is started, what is refused, and a bid that nobody can take. */

import { join } from "node:path";
import t from "tap";
import { withChosen } from "../../../chaos/modules/choice.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import { DEFAULT_BUILDER } from "../../../chaos/scenario/defaults.ts";
import type { BuilderPlan, Fault, Scenario } from "../../../chaos/scenario/manifest.ts";
import { readScenarioFile } from "../../../chaos/scenario/read_file.ts";
import { planProcesses } from "../../../testnet/scenarios/plan.ts";
import { modules } from "../../support/simulator.ts";

const withBuilder = (change: Partial<BuilderPlan>, faults: readonly Fault[] = []): Scenario => ({
  ...scenario("builders", { validators: 4 }).build(),
  builders: [{ ...DEFAULT_BUILDER, ...change }],
  faults,
});
const at = (action: Fault["action"]): Fault => ({ when: { on: "time", atMs: 1 }, action });

t.test("planProcesses: a builder has the scenario's key and strategy, and can be killed", async (t) => {
  const result = planProcesses(withBuilder({ strategy: "unheldTails" }, [at({ type: "crash", validator: 4, unsynced: "kept" })]), modules);
  if (!result.ok) throw new Error(result.obstacles.join());
  t.match(result.plan.chaos.chain?.builders, [{ strategy: "plain", bidsUnheld: true }]);
  t.match(result.plan.faults, [{ process: 4, begin: [{ act: "kill", validator: 4 }] }]);
});

t.test("CF30: planProcesses: partitions and faults of a builder's links, with and without the kernel", async (t) => {
  const links = ["cut", "stall", "reset", "halfOpen", "freeze"].map((type) => at({ type, from: [4], to: [0] }));
  const given = withBuilder({}, [at({ type: "partition", groups: [[0, 1, 2, 3]] }), ...links]);
  for (const isKernel of [false, true]) t.match(planProcesses(given, modules, { isKernel }), { ok: true, plan: { faults: { length: 6 } } });
});

t.test("TN10: planProcesses: what builders cannot do, and faults that do not reach them", async (t) => {
  const refused: readonly (readonly [Scenario, RegExp])[] = [
    [withBuilder({ strategy: "twoFaced" }), /^builders\[0\]\.strategy: /],
    [withBuilder({ buildMs: [50, 60] }), /^builders\[0\]\.buildMs: /],
    [withBuilder({}, [at({ type: "diskFull", validator: 4 })]), /^faults\[0\]: on real processes diskFull /],
  ];
  for (const [given, message] of refused) {
    const result = planProcesses(given, modules);
    t.ok(!result.ok && result.obstacles.some((obstacle) => message.test(obstacle)), JSON.stringify(result));
  }
});

t.test("BF7: a builder's file is relative to its scenario, --builder takes the first place, and real processes get it", async (t) => {
  const directory = t.testdir({ "own.yaml": "version: 1\nbuilders: [{ strategy: twoFaced, bond: 5000 }, { file: mine.ts }]\n" });
  const read = readScenarioFile(join(directory, "own.yaml"));
  if (!read.ok) throw new Error(read.mistakes.join());
  const chosen = withChosen(read.scenario, { modules, chosen: [], builderFile: "/first.ts" });
  t.match(chosen.builders, [{ strategy: "plain", bond: 5_000, file: "/first.ts" }, { file: join(directory, "mine.ts") }]);
  const result = planProcesses(chosen, modules);
  t.same(result.ok && result.plan.chaos.chain?.builders.map(({ file }) => file), ["/first.ts", join(directory, "mine.ts")]);
});

t.test("BF7: a builder with a file has no Byzantine strategy", async (t) => {
  const directory = t.testdir({ "own.yaml": "version: 1\nbuilders: [{ strategy: twoFaced, file: mine.ts }]\n" });
  t.match(readScenarioFile(join(directory, "own.yaml")), { mistakes: [/^builders\[0\]: takes only one of file, fails/] });
});
