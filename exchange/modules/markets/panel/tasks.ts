/** The tasks that the panel sends to the dashboard's worker. */

import type { AccountId } from "../../../../types/ids.ts";

/** Proves what subaccount 0 of an account holds. */
export interface HoldingsQuestion {
  readonly type: "holdings";
  readonly owner: AccountId;
}

/** Proves a trade, and that this subaccount was its buyer or seller. */
export interface FillQuestion {
  readonly type: "fill";
  readonly height: number;
  readonly index: number;
  readonly party: "buyer" | "seller";
  readonly owner: AccountId;
  readonly number: number;
}

/** Returns the account of a seed, or undefined if the text is no seed. The worker of the trading screen, which has the signing
 *  code, answers it. */
export interface IdentifyTask {
  readonly type: "identify";
  readonly seed: string;
}
