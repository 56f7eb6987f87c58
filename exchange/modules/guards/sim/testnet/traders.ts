/** The traders of `--runaway` and `--wash`. They use subaccount 0 as their margin account, and read prices from the book. */

import type { Client } from "../../../../../client/modules/client.ts";
import type { ModuleClient } from "../../../../../client/modules/interface.ts";
import type { Senders } from "../../../../../testnet/modules/senders.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import type { Side } from "../../../../../types/markets/terms.ts";
import { MARKET_EVENTS } from "../../../../client/events.ts";
import { cancelAllOrders, placeOrder } from "../../../../client/market_operations.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import type { margin } from "../../../margin/api.ts";
import type { guards } from "../../api.ts";

export type Trader = Client & { readonly margin: ModuleClient<typeof margin>; readonly guards: ModuleClient<typeof guards> };

export interface Venue {
  readonly senders: Senders;
  readonly market: number;
  readonly tickValue: number;
  /** Undefined while a side is empty, or if no node responds. */
  top(): Promise<{ readonly bid: number; readonly ask: number } | undefined>;
}

export const BOT_UNITS = 50_000;
export const WASHER_UNITS = 1_000_000;
const CHURN_UNITS = 100_000;
const WASH_UNITS = 60_000;
const SLIPPAGE = 0.01;
/** Above the ids of the other traders' orders. */
const FIRST_WASH_ID = 1_000;

export const idOf = (trader: Trader) => ({ owner: trader.account as AccountId, subaccount: 0 });

export async function equityOf(trader: Trader): Promise<number | undefined> {
  const read = await trader.margin.health(idOf(trader));
  return read.ok ? read.value?.equity : undefined;
}

/** The bot buys and sells across the spread until it is paused. Its owner then resumes, and it stays quiet. `onPause` gets the share of
 *  `equity` that it has lost. */
export function startRunaway(
  venue: Venue,
  bot: Trader,
  { equity, onPause }: { readonly equity: number; onPause(share: number): void },
): void {
  const { senders, market, tickValue } = venue;
  let phase: "running" | "paused" | "resumed" = "running";
  senders.repeat(200, async () => {
    if (phase === "resumed") return;
    if (phase === "paused") {
      const receipt = await senders.send(bot, [bot.guards.operations.resume(idOf(bot))]);
      if (["ok", "notPaused"].includes(receipt?.results[0] ?? "")) phase = "resumed";
      return;
    }
    const top = await venue.top();
    if (top === undefined) return;
    const size = Math.ceil((CHURN_UNITS * UNIT) / (top.ask * tickValue));
    const limits = { buy: Math.ceil(top.ask * (1 + SLIPPAGE)), sell: Math.floor(top.bid * (1 - SLIPPAGE)) };
    const sides: readonly Side[] = ["buy", "sell", "buy", "sell"];
    const orders = sides.map((side, id) => placeOrder({ market, side, price: limits[side], size, id, mode: "immediateOrCancel" }));
    const left = (await senders.send(bot, orders))?.results.includes("subaccountPaused") ? await equityOf(bot) : undefined;
    if (left === undefined) return;
    phase = "paused";
    onPause(1 - left / equity);
  });
}

/** One after the other, each pair trades inside the spread until the guards have found it. Others may take its orders, so it follows its
 *  own fills, and evens them out. */
export function startWashers(venue: Venue, pairs: readonly (readonly [maker: Trader, taker: Trader])[]): void {
  const { senders, market, tickValue } = venue;
  const bought = pairs.map(() => 0);
  let index = 0;
  async function follow(reader: Trader): Promise<void> {
    for await (const event of reader.watch({ types: ["fill"], signal: senders.signal }, MARKET_EVENTS)) {
      if (event.type !== "fill" || event.market !== market || event.buyer.id !== event.seller.id) continue;
      const at = event.buyer.id - FIRST_WASH_ID;
      if (bought[at] !== undefined) bought[at] += (event.taker === "buy" ? 1 : -1) * event.price * event.size * tickValue;
    }
  }
  if (pairs[0] !== undefined) senders.own(follow(pairs[0][0]));
  senders.repeat(300, async () => {
    const [maker, taker] = pairs[index] ?? [];
    if (maker === undefined || taker === undefined) return;
    const [status, top] = await Promise.all([taker.guards.status(idOf(taker)), venue.top()]);
    if (status.ok && status.value?.counts.some(({ washTillMs }) => washTillMs > 0)) return void index++;
    if (top === undefined || top.ask - top.bid < 2) return;
    const net = bought[index] ?? 0;
    const price = Math.floor((top.bid + top.ask) / 2);
    const grains = Math.abs(net) > (WASH_UNITS * UNIT) / 100 ? Math.abs(net) : WASH_UNITS * UNIT;
    const order = { market, price, size: Math.round(grains / (price * tickValue)), id: FIRST_WASH_ID + index };
    const [making, taking] = net > 0 ? (["buy", "sell"] as const) : (["sell", "buy"] as const);
    await Promise.all([
      senders.send(maker, [cancelAllOrders(), placeOrder({ ...order, side: making, mode: "postOnly" })]),
      senders.send(taker, [cancelAllOrders(), placeOrder({ ...order, side: taking })]),
    ]);
  });
}
