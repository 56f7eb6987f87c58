/** The ticker and the times of books and orders, on a real ledger with the node's files. */

// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { ALICE, BOB } from "../../../../test/ledger/ledger_fixture.ts";
import { findError } from "../../../../test/node/rpc/described.ts";
import { appOf, call, isFailure, judges } from "../../../../test/node/rpc/fake_core.ts";
import { fc } from "../../../../test/support/seeded.ts";
import { Height } from "../../../../types/ids.ts";
import { MarketEvents } from "../node/event_store.ts";
import { dayOfTrades } from "../node/ticker.ts";
import { MARKET } from "./market_fixture.ts";
import { place, TradedNode } from "./traded_node.ts";

judges.push(findError);
t.teardown(() => judges.pop());

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;
const ask = async (node: TradedNode, path: string) => (await call(appOf({ services: node.services() }), `/v1${path}`)).body;

t.test("X62: the ticker has the trades of 24 hours at once, and the same after a restart", async (t) => {
  const folder = t.testdir();
  const node = new TradedNode(t, { folder });
  node.fixture.open();
  const path = `/markets/${MARKET}/ticker`;
  t.has(await ask(node, path), { last: null, open: null, change: null, bid: null, volume: 0, trades: 0 });
  const trade = (price: number, afterMs: number) =>
    node.run({
      afterMs,
      open: [
        [BOB, place("sell", { price })],
        [ALICE, place("buy", { price })],
      ],
    });
  for (const price of [200, 100, 130, 90, 95]) trade(price, 7 * HOUR_MS);
  node.run({ open: [[BOB, place("sell", { price: 97 })]] });
  const ticker = await ask(node, path);
  t.has(ticker, {
    timeMs: node.fixture.timeMs,
    last: 95,
    open: 100,
    high: 130,
    low: 90,
    change: -5,
    volume: 40,
    value: "4150",
    trades: 4,
    bid: null,
    ask: 97,
  });
  node.stop();
  const restarted = new TradedNode(t, { folder, fixture: node.fixture });
  t.same(await ask(restarted, path), ticker);
  restarted.run({ afterMs: 2 * DAY_MS });
  t.has(await ask(restarted, path), { last: 95, open: null, high: null, volume: 0 }, "the last price stays");
  isFailure(t, await call(appOf({ services: restarted.services() }), "/v1/markets/9/ticker"), { status: 404, code: "notFound" });
  isFailure(t, await call(appOf({ services: restarted.services({ history: undefined }) }), `/v1${path}`), {
    status: 404,
    code: "notFound",
  });
  restarted.stop();
});

t.test("X62: the figures from candles equal those of the single trades, wherever the 24 hours begin", async (t) => {
  const gapMs = fc.oneof(fc.integer({ min: 1, max: 2 * MINUTE_MS }), fc.integer({ min: 1, max: 9 * HOUR_MS }));
  const steps = fc.array(fc.tuple(gapMs, fc.integer({ min: 1, max: 500 })), { minLength: 4, maxLength: 12 });
  const folder = t.testdir();
  const events = MarketEvents.open({ file: `${folder}/markets.sqlite`, chainId: "1".repeat(64) });
  const roots = { events: new Uint8Array(), eventsRoot: new Uint8Array(32), receiptsRoot: new Uint8Array(32), names: [] };
  let market = 0;
  let height = 0;
  const property = fc.property(steps, fc.nat(), fc.integer({ min: -2 * MINUTE_MS, max: 2 * MINUTE_MS }), (given, edge, offsetMs) => {
    market++;
    let atMs = DAY_MS;
    const trades = given.map(([afterMs, price]) => {
      atMs += afterMs;
      return { atMs, price };
    });
    const candleOf = (price: number) => ({
      market,
      open: price,
      high: price,
      low: price,
      close: price,
      size: price,
      value: price * price,
      trades: 1,
    });
    events.write(trades.map((each) => ({ ...roots, height: Height.of(++height), timeMs: each.atMs, trades: [candleOf(each.price)] })));
    const timeMs = Math.max(atMs, trades[edge % trades.length].atMs + DAY_MS + offsetMs);
    const day = dayOfTrades(events, { market, timeMs });
    const prices = trades.filter((each) => each.atMs >= day.fromMs).map(({ price }) => price);
    const extremes = prices.length === 0 ? [null, null, null] : [prices[0], Math.max(...prices), Math.min(...prices)];
    const value = prices.reduce((sum, price) => sum + price * price, 0);
    const expected = [value, ...extremes, prices.reduce((sum, price) => sum + price, 0), prices.length, trades.at(-1)?.price];
    const lateMs = day.fromMs - (timeMs - DAY_MS);
    return (
      lateMs >= 0 &&
      lateMs < MINUTE_MS &&
      String([day.value, day.open, day.high, day.low, day.volume, day.trades, day.last]) === String(expected)
    );
  });
  await t.resolves(fc.assert(property, { numRuns: 100 }));
  events.close();
});

t.test("X61: a book has the time of its block, and an order that of its entry, as far as the node's files know it", async (t) => {
  const folder = t.testdir();
  const node = new TradedNode(t, { folder });
  node.fixture.open();
  const rest = (to: TradedNode, ...ids: number[]) => {
    to.run({ afterMs: 1_000, open: [[BOB, ...ids.map((id) => place("sell", { id, price: 100 + id }))]] });
    return to.fixture.timeMs;
  };
  const timesAt = async (at: TradedNode) => (await ask(at, `/accounts/${BOB}/subaccounts/0`)).orders.map(({ placedMs }) => placedMs);
  const first = rest(node, 1, 2, 3);
  const second = rest(node, 4);
  node.run({ afterMs: 1_000, open: [[ALICE, place("buy", { price: 101, size: 5 })]] });
  t.same(await timesAt(node), [first, first, first, second], "a partial fill keeps the time");
  t.has(await ask(node, `/markets/${MARKET}/book`), { timeMs: second + 1_000 });
  await node.indexed();
  t.has(await ask(node, `/accounts/${BOB}/subaccounts/0/orders/1`), { placedMs: first, timeMs: second + 1_000 });
  node.forgetBelow(Height.of(node.fixture.ledger.height - 1));
  t.same(await timesAt(node), [null, null, null, second], "after pruning");
  node.stop();

  const file = new DatabaseSync(`${folder}/markets.sqlite`);
  file.exec("DROP TABLE places; DROP TABLE candle_values");
  file.close();
  const upgraded = new TradedNode(t, { folder, fixture: node.fixture });
  const third = rest(upgraded, 5);
  t.same(await timesAt(upgraded), [null, null, null, null, third], "a file of release 0.2.0 has no times");
  t.has(await ask(upgraded, `/markets/${MARKET}/ticker`), { last: 101 }, "and keeps its trades");
  const valueAfter = async (afterMs: number) => {
    upgraded.run({ afterMs, open: [[ALICE, place("buy", { price: 101, size: 2 })]] });
    return (await ask(upgraded, `/markets/${MARKET}/ticker`)).value;
  };
  t.same([await valueAfter(1), await valueAfter(DAY_MS + MINUTE_MS)], [undefined, "202"], "X62: but lacks their value");
  upgraded.stop();
});
