/** The limits of price feeds, and the encodings of their lists of prices, reporters and feeds (exchange/modules/oracles/SPEC.md). */

import { assert } from "../../../../types/assert.ts";
import { formatPercent, InputError, parsePercent } from "../../../../types/assets/units.ts";
import { toHex, writeHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";

export { FEED_SYMBOL_RULE, isFeedSymbol } from "../../../../types/assets/feed_symbols.ts";

export const FEEDS_MAX = 256;
export const REPORTERS_MIN = 4;
export const REPORTERS_MAX = 16;
export const FEED_SYMBOL_LENGTH_MAX = 25;
export const FEED_DECIMALS_MAX = 18;
/** What the parameters of a plan have space for, beside the reporters. */
export const FEED_LIST_BYTES_MAX = 500;
/** A price is a whole number from 1 and below this. */
export const PRICE_LIMIT = 2 ** 48;
export const REPORT_PRICES_MAX = 16;
/** X48, X49: how far the time of a report may be from block time. */
export const REPORT_AGE_MS_MAX = 5_000;
export const OUTLIER_PPM = 50_000;
export const JUMP_PPM_MIN = 1_000;
export const JUMP_PPM_MAX = 999_999;
export const JUMP_PPM_DEFAULT = 50_000;
export const JUMP_CONFIRM_SECONDS = 2;
/** X280, X281: a move is far beyond `stepRates` margin rates at once, or beyond `totalRates` from the reference. */
export const FAR_JUMP = { stepRates: 3, totalRates: 5, ratePpmMin: 50_000, referenceSeconds: 15, waitSeconds: 300 } as const;
/** X282: longer than the default delay for naming other reporters. */
export const HOLD_SECONDS_MAX = 3 * 86_400;

export const PRICE_ENTRY_BYTES = 8;
export const ACCOUNT_BYTES = 32;

export interface FeedPrice {
  readonly feed: number;
  /** In 10^-decimals of the feed. */
  readonly price: number;
}

export interface ListedFeed {
  readonly symbol: string;
  readonly decimals: number;
  readonly jumpPpm: number;
}

/** X276: the numbers of one symbol, each of which has its index computed every second. */
export const SYMBOL_NUMBERS_MAX = 8;
/** X276: fewer decimals must leave the index at least so many steps. */
const ROUNDED_PRICE_MIN = 100_000;

/** The price with `shift` more decimals, rounded to the nearest step. It is 0, which means no price, if that is out of range. */
export function shiftPrice(price: number, shift: number): number {
  const power = 10n ** BigInt(Math.abs(shift));
  const shifted = Number(shift >= 0 ? BigInt(price) * power : (BigInt(price) + power / 2n) / power);
  return shifted < PRICE_LIMIT ? shifted : 0;
}

export const canShiftPrice = (price: number, shift: number): boolean =>
  price === 0 || shiftPrice(price, shift) >= (shift < 0 ? ROUNDED_PRICE_MIN : 1);

/** The field `prices` of a report: for each feed, by ascending number, that number (2 bytes) and the price (6 bytes). */
export function encodePrices(prices: readonly FeedPrice[]): Uint8Array {
  const bytes = new Uint8Array(PRICE_ENTRY_BYTES * prices.length);
  const view = new DataView(bytes.buffer);
  for (const [index, { feed, price }] of prices.toSorted((a, b) => a.feed - b.feed).entries()) {
    assert(feed >= 0 && feed < 2 ** 16, "a feed's number has two bytes");
    assert(Number.isInteger(price) && price >= 0 && price < PRICE_LIMIT, "a price has six bytes");
    view.setUint16(PRICE_ENTRY_BYTES * index, feed, true);
    view.setUint16(PRICE_ENTRY_BYTES * index + 2, price % 2 ** 16, true);
    view.setUint32(PRICE_ENTRY_BYTES * index + 4, Math.floor(price / 2 ** 16), true);
  }
  return bytes;
}

/** X89: deals prices out to the fewest reports. Neighbours go into different ones, because a report fails if its sender reports for none of
 *  its feeds, and the whole transaction then has no priority. */
export function splitPrices(prices: readonly FeedPrice[]): readonly (readonly FeedPrice[])[] {
  const count = Math.ceil(prices.length / REPORT_PRICES_MAX);
  return Array.from({ length: count }, (_, report) => prices.filter((_, at) => at % count === report));
}

/** Undefined unless there is at least one whole entry, the feeds ascend from 1, and no price is 0. */
export function decodePrices(bytes: Uint8Array): readonly FeedPrice[] | undefined {
  if (bytes.length === 0 || bytes.length % PRICE_ENTRY_BYTES !== 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const prices: FeedPrice[] = [];
  for (let at = 0; at < bytes.length; at += PRICE_ENTRY_BYTES) {
    const feed = view.getUint16(at, true);
    const price = view.getUint16(at + 2, true) + view.getUint32(at + 4, true) * 2 ** 16;
    if (price === 0 || feed <= (prices.at(-1)?.feed ?? 0)) return undefined;
    prices.push({ feed, price });
  }
  return prices;
}

/** The field and the parameter `reporters`: the ids, one behind the other. */
export function encodeReporters(reporters: readonly string[]): Uint8Array {
  const bytes = new Uint8Array(ACCOUNT_BYTES * reporters.length);
  for (const [index, id] of reporters.entries()) writeHex(id, bytes, ACCOUNT_BYTES * index);
  return bytes;
}

/** Undefined unless these are 4 to 16 different ids. */
export function decodeReporters(bytes: Uint8Array): readonly AccountId[] | undefined {
  const count = bytes.length / ACCOUNT_BYTES;
  if (!Number.isInteger(count) || count < REPORTERS_MIN || count > REPORTERS_MAX) return undefined;
  const ids = Array.from({ length: count }, (_, at) => toHex<AccountId>(bytes.subarray(ACCOUNT_BYTES * at, ACCOUNT_BYTES * (at + 1))));
  return new Set(ids).size === count ? ids : undefined;
}

/** The parameter `feeds`, as in "BTC/USD:2,ETH/USD:2:10%": symbol, decimals, and the jump limit unless it is the default. */
export function formatFeedList(feeds: readonly ListedFeed[]): string {
  const jumpOf = (ppm: number): string => (ppm === JUMP_PPM_DEFAULT ? "" : `:${formatPercent(ppm)}`);
  return feeds.map(({ symbol, decimals, jumpPpm }) => `${symbol}:${decimals}${jumpOf(jumpPpm)}`).join(",");
}

/** Throws InputError for an item of another form. Symbols and ranges are not validated. */
export function parseFeedList(text: string): readonly ListedFeed[] {
  return (text === "" ? [] : text.split(",")).map((item) => {
    const [, symbol, decimals, jump] = /^ *([^ :]+):(\d{1,2})(?::([^ :]+))? *$/.exec(item) ?? [];
    if (symbol === undefined) throw new InputError('the parameter "feeds" must read like "BTC/USD:2,ETH/USD:2:10%"');
    return { symbol, decimals: Number(decimals), jumpPpm: jump === undefined ? JUMP_PPM_DEFAULT : parsePercent(jump, "a jump limit") };
  });
}
