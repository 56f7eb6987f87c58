/** Which changes the kernel, modules, shards and the engine see, and from which height. */

import { readFileSync } from "node:fs";
import t from "tap";
import { MIDDLE_TURNS, revisionOfTurn } from "../../../chaos/scenario/revision_turns.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { withFinality } from "../../../crypto/planned_finality.ts";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { implement } from "../../../ledger/modules/interface.ts";
import { findStepError, revisionAt } from "../../../ledger/upgrades/revision_step.ts";
import { createApplication } from "../../../node/machine/application.ts";
import { warnOfOlderRevision } from "../../../node/machine/upgrade_watch.ts";
import { describeOlderRevision, genesisModulesOf } from "../../../node/operator/revision_text.ts";
import { testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { genesisPlanOf, ModuleFixture, PLANNED_NOTES } from "../../../test/ledger/modules/module_fixture.ts";
import { MODULES, STATES } from "../../../test/support/modules.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { REVISION_MODULES, revision } from "../../../types/modules/revision.ts";
import { planOperations } from "../../../types/modules/upgrade_plan.ts";
import { CHANGES, changesOf, LATEST_REVISION, REVISIONS } from "../../../types/revisions.ts";

const ENTRY = plannedModuleOf(REVISION_MODULES[0]);
const numberOf = (changes) => REVISIONS.map(changesOf).indexOf(changes);
const revisionsAt = (application, heights) => heights.map((height) => numberOf(application.query("changesAt", height)));

/** A module that notes the revision under which each of its hooks runs. */
function createWitness() {
  const seen = [];
  const state = implement(defineModule({ id: 200, name: "witness", version: 1 }), ({ changes }) => ({
    activate: () => void seen.push(`activate ${numberOf(changes)}`),
    endBlock: ({ height }) => void seen.push(`${height}: ${numberOf(changes)}`),
  }));
  return { seen, state, planned: plannedModuleOf(state.api) };
}

t.test("RV3, RV4: a raise holds from its height, also after a snapshot and a repeated entry", async (t) => {
  const fixture = new ModuleFixture({ revision: 0 });
  fixture.send(planOperations(fixture.sign(fixture.plan([ENTRY], { height: 5 }))));
  fixture.advanceTo(4);
  t.strictSame([fixture.ledger.modules.revision, ...revisionsAt(fixture.ledger, [0, 4, 5])], [0, 0, 0, 0]);
  fixture.execute();
  for (const ledger of [fixture.ledger, fixture.twin()]) t.strictSame(revisionsAt(ledger, [0, 4, 5, 6]), [0, 0, 1, 1]);
  t.equal(fixture.upgrade(PLANNED_NOTES, ENTRY), true);
  for (const ledger of [fixture.ledger, fixture.twin()]) t.strictSame(revisionsAt(ledger, [4, 5, 6, 8]), [0, 1, 1, 1]);
  t.equal(fixture.twin().modules.revision, 1);
});

t.test("RV2: a module starts under the revision of its own plan, and an active one follows at that height", async (t) => {
  const fresh = createWitness();
  new ModuleFixture({ revision: 0, states: [fresh.state] }).upgrade(ENTRY, fresh.planned);
  t.strictSame(fresh.seen, ["activate 1", "3: 1"]);
  const active = createWitness();
  const fixture = ModuleFixture.withAt(0, active.state);
  fixture.upgrade(ENTRY);
  t.strictSame(active.seen, ["activate 0", "1: 0", "2: 0", "3: 1"]);
  fixture.twin().execute(fixture.block());
  t.equal(active.seen.at(-1), "4: 1", "after a snapshot");
});

t.test("RV2: a dropped plan takes the revision back", async (t) => {
  const { seen, state } = createWitness();
  const failing = implement(defineModule({ id: 201, name: "failing", version: 1 }), () => ({
    activate() {
      throw new Error("it cannot start");
    },
  }));
  const fixture = new ModuleFixture({
    revision: 0,
    states: [state, failing],
    genesis: { plan: genesisPlanOf(plannedModuleOf(state.api)) },
  });
  t.equal(fixture.upgrade(ENTRY, plannedModuleOf(failing.api)), false);
  t.strictSame([fixture.ledger.modules.revision, ...revisionsAt(fixture.ledger, [2, 3]), seen.at(-1)], [0, 0, 0, "3: 0"]);
  t.equal(fixture.upgrade({ ...ENTRY, parameters: Uint8Array.of(...ENTRY.parameters, 1) }), false);
  t.equal(fixture.ledger.modules.revision, 0);
  t.equal(fixture.upgrade(ENTRY), true);
});

t.test("RV4: a plan raises by one, 4,096 blocks or more after the last raise", async (t) => {
  const rows = [
    [[0, 0], [1, 7], undefined],
    [[0, 0], [2, 7], /revision 0, and a plan can only raise that by one/],
    [[0, 0], [2, 0], undefined],
    [[1, 0], [2, 7], undefined],
    [[1, 7], [1, 8], undefined],
    [[1, 7], [2, 4_102], /height of 4103 or more/],
    [[1, 7], [2, 4_103], undefined],
    [[1, 7], [3, 9_000], /by one/],
    [[2, 7], [1, 9_000], /by one/],
  ];
  const stepOf = ([number, fromHeight]) => ({ revision: number, fromHeight });
  for (const [active, next, error] of rows)
    t[error === undefined ? "equal" : "match"](findStepError(stepOf(active), stepOf(next)), error, `${active} to ${next}`);
  t.strictSame(
    [4_102, 4_103].map((height) => revisionAt(stepOf([2, 4_103]), height)),
    [1, 2],
  );
});

t.test("RV4: no plan replaces the module by another of its id", async (t) => {
  const own = implement(defineModule({ id: revision.id, name: "own", version: 2 }), () => ({}));
  const fixture = new ModuleFixture({ revision: 0, genesis: withRevision({}, 1), ledger: { modules: [...STATES, own] } });
  t.equal(fixture.upgrade(plannedModuleOf(own.api)), false);
  t.match(fixture.result.moduleFailures, [{ message: /the chain has revision 1/ }]);
  t.equal(fixture.ledger.modules.revision, 1);
});

t.test("RV1: a genesis has its revision from height 0, and so has the successor of a chain that raised it", async (t) => {
  t.strictSame(revisionsAt(new ModuleFixture({ revision: 0, genesis: withRevision({}, 1) }).ledger, [0]), [1]);
  const successorOf = (old, more = {}) => {
    const snapshot = old.ledger.snapshot();
    const origin = { chainId: old.chainId, height: snapshot.height, stateRoot: snapshot.root };
    return new ModuleFixture({ revision: 0, genesis: { balances: [], origin, ...more }, ledger: { readInheritance: () => snapshot } })
      .ledger;
  };
  const old = new ModuleFixture({ revision: 0 });
  old.send(planOperations(old.sign(old.plan([ENTRY], { height: 3 }))));
  t.strictSame(revisionsAt(successorOf(old), [0, 3]), [0, 0], "a pending raise is void");
  t.strictSame(revisionsAt(successorOf(old, withRevision({}, 1)), [0]), [1]);
  old.advanceTo(3);
  t.strictSame(revisionsAt(successorOf(old), [0, 2]), [1, 1]);
});

t.test("RV1, FF15: the chain id covers the revision, and beside it the finality", async (t) => {
  const fast = withFinality(testGenesis(), "fast");
  const ids = [testGenesis(), withRevision(testGenesis(), 1), withRevision(fast, 1)].map(chainIdOf);
  t.equal(new Set(ids).size, 3);
  t.equal(chainIdOf(withRevision(fast, 0)), ids[0]);
});

t.test("RV1, UP7: a node without the revision stops before its height, and rather than load its snapshot", async (t) => {
  const older = { ledger: { modules: STATES.filter(({ api }) => !REVISION_MODULES.includes(api)) } };
  const fixture = new ModuleFixture({ revision: 0, ...older });
  t.throws(() => fixture.upgrade(ENTRY), /at height 3 needs what this node lacks: module 25 in version 1/);
  t.equal(fixture.ledger.height, 2);
  const raised = new ModuleFixture({ revision: 0 });
  raised.upgrade(ENTRY);
  t.throws(
    () => new ModuleFixture({ revision: 0, ...older }).ledger.restore(raised.ledger.snapshot()),
    /state at height 3 needs what this node lacks/,
  );
  const later = { ...ENTRY, version: LATEST_REVISION + 1, declaration: "7".repeat(64) };
  t.throws(() => new ModuleFixture({ revision: 0 }).upgrade(later), /lacks: the module revision in version/);
});

t.test("RV1: an application with the module's id raises nothing", async (t) => {
  const fixture = ModuleFixture.withAt(
    0,
    implement(defineModule({ id: revision.id, name: "own", version: 1 }), () => ({})),
  );
  t.strictSame([fixture.ledger.modules.revision, ...revisionsAt(fixture.ledger, [0])], [0, 0]);
});

function open(application, change) {
  const base = testGenesis();
  const genesis = change({ ...base, application, parameters: { ...base.parameters, builderBondMin: 0n } });
  return createApplication({ genesis, chainId: chainIdOf(genesis), switches: {}, stateFile: "", modules: MODULES }, { warn: t.fail });
}

t.test("RV1: the null application has the revision of its genesis, with either finality", async (t) => {
  for (const finality of ["standard", "fast"]) {
    for (const number of REVISIONS) {
      const node = await open("null", (genesis) => withRevision(withFinality(genesis, finality), number));
      t.strictSame([node.revision(), ...revisionsAt(node.application, [0, 9])], [number, number, number]);
      t.equal(node.application.query("fastFromHeight"), finality === "fast" ? 0 : undefined);
    }
  }
  const withNotes = (genesis) => withRevision({ ...genesis, plan: genesisPlanOf(PLANNED_NOTES) }, 1);
  await t.rejects(open("null", withNotes), /modules run in the application "ledger"/);
});

t.test("RV2: a node below the latest revision says what stays open, and how to raise it", async (t) => {
  const linesOf = async (application, number) => {
    const lines = [];
    warnOfOlderRevision(await open(application, (genesis) => withRevision(genesis, number)), { warn: (_, line) => lines.push(line) });
    return lines;
  };
  const [line] = await linesOf("ledger", 5);
  t.match(line, /^at height 0 this chain has revision 5 of the rules, and the latest is \d\. .*sealstone upgrade plan revision$/);
  t.strictSame(
    Object.values(CHANGES).filter(({ without }) => line.includes(without)),
    Object.values(CHANGES).filter((change) => change.revision > 5 && change.modules.includes("kernel")),
  );
  const { length } = Object.values(CHANGES).filter(({ modules }) => modules.includes("kernel"));
  const counted = new RegExp(`revision 0 of the rules.* ${length} known problems\\. See "Chains at revision 0".*upgrade plan revision$`);
  t.match(await linesOf("ledger", 0), [counted], "too many to name");
  t.match(await linesOf("null", 0), [/the latest is \d\. Only a new chain can raise it/]);
  t.strictSame(await linesOf("ledger", LATEST_REVISION), []);
  const own = implement(defineModule({ id: revision.id, name: "own", version: 1 }), () => ({}));
  const { ledger } = new ModuleFixture({ revision: 0, ledger: { modules: [...STATES.filter(({ api }) => api.id !== revision.id), own] } });
  const lines = [];
  warnOfOlderRevision({ application: ledger, ledger, revision: () => 0 }, { warn: (_, each) => lines.push(each) });
  t.match(lines, [/Only a new chain can raise it/], "an application has replaced the module");
});

t.test("RV2: the warning names the problems of the chain's own modules, and only their number beyond five", async (t) => {
  const base = testGenesis();
  const genesis = withFinality({ ...base, application: "null", parameters: { ...base.parameters, builderBondMin: 0n } }, "fast");
  t.strictSame(genesisModulesOf(genesis, MODULES), ["fastFinality"]);
  t.ok(describeOlderRevision(0, ["fastFinality"]).endsWith(`. ${CHANGES.skipsWithoutAll.without} ${CHANGES.ordinaryRuns.without}`));
  t.match(
    describeOlderRevision(0, ["kernel", "margin"]),
    /is \d\. Its modules have \d\d known problems\. See "Chains at revision 0" [^.]+\.$/,
  );
});

t.test("describeOlderRevision: the upgrade guide has what the warning cites, for each earlier revision", async (t) => {
  const guide = readFileSync(new URL("../../../docs/operate/releases.md", import.meta.url), "utf8");
  for (const earlier of REVISIONS.slice(0, -1)) t.match(guide, `[Chains at revision ${earlier}]`);
});

t.test("RV4: a chain of each revision can be raised to the next one", async (t) => {
  for (const api of REVISION_MODULES) {
    const fixture = new ModuleFixture({ revision: 0, genesis: withRevision({}, api.version - 1) });
    t.equal(fixture.upgrade(plannedModuleOf(api)), true);
    for (const ledger of [fixture.ledger, fixture.twin()]) t.strictSame(revisionsAt(ledger, [2, 3]), [api.version - 1, api.version]);
  }
});

t.test("SC11: the turns of the models' comparisons reach every revision", async (t) => {
  t.strictSame([0, ...MIDDLE_TURNS, 1].map(revisionOfTurn), REVISIONS);
});
