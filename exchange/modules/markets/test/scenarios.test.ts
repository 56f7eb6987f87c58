/** What the order of transactions in a block cannot do (X21 to X24), in every order and with every transaction in either lane; and what strangers and standstills cannot do. */

import t from "tap";
import { ALICE, BOB, CAROL, operation } from "../../../../test/ledger/ledger_fixture.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import {
  CASH,
  COIN,
  cancel,
  cancelAll,
  DAVE,
  endsOf,
  everyOrder,
  fillsOf,
  GRAINS,
  MARKET,
  MarketFixture,
  type Plan,
  quote,
  rests,
  takes,
} from "./market_fixture.ts";

/** Each way to put the plans into the sealed and the open lane, in every order of both. */
function everyBlock(plans: readonly Plan[]): readonly { readonly sealed: readonly Plan[]; readonly open: readonly Plan[] }[] {
  return Array.from({ length: 2 ** plans.length }, (_, lanes) => lanes).flatMap((lanes) => {
    const isSealed = (plan: Plan): boolean => ((lanes >> plans.indexOf(plan)) & 1) === 1;
    const sealed = plans.filter(isSealed);
    const open = plans.filter((plan) => !isSealed(plan));
    return everyOrder(sealed).flatMap((lane) => everyOrder(open).map((tail) => ({ sealed: lane, open: tail })));
  });
}

t.test("X22: sniper: a cancel beats a taker of its block, in whichever lane and order both stand", async (t) => {
  const fixture = new MarketFixture().open();
  for (const block of everyBlock([
    [ALICE, cancel(1)],
    [BOB, takes(1, "buy", 100, 10)],
  ])) {
    fixture.mustRun({ open: [[ALICE, rests(1, "sell", 100, 10)]] });
    const { events } = fixture.mustRun(block);
    t.strictSame(fillsOf(events), []);
    t.strictSame(endsOf(events), ["1 cancelled", "1 unfilled"]);
  }
});

t.test("X22: phantom: a quote that is withdrawn in its block moves nobody else's, in any order", async (t) => {
  const others: readonly Plan[] = [
    [BOB, quote(95, 50, 105, 50)],
    [CAROL, quote(94, 60, 104, 60)],
  ];
  const fixture = new MarketFixture().open();
  const clear: readonly Plan[] = [ALICE, BOB, CAROL].map((trader) => [trader, cancelAll()]);
  fixture.mustRun({ open: others });
  const expected = fixture.markets.book({ market: MARKET, depth: 9 });
  fixture.mustRun({ open: clear });
  const [show, withdraw]: readonly Plan[] = [
    [ALICE, rests(1, "sell", 90, 5_000)],
    [ALICE, cancel(1)],
  ];
  for (const block of everyBlock([show as Plan, withdraw as Plan, ...others])) {
    const order = [...block.sealed, ...block.open];
    if (order.indexOf(show as Plan) > order.indexOf(withdraw as Plan)) continue;
    const { events } = fixture.mustRun(block);
    t.strictSame(fixture.markets.book({ market: MARKET, depth: 9 }), expected);
    t.strictSame(endsOf(events), ["1 cancelled"]);
    fixture.mustRun({ open: clear });
  }
});

t.test("X24: hook: a thin order behind the best price costs a buyer only its own part, in whichever lane and order", async (t) => {
  const fixture = new MarketFixture().open();
  for (const block of everyBlock([
    [ALICE, rests(1, "sell", 100, 9_000)],
    [BOB, rests(1, "sell", 104, 1_000)],
    [CAROL, takes(1, "buy", 104, 10_000)],
  ])) {
    const before = fixture.holding(CAROL, CASH).free;
    const { events } = fixture.mustRun(block);
    t.strictSame(fillsOf(events), ["buy 9000 at 100", "buy 1000 at 104"]);
    const fee = Math.floor((900_000 * 450) / 1_000_000) + Math.floor((104_000 * 450) / 1_000_000);
    t.equal(before - fixture.holding(CAROL, CASH).free - fee, 1_004_000, "100.4 on average");
  }
});

t.test("X4: gift: money that is sent to the vault without a deposit changes no holding and trips no check", async (t) => {
  const fixture = new MarketFixture().open();
  const gift = operation("transfer", { asset: COIN, account: MARKETS_ACCOUNT, amount: 12_345n });
  const promise = operation("pend", { asset: CASH, account: MARKETS_ACCOUNT, amount: 5n, reference: 50 });
  for (const sealed of [true, false]) {
    const gifts: readonly Plan[] = [[BOB, gift, promise]];
    fixture.mustRun(sealed ? { sealed: gifts } : { open: gifts });
  }
  fixture.mustRun({ open: [[BOB, { type: "withdraw", subaccount: 0, asset: COIN, grains: GRAINS }]], afterMs: 100 });
  t.equal(fixture.holding(BOB, COIN).free, 0);
  t.equal(fixture.markets.assets().find(({ asset }) => asset === COIN)?.held, 4 * GRAINS);
});

t.test("X18 X26: standstill: after ten minutes without a block no timed order trades, in either lane", async (t) => {
  for (const lane of ["sealed", "open"] as const) {
    const fixture = new MarketFixture().open();
    const tillMs = fixture.timeMs + 5_000;
    fixture.mustRun({ open: [[ALICE, rests(1, "sell", 100, 10, { tillMs }), quote(90, 20, 101, 20, { tillMs })]] });
    const { events } = fixture.mustRun({ [lane]: [[BOB, takes(1, "buy", 105, 30)]], afterMs: 600_000 });
    t.strictSame(fillsOf(events), []);
    t.equal(endsOf(events).filter((end) => end.endsWith(" time")).length, 3);
    t.equal(fixture.holding(ALICE, COIN).reserved + fixture.holding(ALICE, CASH).reserved, 0);
  }
});

t.test("X21: sealed takers take before open ones; both in the order of their lane", async (t) => {
  const fixture = new MarketFixture().open();
  fixture.mustRun({ open: [[ALICE, rests(1, "sell", 100, 10), rests(2, "sell", 101, 10), rests(3, "sell", 102, 10)]] });
  const { events } = fixture.mustRun({
    sealed: [
      [CAROL, takes(1, "buy", 110, 10)],
      [DAVE, takes(1, "buy", 110, 10)],
    ],
    open: [[BOB, takes(1, "buy", 110, 10)]],
  });
  const buyers = events.flatMap((event) => (event.type === "fill" ? [fixture.markets.subaccountAt(event.buyer.subaccount)?.owner] : []));
  t.strictSame(buyers, [CAROL, DAVE, BOB]);
});

t.test("X22: new orders enter by size; who is first among equals changes with the height, whatever the block's order", async (t) => {
  const first = new Set<string>();
  const traders = [ALICE, BOB, CAROL];
  for (let height = 0; height < 24; height++) {
    const winners = [traders, traders.toReversed()].map((order) => {
      const fixture = new MarketFixture().open();
      for (let idle = 0; idle < height; idle++) fixture.mustRun({});
      fixture.mustRun({ open: [...order.map((trader): Plan => [trader, rests(1, "sell", 100, 10)]), [DAVE, rests(1, "sell", 100, 11)]] });
      const { events } = fixture.mustRun({
        open: [
          [DAVE, cancel(1)],
          [DAVE, takes(2, "buy", 100, 10)],
        ],
      });
      const [fill] = events.filter((event) => event.type === "fill");
      return fill?.type === "fill" ? (fixture.markets.subaccountAt(fill.seller.subaccount)?.owner ?? "") : "";
    });
    t.equal(winners[0], winners[1]);
    first.add(winners[0] ?? "");
    if (first.size === traders.length) break;
  }
  t.equal(first.size, traders.length, "each has had its turn");
});
