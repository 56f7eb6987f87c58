/** HO1: the pools that a plan lists, as the text of the parameter `pools`: `MARKET:LOTS[:FEE_PPM[:COLLECT_MS]]`, separated by commas. */

import { COLLECT_MS, POOLS_LIVE_MAX } from "./terms.ts";

export const POOL_LIST_BYTES_MAX = 512;

/** The arguments of `openPool`. */
export interface ListedPool {
  readonly market: number;
  readonly lots: number;
  readonly feePpm: number;
  readonly collectMs: number;
}

export const formatPoolList = (pools: readonly ListedPool[]): string =>
  pools.map(({ market, lots, feePpm, collectMs }) => `${market}:${lots}:${feePpm}:${collectMs}`).join();

/** Throws a RangeError that names the first wrong entry. */
export function parsePoolList(text: string): ListedPool[] {
  const entries = text.split(",").map((entry) => entry.trim());
  if (entries.length > POOLS_LIVE_MAX) throw new RangeError(`pools: list at most ${POOLS_LIVE_MAX}`);
  return entries
    .filter((entry) => entry !== "")
    .map((entry) => {
      if (!/^\d{1,9}(:\d{1,9}){1,3}$/.test(entry)) throw new RangeError(`pools: "${entry}" is not MARKET:LOTS[:FEE_PPM[:COLLECT_MS]]`);
      const [market = 0, lots = 0, feePpm = 0, collectMs = COLLECT_MS.default] = entry.split(":").map(Number);
      return { market, lots, feePpm, collectMs };
    });
}
