/** X184: reads one feed's price from a response or message: a number, or the middle of bid and ask. */

import { hasPath, type Path, priceAt, textOf, valueAt } from "./json_path.ts";

export interface Selector {
  /** A single price has the same path in both. */
  readonly bid: Path;
  readonly ask: Path;
  /** Leads to the power of ten that the price is multiplied by. */
  readonly exponent?: Path | undefined;
  /** Leads to the price's Unix time, in s or ms. */
  readonly time?: Path | undefined;
  /** X180: a message with this path renews this price only. */
  readonly heartbeat?: Path | undefined;
}

export interface Quote {
  readonly price: number;
  /** On the clock of `performance.now`. */
  readonly atMs: number;
}

export interface Observed {
  readonly symbol: string;
  readonly price: number;
  /** When the price was last known to hold, on the clock of `performance.now`. */
  readonly atMs: number;
  /** X180: when the source sent it, if a heartbeat has renewed it since. */
  readonly quotedMs?: number;
}

/** The middle of a wider book says little about the price. */
const ASK_PER_BID_MAX = 1.1;

/** Undefined if a part is missing, or if the book is crossed or too wide. A time in the message can only make the price older than `atMs`. */
export function quoteIn(json: unknown, selector: Selector, atMs: number): Quote | undefined {
  const [bid, ask] = [priceAt(json, selector.bid), priceAt(json, selector.ask)];
  if (bid === undefined || ask === undefined || ask < bid || ask > bid * ASK_PER_BID_MAX) return undefined;
  const exponent = selector.exponent === undefined ? "0" : (textOf(valueAt(json, selector.exponent)) ?? "");
  if (!/^-?\d\d?$/.test(exponent)) return undefined;
  const price = (bid + (ask - bid) / 2) / 10 ** -Number(exponent);
  if (selector.time === undefined) return { price, atMs };
  const time = priceAt(json, selector.time);
  if (time === undefined || time >= 1e14) return undefined;
  return { price, atMs: Math.min(atMs, performance.now() - (Date.now() - (time < 1e11 ? 1_000 * time : time))) };
}

/** Whether the message is about this price, even if it holds no usable one. */
export const mentions = (json: unknown, { bid, ask }: Selector): boolean => hasPath(json, bid) || hasPath(json, ask);
