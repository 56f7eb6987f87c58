/** How the transactions of a block share its work. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { createGasBudget, workBeside } from "../../../engine/replica/offer_flow.ts";
import { encodeCallOperations } from "../../../exchange/modules/bridges/wire/packet.ts";
import { statements } from "../../../exchange/modules/statements/api.ts";
import { WorkMeter } from "../../../ledger/work/work_meter.ts";
import { BLOCK_WORK_MAX, gasSlot, OVERDRAFT_MAX } from "../../../types/fees/work.ts";
import { ALICE, BOB, FEE_ASSET, transfer } from "../ledger_fixture.ts";
import { call } from "../modules/module_fixture.ts";
import { burn, feeOf, run, WorkFixture } from "./work_fixture.ts";

const PAY = transfer(BOB, 1n);
const PLAIN = run("plain");
const HEAVY = [...burn(8 * 16_000), gasSlot(16_000)];
const times = (length, make) => Array.from({ length }, make);
const fitting = (count, of, rest = "blockFull") => times(of, (_, at) => (at < count ? "ok" : rest));

function watchedFixture(setting = {}) {
  const fixture = new WorkFixture({ ...setting, planned: [plannedModuleOf(statements, { watchDeposit: 0n })] });
  for (const account of [ALICE, BOB]) fixture.resultOf(call(statements, "watch", { asset: FEE_ASSET }), account);
  return fixture;
}

t.test("GW10: the lane has at most half of the block's work, and none that open transactions need", async (t) => {
  const fixture = new WorkFixture();
  const lane = () => times(8, () => fixture.sealed(10 ** 6, HEAVY));
  const tail = (count) => times(count, () => fixture.transaction(HEAVY));
  t.same(fixture.resultsOf([...lane(), ...tail(8), fixture.transaction([PAY])]), [...fitting(2, 8), ...fitting(9, 9)]);
  t.equal(fixture.done.work, 10 * 8 * 16_000);
  t.same(fixture.resultsOf(lane()), fitting(5, 8));
  t.same(fixture.resultsOf([...lane(), ...tail(10)]), [...fitting(2, 8), ...fitting(8, 10)], "an overfull tail leaves the lane its part");
  t.same(fixture.resultsOf(tail(8)), fitting(8, 8), "open transactions alone fit");
  const idle = times(11, () => fixture.transaction([...burn(0), gasSlot(16_000)]));
  t.same(fixture.resultsOf(idle), fitting(10, 11), "gas stands for work that nothing counts");
  t.same(
    fixture.charge(fixture.transaction(run("fuel", { gas: 400_000, work: 0 }))),
    ["workExceeded", feeOf(1)],
    "fuel is not paid for then",
  );
});

t.test("GW10: neither fuel nor burnt gas takes the work of later open transactions", async (t) => {
  const hooks = ({ remote, work }) => ({
    operations: { read: ({ count }) => remote.countGas(count) ?? work.charge(0) ?? "ok" },
  });
  for (const greedy of [run("fuel", { gas: 200_000, work: 1_310_000 }), run("read", { count: 10 ** 6 })]) {
    const fixture = watchedFixture({ hooks, flags: { actsForPeers: true } });
    const block = [greedy, PLAIN, [PAY, PAY, PAY], PLAIN].map((operations) => fixture.transaction(operations));
    t.same(fixture.resultsOf(block), ["workExceeded", "ok", "ok", "ok"]);
    t.same([...fixture.result.receipts][2].operationCodes, [0, 0, 0]);
  }
});

t.test("GW10: a sealed transaction of three slots runs after others have used up the lane's work", async (t) => {
  const fixture = watchedFixture();
  const greedy = times(2, () => fixture.sealed(10 ** 6, run("fuel", { gas: 80_000, work: 640_000 })));
  const rest = [10_000, 1_000, 100, 10].flatMap((work) =>
    times(10, () => fixture.sealed(10 ** 6, [...burn(work), gasSlot(Math.ceil(work / 8))])),
  );
  const results = fixture.resultsOf([...greedy, ...rest, fixture.sealed(10 ** 6, [PAY, PAY, PAY])]);
  t.ok(results.includes("workExceeded"));
  t.same([...fixture.result.receipts].at(-1).operationCodes, [0, 0, 0]);
});

t.test("GW10: a transaction that runs again has no reservation, and a large overdraft stops all", async (t) => {
  const meter = new WorkMeter();
  meter.isOn = true;
  meter.beginTransactions(BLOCK_WORK_MAX - 3 * 144);
  meter.beginTail(3 * 144);
  const leftAfterBegin = (work, isRepeat = false) => {
    meter.begin(10, isRepeat);
    const { left } = meter;
    meter.add(work);
    meter.end();
    return left;
  };
  t.same([leftAfterBegin(144), leftAfterBegin(0, true), leftAfterBegin(288 + OVERDRAFT_MAX), leftAfterBegin(1)], [144, 0, 144, 144]);
  meter.begin(1);
  t.ok(meter.isExceeded);
});

t.test("GW10: all open transactions that a leader takes beside a full lane succeed", async (t) => {
  const fixture = new WorkFixture();
  const heavy = [...burn(8 * 1_000), gasSlot(1_000)];
  const laneOf = () => times(200, () => fixture.sealed(10 ** 6, [...burn(8 * 600), gasSlot(600)]));
  const resultsWith = (workMaxOf) => {
    const lane = laneOf();
    const takeGas = createGasBudget(fixture.ledger.query("gasCounter"), 1, workMaxOf(lane));
    const tail = times(140, () => fixture.transaction(heavy)).filter(takeGas);
    const results = fixture.resultsOf([...lane, ...tail]).slice(lane.length);
    return [results.length, results.filter((result) => result === "ok").length];
  };
  t.same(resultsWith(workBeside), [101, 101]);
  t.same(
    resultsWith(() => undefined),
    [128, 102],
    "the block's gas alone is no bound",
  );
});

t.test("GW2, GW10: a call that the block has no work for fails its caller, also one with a cache", async (t) => {
  const callOf = (work) => ({ sender: BOB, nonce: 0, slots: encodeCallOperations([...burn(work), gasSlot(60_000)]) });
  const hooks = ({ remote }) => ({ operations: { read: ({ count }) => (remote.call(callOf(count)) ? "ok" : "failed") } });
  const fixture = new WorkFixture({ hooks, costs: { hasCache: true }, flags: { actsForPeers: true } });
  const calling = (count) => fixture.transaction(run("read", { count }));
  t.same(
    fixture.resultsOf([calling(500_000), ...times(3, () => calling(480_000))]),
    fitting(3, 4, "workExceeded"),
    "the first is the call's own fault",
  );
});

t.test("GW15: a caller that keeps to the gas which the block has left never runs out of work", async (t) => {
  const calls = [];
  const hooks = ({ remote }) => ({
    operations: {
      read({ count }) {
        if (count > remote.gasLeft()) return "ok";
        remote.countGas(count);
        const slots = encodeCallOperations([...burn(8 * count - 16), gasSlot(count - 2)]);
        calls.push(remote.call({ sender: BOB, nonce: 0, slots }).code);
        return "ok";
      },
    },
  });
  const fixture = new WorkFixture({ hooks, flags: { actsForPeers: true } });
  const block = times(4, () => fixture.transaction(run("read", { count: 40_000 })));
  t.same([fixture.resultsOf(block), calls], [fitting(4, 4), [0, 0]]);
});
