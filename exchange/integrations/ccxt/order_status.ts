/** Reads orders and triggers through the order layer, and shows them as CCXT's order structure. */

import { show } from "../../../client/modules/errors.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo } from "../../client/catalog.ts";
import { flagOf } from "../../modules/margin/client/context.ts";
import { listEnded, placedMsOf } from "../orders/history.ts";
import type { Found } from "../orders/lookup.ts";
import { isLive, type State } from "../orders/order.ts";
import type { KnownOrder } from "../orders/sent_orders.ts";
import { type Connection, countOf } from "./connection.ts";
import { Refusal } from "./errors.ts";
import { type Params, type Structure, timeOf } from "./library.ts";
import { clientOrderIdIn, idsNamedBy, idTextOf, TIME_IN_FORCE } from "./order_request.ts";
import { pageOf, pageOfStructures } from "./pages.ts";
import { withProvenEnd } from "./proven_ends.ts";

export const STATUSES: Readonly<Record<State, string>> = {
  pending: "open",
  open: "open",
  filled: "closed",
  canceled: "canceled",
  expired: "canceled",
  rejected: "rejected",
};

const ORDERS = 100;

export async function fetchOrder(connection: Connection, id: string, symbol?: string, params: Params = {}): Promise<Structure> {
  const found = await findNamed(connection, { id, symbol, params });
  const sent = connection.lookup.sent.known(found.terms);
  return orderOf(connection, sent?.isEndUnproven === true ? await withProvenEnd(connection.lookup, sent, found) : found);
}

export async function fetchOpenOrders(connection: Connection, symbol?: string, since?: number, limit?: number, params: Params = {}) {
  const market = await connection.filter(symbol);
  const lists = await Promise.all(
    (await connection.accounts(market, params)).map((each) => listOpen(connection, each, { market, params })),
  );
  const orders = await Promise.all(lists.flat().map((found) => orderOf(connection, found)));
  return pageOfStructures(orders, since, limit);
}

export const fetchOrders = ordersWith(undefined);
/** As everywhere in CCXT, "closed" means filled. */
export const fetchClosedOrders = ordersWith("filled");

/** The first `limit` orders that were placed from `since` on, or else the last ones (CL40). */
function ordersWith(state: "filled" | undefined) {
  return async (connection: Connection, symbol?: string, since?: number, limit?: number, params: Params = {}): Promise<Structure[]> => {
    const [sinceMs, untilMs] = [countOf(since, "since"), countOf(params.until, "until")];
    const count = countOf(limit, "limit") ?? (sinceMs === undefined ? ORDERS : Number.POSITIVE_INFINITY);
    const market = await connection.filter(symbol);
    const wantsTriggers = triggerFilterIn(params);
    const timeMsOf = (found: Found): number => placedMsOf(found) ?? 0;
    const isInTime = (found: Found): boolean => timeMsOf(found) >= (sinceMs ?? 0) && timeMsOf(found) <= (untilMs ?? timeMsOf(found));
    const isWanted = (found: Found) =>
      found.state === (state ?? found.state) && isInTime(found) && connection.isOffered(found.terms.market);
    const kinds = {
      hasOrders: wantsTriggers !== true,
      hasTriggers: wantsTriggers !== false && (market === undefined || !!market.isContract),
    };

    async function listOf(account: SubaccountId): Promise<Found[]> {
      // An order that ends between the two reads is in both lists, and the later one counts.
      const open = state === undefined ? await listOpen(connection, account, { market, params: {} }) : [];
      const numbers = market === undefined ? [undefined] : connection.listing.numbersOf(market);
      const reads = numbers.map((number) => listEnded(connection.lookup, account, { ...kinds, market: number, sinceMs, count, isWanted }));
      const ended = (await Promise.all(reads)).flat();
      const keyOf = (found: Found): string => `${idTextOf(found.terms)} ${found.outcome?.placedMs}`;
      const keys = new Set(ended.filter(({ outcome }) => outcome !== undefined).map(keyOf));
      const isOfKind = ({ terms }: Found): boolean => terms.isTrigger === (wantsTriggers ?? terms.isTrigger);
      return [...ended, ...open.filter((found) => isOfKind(found) && isInTime(found) && !keys.has(keyOf(found)))];
    }
    const all = (await Promise.all((await connection.accounts(market, params)).map(listOf))).flat();
    const sorted = all.toSorted((left, right) => timeMsOf(left) - timeMsOf(right));
    return Promise.all(pageOf(sorted, timeMsOf, { sinceMs, untilMs, count }).map((found) => orderOf(connection, found)));
  };
}

/** Throws OrderNotFound. */
export async function findNamed(
  connection: Connection,
  { id, symbol, params }: { readonly id: string; readonly symbol: string | undefined; readonly params: Params },
): Promise<Found> {
  const ids = idsNamedBy(id, params);
  const market = await connection.filter(symbol);
  const names = (await connection.accounts(market, params)).flatMap((account) => ids.map((each) => ({ ...each, account })));
  const all = await Promise.all(names.map((name) => connection.lookup.find(name)));
  const fitting: Found[] = [];
  for (const each of all) if (each !== undefined && (await connection.isIn(each.terms.market, market))) fitting.push(each);
  const found = fitting.find(isLive) ?? fitting[0];
  if (found === undefined) throw new Refusal("OrderNotFound", `knows no order ${show(id || params.clientOrderId)}.`);
  return id ? found : { ...found, terms: { ...found.terms, clientId: clientOrderIdIn(params) } };
}

/** Orders, triggers, and what is pending. */
export async function listOpen(
  connection: Connection,
  account: SubaccountId,
  { market: only, params }: { readonly market: MarketInfo | undefined; readonly params: Params },
): Promise<readonly Found[]> {
  const wantsTriggers = triggerFilterIn(params);
  const isWanted = ({ market, isTrigger }: Pick<KnownOrder, "market" | "isTrigger">): boolean =>
    connection.mayBeIn(market, only) && isTrigger === (wantsTriggers ?? isTrigger);
  const offered: Found[] = [];
  for (const found of await connection.lookup.listOpen(account, { hasTriggers: only === undefined || !!only.isContract, isWanted }))
    if (await connection.isOffered(found.terms.market, only)) offered.push(found);
  return offered;
}

/** True chooses only triggers, and false none. */
export const triggerFilterIn = (params: Params): boolean | undefined =>
  flagOf((params.trigger ?? params.stop ?? undefined) as boolean | undefined, "trigger");

export async function orderOf(connection: Connection, found: Found): Promise<Structure> {
  const { terms, state, why, outcome } = found;
  const { exchange } = connection;
  const market = await connection.marketAt(terms.market);
  const price = (ticks: number | undefined) => (ticks === undefined ? undefined : formatPrice(market, ticks));
  const size = (lots: number | undefined) => (lots === undefined ? undefined : formatSize(market, lots));
  const { trigger, mode, type } = terms;
  const { filledSize = 0, averagePrice } = outcome ?? {};
  const isFillUnknown = outcome === undefined && (state === "pending" || (state === "open" && !terms.isTrigger));
  const value = averagePrice === undefined ? 0n : BigInt(Math.round(averagePrice * filledSize)) * BigInt(market.tickValue);
  const triggerPrice = exchange.parseNumber(price(trigger?.price));
  return exchange.safeOrder({
    id: idTextOf(terms),
    clientOrderId: terms.clientId,
    symbol: connection.symbolOf(market),
    ...timeOf(exchange, placedMsOf(found)),
    lastTradeTimestamp: state === "filled" ? outcome?.timeMs : undefined,
    lastUpdateTimestamp: outcome?.timeMs,
    type,
    side: terms.side,
    timeInForce: mode && TIME_IN_FORCE[mode],
    reduceOnly: terms.isReduceOnly,
    // The limit of a market order is only its slippage.
    price: price(type === "market" ? averagePrice : (terms.price ?? averagePrice)),
    triggerPrice,
    stopPrice: triggerPrice,
    [trigger?.kind === "takeProfit" ? "takeProfitPrice" : "stopLossPrice"]: terms.isReduceOnly ? triggerPrice : undefined,
    amount: size(outcome === undefined ? terms.size : filledSize + outcome.openSize),
    filled: isFillUnknown ? undefined : size(filledSize),
    average: price(averagePrice),
    cost: isFillUnknown ? undefined : formatGrains(market.quote, value),
    fee: outcome && { currency: market.quote.symbol, cost: exchange.parseNumber(formatGrains(market.quote, outcome.fees)) },
    status: STATUSES[state],
    info: { isPending: state === "pending", why, subaccount: terms.account.number },
  });
}
