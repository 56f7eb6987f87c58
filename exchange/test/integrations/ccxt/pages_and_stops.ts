/** Parts of exchange.test.ts that need a venue of their own. */

import type { Test } from "tap";
import { placeOrder } from "../../../client/market_operations.ts";
import { BTC } from "../../../modules/margin/test/margin_fixture.ts";
import { FAST, openVenue } from "./local_venue.ts";

const PERP = "BTC/USD:USD";

export async function openTraders(t: Test, options = {}) {
  const { sealstone } = await import("../../../../scripts/entries/ccxt.ts");
  const venue = openVenue(t, options);
  for (const index of [1, 2]) await venue.clientOf(index).margin.deposit({ amount: "100000", ...FAST });
  const [maker, bot] = [1, 2].map((index) => new sealstone(venue.configOf(index)));
  return { ...venue, maker, bot };
}

/** The lengths of the pages of CCXT's usual loop. `next` gives the time from which it goes on. */
export async function pagesOf(read, firstMs: number, next = (page) => page.at(-1).timestamp + 1): Promise<number[]> {
  const lengths = [];
  for (let page = await read(firstMs); page.length > 0; page = await read(next(page))) lengths.push(page.length);
  return lengths;
}

export async function checkPages(t: Test): Promise<void> {
  const { fixture, clientOf, maker, bot } = await openTraders(t);
  const sinceMs = fixture.timeMs;
  const sell = (id: number) => placeOrder({ market: BTC, subaccount: 1, id, side: "sell", price: 10_000, size: 20 });
  for (const ids of [
    [1, 2, 3, 4],
    [5, 6, 7],
  ])
    await clientOf(1).send(ids.map(sell), { sealed: false, ...FAST });
  t.strictSame(await pagesOf((since) => maker.fetchOpenOrders(PERP, since, 2), sinceMs), [4, 3]);
  for (const amount of [0.6, 0.2, 0.6]) await bot.createMarketBuyOrder(PERP, amount);
  for (const method of ["fetchMyTrades", "fetchTrades"]) {
    t.strictSame(await pagesOf((since) => bot[method](PERP, since, 2), sinceMs), [3, 4], method);
    t.equal((await bot[method](PERP, undefined, 2)).length, 2, "without a time, the limit holds");
  }
  const before = (until: number) => bot.fetchMyTrades(PERP, undefined, 2, { until });
  t.strictSame(await pagesOf(before, fixture.timeMs, (page) => page[0].timestamp - 1), [3, 4]);
}

export async function checkCutStop(t: Test): Promise<void> {
  const { fixture, maker, bot } = await openTraders(t);
  const trade = async (side: string, amount: number, price: number) => {
    await maker.createOrder(PERP, "limit", side === "buy" ? "sell" : "buy", amount, price);
    await bot.createOrder(PERP, "market", side, amount);
  };
  async function fire({ mark, bid }: { readonly mark: number; readonly bid: number }) {
    const { id } = await bot.createStopLossOrder(PERP, "market", "sell", 3, undefined, mark + 0.1);
    await maker.createLimitBuyOrder(PERP, bid, mark - 0.5);
    fixture.second({ [BTC]: 100 * mark });
    fixture.second();
    await maker.cancelAllOrders();
    return id;
  }
  await trade("buy", 2, 100);
  const cut = await fire({ mark: 99, bid: 10 });
  const closed = { status: "closed", amount: 2, filled: 2, remaining: 0 };
  t.hasStrict(await bot.fetchOrder(cut), closed);
  await trade("buy", 2, 99);
  const partial = await fire({ mark: 98, bid: 1 });
  await trade("sell", 1, 98);
  t.hasStrict(await bot.fetchOrder(partial), { status: "canceled", amount: 3, filled: 1, remaining: 2 }, "the bot closed the rest");
  await trade("sell", 1, 98);
  t.hasStrict(await bot.fetchOrder(cut), closed);
}
