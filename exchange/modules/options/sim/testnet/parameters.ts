/** The series of a testnet and who trades them. Amounts are in units of the fee asset. */

import { EXPIRY_TIME_OF_DAY_MS } from "../../../../types/markets/series_symbols.ts";
import { SURFACE_POINTS } from "../../wire/series.ts";

export interface SeriesSettings {
  readonly series: number;
}

/** With the puts of the vault, it stays within what a chain lists in a day (X93). */
export const TESTNET_SERIES_MAX = 700;
/** So short that a run sees expiries. */
export const PARAMETERS = { windowSeconds: 3, restSeconds: 2 } as const;
/** A maker, a taker, and the manager of the vault. */
export const ACCOUNTS = 3;
export const DEPOSIT_UNITS = 5_000_000;
export const VAULT_UNITS = 200_000;
/** The value of the underlying in a quote. */
export const QUOTE_UNITS = 100_000;
/** Fewer than the positions that an account may have (X30). */
export const QUOTED_SERIES_MAX = 41;
/** From the listing of the vault's put to its expiry, in a measured run and in light traffic or on a testnet that stays up. */
export const ROUND_MS = { measured: 11_000, other: 300_000 } as const;
/** 60 % at the money, and more for puts than for calls. */
export const VOLATILITIES = SURFACE_POINTS.map((point) => Math.round(600_000 - 15_000 * point + 15_000 * point * point));
/** The forward lies so far above the index for each year. */
export const CARRY = 0.05;

const DAY_MS = 86_400_000;
const WEEK_MS = 7 * DAY_MS;
const SERIES_PER_EXPIRY = 41;

/** `series` series on the Fridays from two days on. Strikes are in ticks, around the mark in steps of its second digit. */
export function listingsOf({ series }: SeriesSettings, { mark, timeMs }: Readonly<Record<"mark" | "timeMs", number>>) {
  const step = 10 ** Math.max(0, Math.floor(Math.log10(mark)) - 1) * (`${mark}` < "2" ? 0.2 : 1);
  // 2 January 1970 was a Friday.
  const firstMs = Math.ceil((timeMs + DAY_MS) / WEEK_MS) * WEEK_MS + DAY_MS + EXPIRY_TIME_OF_DAY_MS;
  return Array.from({ length: Math.ceil(series / SERIES_PER_EXPIRY) }, (_, week) => {
    const count = Math.min(SERIES_PER_EXPIRY, series - week * SERIES_PER_EXPIRY);
    const strikes = Array.from({ length: count >> 1 }, (_, at) => Math.round((Math.round(mark / step) + at - (count >> 2)) * step));
    return { expiryMs: firstMs + week * WEEK_MS, hasFuture: count % 2 === 1, strikes };
  });
}
