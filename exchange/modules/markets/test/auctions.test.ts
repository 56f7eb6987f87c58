/** Batch auctions (X71) and halts (X47) of spot markets. The price is compared with a search through all prices. */

import * as fc from "fast-check";
import t from "tap";
import { ALICE, BOB, CAROL } from "../../../../test/ledger/ledger_fixture.ts";
import type { MarketOperation } from "../../../../types/markets/market_operation.ts";
import type { MarketEvent } from "../../../types/markets/market_event.ts";
import type { MarketLimits } from "../limits.ts";
import { HoldingStore } from "../state/holding_store.ts";
import { OrderBook } from "../state/order_book.ts";
import {
  CASH,
  COIN,
  cancel,
  cancelAll,
  DAVE,
  endsOf,
  fillsOf,
  MARKET,
  MarketFixture,
  order,
  type Plan,
  quote,
  rests,
  takes,
  VENUE,
} from "./market_fixture.ts";

type MarketSet = Extract<MarketOperation, { type: "marketSet" }>;

const fixtureOf = (limits: Partial<MarketLimits> = {}) => new MarketFixture({ revision: 0, limits: { ...limits, versionFirst: 2 } }).open();
const set = (fields: Partial<MarketSet> = {}): Plan => [VENUE, { type: "marketSet", market: MARKET, state: "open", ...fields }];
const auctionOf = (fixture: MarketFixture) => fixture.markets.conditions({ market: MARKET, timeMs: fixture.timeMs })?.auction;
const lotsOf = (events: readonly MarketEvent[]) => events.reduce((sum, event) => sum + (event.type === "fill" ? event.size : 0), 0);
const times = (count: number, operationOf: (id: number) => MarketOperation) => Array.from({ length: count }, (_, id) => operationOf(id));

t.test("X71: an opening auction collects a crossed book, trades at one price with mean fees, and continuous trading follows", async (t) => {
  const fixture = fixtureOf();
  const atMs = fixture.timeMs + 1_000;
  t.match(fixture.mustRun({ open: [set({ auctionAtMs: atMs })] }).events, [{ type: "market", auction: { batchMs: 0, atMs } }]);
  const collected = fixture.run({
    sealed: [[ALICE, takes(1, "buy", 10_500, 100), takes(2, "buy", 9_000, 100), order(3, "buy", 10_500, 100, { mode: "fillOrKill" })]],
    open: [
      [BOB, quote(9_000, 100, 9_900, 60)],
      [CAROL, order(1, "sell", 10_000, 100)],
    ],
  });
  t.strictSame([collected.codes[0], fillsOf(collected.events), endsOf(collected.events)], [["ok", "ok", "takersRefused"], [], []]);
  const twin = fixture.twin();
  const block = fixture.block({ afterMs: 1_000 });
  const restored = twin.execute(block);
  const { events, stateRoot } = fixture.ledger.execute(block);
  t.strictSame([restored.stateRoot, restored.events], [stateRoot, events], "a restored ledger knows the orders that wait");
  t.equal(fixture.holding(VENUE, CASH).free, 1_000_000_000 + 2 * 275, "100 lots at 10,000, and 275 ppm from each side");
  t.strictSame([fixture.markets.openOrders({ owner: ALICE, number: 0 }), auctionOf(fixture)], [[], undefined]);
  t.strictSame(fillsOf(fixture.mustRun({ open: [[DAVE, takes(1, "buy", 10_000, 5)]] }).events), ["buy 5 at 10000"]);
});

t.test("X71: repeated auctions keep their pace, and end with a last one", async (t) => {
  const fixture = fixtureOf();
  fixture.mustRun({ open: [set({ batchMs: 25 })] });
  const cross = (id: number): readonly Plan[] => [
    [ALICE, order(id, "buy", 100, 5)],
    [BOB, order(id, "sell", 100, 5)],
  ];
  t.strictSame(
    [1, 2, 3, 4, 5, 6, 7].map((id) => lotsOf(fixture.mustRun({ open: cross(id) }).events)),
    [0, 0, 15, 0, 0, 15, 0],
  );
  t.equal(lotsOf(fixture.mustRun({ open: [set({ state: "cancelsOnly" })] }).events), 0);
  const { events } = fixture.mustRun({ open: [set()] });
  t.strictSame([lotsOf(events), events.at(-1)?.type, auctionOf(fixture)], [5, "market", undefined]);
});

t.test("X71: the price has the greatest volume, the least surplus, and is nearest to the reference and lower", async (t) => {
  const reference = 100;
  const low = 90;
  const high = 110;
  const limits = fc.array(fc.record({ price: fc.integer({ min: 86, max: 114 }), size: fc.integer({ min: 2, max: 5 }) }), { maxLength: 6 });
  const fixture = fixtureOf();
  fixture.mustRun({
    afterMs: 60_000,
    open: [
      [ALICE, rests(1, "sell", reference, 1)],
      [BOB, takes(1, "buy", reference, 1)],
    ],
  });
  fixture.mustRun({ afterMs: 120_000 - (fixture.timeMs % 60_000) - 60_000, open: [set({ batchMs: 1 })] });
  const prices = new Set<number>();
  const property = fc.property(limits, limits, (buys, sales) => {
    const placed = (side: "buy" | "sell", list: typeof buys) => list.map(({ price, size }, id) => takes(id, side, price, size));
    const open: readonly Plan[] = [
      [ALICE, cancelAll(), ...placed("buy", buys)],
      [BOB, cancelAll(), ...placed("sell", sales)],
    ];
    const { events } = fixture.mustRun({ open });
    const candidates = Array.from({ length: high - low + 1 }, (_, index) => {
      const price = low + index;
      const demand = buys.reduce((sum, buy) => sum + (buy.price >= price ? buy.size : 0), 0);
      const supply = sales.reduce((sum, sale) => sum + (sale.price <= price ? sale.size : 0), 0);
      return { price, volume: Math.min(demand, supply), surplus: Math.abs(demand - supply), distance: Math.abs(price - reference) };
    });
    const [best] = candidates.toSorted((a, b) => b.volume - a.volume || a.surplus - b.surplus || a.distance - b.distance);
    const fills = events.filter((event) => event.type === "fill");
    for (const { price } of fills) prices.add(price);
    return lotsOf(events) === best?.volume && fills.every(({ price }) => price === best.price);
  });
  await fc.assert(property, { seed: 71, numRuns: 400 });
  t.equal(prices.size, high - low + 1, "every price of the band has come up");
});

t.test("X71: one-lot orders and an owner's trades with itself crowd nobody out", async (t) => {
  const fixture = fixtureOf({ auctionTradesMax: 4 });
  fixture.mustRun({ open: [set({ auctionAtMs: fixture.timeMs + 25 })] });
  fixture.mustRun({
    open: [[DAVE, ...times(10, (id) => order(id, "buy", 1_000_000, 1)), ...times(10, (id) => order(10 + id, "sell", 10, 10))]],
  });
  const rounds = [
    fixture.mustRun({
      open: [
        [ALICE, takes(1, "buy", 10, 500)],
        [BOB, takes(1, "sell", 10, 420)],
      ],
    }),
  ];
  while (auctionOf(fixture) !== undefined) rounds.push(fixture.run({}));
  t.strictSame(
    rounds.map(({ events }) => fillsOf(events).length),
    [6, 4, 4, 4, 1],
  );
  t.equal(fixture.holding(ALICE, COIN).free, 1_000_000_500);
  t.equal(fixture.holding(DAVE, CASH).volume, 800, "its 80 lots with Alice count, and its 10 lots with itself do not");
});

t.test("X71: marked orders neither set the price nor use the room", async (t) => {
  const fixture = fixtureOf({ auctionTradesMax: 1, blockScansMax: 0 });
  fixture.mustRun({ open: [set({ auctionAtMs: fixture.timeMs + 25 })] });
  fixture.mustRun({
    open: [
      [DAVE, ...times(10, (id) => order(id, "buy", 500, 100))],
      [ALICE, order(20, "buy", 100, 5)],
      [BOB, order(20, "sell", 100, 5), order(21, "sell", 500, 5)],
    ],
  });
  const { events } = fixture.mustRun({ open: [[DAVE, cancelAll()]] });
  t.strictSame([fillsOf(events), endsOf(events).length], [["both 5 at 100"], 10]);
});

/** Each case runs three auctions on one book: alone, with an expired order, and with one lot at or beside the price that this gave. */
t.test("X71: an expired order behind the walk changes no trade, and moves the price no further than one valid lot can", async (t) => {
  const fixture = fixtureOf({ expiriesMax: 0 });
  const cross: readonly Plan[] = [
    [ALICE, rests(1, "sell", 1_000, 1)],
    [BOB, takes(1, "buy", 1_000, 1)],
  ];
  fixture.mustRun({ afterMs: 60_000, open: cross });
  fixture.mustRun({ afterMs: 60_000 - (fixture.timeMs % 60_000) });
  const auction = (book: readonly Plan[], ...extra: readonly MarketOperation[]) => {
    const cancels = [ALICE, BOB, CAROL].map((owner): Plan => [owner, cancelAll()]);
    fixture.mustRun({
      open: [...cancels, set({ auctionAtMs: fixture.timeMs + 20 }), ...book, ...extra.map((each): Plan => [CAROL, each])],
    });
    const fills = fixture.run({}).events.filter((event) => event.type === "fill");
    return { price: fills[0]?.price ?? 0, lots: lotsOf(fills) };
  };
  const price = fc.integer({ min: 996, max: 1_004 });
  const limits = fc.array(fc.record({ price, size: fc.integer({ min: 2, max: 4 }) }), { minLength: 2, maxLength: 4 });
  let moves = 0;
  const property = fc.property(limits, limits, fc.constantFrom("buy", "sell"), price, (buys, sales, side, limit) => {
    const book: readonly Plan[] = [
      [ALICE, ...buys.map(({ price, size }, id) => order(id, "buy", price, size))],
      [BOB, ...sales.map(({ price, size }, id) => order(id, "sell", price, size))],
    ];
    const alone = auction(book);
    const steered = auction(book, order(1, side, limit, 2, { tillMs: fixture.timeMs + 15 }));
    if (steered.lots !== alone.lots) return false;
    if (steered.price === alone.price) return true;
    moves++;
    const sign = side === "buy" ? 1 : -1;
    const reaches = (at: number): boolean => sign * (auction(book, order(1, side, at, 1)).price - steered.price) >= 0;
    return [steered.price, steered.price - sign].some(reaches);
  });
  const at = (price: number, size: number) => ({ price, size });
  // The first makes the buyers' surplus the greater one, and the second narrows the prices that have it.
  const examples = [
    [[at(1_004, 10), at(1_002, 3)], [at(997, 10), at(1_003, 4)], "buy", 1_002],
    [[at(1_004, 4)], [at(996, 2)], "buy", 1_003],
  ];
  await fc.assert(property, { seed: 71, numRuns: 30, examples });
  t.ok(moves >= examples.length, `${moves} prices have moved`);
});

t.test("X82: orders that were accepted in a wider band still trade in the auction", async (t) => {
  const fixture = fixtureOf();
  fixture.mustRun({
    open: [
      [ALICE, rests(1, "sell", 100, 1)],
      [BOB, takes(1, "buy", 100, 1)],
    ],
  });
  fixture.mustRun({
    afterMs: 180_000,
    open: [
      [ALICE, rests(1, "sell", 100, 1)],
      [BOB, takes(1, "buy", 100, 1)],
    ],
  });
  fixture.mustRun({
    open: [set({ auctionAtMs: fixture.timeMs + 60_000 }), [ALICE, order(7, "buy", 130, 5)], [BOB, order(8, "sell", 120, 5)]],
  });
  const { events } = fixture.run({ afterMs: 60_000 });
  t.strictSame([fillsOf(events), endsOf(events), auctionOf(fixture)], [["both 5 at 120"], [], undefined]);
});

/** Bugs that strike only in the trades of market 2. Each returns how to remove it. */
const BUGS: Readonly<Record<string, () => () => void>> = {
  MC1: () =>
    patch(HoldingStore.prototype, "addVolume", function (slot: number, _: number, value: number) {
      if (value % 777 === 0) this.change(slot, 1, 0);
    }),
  MC2: () =>
    patch(HoldingStore.prototype, "addVolume", function (slot: number, _: number, value: number) {
      if (value % 777 === 0) this.change(slot, -1, 1);
    }),
  "the book is lost": () =>
    patch(OrderBook.prototype, "reduce", (_: number, size: number) => {
      if (size === 2) throw new TypeError("the book is lost");
    }),
};

/** Runs `before` ahead of each call of a method. */
function patch<T extends object>(target: T, name: keyof T, before: (this: T, ...values: never[]) => void): () => void {
  const original = target[name] as (this: T, ...values: never[]) => unknown;
  Reflect.set(target, name, function (this: T, ...values: never[]) {
    before.apply(this, values);
    return original.apply(this, values);
  });
  return () => Reflect.set(target, name, original);
}

t.test("X47: a failed step is taken back and halts its market alone, until the venue reopens it", async (t) => {
  const second = { market: 2 };
  for (const [name, plant] of Object.entries(BUGS)) {
    const fixture = fixtureOf();
    fixture.mustRun({ open: [[VENUE, { type: "marketOpen", market: 2, base: COIN, quote: CASH, lot: 1, tickValue: 1 }]] });
    fixture.mustRun({ open: [[ALICE, rests(1, "sell", 100, 9), ...[2, 3, 4].map((id) => rests(id, "sell", 777, 10 - id, second))]] });
    const takers: Plan = [BOB, takes(5, "buy", 100, 4), takes(6, "buy", 777, 10, second), rests(7, "buy", 700, 5, second)];
    const remove = plant();
    const { events } = fixture.mustRun({ open: [takers, [ALICE, { ...cancel(4), ...second } as MarketOperation]] });
    remove();
    t.strictSame([fillsOf(events), endsOf(events)], [["buy 4 at 100"], ["4 cancelled", "6 marketClosed", "7 marketClosed"]], name);
    t.match(
      events.filter(({ type }) => type === "market"),
      [{ market: 2, state: "cancelsOnly", isHalted: true }],
    );
    t.match(fixture.markets.halts(), [{ market: 2, reason: name }]);
    t.strictSame(fixture.markets.book({ market: 2, depth: 5 }), { market: 2, bids: [], asks: [{ price: 777, size: 15, orders: 2 }] });
    t.equal(fixture.holding(BOB, CASH).reserved, 0);
    t.strictSame(fixture.run({ open: [[BOB, takes(6, "buy", 777, 10, second)]] }).codes, [["marketClosed"]]);
    t.strictSame(fixture.markets.halts(), []);
    const twin = fixture.twin();
    const block = fixture.block({ open: [set(second), [BOB, takes(6, "buy", 777, 10, second)]] });
    t.strictSame(twin.execute(block).stateRoot, fixture.ledger.execute(block).stateRoot);
    t.match(fixture.markets.openOrders({ owner: ALICE, number: 0, market: 2 }), [{ id: 3, size: 5 }]);
  }
});

t.test("X47: a failure outside a market's step still stops the ledger", async (t) => {
  const fixture = fixtureOf();
  t.teardown(
    patch(HoldingStore.prototype, "free", function (slot: number) {
      this.change(slot, 1, 0);
    }),
  );
  t.throws(() => fixture.run({ open: [[ALICE, rests(1, "sell", 100, 9)]] }), /MC1/);
});
