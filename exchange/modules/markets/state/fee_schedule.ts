/** Fee tiers by a subaccount's recent trading volume (X27). */

import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import { highestFeeOf } from "../../../types/markets/fee_levels.ts";
import { mulDivFloor, PPM } from "./integers.ts";

export const FEE_PERIOD_MS = 30 * 24 * 3_600 * 1_000;

export class FeeSchedule {
  readonly #founding: readonly FeeLevel[];
  readonly #foundingPpmMax: number;
  /** The tiers of this block, if the venue has replaced those of the parameters (X332). */
  changed: readonly FeeLevel[] | undefined;
  /** What a new spot order gets as its `ORDER.feeCap`. */
  cap = 0;

  constructor(levels: readonly FeeLevel[]) {
    this.#founding = levels;
    this.#foundingPpmMax = highestFeeOf(levels);
  }

  /** A block has one set of fees, so every taker has reserved what covers its maker's rebate. */
  beginBlock(changed: readonly FeeLevel[] | undefined): void {
    this.changed = changed;
    this.cap = changed === undefined ? 0 : 1 + highestFeeOf(changed);
  }

  /** The highest fee that any trade costs, in millionths. */
  get ppmMax(): number {
    return this.ppmMaxUnder(this.cap);
  }

  /** The same for an order with this `ORDER.feeCap`. */
  ppmMaxUnder(cap: number): number {
    return cap === 0 ? this.#foundingPpmMax : cap - 1;
  }

  /** The tier for a `volume` in scaled base units. `unit` is the number of scaled base units in one unit. */
  tierOf(volume: number, unit: number): FeeLevel {
    const levels = this.changed ?? this.#founding;
    let index = levels.length - 1;
    while (index > 0 && volume < (levels[index] as FeeLevel).fromUnits * unit) index--;
    return levels[index] as FeeLevel;
  }
}

/** The fee on a notional in scaled base units. Fees and maker rebates are both rounded down. */
export function feeOf(notional: number, ppm: number): number {
  return ppm >= 0 ? mulDivFloor(notional, ppm, PPM) : -mulDivFloor(notional, -ppm, PPM);
}
