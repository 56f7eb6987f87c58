/** Adds up the orders that a persistent trigger has sent under one id, for a program without a store (OM11). Throws ClientError. */

import type { OrderStatus } from "../../client/market_answers.ts";
import type { Client } from "../../client/modules/client.ts";
import { type MarginFill, marginFillsRoute } from "../../modules/margin/wire/history_routes.ts";
import { HISTORY_PAGE_MAX } from "../../types/markets/history_routes.ts";
import type { KnownOrder } from "./sent_orders.ts";

/** The search goes back from the last attempt, so only attempts that lie 10,000 fills apart are missed. */
const PAGES_MAX = 50;

type Sums = Pick<OrderStatus, "filledSize" | "averagePrice" | "fees" | "placedMs" | "timeMs">;

/** `fromMs` and `toMs` bound the search, by the chain's clock. */
export async function sumAttempts(
  client: Client,
  { account, market }: KnownOrder,
  { orderId, ...times }: { readonly orderId: number } & Readonly<Record<"fromMs" | "toMs", number | undefined>>,
): Promise<Sums> {
  const own: MarginFill[] = [];
  let before: string | undefined;
  for (let count = 0; count < PAGES_MAX; count++) {
    const query = { id: account.owner, subaccount: account.number, market, ...times, before, count: HISTORY_PAGE_MAX };
    const { fills, next } = await client.read((rpc) => rpc.call(marginFillsRoute, query));
    own.push(...fills.filter(({ id }) => id === orderId));
    if (next === null) break;
    before = next;
  }
  return sumsOf(own);
}

function sumsOf(fills: readonly MarginFill[]): Sums {
  const sumOf = (pick: (fill: MarginFill) => number): number => fills.reduce((sum, fill) => sum + pick(fill), 0);
  const filledSize = sumOf(({ size }) => size);
  const averagePrice = filledSize === 0 ? undefined : sumOf(({ size, price }) => size * price) / filledSize;
  return { filledSize, averagePrice, fees: sumOf(({ fee }) => fee), placedMs: undefined, timeMs: fills[0]?.timeMs };
}
