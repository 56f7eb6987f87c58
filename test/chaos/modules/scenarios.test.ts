/** The kernel under simulated clusters. The auditor compares every receipt, and the roots, with the kernel's model; these tests also make sure that
 *  each scenario reaches what it is for. */

import t from "tap";
import { createTally } from "../../../chaos/modules/tally.ts";
import { readScenario } from "../../../chaos/scenario/read.ts";
import { writeScenario } from "../../../chaos/scenario/write.ts";
import type { TraceEvent, TraceEventOf } from "../../../chaos/trace/events.ts";
import { missedFaults, readCorpusScenario, runScenario } from "../../support/simulator.ts";

t.setTimeout(300_000);

function run(name: string) {
  const tally = createTally();
  const events: TraceEvent[] = [];
  const result = runScenario(readCorpusScenario(name).scenario, { tally, observers: [(event) => void events.push(event)] });
  if (missedFaults(result).length > 0) throw new Error(missedFaults(result).join("\n"));
  const factsOf = <Type extends TraceEvent["type"]>(type: Type) => events.filter((event) => event.type === type) as TraceEventOf<Type>[];
  return { violation: result.violation, factsOf, ...tally.summary() };
}

const PLANS = "(plan submitted)";
const HEIGHTS = "(plan at its height)";

t.test("DM3, DM2, UP6: plans activate and then migrate a module under faults, with open, sealed and bundled operations", async (t) => {
  const { violation, results, thrown, factsOf } = run("modules_upgrade");
  t.equal(violation, undefined);
  t.same(results[HEIGHTS], { applied: 2 });
  const reached = {
    "(no plan yet)": ["unknownKind"],
    "(invalid operation)": ["malformedRun", "reservedFlag", "moduleInactive", "unknownOperation", "malformedArguments"],
    "lockers.rent": ["ok", "occupied", "tableFull", "insufficientFunds"],
    "lockers.vacate": ["ok", "notOwner"],
    "lockers.abort": ["ok", "aborted", "vetoed", "workExceeded", "handlerFailed"],
    "lockers.handOver": ["ok"],
  };
  for (const [operation, wanted] of Object.entries(reached))
    for (const result of wanted) t.ok(results[operation]?.[result], `${operation}: ${result}`);
  t.match(thrown, [{ handler: "lockers.abort", stack: /fails on purpose\n\s+at .*lockers\/model\.ts/ }], "DM6");
  t.ok(
    factsOf("started").some(({ restoredHeight = 0 }) => restoredHeight > 30),
    "a validator restarted from a snapshot with the module",
  );
  // Other searchers' transactions have one slot.
  const bundled = factsOf("saved").flatMap(({ durable }) => durable.operations.flatMap(({ bundleReceipts }) => bundleReceipts));
  t.ok(
    bundled.some(({ operationCodes }) => operationCodes.length > 1),
    "a long operation ran in a bundle",
  );
});

t.test("UP3, MK16: after a change of validators only the new set signs plans, and state sync carries the module", async (t) => {
  const { violation, results, factsOf } = run("modules_members");
  t.equal(violation, undefined);
  t.same(results[PLANS], { planQuorum: 1, ok: 1 });
  t.same(results[HEIGHTS], { applied: 2 });
  t.ok(
    factsOf("saved").some(({ durable }) => (durable.boundaries?.length ?? 0) > 0),
    "the set changed",
  );
  const lastOwn = Math.max(
    ...factsOf("snapshot").flatMap(({ validator, atUs, height }) => (validator === 2 && atUs < 2_700_000 ? [height] : [])),
  );
  t.ok(
    factsOf("started").some(({ validator, restoredHeight = 0 }) => validator === 2 && restoredHeight > lastOwn + 30),
    "it loaded a peer's snapshot",
  );
});

t.test(
  "DM7, UP3, UP5: plans with a defect change nothing, a pending plan is replaced, and one that cannot be applied is dropped",
  async (t) => {
    const { violation, results } = run("modules_bad_plans");
    t.equal(violation, undefined);
    t.same(results[PLANS], { ok: 5, planQuorum: 3, planSignature: 2, planSequence: 1, planTooLate: 1, planNotAlone: 1, planVersion: 1 });
    t.same(results[HEIGHTS], { applied: 3, dropped: 1 });
  },
);

t.test("UP7: a validator that lacks the planned version stops before the plan's height, and the others go on", async (t) => {
  const { violation, results, factsOf } = run("modules_lacking");
  t.equal(violation, undefined);
  t.same(results[HEIGHTS], { applied: 2 });
  const halted = factsOf("halted");
  t.match(halted, [{ validator: 3, error: /^MissingModulesError/ }]);
  const planHeight = Number(/height (\d+)/.exec(halted[0]?.error ?? "")?.[1]);
  const executedBy = (node: number): number =>
    Math.max(
      ...factsOf("finalized").flatMap(({ validator, blocks }) => (validator === node ? blocks.map(({ header }) => header.height) : [])),
    );
  t.equal(executedBy(3), planHeight - 1);
  t.ok(executedBy(0) > planHeight);
});

t.test("modules: a scenario is written and read back unchanged, and its mistakes are named", async (t) => {
  for (const name of ["modules_bad_plans", "modules_lacking"]) {
    const { scenario } = readCorpusScenario(name);
    t.same(readScenario(writeScenario(scenario), { format: "yaml" }), { ok: true, scenario });
  }
  const read = (modules: string) => readScenario(`version: 1\nmodules: ${modules}`, { format: "yaml" });
  t.match(read("{ genesis: [{ name: a }, { name: a }] }"), {
    mistakes: [{ path: "modules.genesis", message: "must name each module once" }],
  });
  t.match(read("{ lacking: [{ validator: 9, name: a }] }"), { mistakes: [{ path: "modules.lacking[0].validator" }] });
  t.throws(
    () => runScenario(read("{ genesis: [{ name: names }] }").scenario),
    /no declared module "names"; name the file of your own with --application/,
  );
  t.throws(() => runScenario(read("{ genesis: [{ name: lockers, parameters: { lifeBlocks: -1 } }] }").scenario), /lifeBlocks: expected/);
});
