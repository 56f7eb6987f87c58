/** Positions against collateral, with pools that are empty or small. A lot of a perpetual is a dollar, and one of collateral counts for 80
 *  cents. Erin lends, Bob is the other side, and Carol has only cash. The model follows every block. */

import t from "tap";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { revisionModuleOf } from "../../../../modules/revision/api.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { changesOf, LATEST_REVISION, REVISIONS } from "../../../../types/revisions.ts";
import { margin } from "../../margin/api.ts";
import { BTC, DOLLAR, ETH, IDLE_CHAIN, idOf, op as marginOp, order, slotsOf, USD } from "../../margin/sim/fixture.ts";
import { insuranceFundsOf } from "../../margin/state/fund_seizure.ts";
import { LENDING_LIMITS } from "../limits.ts";
import { LendingFixture, op, supply, withdraw } from "../sim/fixture.ts";
import { LendingTestOracle } from "../sim/test_oracle.ts";

const dollars = (grains) => Math.round(grains / DOLLAR) + 0;
const deposit = (amount) => marginOp("deposit", { asset: USD, grains: amount * DOLLAR });
const redeemAll = (fixture) => fixture.must(["erin", op("redeem", { asset: USD, shares: fixture.lender("erin").shares })]);

class ModelledFixture extends LendingFixture {
  oracle = new LendingTestOracle({ ledger: this.ledger, limits: LENDING_LIMITS });

  override run(plans, afterMs) {
    const outcome = super.run(plans, afterMs);
    const difference = this.oracle?.follow({ timeMs: this.timeMs }, outcome.result);
    if (difference !== undefined) throw new Error(difference);
    return outcome;
  }

  /** Whether this trade with Bob happens. */
  deals(name, lots, price = this.contract().mark) {
    const [side, other] = lots > 0 ? ["buy", "sell"] : ["sell", "buy"];
    const maker = order(other, Math.abs(lots), price, { mode: "postOnly" });
    const { marketEvents } = this.must(["bob", maker], [name, order(side, Math.abs(lots), price, { mode: "immediateOrCancel" })]);
    this.must(["bob", { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" }]);
    return marketEvents.some(({ type }) => type === "fill");
  }

  /** Moves BTC's mark in steps that need no confirmation. */
  slide(...prices) {
    for (const price of prices) this.second({ [BTC]: price });
    return this;
  }
}

/** Alice has posted `lots`. */
function venue({ pool, lots = 100_000, fund = 0, ...options }) {
  const fixture = new ModelledFixture({ revision: LATEST_REVISION, parameters: { periodSeconds: 5 }, ...options });
  fixture.open("bob", 10_000).open("carol", 5_000).borrow("alice", { lots });
  if (pool > 0) fixture.must(["erin", supply(pool)]);
  if (fund > 0) fixture.must(["dave", marginOp("giveToFund", { market: BTC, grains: fund * DOLLAR })]);
  fixture.addTwin();
  return fixture;
}

/** Alice is long 8,000, and owes 999.20 of the pool's 1,000. */
function exhausted(options = {}) {
  const fixture = venue({ pool: 1_000, ...options });
  fixture.trade("alice", "bob", 8_000);
  return fixture.slide(9_300, 8_751);
}

t.test("X403: an account with only cash can leave last, after a winner has closed and withdrawn", async (t) => {
  // In revision 0 the allowance stops the winner.
  for (const revision of REVISIONS.slice(1)) {
    const fixture = venue({ revision, pool: 1_000, chain: IDLE_CHAIN });
    fixture.trade("alice", "bob", 8_000);
    fixture.slide(9_300, 8_600, 8_000, 7_500, 7_000);
    if (fixture.sizeOf("alice") > 0) fixture.trade("bob", "alice", 8_000);
    for (const _ of [1, 2]) fixture.run([], 4 * 3_600_000);
    const { withdrawable } = fixture.health("bob");
    fixture.must(["bob", marginOp("withdraw", { grains: withdrawable })]);
    const outcome = [dollars(withdrawable) - 10_000, fixture.send("carol", withdraw(5_000))];
    t.same(outcome, changesOf(revision).boundedPools ? [1_000, "ok"] : [2_400, "allowanceUsedUp"], `revision ${revision}`);
  }
});

t.test("X402: collateral opens a position only as far as the pool has credit, which all accounts share", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = venue({ revision, pool: 0 }).borrow("dave", { lots: 100_000 });
    const trades = [fixture.deals("alice", 8_000)];
    fixture.must(["erin", supply(1_000)]);
    trades.push(fixture.deals("alice", 8_000), fixture.deals("dave", 1_100), fixture.deals("dave", 900));
    fixture.must(["dave", deposit(500)]);
    trades.push(fixture.deals("dave", 5_000));
    t.same(trades, changesOf(revision).boundedPools ? [false, true, false, true, true] : Array(5).fill(true), `revision ${revision}`);
  }
});

t.test("X402: cash that is a position's margin leaves only if the pool can reserve as much", async (t) => {
  const fixture = venue({ pool: 0 });
  fixture.must(["alice", deposit(1_000)]);
  fixture.trade("alice", "bob", 8_000);
  t.equal(dollars(fixture.health("alice").withdrawable), 200);
  fixture.must(["erin", supply(500)]);
  t.same([fixture.send("alice", withdraw(651)), fixture.send("alice", withdraw(650))], ["marginTooLow", "ok"]);
});

t.test("X402: a takeover needs credit like a fill", async (t) => {
  const fixture = venue({ pool: 0 }).open("dave", 1_000);
  fixture.trade("dave", "bob", 10_000);
  fixture.slide(9_200);
  const takeOver = marginOp("takeOver", { owner: idOf("dave"), target: 0, sharePpm: 1_000_000 });
  t.equal(fixture.send("alice", takeOver), "marginTooLow");
  fixture.must(["erin", supply(1_000)]);
  t.equal(fixture.send("alice", takeOver), "ok");
});

t.test("X402: reserved margin stays in the pool and pays interest, until the position closes", async (t) => {
  const fixture = venue({ pool: 10_000 });
  fixture.trade("bob", "alice", 45_000);
  fixture.must(["alice", deposit(1)]);
  redeemAll(fixture);
  fixture.seconds(11);
  const { cash, debts, utilisationPpm, interest } = fixture.pool;
  t.same([dollars(cash), debts, Math.round(utilisationPpm / 1_000), interest > 0], [4_999, 0, 900, true]);
  fixture.trade("alice", "bob", 45_000);
  fixture.seconds(5);
  t.same([dollars(fixture.pool.cash), fixture.lender("erin").redemptions], [1, []]);
});

t.test("X402, X111: with a bid for collateral, a slide ends in sales and nobody is closed out", async (t) => {
  const fixture = venue({ pool: 1_000 }).fundSpot("bob");
  fixture.bid("bob", 50_000, 9_990);
  fixture.trade("alice", "bob", 8_000);
  fixture.slide(9_300, 8_600, 8_000, 7_500, 7_000);
  const { debts, cash } = fixture.pool;
  t.same([fixture.sizeOf("alice"), dollars(fixture.health("bob").equity), cash - debts >= 560 * DOLLAR], [8_000, 12_400, true]);
});

t.test("X403: a gap falls on the pool's cash, then on the fund, then on the winner, and the debtor keeps its collateral", async (t) => {
  const fixture = venue({ pool: 1_000, fund: 400 });
  fixture.trade("alice", "bob", 8_000);
  fixture.slide(7_800, 7_800, 7_800);
  const { debt, holdings } = fixture.account("alice");
  const paid = [debt, 400 * DOLLAR - fixture.contract().fund.equity, 11_760 * DOLLAR - fixture.health("bob").equity];
  t.same([paid.map(dollars), holdings[0].lots, fixture.sizeOf("alice")], [[1_000, 100, 660], 100_000, 0]);
});

t.test("X403: the debts that grow least get the pool's cash, and the others are closed out over several blocks", async (t) => {
  const names = ["alice", "dave", "frank"];
  const fixture = venue({ pool: 1_000, fund: 100_000, traders: ["frank"], limits: { bankruptMax: 1 } });
  for (const name of names.slice(1)) fixture.borrow(name, { lots: 100_000 });
  for (const [at, name] of names.entries()) fixture.trade(name, "bob", [3_100, 3_000, 2_800][at]);
  fixture.slide(7_800, 7_800, 7_800);
  t.same([fixture.contract().mark, fixture.run().codes, fixture.contract().mark], [10_000, [], 7_800]);
  t.same(
    names.map((name) => [fixture.sizeOf(name), dollars(fixture.account(name).debt)]),
    [
      [0, 0],
      [0, 384],
      [2_800, 616],
    ],
  );
});

t.test("X403, X112: a pool pays no more for seized collateral than it has", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = venue({ revision, pool: 1_000, lots: 2_000, fund: 100_000 });
    fixture.trade("alice", "bob", 8_000);
    fixture.slide(7_800, 7_800, 7_800);
    const outcome = [fixture.pool.cash, 100_000 * DOLLAR - fixture.contract().fund.equity].map(dollars);
    t.same(outcome, changesOf(revision).boundedPools ? [0, 760] : [-600, 160], `revision ${revision}`);
  }
});

t.test("X403: no close and no takeover borrows beyond the pool, and a deposit lets the debtor leave", async (t) => {
  const fixture = exhausted();
  t.same([fixture.deals("alice", -4_000, 8_700), fixture.deals("alice", -100, 8_700)], [false, true]);
  fixture.must(["alice", deposit(50)]);
  t.equal(fixture.deals("alice", -7_900, 8_700), true);
  const weak = exhausted({ lots: 1_400 });
  const { events } = weak.must(["carol", marginOp("takeOver", { owner: idOf("alice"), target: 0, sharePpm: 1_000_000 })]);
  t.same([dollars(events.find(({ name }) => name === "takenOver").equity), weak.pool.debts], [1, weak.pool.cash]);
});

t.test("X403: the fees of both sides of a fill together stay within the pool", async (t) => {
  const fixture = venue({ pool: 3_000, fees: { takerPpm: 1_000, makerPpm: 1_000 } }).borrow("dave", { lots: 100_000 });
  fixture.borrow("erin", { lots: 100_000 }).trade("alice", "dave", 8_000, { market: ETH });
  fixture.trade("erin", "bob", 10_000);
  // Erin's loss leaves 12 dollars unlent, and a close costs each side 8.
  fixture.slide(9_300, 8_600, 8_000, 7_500, 7_038);
  t.equal(dollars(fixture.pool.cash - fixture.pool.debts), 12);
  t.throws(() => fixture.trade("dave", "alice", 8_000, { market: ETH, mode: "limit" }), /does not trade/);
});

t.test("X403, MK79: a repair of custody takes from a pool only what it has not lent", async (t) => {
  const api = defineModule({ id: 200, name: "repair", version: 1, needs: [margin], operations: { take: {} } });
  const state = implement(api, (context) => ({
    operations: {
      take: decoded(context, "take", () => {
        const { store } = context.margin;
        const { subaccount } = store.keyOf(store.accounts[store.collateral.poolSlotOf(USD)]);
        insuranceFundsOf(store).pay(idOf("venue"), { fund: subaccount, asset: USD, amount: 10n ** 12n });
        return "ok";
      }),
    },
    queries: {},
  }));
  const fixture = venue({ pool: 1_000, later: [{ state, parameters: {} }] });
  fixture.must(["alice", withdraw(600)]);
  fixture.must(["venue", slotsOf(api, "take", {})]);
  t.equal(dollars(fixture.pool.cash), 600);
});

t.test("X404: an overdraft from before does not grow, and a sale of collateral ends it", async (t) => {
  const fixture = venue({ revision: 2, pool: 0, fund: 100_000 }).fundSpot("bob");
  fixture.trade("alice", "bob", 80_000);
  fixture.slide(9_300).upgrade(plannedModuleOf(revisionModuleOf(3)));
  fixture.slide(9_400);
  t.same([dollars(fixture.pool.debts), fixture.sizeOf("alice")], [4_800, 80_000], "a debt that falls changes nothing");
  fixture.slide(9_300);
  t.same([dollars(fixture.pool.debts), fixture.sizeOf("alice"), fixture.contract().status], [4_800, 0, "live"]);
  fixture.bid("bob", 50_000, 9_990);
  fixture.seconds(2);
  t.same([fixture.pool.debts, fixture.send("carol", withdraw(5_000))], [0, "ok"]);
});

t.test("X404: a pool that is below zero when the chain is raised goes on selling what it has seized", async (t) => {
  const fixture = venue({ revision: 2, pool: 0, lots: 2_000, fund: 100_000 }).fundSpot("bob");
  fixture.trade("alice", "bob", 8_000);
  fixture.slide(7_800, 7_800, 7_800).upgrade(plannedModuleOf(revisionModuleOf(3)));
  fixture.seconds(6, { [ETH]: 9_500 });
  t.ok(fixture.pool.value < 0);
  fixture.bid("bob", 50_000, 9_500);
  fixture.seconds(3);
  t.same([dollars(fixture.pool.cash), fixture.send("erin", supply(1_000))], [299, "ok"]);
});
