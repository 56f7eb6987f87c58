/** The bounds of series and vaults that clients need too, and the encodings of strikes and surfaces (exchange/modules/options/SPEC.md). */

import { assert } from "../../../../types/assert.ts";
import { PRICE_LIMIT } from "../../oracles/wire/feeds.ts";

/** On the chain at one time. */
export const SERIES_MAX = 1_024;
export const EXPIRIES_MAX = 128;
/** In one `list`, one `report`, and one page of `vaults`. */
export const LISTED_STRIKES_MAX = 64;
export const REPORT_SURFACES_MAX = 16;
export const LISTED_VAULTS_MAX = 100;
/** X93: the highest strike or ceiling, as a multiple of the perpetual's mark when it is listed. */
export const STRIKE_MARKS_MAX = 10;
/** X443: the ceiling of a new expiry, as a multiple of the perpetual's mark, unless its listing names one. */
export const CEILING_MARKS = 2;
/** X93: the series that one key lists without an announcement: at once, and in each day after that. A new expiry counts as some more. */
export const KEY_SERIES_MAX = 256;
export const KEY_SERIES_DAILY = 32;
export const SERIES_OF_EXPIRY = 8;
/** How far ahead an expiry may lie. */
export const TENOR_DAYS_MAX = 731;
const HIGHER_POINTS = [0.125, 0.25, 0.375, 0.5, 0.625, 0.75, 0.875, 1, 1.25, 1.5, 1.75, 2, 2.5, 3, 4, 6];
/** X33: the values of ln(K/F) / (σ₀√T) at which a surface has its volatilities. σ₀ is that at 0. */
export const SURFACE_POINTS: readonly number[] = [...HIGHER_POINTS.map((point) => -point).reverse(), 0, ...HIGHER_POINTS];
/** From 1 % to 1,000 % a year. */
export const VOLATILITY_PPM_MIN = 10_000;
export const VOLATILITY_PPM_MAX = 10_000_000;
export const YEAR_SECONDS = 365 * 86_400;
/** X41: the equity with which an account may begin to hold series. */
export const PORTFOLIO_UNITS_MIN = 1_000;
/** X67: the least that a shareholder pays in or keeps, and the least time between the auctions in which a vault sells. */
export const VAULT_UNITS_MIN = 10;
export const VAULT_BATCH_MS_MIN = 2_000;
/** The parameters: the seconds over which the settlement price is the mean (X29), and those for which a vault rests (X67). */
export const DEFAULT_OPTIONS_PARAMETERS = { windowSeconds: 1_800, restSeconds: 3_600 } as const;
export const PARAMETER_SECONDS_MAX = 86_400;

export const STRIKE_BYTES = 4;
export const SURFACE_BYTES = 12 + 4 * SURFACE_POINTS.length;

/** What a reporter says about one expiry of a feed. */
export interface Surface {
  readonly feed: number;
  /** A whole second. */
  readonly expiryMs: number;
  /** In 10^-decimals of the feed, like its prices. */
  readonly forward: number;
  /** Millionths a year, one for each of SURFACE_POINTS. */
  readonly volatilities: readonly number[];
}

/** Numbers of 4 bytes each: the field `strikes`, and the volatilities of a table. */
export function encodeWords(numbers: readonly number[]): Uint8Array {
  const bytes = new Uint8Array(4 * numbers.length);
  const view = new DataView(bytes.buffer);
  for (const [index, number] of numbers.entries()) {
    assert(number >>> 0 === number, "a strike or a volatility has four bytes");
    view.setUint32(4 * index, number, true);
  }
  return bytes;
}

/** Bytes behind the last whole number are ignored. */
export function decodeWords(bytes: Uint8Array): number[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  return Array.from({ length: bytes.length >>> 2 }, (_, index) => view.getUint32(4 * index, true));
}

/** The field `strikes` of `list`: ticks in ascending order, each once. */
export const encodeStrikes = (strikes: readonly number[]): Uint8Array => encodeWords([...new Set(strikes)].sort((a, b) => a - b));

/** The field `surfaces` of a report. Each has the feed (2 bytes), the forward (6), the second of the expiry (4) and the volatilities (4
 *  each). They ascend by feed and expiry. */
export function encodeSurfaces(surfaces: readonly Surface[]): Uint8Array {
  const words = surfaces.toSorted(compareSurfaces).flatMap(({ feed, expiryMs, forward, volatilities }) => {
    assert(feed >= 0 && feed < 2 ** 16, "a feed's number has two bytes");
    assert(Number.isInteger(forward) && forward >= 0 && forward < PRICE_LIMIT, "a forward has six bytes");
    assert(volatilities.length === SURFACE_POINTS.length, "a surface has a volatility for each point");
    return [feed + (forward % 2 ** 16) * 2 ** 16, Math.floor(forward / 2 ** 16), expiryMs / 1_000, ...volatilities];
  });
  return encodeWords(words);
}

/** Undefined unless there is at least one whole surface, they ascend, no forward is 0, and all volatilities are in range. */
export function decodeSurfaces(bytes: Uint8Array): readonly Surface[] | undefined {
  if (bytes.length === 0 || bytes.length % SURFACE_BYTES !== 0) return undefined;
  const surfaces: Surface[] = [];
  for (let at = 0; at < bytes.length; at += SURFACE_BYTES) {
    const [first = 0, high = 0, second = 0, ...volatilities] = decodeWords(bytes.subarray(at, at + SURFACE_BYTES));
    const surface = { feed: first & 0xffff, expiryMs: 1_000 * second, forward: (first >>> 16) + high * 2 ** 16, volatilities };
    const last = surfaces.at(-1);
    if (surface.forward === 0 || (last !== undefined && compareSurfaces(last, surface) >= 0)) return undefined;
    if (volatilities.some((ppm) => ppm < VOLATILITY_PPM_MIN || ppm > VOLATILITY_PPM_MAX)) return undefined;
    surfaces.push(surface);
  }
  return surfaces;
}

const compareSurfaces = (left: Surface, right: Surface): number => left.feed - right.feed || left.expiryMs - right.expiryMs;
