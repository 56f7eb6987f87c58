/** Parts of exchange.test.ts that need revision 1. */

import type { Test } from "tap";
import { BTC } from "../../../modules/margin/test/margin_fixture.ts";
import { openTraders } from "./pages_and_stops.ts";

const PERP = "BTC/USD:USD";

export async function checkShrinking(t: Test, { maker: older }): Promise<void> {
  const { maker, bot, configOf } = await openTraders(t, { revision: 1 });
  const first = await maker.createPostOnlyOrder(PERP, "limit", "sell", 5, 100);
  await maker.createPostOnlyOrder(PERP, "limit", "sell", 5, 100);
  await bot.createMarketBuyOrder(PERP, 1);
  const shrunk = { id: first.id, status: "open", filled: 1, remaining: 3, amount: 4, postOnly: true };
  t.hasStrict(await new maker.constructor(configOf(1)).editOrder(first.id, PERP, "limit", "sell", 3, 100), shrunk);
  t.hasStrict((await maker.fetchOpenOrders(PERP))[0], shrunk);
  await bot.createMarketBuyOrder(PERP, 1);
  t.hasStrict(await maker.fetchOrder(first.id), { filled: 2, remaining: 2 }, "it is still the first");
  t.not((await maker.editOrder(first.id, PERP, "limit", "sell", 1, 101)).id, first.id, "another price is another order");
  const { id } = await older.createLimitSellOrder(PERP, 2, 103);
  t.not((await older.editOrder(id, PERP, "limit", "sell", 1)).id, id, "before revision 1 it is replaced");
}

export async function checkStopLimit(t: Test): Promise<void> {
  const { fixture, maker, bot, configOf } = await openTraders(t, { revision: 1 });
  await maker.createLimitSellOrder(PERP, 5, 100);
  await bot.createMarketBuyOrder(PERP, 5);
  const place = (params = {}) => bot.createOrder(PERP, "limit", "sell", 5, 98.9, { stopLossPrice: 99, ...params });
  const [stop, other, once] = [await place(), await place(), await place({ timeInForce: "IOC" })];
  t.strictSame([stop.timeInForce, once.timeInForce], ["GTC", "IOC"]);
  fixture.second({ [BTC]: 9_800 });
  const restarted = new bot.constructor(configOf(2));
  t.equal((await restarted.fetchOrder(once.id)).status, "canceled");
  t.hasStrict(await restarted.cancelOrder(other.id), { id: other.id, status: "canceled" });
  t.hasStrict(await restarted.fetchOpenOrders(PERP), [{ id: stop.id, price: 98.9, triggerPrice: 99, remaining: 5 }]);
  t.hasStrict(await restarted.editOrder(stop.id, PERP, "limit", "sell", 4), { id: stop.id, remaining: 4 });
  await maker.createLimitBuyOrder(PERP, 1, 98.9);
  t.hasStrict(await restarted.fetchMyTrades(PERP, undefined, 1), [{ order: stop.id, amount: 1 }]);
  t.hasStrict(await restarted.cancelAllOrders(PERP), [{ id: stop.id, status: "canceled", filled: 1 }]);
  t.equal((await restarted.fetchOrders(PERP)).length, 4, "each trigger is listed once");
}

export async function checkTimer(t: Test, { bot: older, fails }): Promise<void> {
  const { fixture, bot } = await openTraders(t, { revision: 1 });
  await fails(older.cancelAllOrdersAfter(5_000), "NotSupported", /revision 1/);
  await fails(bot.cancelAllOrdersAfter(-1), "BadRequest", /`timeout`/);
  await fails(bot.cancelAllOrdersAfter(), "ArgumentsRequired");
  await fails(bot.cancelAllOrdersAfter(5_000, { symbol: PERP }), "NotSupported", /"symbol"/);
  await fails(bot.cancelAllOrdersAfter(5_000, { type: "spot" }), "InsufficientFunds");
  const { id } = await bot.createLimitBuyOrder(PERP, 1, 99);
  await bot.cancelAllOrdersAfter(2_000);
  await bot.cancelAllOrdersAfter(0);
  fixture.run([], 3_000);
  const { timestamp } = await bot.cancelAllOrdersAfter(2_000);
  fixture.run([], timestamp - fixture.timeMs - 1);
  t.equal((await bot.fetchOpenOrders()).length, 1);
  fixture.run([], 1);
  t.strictSame(await bot.fetchOpenOrders(), []);
  t.hasStrict(await bot.fetchClosedOrders(), []);
  t.hasStrict(await bot.fetchOrders(), [{ id, status: "canceled", info: { why: "silence" } }]);
}
