/** What later modules find in their context as `oracles`. Only `boundJumps` writes. Its results change only in the first block of a second, before
 *  the hooks of later modules (X49), and when a feed is set (X88). */

import type { AccountId } from "../../../../types/ids.ts";

export interface FeedTerms {
  /** Such as "BTC/USD". It never changes. */
  readonly symbol: string;
  /** A price counts in 10^-decimals of the second currency for a whole one of the first. It never changes. */
  readonly decimals: number;
  /** X87: a larger move of the index waits for confirmation. */
  readonly jumpPpm: number;
}

/** Says from the state whether a module relies on this number. */
export type FeedUser = (feed: number) => boolean;

/** Feeds are numbered from 1, and no number is used twice. The methods `price`, `isValid` and `validMs` cost at most 3 units of work (MK7) and
 *  allocate nothing. */
export interface OracleService {
  feed(feed: number): FeedTerms | undefined;
  /** The present number of the feed with this symbol, or 0. */
  feedOf(symbol: string): number;
  /** All numbers of this feed's symbol, the oldest first. Each change of decimals adds one, and all keep an index (X276). */
  numbersOf(feed: number): readonly number[];
  /** A price under another number of the same symbol, or 0 if it is out of range there. */
  convert(price: number, numbers: Readonly<Record<"from" | "to", number>>): number;
  /** By ascending id. */
  reportersOf(feed: number): readonly AccountId[];
  /** `account` is an id as eight words. */
  isReporter(feed: number, account: Uint32Array): boolean;
  /** X88: keeps the feed's jump limit from rising above this, for the sake of one market. Undefined ends that. */
  boundJumps(key: { readonly feed: number; readonly market: number }, jumpPpm: number | undefined): void;
  /** For a module that sets no such bound: keeps its feeds from being removed (X334). Call it when the handlers are created. */
  addUser(uses: FeedUser): void;
  /** The last valid index, below 2^48. It is 0 if there has been none, or if the feed does not exist. */
  price(feed: number): number;
  /** The median of a far jump that waits (X281), or else `price`. */
  latestPrice(feed: number): number;
  /** Is `price` the index of the current second? */
  isValid(feed: number): boolean;
  /** The time of the block that computed `price`, or 0. */
  validMs(feed: number): number;
}
