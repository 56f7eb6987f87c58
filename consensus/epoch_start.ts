/** Where an epoch begins (E8). A consensus core knows one epoch; its root is the closing block of the one before, as genesis is the root of the
 *  first: children of it need no QC, and views go on above its view. */

import { Height, type ValidatorIndex, View } from "../types/ids.ts";

export interface EpochStart {
  readonly height: Height;
  readonly view: View;
  /** Validators that are new in this set. They are skipped as leaders at first, while their connections come up. */
  readonly newcomers: readonly ValidatorIndex[];
}

export const GENESIS_START: EpochStart = { height: Height.ZERO, view: View.ZERO, newcomers: [] };

/** Newcomers lead after so many rounds of the set. */
export const NEWCOMER_ROUNDS = 2;
