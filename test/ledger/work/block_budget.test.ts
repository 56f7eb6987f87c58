/** The one budget of a block, with a module whose hook takes a pass of any length. */

import * as fc from "fast-check";
import t from "tap";
import { createGasBudget, leavesWorkForPasses } from "../../../engine/replica/offer_flow.ts";
import {
  BLOCK_TOTAL_WORK,
  BLOCK_WORK_MAX,
  CLOSING_WORK_MIN,
  gasSlot,
  OVERDRAFT_MAX,
  TRANSACTIONS_WORK_MIN,
} from "../../../types/fees/work.ts";
import { signedMemberRequestCodec } from "../../../types/members/member_request.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { ALICE, BOB, transfer } from "../ledger_fixture.ts";
import { burn, feeOf, REVISION, REVISION_4, run, WorkFixture } from "./work_fixture.ts";

const PAY = [transfer(BOB, 1n)];
const heavy = (gas: number) => [...burn(8 * gas), gasSlot(gas)];
const times = (length, make) => Array.from({ length }, make);
const tally = (codes) => Object.fromEntries([...Map.groupBy(codes, String)].map(([code, all]) => [code, all.length]));

/** `pass.work` is taken before each block's transactions. `pass.closing` is what is left after them. */
function openFixture(more = {}, revision = REVISION) {
  const pass = { work: 0, hasRun: false, closing: 0 };
  const hooks = ({ work }) => ({
    beginBlock() {
      pass.hasRun = work.block.take(pass.work);
    },
    endBlock() {
      pass.closing = work.block.left;
    },
  });
  return { fixture: new WorkFixture({ hooks, more, revision }), pass };
}

t.test("GW13: a pass leaves less for the transactions, and the first ones always run", async (t) => {
  const { fixture, pass } = openFixture();
  const block = () => fixture.resultsOf([fixture.transaction(PAY), ...times(8, () => fixture.transaction(heavy(16_000)))]);
  t.same(tally(block()), { ok: 9 });
  pass.work = 1_000_000;
  t.same(tally(block()), { ok: 6, blockFull: 3 });
  pass.work = 1_630_000;
  t.same(block(), ["ok", ...times(8, () => "blockFull")]);
});

t.test("GW13: whatever the pass and the leader's choice, a block keeps its bound and leaves work for matching", async (t) => {
  const { fixture, pass } = openFixture();
  const gases = (gasMax, maxLength) => fc.array(fc.integer({ min: 1, max: gasMax }), { maxLength, size: "max" });
  const blocks = fc.record({ work: fc.nat(1_100_000), lane: gases(1_000, 400), tail: gases(30_000, 12), fuel: gases(300_000, 4) });
  const seen = new Set();
  const property = fc.property(blocks, ({ work, lane, tail, fuel }) => {
    pass.work = work;
    const sealed = lane.map((gas) => fixture.sealed(10 ** 6, heavy(Math.min(gas, 300))));
    const fuelled = fuel.map((gas) => fixture.transaction(run("fuel", { gas, work: 4 * gas })));
    const before = fixture.done.work;
    for (const result of fixture.resultsOf([...sealed, ...fuelled, ...tail.map((gas) => fixture.transaction(heavy(gas)))]))
      seen.add(result);
    const done = 1_088 * lane.length + (pass.hasRun ? work : 0) + fixture.done.work - before;
    return (
      done <= fixture.work.total &&
      fixture.work.total <= BLOCK_TOTAL_WORK - CLOSING_WORK_MIN + OVERDRAFT_MAX &&
      pass.closing >= CLOSING_WORK_MIN
    );
  });
  await t.resolves(fc.assert(property, { seed: 49, numRuns: 25 }));
  t.ok(seen.has("ok") && seen.has("blockFull"));
});

t.test("GW14, GW17: a pass waits in an overfull block, and runs in the next one of an honest leader", async (t) => {
  const { fixture, pass } = openFixture();
  const payments = () => times(1_200, () => fixture.transaction(PAY));
  const leaderWork = () => fixture.ledger.query("leaderWork");
  t.equal(leaderWork(), BLOCK_WORK_MAX);
  pass.work = 1_650_000;
  t.same([tally(fixture.resultsOf(payments())), pass.hasRun, leaderWork()], [{ ok: 1_200 }, false, TRANSACTIONS_WORK_MIN]);
  const offered = payments();
  const chosen = offered.filter(createGasBudget(fixture.ledger.query("gasCounter"), 1, leaderWork()));
  t.same(
    [offered, chosen].map((tail) => leavesWorkForPasses({ application: fixture.ledger }, tail)),
    [false, true],
    "a builder's tail",
  );
  t.same([tally(fixture.resultsOf(chosen)), pass.hasRun], [{ ok: 474 }, true]);
  pass.work = 0;
  for (let block = 0; block < 13; block++) fixture.execute([]);
  t.equal(leaderWork(), BLOCK_WORK_MAX);
});

t.test("GW15: a transaction that the block has no work for can never run later, and an open one pays nothing", async (t) => {
  const { fixture, pass } = openFixture();
  const open = () => fixture.transaction(heavy(16_000));
  const sealed = () => fixture.sealed(10 ** 6, heavy(16_000));
  const fuelled = () => fixture.transaction(run("fuel", { gas: 20_000, work: 0 }));
  for (const make of [open, sealed, fuelled]) {
    pass.work = 1_635_000;
    const transaction = make();
    t.same(fixture.charge(transaction), ["blockFull", make === sealed ? 10 ** 6 : 0], make.name);
    t.notOk(fixture.ledger.query("isNonceFree", ALICE, transaction.nonce));
    pass.work = 0;
    t.same(fixture.charge(transaction), ["nonceReplayed", 0]);
    t.equal(fixture.charge(make())[0], "ok");
  }
  t.same(fixture.charge(fixture.transaction(burn(1_000))), ["workExceeded", feeOf(2)], "too little gas is its own fault");
});

t.test("GW15: gas and fuel that no block has work for together take no block for free", async (t) => {
  const { fixture } = openFixture();
  const whole = fixture.transaction([...run("fuel", { gas: 130_000, work: 0 }), gasSlot(65_000), gasSlot(65_000)]);
  t.same(fixture.charge(whole), ["workExceeded", feeOf(130_001)]);
});

t.test("GW17: a faulty leader's transaction that was too large for its block does not shorten the next blocks", async (t) => {
  const { fixture } = openFixture();
  const lane = times(512, () => fixture.sealed(10 ** 6, PAY));
  const large = fixture.transaction([gasSlot(65_000), gasSlot(65_000)]);
  t.equal(fixture.resultsOf([...lane, large]).at(-1), "blockFull");
  t.ok(fixture.ledger.query("leaderWork") > 700_000);
});

t.test("GW14: a pass that its module can do without never overdraws a block", async (t) => {
  const taken = [];
  const beginBlock = ({ block }) => void taken.push(block.take(1_000_000), block.takeIfFits(1_000_000), block.takeIfFits(600_000));
  const fixture = new WorkFixture({ hooks: ({ work }) => ({ beginBlock: () => beginBlock(work) }) });
  fixture.execute([]);
  t.same([taken.slice(-3), fixture.ledger.query("leaderWork")], [[true, false, true], TRANSACTIONS_WORK_MIN]);
});

t.test("GW15: a transaction without slots does not inherit the fuel of one that this node has loaded before", async (t) => {
  // From revision 5 a request runs in any case.
  for (const revision of [REVISION_4, REVISION]) {
    const { fixture, pass } = openFixture({ members: DEFAULT_MEMBERS_PARAMETERS }, revision);
    fixture.execute([fixture.transaction(run("fuel", { gas: 50_000, work: 0 }))]);
    const operation = { type: "bond", amount: 1n };
    const request = { chainId: fixture.chainId, sender: BOB, nonce: 0, expiryHeight: 10_000, feeMax: 10n ** 7n, operation };
    const { transaction } = fixture.ledger.parse(signedMemberRequestCodec.encode({ request, signature: new Uint8Array(64) }));
    pass.work = 1_600_000;
    t.same(fixture.resultsOf([transaction]), ["memberNotFound"]);
  }
});

t.test("GW13: a hook that runs just before the transactions leaves less for them", async (t) => {
  const hooks = ({ work }) => ({
    beginBlock: () => void work.block.take(800_000),
    beforeTransactions: () => work.chargeAfter(260_000),
  });
  const fixture = new WorkFixture({ hooks, flags: { hostsPrograms: true } });
  t.same(tally(fixture.resultsOf(times(8, () => fixture.transaction(heavy(16_000))))), { ok: 5, blockFull: 3 });
});
