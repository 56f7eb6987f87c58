/** Where an epoch begins. A consensus core runs one epoch. Its first root is the last block of the previous epoch, or genesis. A child of
 *  that root needs no QC, and views continue above the root's view (E8). */

import { Height, type ValidatorIndex, View } from "../types/ids.ts";

export interface EpochStart {
  readonly height: Height;
  readonly view: View;
  /** Validators that are new in this set. They are skipped as leaders at first, while their connections come up. */
  readonly newcomers: readonly ValidatorIndex[];
}

export const GENESIS_START: EpochStart = { height: Height.ZERO, view: View.ZERO, newcomers: [] };

/** New validators lead no view during the epoch's first NEWCOMER_ROUNDS · n views, for n validators. */
export const NEWCOMER_ROUNDS = 2;
