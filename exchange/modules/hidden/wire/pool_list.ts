/** HO1: the pools that a plan lists, as the text of the parameter `pools`: `MARKET:LOTS[:FEE_PPM[:COLLECT_MS[:FEED]]]`, separated by
 *  commas. A feed makes it a midpoint pool (HO30). */

import { InputError } from "../../../../types/assets/units.ts";
import { COLLECT_MS, POOLS_LIVE_MAX } from "./terms.ts";

export const POOL_LIST_BYTES_MAX = 512;

/** The arguments of `openPool` or `openMidpoint`. */
export interface ListedPool {
  readonly market: number;
  readonly lots: number;
  readonly feePpm: number;
  readonly collectMs: number;
  readonly feed?: number;
}

export const formatPoolList = (pools: readonly ListedPool[]): string =>
  pools.map(({ market, lots, feePpm, collectMs, feed }) => [market, lots, feePpm, collectMs, feed ?? []].flat().join(":")).join();

/** Throws an InputError that names the first wrong entry. */
export function parsePoolList(text: string): ListedPool[] {
  const entries = text.split(",").map((entry) => entry.trim());
  if (entries.length > POOLS_LIVE_MAX) throw new InputError(`pools: list at most ${POOLS_LIVE_MAX}`);
  return entries
    .filter((entry) => entry !== "")
    .map((entry) => {
      if (!/^\d{1,9}(:\d{1,9}){1,4}$/.test(entry))
        throw new InputError(`pools: "${entry}" is not MARKET:LOTS[:FEE_PPM[:COLLECT_MS[:FEED]]]`);
      const [market = 0, lots = 0, feePpm = 0, collectMs = COLLECT_MS.default, feed] = entry.split(":").map(Number);
      return { market, lots, feePpm, collectMs, ...(feed !== undefined && { feed }) };
    });
}
