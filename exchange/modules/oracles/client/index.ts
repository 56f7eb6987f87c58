/** `createClient(…).use(oracles)`: price feeds in symbols and decimals. The methods throw ClientError. */

import { asInput } from "../../../../client/modules/assets.ts";
import type { Client, ClientExtension } from "../../../../client/modules/client.ts";
import { ClientError, checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleClient, OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import { moduleVersion } from "../../../../client/modules/versions.ts";
import { type Decimal, formatPercent, formatSteps, parseCount, stepOfDecimals } from "../../../../types/assets/units.ts";
import type { AccountId, Height } from "../../../../types/ids.ts";
import { meantHint } from "../../../../types/near.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { type Governed, govern, governChange } from "../../venue/client/govern.ts";
import { oracles as api } from "../api.ts";
import { canRemoveFeeds } from "../versions.ts";
import { encodePrices, FAR_JUMP, FEED_SYMBOL_RULE, HOLD_SECONDS_MAX, isFeedSymbol, PRICE_LIMIT, splitPrices } from "../wire/feeds.ts";
import { checkDecimals, type FeedChange, setFeedInputOf } from "./feed_change.ts";

/** A number keeps its symbol and decimals for ever. A change of decimals gives the symbol a further number. */
export interface FeedInfo {
  readonly feed: number;
  readonly symbol: string;
  readonly decimals: number;
}

export interface IndexView extends FeedInfo {
  /** stale: too few reporters have a recent price. jumping: the median has moved by more than the jump limit, and is not confirmed yet. */
  readonly status: "valid" | "stale" | "jumping";
  /** The last valid index, and the block time at which it was computed. Undefined before the first. */
  readonly price: string | undefined;
  readonly validMs: number | undefined;
  /** Undefined while stale. */
  readonly median: string | undefined;
  /** How many reporters had a recent price. */
  readonly counted: number;
  readonly height: Height;
  /** The time of a block at or soon after `height`. If the chain stands still, the status is that of this time. */
  readonly timeMs: number;
}

export interface FeedView extends IndexView {
  /** Such as "5%". */
  readonly jumpLimit: string;
  /** Present while a far jump waits: the least time until it becomes the index. */
  readonly farJumpSecondsLeft?: number;
  /** Present while the guardian holds the feed. */
  readonly heldSecondsLeft?: number;
  /** `price` and `timeMs` are those of the last report, if there is one. */
  readonly reporters: readonly { readonly reporter: AccountId; readonly price: string | undefined; readonly timeMs: number | undefined }[];
}

export interface OraclesClient {
  /** All feeds with their reporters, as one node reports them. */
  list(options?: ReadOptions): Promise<readonly FeedView[]>;
  /** The number and decimals of a feed, such as "BTC/USD" in any case. Proven, so that no node can make a reporter sign another price. */
  feed(symbol: string): Promise<FeedInfo>;
  /** The index of a feed. It is proven unless `prove` is false. Check `status` before you rely on `price`. */
  index(symbol: string, options?: ReadOptions & { readonly prove?: boolean | undefined }): Promise<IndexView>;
  /** For a reporter: sends prices by symbol, as in `{ "BTC/USD": "117061.83" }`. `timeMs` is when they held; default: now. It has priority
   *  (CL22). */
  report(
    prices: Readonly<Record<string, Decimal>>,
    options?: OperationOptions & { readonly timeMs?: number | undefined },
  ): Promise<Receipt>;
  /** For a key of the venue: opens a feed or changes one. That is announced, unless this key alone may act at once. */
  setFeed(change: FeedChange, options?: OperationOptions): Promise<Governed>;
  /** For a key of the venue: changes a feed's decimals, or announces that. Contracts, collateral and reporters keep working. */
  setDecimals(change: { readonly symbol: string; readonly decimals: number }, options?: OperationOptions): Promise<Governed>;
  /** For a key of the venue: removes a feed that no contract, collateral or hidden pool uses, or announces that. */
  removeFeed(symbol: string, options?: OperationOptions): Promise<Governed>;
  /** For the guardian: no far jump becomes the feed's index for so long, at most 3 days. 0 ends a hold. */
  hold(hold: { readonly symbol: string; readonly seconds: number }, options?: OperationOptions): Promise<Receipt>;
}

type Raw = ModuleClient<typeof api>;
type StoredFeed = InferShape<typeof api.queries.feeds.output>["feeds"][number];
type StoredIndex = Pick<StoredFeed, "status" | "price" | "validMs" | "median" | "counted">;

type KnownFeeds = Map<string, { readonly info: FeedInfo; askedMs: number }>;

const FEED_CACHE_MS = 60_000;
const FEEDS = { what: "The feeds could not be read" } as const;

/** The extension for price feeds: `createClient(options).use(oracles)`. */
export const oracles: ClientExtension<"oracles", OraclesClient> = {
  name: "oracles",
  extend(client) {
    const raw = client.use(api).oracles;
    const known: KnownFeeds = new Map();
    const feed = (symbol: string): Promise<FeedInfo> => cachedFeed(raw, known, symbol);
    return {
      feed,
      async list(options) {
        const feeds = await list(raw, options);
        for (const each of feeds) if (each.feed > (known.get(each.symbol)?.info.feed ?? Infinity)) known.delete(each.symbol);
        return feeds;
      },
      async index(symbol, { prove = true, ...options } = {}) {
        if (!prove) {
          const { value, height } = orThrow(await raw.feed({ symbol: symbolOf(symbol) }, options), FEEDS);
          return value === undefined ? throwUnknown(raw, symbolOf(symbol)) : indexViewOf(value, value, { height, timeMs: value.timeMs });
        }
        const info = await feed(symbol);
        const { value, height, header } = orThrow(await raw.indices.prove({ feed: info.feed }, options), FEEDS);
        return value === undefined ? throwUnknown(raw, info.symbol) : indexViewOf(info, value, { height, timeMs: header.timeMs });
      },
      report: (prices, options) => report({ client, raw, feed }, prices, options),
      async setDecimals(change, options = {}) {
        checkKeys(change, ["symbol", "decimals"], 'setDecimals({ symbol: "BTC/USD", decimals: 4 })');
        const symbol = symbolOf(change.symbol);
        checkDecimals(orThrow(await raw.feed({ symbol }), FEEDS).value ?? (await throwUnknown(raw, symbol)), change.decimals);
        const governed = await govern(client, raw.operations.setDecimals({ symbol, decimals: change.decimals }), options);
        known.delete(symbol);
        return governed;
      },
      async removeFeed(given, options = {}) {
        if (!canRemoveFeeds(await moduleVersion(client, api)))
          throw inputError("This needs version 2 of oracles. See: sealstone upgrade plan --latest");
        const { symbol, feed: number } = await proveFeed(raw, symbolOf(given));
        if (orThrow(await raw.isInUse({ feed: number }), FEEDS).value?.isSo) throw inputError(api.errors.feedInUse.advice);
        known.delete(symbol);
        return govern(client, raw.operations.removeFeed({ symbol }), options);
      },
      async hold(hold, options = {}) {
        checkKeys(hold, ["symbol", "seconds"], 'hold({ symbol: "BTC/USD", seconds: 3600 })');
        const { symbol, seconds } = hold;
        if (!Number.isInteger(seconds) || seconds < 0 || seconds > HOLD_SECONDS_MAX)
          throw inputError(`A hold lasts at most 3 days: give whole \`seconds\` from 0 to ${HOLD_SECONDS_MAX}.`);
        return client.send([raw.operations.holdFeed({ feed: (await feed(symbol)).feed, seconds })], { urgent: seconds > 0, ...options });
      },
      async setFeed(change, options = {}) {
        checkKeys(change, ["symbol", "decimals", "reporters", "jumpLimit"], 'setFeed({ symbol: "BTC/USD", decimals: 2, reporters })');
        const symbol = symbolOf(change.symbol);
        // The terms that stay are signed too, so the node must not choose them.
        const { height: minHeight } = orThrow(await raw.feed({ symbol }), FEEDS);
        const present = await proveTerms(raw, symbol, { minHeight });
        const operation = raw.operations.setFeed(setFeedInputOf({ ...change, symbol }, present));
        const omitted = { jumpPpm: change.jumpLimit === undefined && "the jump limit" };
        return governChange(client, operation, { subject: "symbol", omitted }, options);
      },
    };
  },
};

async function report(
  { client, raw, feed }: { readonly client: Client; readonly raw: Raw; readonly feed: OraclesClient["feed"] },
  ...[given, { timeMs, ...options } = {}]: Parameters<OraclesClient["report"]>
): Promise<Receipt> {
  const entries = typeof given === "object" && given !== null ? Object.entries(given) : [];
  if (entries.length === 0) throw inputError('Give prices by symbol, as in report({ "BTC/USD": "117061.83" }).');
  const prices = await Promise.all(
    entries.map(async ([symbol, price]) => {
      const info = await feed(symbol);
      return {
        ...info,
        price: asInput(() => parseCount(price, stepOfDecimals(info.decimals), `the price of ${info.symbol}`, PRICE_LIMIT)),
      };
    }),
  );
  prices.sort((a, b) => a.feed - b.feed);
  const twice = prices.find((each, at) => each.feed === prices[at + 1]?.feed);
  if (twice !== undefined) throw inputError(`${twice.symbol} has two prices.`);
  const atMs = timeMs ?? Date.now();
  const operations = splitPrices(prices).map((each) => raw.operations.report({ timeMs: atMs, prices: encodePrices(each) }));
  return client.send(operations, { urgent: true, ...options });
}

async function list(raw: Raw, options?: ReadOptions): Promise<readonly FeedView[]> {
  const { value: { feeds = [], timeMs = 0 } = {}, height } = orThrow(await raw.feeds({}, options), FEEDS);
  const waiting = orThrow(await raw.doubted({}, options), FEEDS).value?.feeds;
  const waits = new Map(waiting?.map((each) => [each.feed, waitsViewOf(each)]));
  return feeds.map((each) => ({
    ...indexViewOf(each, each, { height, timeMs }),
    ...waits.get(each.feed),
    jumpLimit: formatPercent(each.jumpPpm),
    reporters: each.reporters.map(({ reporter, price, timeMs }) => ({
      reporter,
      price: priceOf(price, each),
      timeMs: timeMs || undefined,
    })),
  }));
}

const waitsViewOf = ({ waitedSeconds, heldSeconds }: Readonly<Record<"waitedSeconds" | "heldSeconds", number>>) => ({
  ...(waitedSeconds > 0 && { farJumpSecondsLeft: Math.max(heldSeconds, FAR_JUMP.waitSeconds + 1 - waitedSeconds) }),
  ...(heldSeconds > 0 && { heldSecondsLeft: heldSeconds }),
});

/** Undefined: it is proven that there is no such feed. */
async function proveTerms(raw: Raw, symbol: string, options?: ReadOptions) {
  const { value: number, height } = orThrow(await raw.numbers.prove({ symbol }, options), FEEDS);
  const terms = number && orThrow(await raw.terms.prove(number, { minHeight: height }), FEEDS).value;
  return number && terms && { ...number, ...terms };
}

/** One call a minute proves the feed again, to follow a change of decimals. An earlier number stays valid (X276), so that may fail. */
async function cachedFeed(raw: Raw, known: KnownFeeds, given: string): Promise<FeedInfo> {
  const symbol = symbolOf(given);
  const cached = known.get(symbol);
  const askedMs = Date.now();
  if (cached !== undefined && askedMs - cached.askedMs < FEED_CACHE_MS) return cached.info;
  if (cached !== undefined) cached.askedMs = askedMs;
  try {
    const info = await proveFeed(raw, symbol);
    known.set(symbol, { info, askedMs });
    return info;
  } catch (error) {
    if (cached === undefined || !(error instanceof ClientError)) throw error;
    return cached.info;
  }
}

async function proveFeed(raw: Raw, symbol: string): Promise<FeedInfo> {
  const { feed, decimals } = (await proveTerms(raw, symbol)) ?? (await throwUnknown(raw, symbol));
  return { feed, symbol, decimals };
}

async function throwUnknown(raw: Raw, symbol: string): Promise<never> {
  const symbols = (await list(raw)).map((each) => each.symbol).filter(isFeedSymbol);
  throw inputError(`There is no feed ${symbol}${meantHint(symbol, symbols)}. The chain has ${symbols.slice(0, 20).join(", ") || "none"}.`);
}

function symbolOf(given: string): string {
  const symbol = typeof given === "string" ? given.trim().toUpperCase() : "";
  if (isFeedSymbol(symbol)) return symbol;
  throw inputError(`A feed's symbol is ${FEED_SYMBOL_RULE}, not ${show(given)}.`);
}

const priceOf = (units: number, { decimals }: FeedInfo): string | undefined =>
  units === 0 ? undefined : formatSteps(BigInt(units), stepOfDecimals(decimals));

function indexViewOf(info: FeedInfo, index: StoredIndex, block: Pick<IndexView, "height" | "timeMs">): IndexView {
  const { feed, symbol, decimals } = info;
  const { status, price, validMs, median, counted } = index;
  const prices = { price: priceOf(price, info), validMs: validMs || undefined, median: priceOf(median, info) };
  return { feed, symbol, decimals, status, ...prices, counted, ...block };
}
