/** The fee tiers of the spot markets (X27), and their bytes in `setSpotFees` (X332). */

import { formatPercent, parsePercent } from "../../../types/assets/units.ts";
import type { FeeLevel } from "../../../types/markets/parameters.ts";

/** The volume in 8 bytes, and the taker's and the maker's rate in 4 each, with a sign. All are little-endian. */
export const FEE_LEVEL_BYTES = 16;
export const FEE_LEVELS_RULE = "the tiers must begin at 0 and ascend, and the lowest taker fee must cover the highest rebate";

const PPM = 1_000_000;
/** The highest fee that a perpetual can have. */
const USUAL_PPM_MAX = 10_000;

export function areFeeLevels(levels: readonly FeeLevel[]): boolean {
  const isAscending = levels.every(({ fromUnits }, index) => fromUnits > (levels[index - 1]?.fromUnits ?? -1) && fromUnits < 2 ** 52);
  const areRates = levels.every(({ takerPpm, makerPpm }) => takerPpm >= 0 && takerPpm < PPM && makerPpm > -PPM && makerPpm < PPM);
  const isCovered = Math.min(...levels.map(({ takerPpm }) => takerPpm)) + Math.min(...levels.map(({ makerPpm }) => makerPpm)) >= 0;
  return levels[0]?.fromUnits === 0 && isAscending && areRates && isCovered;
}

export const highestFeeOf = (levels: readonly FeeLevel[]): number =>
  Math.max(...levels.flatMap(({ takerPpm, makerPpm }) => [takerPpm, makerPpm]));

export function highFeeWarningOf(levels: readonly FeeLevel[]): string | undefined {
  const ppm = highestFeeOf(levels);
  return ppm > USUAL_PPM_MAX ? `a spot fee of ${formatPercent(ppm)} is above 1%; a usual one is 0.045%` : undefined;
}

/** FROM:TAKER:MAKER, as `venue announce spot-fees` reads it. */
export const formatFeeLevel = ({ fromUnits, takerPpm, makerPpm }: FeeLevel): string =>
  `${fromUnits}:${formatPercent(takerPpm)}:${formatPercent(makerPpm)}`;

export function encodeFeeLevels(levels: readonly FeeLevel[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(FEE_LEVEL_BYTES * levels.length));
  for (const [index, { fromUnits, takerPpm, makerPpm }] of levels.entries()) {
    view.setBigUint64(FEE_LEVEL_BYTES * index, BigInt(fromUnits), true);
    view.setInt32(FEE_LEVEL_BYTES * index + 8, takerPpm, true);
    view.setInt32(FEE_LEVEL_BYTES * index + 12, makerPpm, true);
  }
  return new Uint8Array(view.buffer);
}

/** Undefined unless the bytes are valid tiers. */
export function decodeFeeLevels(bytes: Uint8Array): readonly FeeLevel[] | undefined {
  if (bytes.length % FEE_LEVEL_BYTES !== 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const levels = Array.from({ length: bytes.length / FEE_LEVEL_BYTES }, (_, index) => ({
    fromUnits: Number(view.getBigUint64(FEE_LEVEL_BYTES * index, true)),
    takerPpm: view.getInt32(FEE_LEVEL_BYTES * index + 8, true),
    makerPpm: view.getInt32(FEE_LEVEL_BYTES * index + 12, true),
  }));
  return areFeeLevels(levels) ? levels : undefined;
}

/** A percentage that may be negative. Throws InputError. */
export function parseMakerFee(text: string): number {
  const [, sign, digits = ""] = /^\s*(-?)(.*)$/s.exec(text) ?? [];
  const ppm = parsePercent(digits, "the maker fee");
  return sign === "-" ? 0 - ppm : ppm;
}
