/** The tasks that the panel sends to the dashboard's worker. */

import type { NewOrder } from "../../../client/market_operations.ts";
import type { AccountId } from "../../../types/ids.ts";

/** Proves the signed lots of a position. */
export interface PositionQuestion {
  readonly type: "position";
  readonly owner: AccountId;
  readonly subaccount: number;
  readonly market: number;
}

export type MarginAct =
  | { readonly type: "place"; readonly order: NewOrder }
  | { readonly type: "cancel"; readonly market: number; readonly id: number }
  /** An operation of the module, with all its fields but the subaccount. */
  | { readonly type: "deposit" | "withdraw" | "placeTrigger" | "cancelTrigger"; readonly fields: object };

export interface MarginTask {
  readonly type: "margin";
  readonly seed: string;
  readonly subaccount: number;
  readonly act: MarginAct;
}
