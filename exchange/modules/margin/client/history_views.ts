/** The history of margin accounts and perpetuals in symbols and decimals. It loads no declaration and no codec. */

import { formatUnits } from "../../../../client/units.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo } from "../../../client/catalog.ts";
import { valueOfLots } from "../../../client/markets/history_views.ts";
import type { ContractHour, EndedTrigger, FillKind, FundingPayment, MarginFill } from "../wire/history_routes.ts";
import { optionsViewOf } from "./view_parts.ts";
import type { TriggerView } from "./views.ts";

type OfContract = Pick<TriggerView, "market" | "symbol">;

/** It changes the account's cash by `profit` − `fee` + `payment`. */
export interface MarginFillView extends OfContract, Readonly<Record<"price" | "size" | "value", string>> {
  readonly kind: FillKind;
  readonly side: Side;
  /** The position before it. Negative if short. */
  readonly startPosition: string;
  /** Realised against the average entry price, without fees and funding. */
  readonly profit: string;
  /** Negative for a rebate. */
  readonly fee: string;
  /** Equity that came with a takeover, a bankruptcy or deleveraging. Negative if it left. */
  readonly payment: string;
  /** Both are undefined if the position changed without an order. */
  readonly id: number | undefined;
  readonly role: "maker" | "taker" | "both" | undefined;
  readonly timeMs: number;
  /** Together they identify it. */
  readonly height: number;
  readonly index: number;
}

export interface FundingPaymentView extends OfContract {
  /** The start of the hour. */
  readonly startMs: number;
  /** Negative if the account received it. */
  readonly paid: string;
  /** The last position that it held in this hour. Negative if short. */
  readonly size: string;
  /** For this one hour, such as "0.00125%". */
  readonly rate: string;
}

export interface PastTriggerView extends OfContract {
  readonly id: number;
  readonly why: EndedTrigger["why"];
  readonly timeMs: number;
  /** The id under which `orderHistory` and `fillHistory` list its orders. A persistent trigger has one however it ended. */
  readonly orderId: number | undefined;
  /** Undefined if the node did not see its placement. */
  readonly terms: (Omit<TriggerView, "market" | "symbol" | "id"> & { readonly placedMs: number }) | undefined;
}

/** The prices are marks. */
export interface ContractHourView extends Readonly<Record<"open" | "high" | "low" | "close" | "openInterest", string>> {
  readonly startMs: number;
  /** What longs paid in this one hour, such as "0.00125%". */
  readonly rate: string;
  /** False for the present hour, and for one of which the node has missed a part. */
  readonly isComplete: boolean;
}

export const FILL_WORDS: Readonly<Record<FillKind, string>> = {
  trade: "trade",
  trigger: "trigger",
  liquidation: "liquidation",
  takeover: "lost in a takeover",
  taken: "taken over",
  bankrupt: "bankruptcy",
  deleveraged: "deleveraging",
  settled: "settlement",
  fund: "insurance fund",
};

const rateOf = (ppb: number): string => `${formatUnits(ppb, 7)}%`;

export function marginFillViewOf(market: MarketInfo, fill: MarginFill): MarginFillView {
  const { kind, side, id, role, timeMs, height, index } = fill;
  const money = (grains: number): string => formatGrains(market.quote, grains);
  return {
    market: market.market,
    symbol: market.symbol,
    kind,
    side,
    price: formatPrice(market, fill.price),
    size: formatSize(market, fill.size),
    value: valueOfLots(market, fill),
    startPosition: formatSize(market, fill.startPosition),
    profit: money(fill.profit),
    fee: money(fill.fee),
    payment: money(fill.payment),
    id: id ?? undefined,
    role: role ?? undefined,
    timeMs,
    height,
    index,
  };
}

export function fundingPaymentViewOf(market: MarketInfo, { startMs, paid, size, ratePpb }: FundingPayment): FundingPaymentView {
  const shown = { paid: formatGrains(market.quote, paid), size: formatSize(market, size), rate: rateOf(ratePpb) };
  return { market: market.market, symbol: market.symbol, startMs, ...shown };
}

export function pastTriggerViewOf(market: MarketInfo, { id, why, timeMs, orderId, terms }: EndedTrigger): PastTriggerView {
  const shown = terms && {
    placedMs: terms.placedMs,
    kind: terms.kind,
    side: terms.side,
    size: formatSize(market, terms.size),
    triggerPrice: formatPrice(market, terms.triggerPrice),
    limit: formatPrice(market, terms.limit),
    reduceOnly: terms.isReduceOnly,
    ...optionsViewOf(terms),
  };
  return { market: market.market, symbol: market.symbol, id, why, timeMs, orderId: orderId ?? undefined, terms: shown ?? undefined };
}

export function contractHourViewOf(market: MarketInfo, hour: ContractHour): ContractHourView {
  const price = (ticks: number): string => formatPrice(market, ticks);
  return {
    startMs: hour.startMs,
    open: price(hour.open),
    high: price(hour.high),
    low: price(hour.low),
    close: price(hour.close),
    rate: rateOf(hour.ratePpb),
    openInterest: formatSize(market, hour.openInterest),
    isComplete: hour.isComplete,
  };
}
