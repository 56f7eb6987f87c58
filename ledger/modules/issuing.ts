/** MK29, MK63: what the module that issues a token's asset gets from the kernel. Only `custody` does, and an application cannot. */

import type { AccountId } from "../../types/ids.ts";

/** `issuing` of that module's context. Nothing here counts work. */
export interface IssuingAccess {
  /** MK29: registers an asset whose issuer is the module's account. Returns false if the number is taken or a table is full. */
  issue(asset: { readonly asset: number; readonly decimals: number }): boolean;
  /** MK63: opens a closed account in the fee asset, pays it the amount from the module's account, and lets it pay its own deposit and
   *  rent. Returns what these cost. Undefined: nothing has happened, because the amount or a table is too small. */
  openWith(payment: { readonly to: AccountId; readonly amount: bigint }): bigint | undefined;
}
