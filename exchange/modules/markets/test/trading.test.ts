/** Who trades with whom, at what price and cost (X14 to X18, X20, X23 to X27). */

import t from "tap";
import { ALICE, BOB, CAROL } from "../../../../test/ledger/ledger_fixture.ts";
import type { MarketOperation } from "../../../../types/markets/market_operation.ts";
import { quoteOrderId } from "../../../types/markets/markets.ts";
import {
  CASH,
  COIN,
  cancel,
  DAVE,
  endsOf,
  fillsOf,
  GRAINS,
  linked,
  MARKET,
  MarketFixture,
  marketGenesis,
  order,
  PARAMETERS,
  quote,
  rests,
  takes,
  VENUE,
} from "./market_fixture.ts";

const bidId = quoteOrderId({ market: MARKET, layer: 0, side: "buy" });
const askId = bidId + 1;

/** A book in which Alice sells 10 at 100, 10 at 102 and 10 at 120. */
function bookFixture(): MarketFixture {
  const fixture = new MarketFixture({ revision: 0 }).open();
  fixture.mustRun({ open: [[ALICE, rests(1, "sell", 100, 10), rests(2, "sell", 102, 10), rests(3, "sell", 120, 10)]] });
  return fixture;
}

t.test("X14: a limit order takes what it can and the rest waits; immediateOrCancel waits never", async (t) => {
  const fixture = bookFixture();
  const first = fixture.mustRun({ open: [[BOB, order(1, "buy", 101, 15)]] });
  t.strictSame(fillsOf(first.events), ["buy 10 at 100"]);
  t.match(fixture.markets.book({ market: MARKET, depth: 1 }), { bids: [{ price: 101, size: 5 }], asks: [{ price: 102, size: 10 }] });
  const second = fixture.mustRun({ open: [[CAROL, takes(1, "buy", 102, 15)]] });
  t.strictSame([...fillsOf(second.events), ...endsOf(second.events)], ["buy 10 at 102", "1 unfilled"]);
});

t.test("X14: fillOrKill trades completely or not at all, within the first resting orders that it meets", async (t) => {
  const fixture = bookFixture();
  const tooMuch = fixture.mustRun({ open: [[BOB, order(1, "buy", 102, 21, { mode: "fillOrKill" })]] });
  t.strictSame([...fillsOf(tooMuch.events), ...endsOf(tooMuch.events)], ["1 unfilled"]);
  const enough = fixture.mustRun({ open: [[BOB, order(1, "buy", 102, 20, { mode: "fillOrKill" })]] });
  t.strictSame(fillsOf(enough.events), ["buy 10 at 100", "buy 10 at 102"]);
  const crowded = new MarketFixture({ limits: { fillOrKillOrdersMax: 2 } }).open();
  crowded.mustRun({ open: [[ALICE, ...[1, 2, 3].map((id) => rests(id, "sell", 100, 10))]] });
  const third = crowded.mustRun({ open: [[BOB, order(1, "buy", 100, 21, { mode: "fillOrKill" })]] });
  t.strictSame([...fillsOf(third.events), ...endsOf(third.events)], ["1 unfilled"]);
});

t.test("X14: postOnly never takes", async (t) => {
  const { events } = bookFixture().mustRun({ open: [[BOB, rests(1, "buy", 100, 10)]] });
  t.strictSame(endsOf(events), ["1 wouldTake"]);
});

t.test("X15 X16: replacing is a cancel linked with an order of the same id: both or neither", async (t) => {
  const fixture = bookFixture();
  const replace = (openSize: number): MarketOperation => cancel(1, openSize);
  const late = fixture.run({ open: [[ALICE, linked(replace(9)), rests(1, "sell", 99, 10)]] });
  t.strictSame(late.codes, [["openSizeDiffers", "linkedOperationFailed"]]);
  t.equal(fixture.markets.openOrders({ owner: ALICE, number: 0 })[0]?.price, 100, "the old order stands");
  const poor = fixture.run({ open: [[ALICE, linked(replace(10)), rests(1, "sell", 99, 2 * GRAINS)]] });
  t.strictSame(poor.codes, [["linkedOperationFailed", "freeTooLow"]]);
  fixture.mustRun({ open: [[ALICE, linked(replace(10)), rests(1, "sell", 99, 10)]] });
  t.equal(fixture.markets.openOrders({ owner: ALICE, number: 0 })[0]?.price, 99);
});

t.test("X17: a quote replaces its layer, brings no old price back, and rests beside the book instead of taking", async (t) => {
  const fixture = bookFixture();
  fixture.mustRun({ open: [[BOB, quote(98, 20, 130, 20, { number: 7 }), quote(90, 20, 0, 0, { number: 7, layer: 1 })]] });
  const late = fixture.run({ open: [[BOB, quote(80, 20, 130, 20, { number: 6 })]] });
  t.strictSame(late.codes, [["quoteTooOld"]]);
  fixture.mustRun({ open: [[BOB, quote(105, 20, 131, 20, { number: 8 })]] });
  const own = fixture.markets.openOrders({ owner: BOB, number: 0 });
  t.match(own, [{ id: bidId, price: 99 }, { id: askId, price: 131 }, { price: 90 }], "one tick below the best ask");
  t.match(endsOf(fixture.mustRun({ open: [[BOB, quote(0, 0, 131, 20, { number: 8 })]] }).events), [`${bidId} cancelled`]);
});

t.test("X17: what money does not cover of a quote is cut off, and too little of it is gone", async (t) => {
  const fixture = new MarketFixture().open();
  fixture.mustRun({ open: [[BOB, quote(100, GRAINS, 200, 2 * GRAINS)]] });
  const [bid, ask] = fixture.markets.openOrders({ owner: BOB, number: 0 });
  t.equal(ask?.size, GRAINS);
  t.equal(bid?.size, Math.floor(GRAINS / 1.00045 / 100), "with the highest fee on top");
  fixture.mustRun({ open: [[BOB, quote(100, 0, 200, 2 * GRAINS)]] });
  fixture.mustRun({ open: [[BOB, { type: "withdraw", subaccount: 0, asset: CASH, grains: GRAINS - 90 }]] });
  t.strictSame(endsOf(fixture.mustRun({ open: [[BOB, quote(100, 50, 200, GRAINS)]] }).events), [`${bidId} money`]);
});

t.test("X18: silence: above the height of cancelAfter all orders of the subaccount are cancelled, once", async (t) => {
  const fixture = bookFixture();
  const height = fixture.ledger.height + 2;
  fixture.mustRun({ open: [[ALICE, { type: "cancelAfter", subaccount: 0, height }]] });
  t.strictSame(endsOf(fixture.mustRun({}).events), []);
  const { events } = fixture.mustRun({ open: [[BOB, takes(1, "buy", 110, 10)]] });
  t.strictSame(endsOf(events), ["1 silence", "2 silence", "3 silence", "1 unfilled"]);
  t.equal(fixture.markets.subaccount({ owner: ALICE, number: 0 })?.cancelAfter, 0);
});

t.test("X20: what a trade brings can be used from the next block on; a code says only that an order was accepted", async (t) => {
  const fixture = bookFixture();
  const poor: MarketOperation = { type: "withdraw", subaccount: 0, asset: COIN, grains: GRAINS };
  fixture.mustRun({ open: [[BOB, poor]] });
  const { codes } = fixture.run({ open: [[BOB, takes(1, "buy", 100, 10), rests(2, "sell", 200, 10)]] });
  t.strictSame(codes, [["ok", "freeTooLow"]]);
  fixture.mustRun({ open: [[BOB, rests(2, "sell", 200, 10)]] });
});

t.test("X23: a partial fill keeps the place, a change by the owner loses it, even to a smaller size", async (t) => {
  const fixture = new MarketFixture({ revision: 0 }).open();
  fixture.mustRun({ open: [[ALICE, quote(0, 0, 100, 30)]] });
  fixture.mustRun({ open: [[BOB, rests(1, "sell", 100, 30)]] });
  const sellersOf = (size: number): readonly (string | undefined)[] =>
    fixture
      .mustRun({ open: [[CAROL, takes(1, "buy", 100, size)]] })
      .events.flatMap((event) => (event.type === "fill" ? [fixture.markets.subaccountAt(event.seller.subaccount)?.owner] : []));
  t.strictSame(sellersOf(10), [ALICE]);
  fixture.mustRun({ open: [[ALICE, quote(0, 0, 100, 20, { tillMs: fixture.timeMs + 60_000 })]] });
  t.strictSame(sellersOf(10), [ALICE], "price and open size are the same");
  fixture.mustRun({ open: [[ALICE, quote(0, 0, 101, 10), quote(0, 0, 100, 10)]] });
  t.strictSame(sellersOf(5), [ALICE], "changed and changed back within a block");
  fixture.mustRun({ open: [[ALICE, quote(0, 0, 100, 10)]] });
  t.strictSame(sellersOf(10), [BOB], "more is another order");
  fixture.mustRun({
    open: [
      [BOB, cancel(1)],
      [BOB, rests(1, "sell", 100, 10)],
    ],
  });
  fixture.mustRun({ open: [[ALICE, quote(0, 0, 100, 10, { layer: 2 })]] });
  fixture.mustRun({ open: [[ALICE, quote(0, 0, 100, 9)]] });
  t.strictSame(sellersOf(10), [BOB], "and so is less");
});

t.test("X23: a taker that meets an order of its own owner cancels it, in whatever subaccount", async (t) => {
  const fixture = bookFixture();
  const second: MarketOperation[] = [
    { type: "subaccountOpen", subaccount: 5 },
    { type: "deposit", subaccount: 5, asset: CASH, grains: GRAINS },
  ];
  fixture.mustRun({ open: [[ALICE, ...second]] });
  const { events } = fixture.mustRun({ open: [[ALICE, takes(9, "buy", 102, 10, { subaccount: 5 })]] });
  t.strictSame(endsOf(events), ["1 sameOwner", "2 sameOwner", "9 unfilled"]);
});

t.test("X24: sealed takers of both sides meet in the middle; what is left takes from the book; open ones do not meet", async (t) => {
  const fixture = new MarketFixture().open();
  fixture.mustRun({ open: [[ALICE, quote(90, 50, 101, 50)]] });
  const { events } = fixture.mustRun({
    sealed: [
      [BOB, takes(1, "buy", 101, 30)],
      [CAROL, takes(1, "sell", 96, 5)],
      [DAVE, takes(1, "sell", 90, 20)],
    ],
    open: [[VENUE, takes(1, "sell", 90, 3)]],
  });
  t.strictSame(fillsOf(events), ["both 20 at 95", "buy 10 at 101", "sell 3 at 90"]);
  t.strictSame(endsOf(events), ["1 unfilled"], "96 is above the middle");
  const narrow = new MarketFixture().open();
  narrow.mustRun({ open: [[ALICE, quote(100, 50, 101, 50)]] });
  const sides = narrow.mustRun({
    sealed: [
      [BOB, takes(1, "buy", 101, 30)],
      [CAROL, takes(1, "sell", 100, 30)],
    ],
  });
  t.strictSame(fillsOf(sides.events), ["buy 30 at 101", "sell 30 at 100"], "there is no tick in between");
});

t.test("X25: a taker stops 10 % beyond the first price, and what could still trade is cancelled", async (t) => {
  const fixture = bookFixture();
  const { events } = fixture.mustRun({ open: [[BOB, order(1, "buy", 130, 30)]] });
  t.strictSame([...fillsOf(events), ...endsOf(events)], ["buy 10 at 100", "buy 10 at 102", "1 band"]);
});

t.test("X26: takers trade with so many orders and no more; what ends by time is bounded, and does not trade meanwhile", async (t) => {
  const fixture = new MarketFixture({ revision: 0, limits: { tradesMax: 2, expiriesMax: 1 } }).open();
  const tillMs = fixture.timeMs + 100;
  fixture.mustRun({ open: [[ALICE, ...[1, 2, 3, 4].map((id) => rests(id, "sell", 100, 10, { tillMs }))]] });
  const first = fixture.mustRun({ open: [[BOB, order(1, "buy", 100, 30)]], afterMs: 20 });
  t.strictSame([...fillsOf(first.events), ...endsOf(first.events)], ["buy 10 at 100", "buy 10 at 100", "1 room"]);
  const second = fixture.mustRun({ open: [[BOB, order(1, "buy", 100, 30)]], afterMs: 200 });
  t.strictSame([...fillsOf(second.events), ...endsOf(second.events)], ["3 time", "4 time"]);
});

t.test("X26: after too many looks in vain, a fillOrKill must find its size among fewer orders", async (t) => {
  const fixture = new MarketFixture({ limits: { failedScansMax: 3, fillOrKillOrdersMin: 2 } }).open();
  fixture.mustRun({ open: [[ALICE, ...[1, 2, 3, 4].map((id) => rests(id, "sell", 100, 10))]] });
  const all = (id: number, size: number): MarketOperation => order(id, "buy", 100, size, { mode: "fillOrKill" });
  const { events } = fixture.mustRun({ open: [[BOB, all(1, 41), all(2, 30), all(3, 20)]] });
  t.strictSame(endsOf(events), ["1 unfilled", "2 room"]);
  t.strictSame(fillsOf(events), ["buy 10 at 100", "buy 10 at 100"]);
  const next = fixture.mustRun({ open: [[CAROL, all(1, 20)]] });
  t.strictSame(fillsOf(next.events), ["buy 10 at 100", "buy 10 at 100"], "each block begins anew");
});

t.test("X26: orders that meet others of their owner use up no room", async (t) => {
  const fixture = new MarketFixture({ limits: { tradesMax: 1 } }).open();
  const own = [1, 2, 3].map((id) => rests(id, "sell", 100, 10));
  fixture.mustRun({
    open: [
      [ALICE, ...own],
      [BOB, rests(1, "sell", 101, 10)],
      [CAROL, rests(1, "sell", 102, 10), rests(2, "buy", 90, 10)],
    ],
  });
  const inTheMiddle = [takes(4, "buy", 95, 10), takes(5, "sell", 95, 10)];
  const { events } = fixture.mustRun({
    sealed: [
      [ALICE, ...inTheMiddle, takes(6, "buy", 100, 10)],
      [BOB, takes(2, "buy", 102, 10, { mode: "fillOrKill" })],
    ],
  });
  t.strictSame(fillsOf(events), ["buy 10 at 102"]);
  t.strictSame(endsOf(events), ["4 sameOwner", "5 sameOwner", "1 sameOwner", "2 sameOwner", "3 sameOwner", "6 unfilled", "1 sameOwner"]);
});

t.test("X27: fees follow what was traded in 30 days; makers with much volume are paid; the rest is the venue's", async (t) => {
  const feeLevels = [
    { fromUnits: 0, takerPpm: 1_000, makerPpm: 100 },
    { fromUnits: 10_000, takerPpm: 500, makerPpm: -200 },
  ];
  const fixture = new MarketFixture({ genesis: marketGenesis({ ...PARAMETERS, feeLevels }) }).open();
  const trade = (afterMs: number): readonly [number, number] => {
    fixture.mustRun({ open: [[ALICE, rests(1, "sell", 100, 1_000)]], afterMs });
    const { events } = fixture.mustRun({ open: [[BOB, takes(1, "buy", 100, 1_000)]] });
    const [fill] = events.filter((event) => event.type === "fill");
    return fill?.type === "fill" ? [fill.buyer.fee, fill.seller.fee] : [0, 0];
  };
  const fees = [trade(10), trade(10), trade(30 * 24 * 3_600_000), trade(60 * 24 * 3_600_000)];
  t.strictSame(fees, [
    [100, 10],
    [50, -20],
    [50, -20],
    [100, 10],
  ]);
  t.equal(fixture.holding(VENUE, CASH).free - GRAINS, 110 + 30 + 30 + 110);
});

t.test("X27: a buy order reserves its value and the highest fee on top; the rest is free after a fill", async (t) => {
  const fixture = bookFixture();
  fixture.mustRun({ open: [[BOB, order(1, "buy", 101, 1_000)]] });
  const value = 101 * 990;
  t.equal(fixture.holding(BOB, CASH).reserved, value + Math.ceil((value * 450) / 1_000_000));
  fixture.mustRun({ open: [[BOB, cancel(1)]] });
  t.equal(fixture.holding(BOB, CASH).reserved, 0);
});
