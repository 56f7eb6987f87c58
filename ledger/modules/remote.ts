/** What the module that acts for other chains gets from the kernel (MK29 to MK31). Only `bridges` does, and an application cannot. */

import type { Weights } from "../../types/fees/gas.ts";
import type { AccountId } from "../../types/ids.ts";

export interface RemoteCall {
  readonly sender: AccountId;
  /** Names the call's pending transfers. */
  readonly nonce: number;
  /** From 1 to TRANSACTION_OPERATIONS_MAX slots of any content. */
  readonly slots: Uint8Array;
}

/** `remote` of that module's context. Nothing here counts work. */
export interface RemoteAccess {
  /** MK29: registers an asset whose issuer is the module's account. Returns false if the number is taken or a table is full. */
  issue(asset: { readonly asset: number; readonly decimals: number }): boolean;
  isOpen(account: AccountId, asset: number): boolean;
  /** MK30: runs operations as another sender, all or none. `code` is 0, or the result of the operation at `slot`. */
  call(call: RemoteCall): { readonly code: number; readonly slot: number };
  gasOf(slots: Uint8Array): number;
  /** Counts gas as used by this block, and returns its cost at the block's price. The caller takes that. */
  useGas(gas: number): bigint;
  /** MK31: asks the leaders for a header that names the state after this block. */
  requestHeader(): void;
}

/** The callbacks `issuer` of that module. They read no table, and their answer changes only at the end of a block. */
export interface Issuer {
  isSuspended(asset: number): boolean;
}

/** The part of the transaction executor that a call needs. */
export interface CallRunner {
  readonly meter: { readonly weights: Weights; countGas(gas: number): number };
  runRemote(): readonly number[] | undefined;
}
