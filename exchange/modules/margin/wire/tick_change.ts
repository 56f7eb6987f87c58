/** The arithmetic of a change of tick (X274), for the chain and for clients that check one before it is announced. */

import { MAINTENANCE_TICKS_MIN, maintenanceTicksOf } from "./contracts.ts";

export type Steps = Readonly<Record<"lot" | "sizeDecimals" | "tickValue", number>>;
type Present = Steps & Readonly<Record<"mark" | "maintenancePpm" | "unit", number>>;

/** Lots that do not fill a new lot are closed against the fund, so a larger lot is worth at most so many units. */
export const GROWN_LOT_UNITS_MAX = 10;
/** Marks and the values of lots are below these (X90). */
const MARK_END = 2 ** 29;
const LOT_VALUE_END = 2 ** 40;

/** `count` · 10^`shift`, or 0 unless that is a whole number. */
export function shiftExactly(count: number, shift: number): number {
  const power = 10n ** BigInt(Math.abs(shift));
  if (shift >= 0) return Number(BigInt(count) * power);
  return BigInt(count) % power === 0n ? Number(BigInt(count) / power) : 0;
}

/** How many old lots make a new one, or 0 unless that is a whole number below 2^32. */
export function lotFactorOf({ from, to }: Readonly<Record<"from" | "to", Steps>>): number {
  const grown = BigInt(to.lot) * 10n ** BigInt(from.sizeDecimals);
  const old = BigInt(from.lot) * 10n ** BigInt(to.sizeDecimals);
  return grown % old === 0n && grown / old < 2n ** 32n ? Number(grown / old) : 0;
}

/** The price at which positions move, in the old ticks and in the new. It is the nearest to the mark that both can express. */
export function planTickChange(
  from: Present,
  to: Steps,
): { readonly oldMark: number; readonly newMark: number } | "lotNoMultiple" | "lotTooLarge" | "sameTick" | "tooCoarse" | "tooFine" {
  const factor = lotFactorOf({ from, to });
  if (factor === 0) return "lotNoMultiple";
  if (factor > 1 && factor * from.mark * from.tickValue > GROWN_LOT_UNITS_MAX * from.unit) return "lotTooLarge";
  const oldTick = BigInt(factor) * BigInt(from.tickValue);
  const newTick = BigInt(to.tickValue);
  if (oldTick === newTick) return "sameTick";
  const step = Number(newTick / gcd(oldTick, newTick));
  const steps = Math.floor((from.mark + Math.floor(step / 2)) / step);
  if (step > 1 && from.mark > 0 && maintenanceTicksOf(steps, from.maintenancePpm) < MAINTENANCE_TICKS_MIN) return "tooCoarse";
  const newMark = Number((BigInt(steps * step) * oldTick) / newTick);
  if (newMark >= MARK_END) return "tooFine";
  return newMark * to.tickValue >= LOT_VALUE_END ? "lotTooLarge" : { oldMark: steps * step, newMark };
}

const gcd = (left: bigint, right: bigint): bigint => (right === 0n ? left : gcd(right, left % right));
