/** X25: the band of version 1, which each taker gets from the first price that it meets. X77 clamps the limit instead. */

import { mulDivCeil, mulDivFloor, PPM } from "../state/integers.ts";
import type { MarketsState } from "../state/markets_state.ts";

/** The worst price at which a taker may trade if `first` is the first price that it meets. */
export function bandEdgeInVersion1({ parameters }: MarketsState, first: number, isSell: boolean): number {
  return isSell ? mulDivCeil(first, PPM - parameters.bandPpm, PPM) : mulDivFloor(first, PPM + parameters.bandPpm, PPM);
}
