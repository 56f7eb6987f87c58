/** Counts the traders' results from one validator's events: successful quotes, fills, and the latency of orders and transfers. */

import { createBoundedMap } from "../../../../../types/collections/bounded_map.ts";
import type { TransactionHash } from "../../../../../types/ids.ts";
import type { ChainEvent } from "../../../../client/events.ts";
import { TICK_VALUE, UNIT } from "../../../../testnet/market_parameters.ts";

export interface MarketsSummary {
  /** Two-sided quotes that executed successfully. */
  readonly quotesPerSecond: number;
  /** The same over the last ten seconds. In a run's first seconds, validators spend a third of their time compiling. */
  readonly latestQuotesPerSecond: number;
  /** The time from sending until the event with the receipt, or with the first fill of a sealed order. */
  readonly medianMs: Readonly<Record<"quote" | "fill" | "transfer", number | null>>;
  /** Orders and sides of quotes that validators accepted. */
  readonly orders: number;
  readonly fills: number;
  /** In units of the quote asset. */
  readonly volume: number;
  /** Orders of makers and takers that were refused or ended for want of room on the chain or in a block. */
  readonly shutOut: number;
  /** Auctions in which something traded. */
  readonly auctions: number;
  /** Markets that a failed check has halted (X47). */
  readonly halted: number;
  /** True if the subaccounts' holdings equal the vault's balance, proven against one certified state. */
  readonly conserved: boolean;
}

export interface MarketCounters {
  /** Orders and sides of quotes that validators accepted. */
  orders: number;
  /** Executed open transactions of traders. */
  open: number;
}

/** A maker's transaction has one operation in front of its quotes. */
export type Sent =
  | { readonly type: "quotes" | "transfer"; readonly hash: TransactionHash }
  | { readonly type: "order"; readonly owner: string; readonly id: number };

export interface MarketTally {
  readonly counters: MarketCounters;
  noteSent(sent: Sent, nowMs: number): void;
  noteEvent(event: ChainEvent, nowMs: number): void;
  summary(): Omit<MarketsSummary, "conserved" | "shutOut" | "auctions" | "halted">;
}

const UNDER_WAY_MAX = 16_384;
/** Medians cover this many of the latest latencies. */
const WAITS_MAX = 4_096;
const LATEST_MS = 10_000;

export function createMarketTally(): MarketTally {
  const counters: MarketCounters = { orders: 0, open: 0 };
  const underWay = createBoundedMap<string, { readonly type: Sent["type"]; readonly atMs: number }>(UNDER_WAY_MAX);
  const waitsMs: Record<Sent["type"], number[]> = { quotes: [], transfer: [], order: [] };
  const totals = { quotes: 0, fills: 0, volume: 0 };
  /** Quotes that were executed, the oldest first. */
  const latest: { readonly atMs: number; readonly quotes: number }[] = [];
  let firstMs: number | undefined;
  let lastMs = 0;

  /** Returns undefined if the name is not of these traders, or has ended before. */
  function end(name: string, nowMs: number): Sent["type"] | undefined {
    const sent = underWay.peek(name);
    if (sent === undefined) return undefined;
    underWay.delete(name);
    if (waitsMs[sent.type].push(nowMs - sent.atMs) > WAITS_MAX) waitsMs[sent.type].shift();
    return sent.type;
  }

  function noteQuotes(quotes: number, atMs: number): void {
    totals.quotes += quotes;
    latest.push({ atMs, quotes });
    while ((latest[0]?.atMs ?? atMs) <= atMs - LATEST_MS) latest.shift();
  }

  const latestQuotes = (): number => latest.reduce((sum, { atMs, quotes }) => (atMs > lastMs - LATEST_MS ? sum + quotes : sum), 0);
  /** Over the last `spanMs`, or the whole run if that is shorter. */
  const perSecond = (count: number, spanMs: number): number =>
    Math.round((1_000 * count) / Math.max(1, Math.min(spanMs, lastMs - (firstMs ?? lastMs))));

  return {
    counters,
    noteSent(sent, nowMs) {
      firstMs ??= nowMs;
      lastMs = nowMs;
      underWay.set(sent.type === "order" ? `${sent.owner}/${sent.id}` : sent.hash, { type: sent.type, atMs: nowMs });
    },
    noteEvent(event, nowMs) {
      lastMs = nowMs;
      if (event.type === "fill") {
        totals.fills += 1;
        totals.volume += (event.price * event.size * TICK_VALUE) / UNIT;
        for (const { owner, id } of [event.buyer, event.seller]) end(`${owner}/${id}`, nowMs);
      }
      if (event.type !== "receipt") return;
      const type = end(event.hash, nowMs);
      if (type !== undefined) counters.open += 1;
      if (type === "quotes") noteQuotes(event.operationCodes.slice(1).filter((code) => code === 0).length, nowMs);
    },
    summary: () => ({
      orders: counters.orders,
      fills: totals.fills,
      volume: Math.round(totals.volume),
      quotesPerSecond: perSecond(totals.quotes, Number.POSITIVE_INFINITY),
      latestQuotesPerSecond: perSecond(latestQuotes(), LATEST_MS),
      medianMs: { quote: medianOf(waitsMs.quotes), fill: medianOf(waitsMs.order), transfer: medianOf(waitsMs.transfer) },
    }),
  };
}

function medianOf(values: readonly number[]): number | null {
  const median = values.toSorted((left, right) => left - right)[values.length >> 1];
  return median === undefined ? null : Math.round(10 * median) / 10;
}
