/** Parts of exchange.test.ts about the node's histories. */

import type { Test } from "tap";
import { BTC } from "../../../modules/margin/test/margin_fixture.ts";
import { HOUR_MS } from "../../../modules/margin/wire/history_routes.ts";
import { openTraders, pagesOf } from "./pages_and_stops.ts";

const PERP = "BTC/USD:USD";
const limit = (side: string, amount: number, price: number, params = {}) => ({ symbol: PERP, type: "limit", side, amount, price, params });

export async function checkOrderLists(t: Test, { fails }): Promise<void> {
  const { fixture, maker, bot, configOf } = await openTraders(t);
  const sinceMs = fixture.timeMs;
  await fails(bot.createOrders([limit("buy", 1, 90), limit("buy", 0, 90)]), "InvalidOrder", /`amount`/);
  for (const list of [undefined, [null], Array(65).fill(limit("buy", 1, 90))])
    await fails(bot.createOrders(list), "BadRequest", /at most 64/);
  t.strictSame(await bot.fetchOrders(), [], "nothing was sent");
  const quotes = await maker.createOrders([limit("sell", 2, 100), limit("buy", 90_000, 98), limit("buy", 1, 98)], { postOnly: true });
  t.match(quotes, [{ status: "open", postOnly: true }, { status: "rejected", info: { why: /freeTooLow/ } }, { status: "open" }]);

  const oldest = await bot.createLimitBuyOrder(PERP, 1, 90);
  const bought = await bot.createMarketBuyOrder(PERP, 2);
  const stop = await bot.createStopLossOrder(PERP, "market", "sell", 1, undefined, 99);
  const profit = await bot.createTakeProfitOrder(PERP, "market", "sell", 1, undefined, 110);
  const resting = await bot.createLimitBuyOrder(PERP, 1, 91);
  fixture.second({ [BTC]: 9_850 });
  for (const { id } of [profit, oldest]) await bot.cancelOrder(id, PERP);
  const restarted = new bot.constructor(configOf(2));
  const listOf = async (orders) => (await orders).map(({ id, status, filled }) => [id, status, filled]);
  const all = [
    [oldest.id, "canceled", 0],
    [bought.id, "closed", 2],
    [stop.id, "closed", 1],
    [profit.id, "canceled", 0],
    [resting.id, "open", 0],
  ];
  t.strictSame(await listOf(restarted.fetchOrders()), all, "by the time of their placement");
  t.strictSame(await listOf(restarted.fetchClosedOrders(PERP)), all.slice(1, 3));
  t.strictSame(await listOf(restarted.fetchOrders(PERP, undefined, 2)), all.slice(3));
  t.strictSame(await listOf(restarted.fetchOrders(PERP, undefined, 1, { until: bought.timestamp })), [all[1]]);
  t.strictSame(await listOf(restarted.fetchOrders(PERP, undefined, undefined, { trigger: true })), all.slice(2, 4));
  t.strictSame(await pagesOf((since) => restarted.fetchOrders(PERP, since, 2), sinceMs), [2, 2, 1]);
  t.strictSame(await restarted.fetchOrders("ETH/USD"), []);
}

export async function checkFunding(t: Test, { fails }): Promise<void> {
  const { fixture, maker, bot } = await openTraders(t);
  await maker.createLimitSellOrder(PERP, 50, 100);
  await bot.createMarketBuyOrder(PERP, 50);
  t.strictSame([await bot.fetchFundingHistory(), await bot.fetchFundingRateHistory(PERP)], [[], []], "the first hour has not ended");
  const ends = [1, 2, 3].map(() => {
    fixture.run([], HOUR_MS - (fixture.timeMs % HOUR_MS) - 70_000);
    while (fixture.timeMs % HOUR_MS >= 1_000) fixture.second();
    return fixture.timeMs;
  });
  fixture.second();
  const [rates, paid, received] = await Promise.all([
    bot.fetchFundingRateHistory(PERP),
    bot.fetchFundingHistory(PERP),
    maker.fetchFundingHistory(),
  ]);
  const timesOf = (entries) => entries.map(({ timestamp }) => timestamp);
  for (const entries of [paid, received, rates])
    t.strictSame(timesOf(entries), ends.slice(1), "the node has missed the start of the first hour");
  const [{ fundingRate }, { amount, code }] = [rates.at(-1), paid.at(-1)];
  t.ok(amount < 0 && received.at(-1).amount > 0 && code === "USD", "the long pays");
  t.ok(Math.abs(amount + 5_000 * fundingRate) < 1e-4, "the rate of the hour explains the payment");
  for (const method of ["fetchFundingHistory", "fetchFundingRateHistory"]) {
    t.strictSame(timesOf(await bot[method](PERP, ends[1], 1)), [ends[1]], method);
    t.strictSame(timesOf(await bot[method](PERP, ends[1] + 1)), [ends[2]]);
    t.strictSame(timesOf(await bot[method](PERP, undefined, 1, { until: ends[2] - 1 })), [ends[1]]);
    await fails(bot[method]("ETH/USD"), "BadSymbol");
  }
}
