/** Who pays when an account with two perpetuals goes bankrupt. A lot is a dollar at the first marks. Bob is the other side in BTC, and
 *  Carol in ETH. The model follows every block. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { changesOf, LATEST_REVISION, REVISIONS } from "../../../../types/revisions.ts";
import { MARGIN_LIMITS } from "../limits.ts";
import { BTC, DOLLAR, ETH, MarginFixture, op, order, USD } from "../sim/fixture.ts";
import { BRANCHES_OF_CLOSE_OUTS } from "../sim/model/branches.ts";
import { MarginTestOracle } from "../sim/test_oracle.ts";
import { violationsOf } from "./conservation.ts";

const RICH = 10_000_000;
const dollars = (grains) => Math.round(grains / DOLLAR) + 0;
const closesOf = (...blocks) =>
  blocks.flatMap(({ events }) => events.flatMap(({ why, market, size }) => (why === "bankrupt" ? [[market, size]] : [])));

/** Throws at the first block in which the module and its model differ. */
class ModelledFixture extends MarginFixture {
  constructor(options) {
    super(options);
    this.oracle = new MarginTestOracle((state) => new MarginFixture({ ...options, state }).ledger, { ...MARGIN_LIMITS, ...options.limits });
  }

  override block(plans, afterMs) {
    this.lastBlock = super.block(plans, afterMs);
    return this.lastBlock;
  }

  override run(plans, afterMs) {
    const outcome = super.run(plans, afterMs);
    const difference = this.oracle?.follow(this.ledger, this.lastBlock, outcome.result);
    if (difference !== undefined) throw new Error(difference);
    return outcome;
  }
}

/** Alice is long `long` lots of BTC, and short `short` of ETH. */
function hedged({ deposit, long, short, fund = 0, ...options }) {
  const fixture = new ModelledFixture({ revision: LATEST_REVISION, ...options });
  fixture.open("alice", deposit).open("bob", RICH).open("carol", RICH);
  if (fund > 0) fixture.must(["erin", ...[BTC, ETH].map((market) => op("giveToFund", { market, grains: fund * DOLLAR }))]);
  fixture.trade("alice", "bob", long);
  fixture.trade("carol", "alice", short, { market: ETH });
  return fixture;
}

/** The seconds until a jump is confirmed. */
const jump = (fixture, prices) => [0, 1, 2].map(() => fixture.second(prices));
/** Of those who can pay for Alice in one contract: its fund and the other side. */
const othersIn = (fixture, market) => fixture.contract(market).fund.equity + fixture.health(market === BTC ? "bob" : "carol").equity;

/** BTC loses 4,180 and ETH gains 1,100 in this fall, so Alice lacks 100. */
const SPREAD = { deposit: 2_980, long: 19_000, short: 10_000 };
const FALL = { [BTC]: 7_800, [ETH]: 8_900 };

t.test("X400: the funds and the winners bear the deficit and no more, and the account keeps what offsets", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = hedged({ ...SPREAD, revision, fund: 200 });
    fixture.addTwin();
    jump(fixture, FALL);
    const paid = [4_180 - dollars(othersIn(fixture, BTC)) + 200 + RICH, -1_100 - dollars(othersIn(fixture, ETH)) + 200 + RICH];
    const outcome = [...paid, fixture.sizeOf("alice"), fixture.sizeOf("alice", ETH)];
    t.same(outcome, changesOf(revision).netBankruptcy ? [100, 0, 5_001, -10_000] : [1_200, -1_100, 0, 0], `revision ${revision}`);
    t.same([fixture.health("alice").equity, violationsOf(fixture)], [0, []]);
  }
});

t.test("X400: a position whose feed waits stays with its owner, with its stop and without its orders", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = hedged({ revision, deposit: 2_100, long: 10_000, short: 10_000, fund: 1_000 });
    const stop = { market: ETH, id: 1, side: "buy", kind: "stop", isReduceOnly: true, triggerPrice: 11_000, limit: 12_000, size: 10_000 };
    fixture.must(["alice", op("placeTrigger", stop), order("buy", 1_000, 9_500, { market: ETH })]);
    for (let second = 0; second < 7; second++) fixture.second({ [ETH]: 0 });
    jump(fixture, { [BTC]: 7_800 });
    const { triggers, positions, withdrawable } = fixture.health("alice");
    jump(fixture, { [ETH]: 7_800 });
    const outcome = [triggers.length, positions.map(({ buys }) => buys), withdrawable, dollars(fixture.health("alice").equity)];
    t.same(outcome, changesOf(revision).netBankruptcy ? [1, [0], 0, 2_200] : [0, [], 0, 0], `revision ${revision}`);
    t.equal(fixture.health("alice").withdrawable, 0, "a later gain waits like any profit");
  }
});

t.test("X400: the owner can save what stays by a deposit, and otherwise backstops take it", async (t) => {
  const sizes = [0, 2_000].map((deposit) => {
    const fixture = hedged({ ...SPREAD, fund: 10_000 }).open("dave", RICH);
    fixture.must(["dave", op("setBackstop", { grains: RICH * DOLLAR })]);
    for (const _ of [0, 1]) fixture.second(FALL);
    fixture.second(FALL, deposit === 0 ? [] : [["alice", op("deposit", { asset: USD, grains: deposit * DOLLAR })]]);
    return ["alice", "dave"].map((name) => fixture.sizeOf(name, ETH));
  });
  t.same(sizes.flat(), [0, -10_000, -10_000, 0]);
});

t.test("X401: with coarse lots, the fund bears exactly the deficit if the equity can pay for the odd lot", async (t) => {
  const fixture = hedged({ deposit: 2_950, long: 20, short: 9, fund: 10_000, terms: { lot: "10" } });
  // Each lot of BTC loses 220, and each of ETH gains 150. So the net loss of 3,050 is that of 13.9 lots.
  t.same(closesOf(...jump(fixture, { [BTC]: 7_800, [ETH]: 8_500 })), [[BTC, 13]]);
  t.same([dollars(fixture.contract().fund.equity), fixture.health("alice").equity], [10_000 - 100, 0]);
  // Now there is no equity. The net loss of 5.20 is that of half a lot, so a whole one passes.
  t.same(closesOf(fixture.second({ [BTC]: 7_700, [ETH]: 8_428 })), [[BTC, 1]]);
});

t.test("X401: a close hedge without equity passes 100 units at a time, and is not bankrupt again in every second", async (t) => {
  const fixture = hedged({ ...SPREAD, fund: 100_000 });
  jump(fixture, FALL);
  // Each move loses 100.50 in BTC and gains 100.00 in ETH. That is the loss of 25 lots, and 100 units are 128.
  const blocks = [1, 2, 3, 4].map((turn) => fixture.second({ [BTC]: 7_800 - 201 * turn, [ETH]: 8_900 - 100 * turn }));
  t.same(closesOf(...blocks), [[BTC, 128]]);
});

t.test("X131: positions that stay hardly count against a block's limit on bankruptcies", async (t) => {
  const fixture = hedged({ ...SPREAD, fund: 100_000, limits: { bankruptMax: 2 } }).open("dave", SPREAD.deposit);
  fixture.trade("dave", "bob", SPREAD.long);
  fixture.trade("carol", "dave", SPREAD.short, { market: ETH });
  t.same([closesOf(...jump(fixture, FALL)).length, fixture.contract().mark], [2, FALL[BTC]]);
});

t.test("X405: two opposite hedges without equity do not hold up the marks while the funds are at their floors", async (t) => {
  const fixture = hedged({ deposit: 26_380, long: 180_000, short: 60_000, fund: 84 }).open("dave", 26_380).open("erin", RICH);
  fixture.trade("dave", "erin", 175_000, { market: ETH });
  fixture.trade("erin", "dave", 55_000);
  for (let second = 0; second < 2; second++) fixture.second({ [BTC]: 7_800, [ETH]: 7_800 });
  fixture.second({}, [["carol", ...[BTC, ETH].map((market) => op("takeFromFund", { market, size: RICH }))]]);
  t.same([fixture.sizeOf("alice", ETH), fixture.sizeOf("dave")], [-60_000, -55_000], "both are bankrupt, and keep their hedges");
  fixture.second({ [BTC]: 7_410, [ETH]: 7_415 });
  t.hasStrict(fixture.contract(), { mark: 7_410, status: "live" });
  t.same(violationsOf(fixture), []);
});

t.test("X400, X401: in random moves, others pay the deficit, at most the loss of 100 units more, and none of them gains", async (t) => {
  const stream = createStream(Number(process.env.PROPERTY_SEED ?? 1), "net bankruptcy");
  const missed = new Set<string>(BRANCHES_OF_CLOSE_OUTS);
  for (let turn = 0; turn < 6; turn++) {
    const [long, short] = [stream.between(1_000, 30_000), stream.between(1_000, 30_000)];
    const fixture = hedged({ deposit: Math.ceil((long + short) / 10), long, short, fund: stream.pick([0, 100_000]) });
    for (let second = 0; second < 30; second++) {
      const read = () =>
        [BTC, ETH].map((market) => ({
          size: fixture.sizeOf("alice", market),
          mark: fixture.contract(market).mark,
          others: othersIn(fixture, market),
        }));
      const [before, equity] = [read(), fixture.health("alice").equity];
      const [btc, eth] = before.map(({ mark }, at) => Math.round((mark * (1_000 + (at === 0 ? -1 : 1) * stream.between(-40, 60))) / 1_000));
      if (closesOf(fixture.second({ [BTC]: btc, [ETH]: eth })).length === 0) continue;
      const after = read();
      const gains = before.map(({ size, mark }, at) => size * (after[at].mark - mark) * 100);
      const paid = before.map(({ others }, at) => others - gains[at] - after[at].others);
      const excess = paid[0] + paid[1] + (equity + gains[0] + gains[1]);
      // A second of funding is below 1,000 base units.
      t.ok(excess > -1_000 && excess < 0.061 * 100 * DOLLAR && Math.min(...paid) > -1_000, `others pay ${paid}, ${excess} too much`);
    }
    for (const branch of fixture.oracle.reached.keys()) missed.delete(branch);
  }
  t.same([...missed], []);
});
