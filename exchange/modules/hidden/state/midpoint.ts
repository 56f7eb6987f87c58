/** HO30 The index of a midpoint pool in ticks of its market, and HO31 the price at which its auction crosses. */

import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { REPORT_AGE_MS_MAX } from "../../oracles/wire/feeds.ts";
import type { AuctionRecord, PoolRecord } from "../api.ts";
import { collarAround } from "../wire/terms.ts";
import { entryOf, type HiddenContext } from "./context.ts";

/** Leaves room for the collar in the 32 bits of a price. */
const TICKS_LIMIT = 2n ** 31n;

/** Rounded to the nearest tick. Undefined unless the feed is valid and the market open. */
export function indexOf({ tables, oracles, markets }: HiddenContext, number: number, pool: PoolRecord): number | undefined {
  const { feed, sizeDecimals, cashDecimals } = entryOf(tables.live, { pool: number });
  if (!oracles.isValid(feed) || markets.stateOf(pool.market) !== MARKET_STATES.open) return undefined;
  const ofLot = BigInt(oracles.price(feed)) * BigInt(pool.lot) * 10n ** BigInt(pool.sizeDigits + cashDecimals);
  const ofTick = BigInt(pool.tickValue) * 10n ** BigInt(pool.cashDigits + sizeDecimals + (oracles.feed(feed)?.decimals ?? 0));
  const ticks = (2n * ofLot + ofTick) / (2n * ofTick);
  return ticks >= 1n && ticks < TICKS_LIMIT ? Number(ticks) : undefined;
}

/** The first valid index whose reports are all from after the close, so that nobody knew it while orders were taken. */
export function crossingPriceOf(context: HiddenContext, number: number, { mid, closesAtMs }: AuctionRecord): number | "waiting" | "void" {
  const { tables, oracles, block, parameters } = context;
  const freshMs = closesAtMs + REPORT_AGE_MS_MAX;
  const isFresh = oracles.validMs(entryOf(tables.live, { pool: number }).feed) >= freshMs;
  const price = isFresh ? indexOf(context, number, entryOf(tables.pools, { pool: number })) : undefined;
  if (price === undefined) return block.timeMs < freshMs + parameters.patienceMs ? "waiting" : "void";
  const { low, high } = collarAround(mid);
  return price >= low && price <= high ? price : "void";
}
