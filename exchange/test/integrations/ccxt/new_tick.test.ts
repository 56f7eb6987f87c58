/** A running bot whose markets get a new tick, against a node in this process. The ticks go from 0.01 to 0.05. */

import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { skipWithout } from "../../../../test/support/peers.ts";
import { BTC, op, SPOT, slotsOf } from "../../../modules/margin/test/margin_fixture.ts";
import { venue as venueApi } from "../../../types/venue/venue.ts";
import { FAST, openVenue } from "./local_venue.ts";

t.setTimeout(120_000);

const PERP = "BTC/USD:USD";
const PAIR = "ETH/USD";
const OPEN = { sealed: false, ...FAST };
const WITH_CCXT = { skip: skipWithout("ccxt") };

/** In both markets the bot has bid for 5 at 99.99, and got 2. Its position has a stop. */
async function openTraded(t: Test, limits = {}, beforeTick = async (_venue) => {}) {
  const venue = openVenue(t, { revision: 2, version: 2, limits });
  const [maker, trader] = [1, 2].map((index) => venue.clientOf(index));
  for (const each of [trader, maker]) await each.margin.deposit({ amount: "1000", ...FAST });
  await trader.markets.deposit({ amount: "1000", asset: "USD", ...FAST });
  const openBot = async () => new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(venue.configOf(2));
  const bot = await openBot();
  const bids = await bot.createOrders([PERP, PAIR].map((symbol) => ({ symbol, type: "limit", side: "buy", amount: 5, price: 99.99 })));
  await maker.margin.sell({ market: "BTC-PERP", size: "2", ...OPEN });
  await maker.markets.sell({ market: PAIR, size: "2", ...OPEN });
  const stop = await bot.createStopLossOrder(PERP, "market", "sell", 2, undefined, 97);
  await beforeTick({ ...venue, maker });
  venue.fixture.must(
    ["venue", op("setTick", { market: BTC, tick: 5, priceDecimals: 2, lot: 1, sizeDecimals: 2 })],
    ["venue", slotsOf(venueApi, "setSpotTick", { market: SPOT, lot: 10_000, tickValue: 500 })],
  );
  return { ...venue, bot, openBot, bids, stop, maker };
}

t.test("CL42: a position and its stop keep their symbol in each block of the move", WITH_CCXT, async (t) => {
  const { fixture, bot, stop } = await openTraded(t, { settledMax: 1 });
  for (let block = 0; block < 4; block++) {
    fixture.run();
    t.hasStrict(await bot.fetchPosition(PERP), { symbol: PERP, contracts: 2, entryPrice: 99.99 });
    t.hasStrict(await bot.fetchOpenOrders(PERP), [{ id: stop.id, symbol: PERP, triggerPrice: 97 }]);
  }
  t.hasStrict(await bot.cancelAllOrders(PERP), [{ id: stop.id, status: "canceled" }]);
});

t.test("CL42: a position keeps its symbol if the node lacks the event of the new tick", WITH_CCXT, async (t) => {
  const { fixture, faults, configOf, bot } = await openTraded(t);
  const { fetch } = configOf(2).options.client;
  faults.answer = (url, init) =>
    url.includes("where.market=") && !url.includes("=999") ? fetch(url.replace(/where.market=\d+/, "where.market=999"), init) : undefined;
  fixture.second();
  t.hasStrict(await bot.fetchPosition(PERP), { symbol: PERP, contracts: 2, entryPrice: 99.99 });
  t.hasStrict(await bot.fetchMyTrades(PERP), [{ symbol: PERP, amount: 2, price: 99.99 }]);
  t.hasStrict(await bot.createOrder(PERP, "limit", "buy", 1, 99.94), { symbol: PERP, status: "open", price: 99.95 });
});

t.test("OM11: a stop adds up its fills from before and after a new tick", WITH_CCXT, async (t) => {
  const { fixture, bot, stop, maker } = await openTraded(t, {}, async ({ fixture, maker }) => {
    await maker.margin.buy({ market: "BTC-PERP", size: "0.5", price: "96.91", ...OPEN });
    fixture.second({ [BTC]: 9_690 });
  });
  fixture.second();
  await pause(1_100);
  await maker.margin.buy({ market: "BTC-PERP", size: "1.5", price: "96.9", ...OPEN });
  for (let seconds = 0; seconds < 10; seconds++) fixture.second({ [BTC]: 9_690 });
  t.hasStrict(await bot.fetchOrder(stop.id, PERP), { status: "closed", filled: 2, average: 96.9025 });
});

t.test("CL42: earlier orders and trades keep their symbol and their units, also after a restart", WITH_CCXT, async (t) => {
  const { fixture, bot, openBot, bids } = await openTraded(t);
  fixture.second();
  await bot.loadMarkets(true);
  for (const each of [bot, await openBot()])
    for (const { id, symbol } of bids) {
      const ended = { id, symbol, status: "canceled", amount: 5, filled: 2, average: 99.99 };
      t.hasStrict(await each.fetchMyTrades(symbol), [{ symbol, order: id, amount: 2, price: 99.99 }]);
      t.hasStrict(await each.fetchOrders(symbol, undefined, undefined, { trigger: false }), [ended]);
      t.hasStrict(await each.fetchOrder(id), ended);
      t.hasStrict(await each.fetchOrder(id, symbol).catch(String), ended);
    }
});

t.test("CL42: orders and books go on in the new market without loadMarkets", WITH_CCXT, async (t) => {
  const { fixture, bot } = await openTraded(t);
  fixture.second();
  // For a second, a client relies on the market that it knows.
  await pause(1_100);
  for (const symbol of [PERP, PAIR]) {
    t.hasStrict(await bot.createOrder(symbol, "limit", "buy", 1, 99.94), { symbol, status: "open", price: 99.95 });
    t.same((await bot.fetchOrderBook(symbol)).bids, [[99.95, 1]]);
    await bot.cancelAllOrders(symbol);
    t.same((await bot.fetchOrderBook(symbol)).bids, []);
  }
});

t.test("CL42: cancelAllOrders ends the orders of a market that the bot does not know yet", WITH_CCXT, async (t) => {
  const { fixture, faults, configOf, bot, openBot } = await openTraded(t);
  fixture.second();
  const other = await openBot();
  const { fetch } = configOf(2).options.client;
  const { id } = await other.createOrder(PAIR, "limit", "buy", 1, 99.95);
  // The old book still seems to have orders, so the bot does not look for a successor.
  const [old, next] = [SPOT, other.market(PAIR).numericId].map((market) => `/${market}/book`);
  faults.answer = (url, init) => (url.includes(old) ? fetch(url.replace(old, next), init) : undefined);
  t.hasStrict(await bot.cancelAllOrders(PAIR), [{ id, status: "canceled" }]);
  t.same((await other.fetchOrderBook(PAIR)).bids, []);
});
