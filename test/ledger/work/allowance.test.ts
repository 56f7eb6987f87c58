/** What counts as work: in a transaction, in a call, and in the hooks. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { encodeCallOperations } from "../../../exchange/modules/bridges/wire/packet.ts";
import { statements } from "../../../exchange/modules/statements/api.ts";
import { applicationState, defineApplication } from "../../../ledger/modules/application.ts";
import { Frame } from "../../../ledger/modules/frame.ts";
import { hasCache, legacyWorkOf, uncounted } from "../../../ledger/work/module_work.ts";
import { fees } from "../../../types/fees/fees.ts";
import { gasSlot, PART_SLOT } from "../../../types/fees/work.ts";
import { MARKET_OPERATION_KINDS } from "../../../types/markets/market_operation.ts";
import { MODULE_CODES } from "../../../types/modules/result_codes.ts";
import { t as field } from "../../../types/schema/index.ts";
import { MODULES } from "../../support/modules.ts";
import { ALICE, BOB, FEE_ASSET, operation, transfer } from "../ledger_fixture.ts";
import { call, genesisPlanOf, linkedToNext, ModuleFixture } from "../modules/module_fixture.ts";
import { burn, busy, feeOf, REVISION, REVISION_4, run, WorkFixture } from "./work_fixture.ts";

const PAY = transfer(BOB, 1n);
const EXCEEDED = "workExceeded";

t.test("GW2: a transaction has 8 work for each gas and 64 more, which its operations share", async (t) => {
  const fixture = new WorkFixture();
  t.same([fixture.send(burn(80)), fixture.send(burn(81))], [["ok"], [EXCEEDED]]);
  t.same(fixture.send([...burn(90), ...burn(6)]), ["ok", "ok"]);
  t.same([...fixture.work.transactions], [96]);
  t.same(fixture.send([...run("read", { count: 2_000 }), gasSlot(240)]), ["ok", "ok"], "it replaces the bound of 1,024");
  const old = new WorkFixture({ isPriced: false });
  t.same(old.send([...burn(10 ** 9), ...run("read", { count: 1_025 }), PAY]), ["ok", EXCEEDED, "ok"], "revision 0 has only that bound");
});

t.test("GW2: no rollback restores it, and behind its end only cancels run", async (t) => {
  const fixture = new WorkFixture();
  t.same(fixture.send([...linkedToNext(burn(100)), ...run("fail"), ...burn(5)]), ["linkedOperationFailed", "failed", EXCEEDED]);
  const [cancel, place] = ["cancel", "place"].map((name) => ({ ...operation("transfer"), kind: MARKET_OPERATION_KINDS[name] }));
  const [asCancel, asPlace] = fixture.send([cancel, place]);
  t.not(asPlace, EXCEEDED);
  const withMarkets = fixture.ledger.service("markets") !== undefined;
  t.same(fixture.send([...burn(999), PAY, place, cancel]), [EXCEEDED, EXCEEDED, EXCEEDED, withMarkets ? asCancel : EXCEEDED]);
  t.same(fixture.send([PAY]), ["ok"]);
});

t.test("GW19: each part has the allowance that it would have alone, whatever the others use", async (t) => {
  const fixture = new WorkFixture();
  const resultsOf = (...parts) => fixture.send(parts.flatMap((slots, at) => (at === 0 ? slots : [PART_SLOT, ...slots]))).join(" ");
  t.equal(resultsOf(burn(80), burn(80), burn(80)), "ok ok ok ok ok");
  t.equal(resultsOf([...burn(999), PAY], burn(80), [PAY]), `${EXCEEDED} ${EXCEEDED} ok ok ok ok`);
  t.equal(resultsOf(burn(81), burn(0), burn(81)), `${EXCEEDED} ok ok ok ${EXCEEDED}`, "none borrows or inherits");
  t.equal(resultsOf([...burn(160), gasSlot(10)], burn(81)), `ok ok ok ${EXCEEDED}`, "a gas slot counts for its own part");
  t.same(fixture.charge(fixture.transaction([PAY, PART_SLOT, PAY])), ["ok", feeOf(10) + 2]);
  t.same(fixture.send([...linkedToNext(burn(144)), PART_SLOT]), ["ok", "ok"], "within a chain it only adds gas");
  const malformed = [{ index: 1 }, { asset: 1 }, { flags: 2 }].map((field) => ({ ...PART_SLOT, ...field }));
  t.same(fixture.send([...burn(999), ...malformed, PAY]), [EXCEEDED, "reservedField", "reservedField", "reservedFlag", "ok"]);
});

t.test("GW19: before revision 5 a part slot is of an unknown kind, and divides nothing", async (t) => {
  const fixture = new WorkFixture({ revision: REVISION_4 });
  t.same(fixture.send([...burn(81), PART_SLOT, ...burn(81), PAY]), ["ok", "unknownKind", EXCEEDED, EXCEEDED]);
});

t.test("GW19: parts do not pass the block's work with what is counted afterwards", async (t) => {
  const hooks = ({ work }) => ({ operations: { plain: () => work.chargeAfter(500_000) ?? "ok" } });
  const fixture = new WorkFixture({ hooks });
  fixture.send(Array.from({ length: 8 }, () => [PART_SLOT, ...run("plain")]).flat());
  t.same([...fixture.work.transactions], [1_500_000]);
});

t.test("GW2: a step cannot swallow the end of the allowance", async (t) => {
  const hooks = ({ attempt, work }) => ({
    operations: { burn: (input) => (attempt(() => work.charge(input.work) ?? true) ? "ok" : "failed") },
  });
  const fixture = new WorkFixture({ hooks });
  t.same([fixture.send(burn(79)), fixture.send(burn(80)), fixture.result.moduleFailures], [["ok"], [EXCEEDED], undefined]);
});

t.test("GW2: prepaid gas buys work only for the operations that prepay", async (t) => {
  const fixture = new WorkFixture();
  const fuel = (work) => run("fuel", { gas: 100, work });
  t.same([fixture.send(fuel(872)), fixture.send(fuel(873))], [["ok"], [EXCEEDED]]);
  t.same(fixture.send([...fuel(800), ...burn(88)]), ["ok", "ok"]);
  t.same(fixture.send([...fuel(0), ...burn(89)]), ["ok", EXCEEDED]);
});

t.test("GW2: a call has the allowance of its own gas, and leaves the caller's", async (t) => {
  const codes: number[] = [];
  const hooks = ({ remote, work }) => ({
    operations: {
      read({ count }) {
        codes.push(remote.call({ sender: BOB, nonce: 0, slots: encodeCallOperations([...burn(count), gasSlot(98)]) }).code);
        work.charge(79);
        return "ok";
      },
    },
  });
  const fixture = new WorkFixture({ hooks, flags: { actsForPeers: true } });
  const results = [800, 801].map((count) => fixture.resultOf(run("read", { count })));
  t.same(
    [results, codes],
    [
      ["ok", "ok"],
      [0, MODULE_CODES.workExceeded],
    ],
  );
});

t.test("GW4, GW11: each side of a recorded movement adds 20 afterwards, and an estimate says what a batch needs", async (t) => {
  const fixture = new WorkFixture({ planned: [plannedModuleOf(statements, { watchDeposit: 0n })] });
  for (const account of [ALICE, BOB]) t.equal(fixture.resultOf(call(statements, "watch", { asset: FEE_ASSET }), account), "ok");
  const batch = (count) => new Array(count).fill(PAY);
  t.same(fixture.send(batch(3)), ["ok", "ok", "ok"]);
  t.same(fixture.send(batch(5)), ["ok", "ok", "ok", EXCEEDED, EXCEEDED]);
  const estimateOf = (slots, sender = ALICE) => fixture.ledger.query("estimateGas", fixture.transaction(slots, sender, 0));
  const twin = fixture.twin();
  t.same(estimateOf(batch(100)), { gas: 100, gasNeeded: 492, isComplete: true, deposit: 0n });
  t.same(estimateOf(burn(10 ** 6)), { gas: 2, gasNeeded: 32_768, isComplete: false, deposit: 0n });
  t.match(estimateOf(batch(1), "f".repeat(64)), { isComplete: false });
  const next = fixture.transaction([...batch(100), gasSlot(392)]);
  twin.execute(fixture.block([next]));
  t.same(
    [fixture.execute([next]).receipts[0].code, twin.root, twin.query("work")],
    [0, fixture.ledger.root, fixture.work],
    "it leaves no trace",
  );
});

t.test("GW4: a charge that is no amount fails the handler", async (t) => {
  const fixture = new WorkFixture({ hooks: ({ work }) => ({ operations: { plain: () => work.charge(Number.NaN) ?? "ok" } }) });
  t.same(fixture.send([...run("plain"), ...burn(10 ** 6)]), ["handlerFailed", EXCEEDED]);
});

t.test("GW5: with a cache only charges count, also in callbacks within another module's call", async (t) => {
  const fixture = new WorkFixture({ costs: { hasCache: true } });
  t.same([fixture.send([...run("read", { count: 5_000 }), ...burn(7)]), [...fixture.work.transactions]], [["ok", "ok"], [7]]);
  t.same(fixture.send(burn(81)), [EXCEEDED]);
  const frame = new Frame();
  const { reload } = uncounted({ reload: () => frame.spend(1_000) }, frame);
  frame.call({ module: "other", name: "run", access: "operation", workMax: 5, run: () => [reload(), frame.spend(2)] });
  t.same([frame.code, frame.workLeft], [0, 3]);
  const cached = MODULES.filter(({ api }) => hasCache(api)).map(({ api }) => api.name);
  t.same(
    ["margin", "options", "lending", "guards", "programs"].filter((name) => !cached.includes(name)),
    [],
  );
});

t.test("GW9: hooks start no step once their work is spent, a begun one ends, and the work counts as use", async (t) => {
  const started: string[] = [];
  const hooks = ({ attempt, work }) => {
    const step = (name, how?, inner = () => true) => attempt(() => started.push(name) > 0 && (work.charge(59) ?? inner()), how);
    return {
      beginBlock: () => void step("first"),
      endBlock() {
        step("second", undefined, () => step("inner"));
        started.push(`${work.canStep} ${step("third")} ${step("urgent", { cannotWait: true })}`);
      },
    };
  };
  const parameters = {
    transactionFloor: 1,
    gasFloor: 1,
    sealedFloor: 0,
    blobFloor: 0,
    transactionTarget: 0,
    gasTarget: 0,
    sealedTarget: 0,
  };
  const planned = [plannedModuleOf(fees, { ...parameters, blobTarget: 0, weights: "" })];
  const fixture = new WorkFixture({ hooks, planned, costs: { hookWork: 100 } });
  for (const _ of [1, 2]) {
    fixture.execute();
    t.same([started.splice(0), fixture.work.hooks], [["first", "second", "inner", "urgent", "false false true"], { busy: 240 }]);
  }
  t.equal(fixture.ledger.query("tariff").use.hookGas, 1_000 * (4 + 240 / 8));
  new WorkFixture({ hooks, isPriced: false, costs: { hookWork: 100 } }).execute();
  t.equal(started.at(-1), "true true true", "not at revision 0");
});

t.test("GW4, GW9: a legacy module's charges count for the transaction, or else for its hooks", async (t) => {
  const frame = new Frame();
  const work = legacyWorkOf({ ...busy, costs: { ...busy.costs, hookWork: 10 } }, frame);
  t.same([work.charge(99), work.canStep], [true, true], "no effect at revision 0");
  frame.work.isOn = true;
  frame.work.begin(1, 1);
  t.same([work.charge(72), work.charge(1)], [true, false]);
  frame.work.end();
  t.same([work.charge(9), work.canStep, work.charge(1), work.canStep], [true, true, true, false]);
});

t.test("GW1, GW9: an application declares gas and hookWork, and one from an older package has the defaults", async (t) => {
  const application = defineApplication({
    name: "sums",
    operations: { add: { work: field.u32 } },
    gas: { add: 4 },
    hookWork: 500,
    execute: { add: ({ work }, context) => context.work.charge(work) ?? "ok" },
    endBlock({ work }) {
      for (let step = 0; step < 10 && work.left > 0; step++) work.charge(200);
    },
  });
  const { costs: _, ...older } = application;
  for (const [api, allowance, hookWork] of [
    [application, 96, 600],
    [older, 1_088, 2_000],
  ]) {
    const plan = genesisPlanOf(REVISION, plannedModuleOf(api));
    const fixture = new ModuleFixture({ states: [applicationState(api, application.handlers)], genesis: { plan } });
    const results = [allowance, allowance + 1].map((work) => fixture.resultOf(call(api, "add", { work })));
    t.same([results, fixture.ledger.query("work").hooks], [["ok", EXCEEDED], { sums: hookWork }]);
  }
});
