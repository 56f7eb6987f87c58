/** The history of an account in symbols and decimals. It loads no declaration and no codec. */

import type { AccountId } from "../../../types/ids.ts";
import type { AgentRights } from "../../../types/markets/terms.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import type { agentsRoute, OrderOrigin, orderHistoryRoute, tradeHistoryRoute } from "../../types/markets/history_routes.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo } from "../catalog.ts";
import { type FillView, type OrderView, orderViewOf } from "./views.ts";

/** The newest entry first. */
export interface TradingHistory<Entry> {
  readonly entries: readonly Entry[];
  /** Pass it as `before` for the next page. Undefined on the last one. */
  readonly next: string | undefined;
  /** The node has everything from this time on. 0: from the start of the chain. */
  readonly knownFromMs: number;
  /** The last height that the node has indexed. */
  readonly toHeight: number;
}

export interface PastOrderView extends OrderView {
  readonly subaccount: number;
  readonly origin: OrderOrigin;
  /** `filled` and `remaining` together. */
  readonly size: string;
  /** The limit. Undefined for an order that was filled on arrival. */
  readonly price: string | undefined;
  /** False: it may have fills before `knownFromMs`, which its figures lack. */
  readonly isComplete: boolean;
}

export interface TradeView extends FillView {
  readonly subaccount: number;
  readonly origin: OrderOrigin;
  /** both: sealed orders crossed, or an auction. */
  readonly role: "maker" | "taker" | "both";
  readonly value: string;
}

export interface AgentView {
  readonly key: AccountId;
  readonly subaccount: number;
  readonly rights: AgentRights;
  /** Undefined: all markets. */
  readonly market: number | undefined;
  readonly tillMs: number | undefined;
  /** It can do nothing, and still counts among the subaccount's 16 agents. */
  readonly isExpired: boolean;
}

export const valueOfLots = ({ quote, tickValue }: MarketInfo, { price, size }: Readonly<Record<"price" | "size", number>>): string =>
  formatGrains(quote, BigInt(price) * BigInt(size) * BigInt(tickValue));

export function pastOrderViewOf(market: MarketInfo, order: ResponseOf<typeof orderHistoryRoute>["orders"][number]): PastOrderView {
  const { id, subaccount, origin, price, isComplete, why, averagePrice } = order;
  return {
    ...orderViewOf(market, id, { ...order, why: why ?? undefined, averagePrice: averagePrice ?? undefined }),
    subaccount,
    origin,
    size: formatSize(market, order.filledSize + order.openSize),
    price: price === null ? undefined : formatPrice(market, price),
    isComplete,
  };
}

export function tradeViewOf(market: MarketInfo, trade: ResponseOf<typeof tradeHistoryRoute>["trades"][number]): TradeView {
  const { left: _, ...fields } = trade;
  return {
    ...fields,
    symbol: market.symbol,
    price: formatPrice(market, trade.price),
    size: formatSize(market, trade.size),
    value: valueOfLots(market, trade),
    fee: formatGrains(market.quote, trade.fee),
  };
}

export const agentViewsOf = ({ timeMs, agents }: ResponseOf<typeof agentsRoute>): readonly AgentView[] =>
  agents.map(({ market, tillMs, ...agent }) => ({
    ...agent,
    market: market ?? undefined,
    tillMs: tillMs === 0 ? undefined : tillMs,
    isExpired: tillMs !== 0 && tillMs <= timeMs,
  }));
