/** The tasks that the trading screen sends to the worker. Prices are in ticks, sizes in lots, and money is in scaled base units. */

import type { SigningKey } from "../../../../client/dashboard/proof/signing_key.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { NewOrder, OrderName } from "../../../client/market_operations.ts";
import type { Account, Change } from "../client/planner.ts";
import type { Output } from "../client/views.ts";

/** Proves the signed lots of a position. */
export interface PositionQuestion {
  readonly type: "position";
  readonly owner: AccountId;
  readonly subaccount: number;
  readonly market: number;
}

export type Trigger = Output<"health">["triggers"][number];

export type Step =
  /** CL61: `reference` is the mark or the market price with which the page has compared the limit of a market order. */
  | { readonly type: "place"; readonly order: NewOrder; readonly reference?: number }
  | { readonly type: "cancel"; readonly order: OrderName }
  /** The worker plans it, for the subaccount of the task. A replacement gets `newId`, or else the old id. */
  | { readonly type: "amend"; readonly change: Change; readonly account: Account; readonly newId?: number | undefined }
  | { readonly type: "cancelAll" }
  | { readonly type: "placeTrigger"; readonly trigger: Trigger }
  | { readonly type: "cancelTrigger"; readonly trigger: Pick<Trigger, "id" | "market"> };

/** Where money can be: in the owner's main account, in the spot subaccount 0, or in a margin account. */
export type Pocket = "main" | "spot" | "margin";

export type Act =
  /** One transaction of a subaccount. The steps of a group succeed or fail together. */
  | { readonly type: "trade"; readonly groups: readonly (readonly Step[])[] }
  /** `subaccount` of the task is the margin account. */
  | { readonly type: "move"; readonly from: Pocket; readonly to: Pocket; readonly asset: number; readonly grains: number };

export interface SignedTask {
  readonly type: "signed";
  readonly key: SigningKey;
  readonly subaccount: number;
  readonly act: Act;
}

export interface Sent extends Done {
  /** The order that the chain accepted. */
  readonly order?: Readonly<Record<"market" | "subaccount" | "id" | "price", number>>;
}
