/** Fee tiers by a subaccount's recent trading volume (X27). */

import type { FeeLevel } from "../../../types/markets/markets.ts";
import { mulDivFloor, PPM } from "./integers.ts";

export const FEE_PERIOD_MS = 30 * 24 * 3_600 * 1_000;

export class FeeSchedule {
  readonly #levels: readonly FeeLevel[];
  /** The highest fee that any trade costs, in millionths. */
  readonly ppmMax: number;

  constructor(levels: readonly FeeLevel[]) {
    this.#levels = levels;
    this.ppmMax = Math.max(...levels.flatMap(({ takerPpm, makerPpm }) => [takerPpm, makerPpm]));
  }

  /** The tier for a `volume` in scaled base units. `unit` is the number of scaled base units in one unit. */
  tierOf(volume: number, unit: number): FeeLevel {
    const levels = this.#levels;
    let index = levels.length - 1;
    while (index > 0 && volume < (levels[index] as FeeLevel).fromUnits * unit) index--;
    return levels[index] as FeeLevel;
  }
}

/** The fee on a notional in scaled base units. Fees and maker rebates are both rounded down. */
export function feeOf(notional: number, ppm: number): number {
  return ppm >= 0 ? mulDivFloor(notional, ppm, PPM) : -mulDivFloor(notional, -ppm, PPM);
}
