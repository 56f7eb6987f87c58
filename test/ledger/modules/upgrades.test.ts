/** UP1 to UP9: which plans are accepted, and what happens at their height. */

import t from "tap";
import { verifyEd25519 } from "../../../crypto/ed25519_noble.ts";
import { validatorSetContext } from "../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { markets } from "../../../exchange/modules/markets/api.ts";
import { marketsOf } from "../../../exchange/modules/markets/state/index.ts";
import { marketGenesis } from "../../../exchange/modules/markets/test/market_fixture.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { builders } from "../../../modules/builders/api.ts";
import { marketParametersCodec } from "../../../types/genesis.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { MissingModulesError } from "../../../types/modules/missing_modules.ts";
import { REVISION_MODULES } from "../../../types/modules/revision.ts";
import { moduleAccountOf } from "../../../types/modules/table_layout.ts";
import { findPlanError, planOperations, type SignedPlan, signedPlanCodec } from "../../../types/modules/upgrade_plan.ts";
import { t as field } from "../../../types/schema/index.ts";
import { ALICE, BOB, transfer } from "../ledger_fixture.ts";
import {
  call,
  linkedToNext,
  ModuleFixture,
  notes,
  notesState,
  PLANNED_NOTES,
  publicKeyOf,
  RENT,
  validatorsOf,
  write,
} from "./module_fixture.ts";

const submit = (fixture: ModuleFixture, signed: SignedPlan, more = {}): string => fixture.resultOf(planOperations(signed), BOB, more);

t.test("UP3, UP6: a plan that a quorum has signed activates its module at its height, on every node alike", (t) => {
  const fixture = new ModuleFixture({ revision: 0 });
  const plan = fixture.plan([PLANNED_NOTES], { height: 4 });
  t.equal(submit(fixture, fixture.sign(plan)), "ok");
  t.match(fixture.ledger.modules.upgrades, { nextSequence: 2, pending: plan, missing: { length: 0 }, last: undefined });
  t.equal(fixture.resultOf(write(1)), "moduleInactive");
  const twin = fixture.twin();
  for (const expected of ["moduleInactive", "ok"]) {
    const transaction = fixture.transaction(write(1));
    t.equal(twin.execute(fixture.block([transaction])).stateRoot, fixture.execute([transaction]).stateRoot);
    t.equal(fixture.ledger.describeCode(fixture.result.receipts[0].operationCodes[0]), expected);
    t.equal(fixture.result.events !== undefined, expected === "ok", "MK15: the history of receipts starts with the first module");
  }
  t.same(fixture.ledger.modules.upgrades.last, { plan, isApplied: true });
  t.match(fixture.module(), { fromHeight: 4, parameters: { rent: RENT }, account: moduleAccountOf(7) });
  t.end();
});

/** For each code, a submission that gets it from a chain at height 1. */
function refusals(fixture: ModuleFixture): readonly (readonly [string, string, SignedPlan])[] {
  const plan = fixture.plan([], { height: 100 });
  const { signatures } = fixture.sign(plan);
  return [
    ["planSequence", "a later sequence", fixture.sign({ ...plan, sequence: 2 })],
    ["planSequence", "the sequence of a genesis", fixture.sign({ ...plan, sequence: 0 })],
    ["planTooLate", "a height in the past", fixture.sign({ ...plan, height: 1 })],
    ["planQuorum", "two of four", fixture.sign(plan, [0, 1])],
    ["planQuorum", "two of four and two strangers", fixture.sign(plan, [0, 1, 5, 6])],
    ["planSignature", "another chain", fixture.sign(plan, [0, 1, 2], "ab".repeat(32))],
    ["planSignature", "another plan", { plan: { ...plan, height: 101 }, signatures }],
    ["planSignature", "a quorum and a forgery", { plan, signatures: [...signatures, { ...signatures[0], publicKey: publicKeyOf(3) }] }],
  ];
}

t.test("UP2, UP3: what is refused, and with which code", (t) => {
  const fixture = ModuleFixture.withNotes();
  fixture.execute();
  for (const [code, when, signed] of refusals(fixture))
    t.same([fixture.ledger.modules.checkPlan(signed), submit(fixture, signed)], [code, code], when);
  t.equal(
    submit(fixture, fixture.sign(fixture.plan([], { height: fixture.ledger.height + 1 }))),
    "planTooLate",
    "the height of its own block",
  );
  const signed = fixture.sign(fixture.plan([], { height: 100 }), [0, 1]);
  const repeated = {
    ...signed,
    signatures: [...signed.signatures, signed.signatures[0]].sort((a, b) => (a.publicKey < b.publicKey ? -1 : 1)),
  };
  const slots = encodeLongOperation({ module: 0, operation: 0, payload: signedPlanCodec.encode(repeated) });
  t.equal(fixture.resultOf(slots), "malformedArguments", "a signer counts once");
  t.equal(fixture.resultOf([...planOperations(fixture.sign(signed.plan)), transfer(BOB, 1n)]), "planNotAlone,ok");
  for (const planned of [{ version: 3 }, { declaration: "00".repeat(32) }]) {
    t.equal(submit(fixture, fixture.sign(fixture.plan([{ ...PLANNED_NOTES, ...planned }]))), "planVersion");
  }
  t.match(fixture.ledger.modules.upgrades, { nextSequence: 1, pending: undefined });
  t.end();
});

t.test("MK3: a first plan that is refused has the result and the root that a release without modules gives it", (t) => {
  const [fixture, old] = [new ModuleFixture({ revision: 0 }), new ModuleFixture({ revision: 0 })];
  const good = planOperations(fixture.sign(fixture.plan([], { height: 100 })));
  for (const each of [fixture, old]) each.execute();
  const refused = refusals(fixture).map(([, , signed]) => planOperations(signed));
  for (const slots of [...refused, [...good, transfer(BOB, 1n)], linkedToNext(good), good.slice(0, -1)]) {
    t.same(fixture.send(slots), old.send(slots.map((slot) => (slot.kind >= 128 ? { ...slot, kind: 200 } : slot))));
  }
  t.equal(fixture.ledger.root, old.ledger.root);
  t.equal(fixture.resultOf(good), "ok");
  t.end();
});

t.test("UP3: weight decides, and that of the block's epoch", (t) => {
  const weighted = ModuleFixture.withNotes({ validators: validatorsOf([0, 1, 2, 3], [4, 1, 1, 3]) });
  t.equal(submit(weighted, weighted.sign(weighted.plan([]), [0, 1, 2])), "planQuorum", "exactly two thirds");
  t.equal(submit(weighted, weighted.sign(weighted.plan([]), [0, 3])), "ok");

  const backends = { bls: { verify: () => false, verifyPossession: () => false }, verifyEd25519 };
  const fixture = new ModuleFixture({ genesis: { members: DEFAULT_MEMBERS_PARAMETERS }, ledger: { backends } });
  const [old, next] = [
    [0, 1, 2, 3],
    [2, 3, 4, 5],
  ].map((indices, epoch) => validatorSetContext({ epoch, validators: validatorsOf(indices) }));
  const epochOf = (before, after) => {
    const view = fixture.ledger.height + 1;
    return {
      epoch: { digest: new Uint8Array(32).fill(1), seats: { view, parentView: view - 1, proposer: 0, before, after, next: undefined } },
    };
  };
  t.equal(submit(fixture, fixture.sign(fixture.plan([]), [0, 1, 2]), epochOf(old, next)), "ok", "the closing block is still the old set's");
  t.same(
    fixture.ledger.modules.upgrades.signers.map(({ publicKey }) => publicKey),
    [2, 3, 4, 5].map(publicKeyOf),
  );
  t.equal(submit(fixture, fixture.sign(fixture.plan([]), [0, 1, 2, 3]), epochOf(next, next)), "planQuorum");
  t.equal(
    submit(fixture, fixture.sign(fixture.plan([]), [0, 2, 3, 4]), epochOf(next, next)),
    "ok",
    "a former validator's signature does no harm",
  );
  t.end();
});

t.test("UP4: without a signature of a validator, a fee buys one verification", (t) => {
  let count = 0;
  const backends = { verifyEd25519: (...input) => ++count > 0 && verifyEd25519(...input) };
  const fixture = new ModuleFixture({ ledger: { backends } });
  const costOf = (signed: SignedPlan): number => {
    count = 0;
    submit(fixture, signed);
    return count;
  };
  const plan = fixture.plan([], { height: 100 });
  t.equal(costOf(fixture.sign(plan, [0, 1, 2, 3], "ab".repeat(32))), 1);
  t.equal(costOf(fixture.sign(plan, [0, 1, 4, 5, 6])), 0);
  t.equal(costOf(fixture.sign(plan, [0, 1, 2, 4, 5])), 3);
  t.equal(costOf(fixture.sign(plan)), 0, "a replay");
  t.end();
});

t.test("UP5: a later plan replaces the pending one, which cannot come back, and a dry run accepts none", (t) => {
  const fixture = new ModuleFixture({ revision: 0 });
  const earlier = fixture.sign(fixture.plan([PLANNED_NOTES], { height: 6 }));
  const { root } = fixture.ledger;
  const groups = [{ transactions: [fixture.transaction(planOperations(earlier))], isAllOrNone: true }];
  t.ok(fixture.ledger.query("dryRun", { ...fixture.block(), payee: BOB, groups })[0].result.isIncluded);
  t.same([fixture.ledger.modules.upgrades.nextSequence, fixture.twin().root], [1, root]);
  t.equal(submit(fixture, earlier), "ok");
  t.equal(submit(fixture, fixture.sign(fixture.plan([], { height: 9 }))), "ok");
  t.equal(submit(fixture, earlier), "planSequence");
  fixture.advanceTo(9);
  t.match(fixture.ledger.modules, { active: { length: 0 }, upgrades: { pending: undefined, last: { plan: { height: 9 } } } });
  t.end();
});

const notes2 = defineModule({
  id: 7,
  name: "notes",
  version: 2,
  parameters: { shouldFail: field.bool },
  tables: {
    pages: { key: { number: field.u32 }, value: { length: field.u32 }, ordered: true },
    counters: { key: { owner: field.account }, value: { count: field.u32 } },
  },
  operations: { write: {} },
  events: { written: {} },
});

const notes2State = implement(notes2, (context) => ({
  operations: { write: decoded(context, "write", () => "ok") },
  activate({ fromVersion, previous }) {
    if (fromVersion !== 1) return;
    for (const { key, value } of previous.pages.list({ limit: 100 }).entries) context.tables.pages.put(key, { length: value.text.length });
    context.tables.counters.put({ owner: BOB }, { count: 9 });
    context.bank.pay({ to: BOB, amount: 1n });
    context.emit.written({});
    if (context.parameters.shouldFail) throw new Error("the migration is wrong");
  },
}));

function fixtureAtVersion1(states = [notesState, notes2State]): ModuleFixture {
  const fixture = new ModuleFixture({ revision: 0, states });
  fixture.upgrade(PLANNED_NOTES);
  fixture.send([...write(1, "four"), ...call(notes, "bump", { step: 2, isDoubled: false })]);
  return fixture;
}

t.test("UP6: version 2 keeps the table that is declared alike, and migrates the other", (t) => {
  const fixture = fixtureAtVersion1();
  const before = fixture.ledger.query("frozenState");
  t.equal(fixture.upgrade(plannedModuleOf(notes2, { shouldFail: false })), true);
  t.match(fixture.result.moduleEvents, [{ module: 7, version: 2 }]);
  for (const { modules } of [fixture.ledger, fixture.twin()]) {
    const [{ api, tables }, ...others] = modules.active;
    t.same([api.version, others, tables.pages.get({ number: 1 })], [2, [], { length: 4 }]);
    t.same(
      [ALICE, BOB].map((owner) => tables.counters.get({ owner })),
      [{ count: 2 }, { count: 9 }],
    );
  }
  t.same(fixture.send([...call(notes2, "write"), ...call(notes, "erase", { number: 1 })]), ["ok", "unknownOperation"]);
  t.equal(before.modules.prove("notes", "pages", { number: 1 }).value.text, "four", "a frozen height keeps its version");
  t.end();
});

t.test("UP2, RV4: no plan lowers a version or the revision, and none removes a module", (t) => {
  const fixture = fixtureAtVersion1();
  const [first, second] = [0, 1].map((index) => plannedModuleOf(REVISION_MODULES[index]));
  t.equal(fixture.upgrade(plannedModuleOf(notes2, { shouldFail: false }), first), true);
  t.equal(submit(fixture, fixture.sign(fixture.plan([PLANNED_NOTES]))), "planVersion");
  fixture.advanceTo(fixture.ledger.height + 4_096);
  t.equal(fixture.upgrade(second), true);
  t.equal(submit(fixture, fixture.sign(fixture.plan([first], { height: 20_000 }))), "planVersion");
  t.equal(fixture.upgrade(), true);
  t.same([fixture.ledger.modules.revision, fixture.module().api.version], [2, 2]);
  t.end();
});

t.test("UP6: a plan with the active version changes its parameters and keeps its tables", (t) => {
  const fixture = fixtureAtVersion1();
  t.equal(fixture.upgrade(plannedModuleOf(notes, { rent: 5 })), true);
  fixture.send(write(2));
  t.same([fixture.module().tables.pages.count, fixture.ledger.query("feeBalance", moduleAccountOf(7))], [2, BigInt(RENT + 5)]);
  t.end();
});

t.test("UP6: a plan that cannot be applied is dropped whole, and the chain goes on as it was", (t) => {
  const extra = defineModule({ id: 5, name: "extra", version: 1 });
  const good = plannedModuleOf(notes2, { shouldFail: false });
  const rows = [
    [/the migration is wrong/, [plannedModuleOf(notes2, { shouldFail: true })]],
    [/parameters are not those that notes declares/, [{ ...good, parameters: Uint8Array.of(2) }]],
    [/bondMin of builders must be above 0/, [plannedModuleOf(builders, { bondMin: 0n }), good]],
    [/parameters of markets are refused \(malformed\)/, [plannedModuleOf(markets), good]],
  ] as const;
  for (const [reason, modules] of rows) {
    const fixture = fixtureAtVersion1([implement(extra, () => ({})), notesState, notes2State]);
    t.equal(fixture.upgrade(...[plannedModuleOf(extra), ...modules].sort((left, right) => left.id - right.id)), false);
    t.match(fixture.result.moduleFailures.map(({ message }) => message).join(), reason);
    t.match(fixture.result.moduleFailures.at(-1).message, /the upgrade plan "upgrade" was dropped/);
    t.same(
      fixture.ledger.modules.active.map(({ api }) => api),
      [notes],
    );
    t.same(
      [fixture.result.moduleEvents, fixture.module().tables.counters.count, fixture.ledger.query("feeBalance", moduleAccountOf(7))],
      [undefined, 1, BigInt(RENT)],
    );
    t.equal(fixture.resultOf(write(2)), "ok");
    t.equal(fixture.twin().root, fixture.ledger.root);
  }
  t.end();
});

t.test("UP7: a ledger without a planned version agrees up to the height before, and then says what it lacks", (t) => {
  const fixture = new ModuleFixture();
  const changed = implement(defineModule({ id: 7, name: "notes", version: 1 }), () => ({}));
  const lacking = [fixture.fresh([]), fixture.fresh([changed])];
  for (const transactions of [[fixture.transaction(planOperations(fixture.sign(fixture.plan([PLANNED_NOTES]))))], []]) {
    const block = fixture.block(transactions);
    const { stateRoot } = fixture.execute(transactions);
    for (const ledger of lacking) t.equal(ledger.execute(block).stateRoot, stateRoot);
  }
  t.equal(fixture.ledger.query("missingModules"), undefined);
  t.match(lacking[0].query("missingModules"), {
    height: 3,
    message: /plan "upgrade" at height 3 needs .* module 7 in version 1 .* install a release/,
  });
  t.match(lacking[1].query("missingModules").message, /the module notes in version 1 .*, for which it has another declaration/);
  t.same(lacking[0].modules.upgrades.missing, [PLANNED_NOTES]);
  t.throws(() => lacking[0].execute(fixture.block()), MissingModulesError);
  t.ok(fixture.fresh().restore(lacking[0].snapshot()), "its state is whole, and the next release goes on from it");
  fixture.execute();
  const snapshot = fixture.ledger.snapshot();
  t.throws(() => lacking[0].restore(snapshot), /the state at height 3 needs/);
  t.throws(() => lacking[0].planOf(snapshot.manifest, snapshot.root), MissingModulesError);
  t.equal(lacking[0].planOf(snapshot.manifest, lacking[0].root), undefined, "a manifest that proves nothing cannot stop a node");
  t.end();
});

t.test("UP9: a plan starts the markets as the configuration would, and a restore needs no configuration", (t) => {
  const parameters = marketGenesis().markets;
  const planned = { ...plannedModuleOf(markets), parameters: marketParametersCodec.encode(parameters) };
  const fixture = new ModuleFixture({ revision: 0 });
  t.equal(fixture.upgrade(planned), true);
  const configured = new ModuleFixture({ revision: 0, ledger: { switches: { markets: { fromHeight: 3, parameters } } } });
  configured.advanceTo(3);
  t.same(fixture.ledger.snapshot().names.slice(5), configured.ledger.snapshot().names.slice(5), "the tables of the markets");
  t.same(fixture.ledger.query("historyEdge"), configured.ledger.query("historyEdge"));
  const twin = fixture.twin();
  t.ok(marketsOf(twin));
  t.equal(twin.execute(fixture.block()).stateRoot, fixture.execute().stateRoot);
  t.equal(submit(fixture, fixture.sign(fixture.plan([planned]))), "planVersion");
  t.equal(configured.upgrade(planned), false);
  t.match(configured.result.moduleFailures[0].message, /markets is active already/);
  t.equal(
    new ModuleFixture({ revision: 0 }).upgrade({ ...planned, parameters: marketParametersCodec.encode({ ...parameters, bandPpm: 0 }) }),
    false,
  );
  t.end();
});

t.test("UP1: findPlanError names what no plan can hold", (t) => {
  const plan = { name: "v2", sequence: 1, height: 5, modules: [PLANNED_NOTES] };
  t.equal(findPlanError(plan), undefined);
  const rows = [
    [/name/, { name: "" }],
    [/name/, { name: "é" }],
    [/sequence/, { sequence: 2 ** 32 }],
    [/height/, { height: 1.5 }],
    [/must ascend/, { modules: [PLANNED_NOTES, PLANNED_NOTES] }],
    [/must ascend/, { modules: [{ ...PLANNED_NOTES, id: 0 }] }],
    [/version/, { modules: [{ ...PLANNED_NOTES, version: 0 }] }],
    [/declaration hash/, { modules: [{ ...PLANNED_NOTES, declaration: "AB" }] }],
    [/parameters/, { modules: [{ ...PLANNED_NOTES, parameters: new Uint8Array(1_025) }] }],
  ] as const;
  for (const [message, fields] of rows) t.match(findPlanError({ ...plan, ...fields }), message);
  t.end();
});
