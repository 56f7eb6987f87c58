/** Adds up the orders that a persistent trigger has sent under one id, for a program without a store (OM11). Throws ClientError. */

import type { Step } from "../../../client/units.ts";
import { type Catalog, findMarket, isSettled, lotOf, tickOf } from "../../client/catalog.ts";
import type { OrderStatus } from "../../client/market_answers.ts";
import type { MarketsContext } from "../../client/markets/context.ts";
import { type MarginFill, marginFillsRoute } from "../../modules/margin/wire/history_routes.ts";
import { HISTORY_PAGE_MAX } from "../../types/markets/history_routes.ts";
import type { KnownOrder } from "./sent_orders.ts";

/** The search goes back from the last attempt, so only attempts that lie 10,000 fills apart are missed. */
const PAGES_MAX = 50;

type Sums = Pick<OrderStatus, "filledSize" | "averagePrice" | "fees" | "placedMs" | "timeMs">;

/** `fromMs` and `toMs` bound the search, by the chain's clock. */
export async function sumAttempts(
  context: MarketsContext,
  terms: KnownOrder,
  { orderId, ...times }: { readonly orderId: number } & Readonly<Record<"fromMs" | "toMs", number | undefined>>,
): Promise<Sums> {
  const { account, market } = terms;
  const own: MarginFill[] = [];
  let before: string | undefined;
  for (let count = 0; count < PAGES_MAX; count++) {
    const query = { id: account.owner, subaccount: account.number, ...times, before, count: HISTORY_PAGE_MAX };
    const { fills, next } = await context.client.read((rpc) => rpc.call(marginFillsRoute, query));
    // X274: a new tick places the trigger anew, in the block that closes its position in the old market.
    const hasMoved = fills.some((fill) => fill.timeMs === times.fromMs && fill.market < market);
    if (hasMoved) return sumAttempts(context, terms, { ...times, orderId, fromMs: undefined });
    own.push(...fills.filter(({ id }) => id === orderId));
    if (next === null) break;
    before = next;
  }
  const numbers = own.map((fill) => fill.market);
  if (numbers.every((each) => each === market)) return sumsOf(own);
  return context.lookUpPast([market, ...numbers], (catalog) => sumsOf(own.flatMap((fill) => inUnitsOf(catalog, market, fill))));
}

/** X274: a trigger outlives a new tick, so its earlier fills have other units. One whose units no node knows is left out. */
function inUnitsOf(catalog: Catalog, market: number, fill: MarginFill): MarginFill[] {
  if (fill.market === market) return [fill];
  const [from, to] = [findMarket(catalog, fill.market), findMarket(catalog, market)];
  if (isSettled(from) || isSettled(to)) return [];
  return [{ ...fill, size: fill.size * ratioOf(lotOf(from), lotOf(to)), price: fill.price * ratioOf(tickOf(from), tickOf(to)) }];
}

const ratioOf = (from: Step, to: Step): number => Number(from.numerator * to.denominator) / Number(from.denominator * to.numerator);

function sumsOf(fills: readonly MarginFill[]): Sums {
  const sumOf = (pick: (fill: MarginFill) => number): number => fills.reduce((sum, fill) => sum + pick(fill), 0);
  const filledSize = sumOf(({ size }) => size);
  const averagePrice = filledSize === 0 ? undefined : sumOf(({ size, price }) => size * price) / filledSize;
  return { filledSize: Math.round(filledSize), averagePrice, fees: sumOf(({ fee }) => fee), placedMs: undefined, timeMs: fills[0]?.timeMs };
}
