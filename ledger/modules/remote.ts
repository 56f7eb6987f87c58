/** What the module that acts for other chains gets from the kernel (MK29 to MK31). Only `bridges` does, and an application cannot. */

import type { Weights } from "../../types/fees/gas.ts";
import type { AccountId } from "../../types/ids.ts";
import type { BlockContext } from "./hooks.ts";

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
  hasAsset(asset: number): boolean;
  isOpen(account: AccountId, asset: number): boolean;
  /** MK38: whether the payee is a program that takes no transfer from this sender. */
  refusesTransfer(parties: { readonly payee: AccountId; readonly sender: AccountId }): boolean;
  /** MK30: runs operations as another sender, all or none, with the allowance of their own gas (GW2). `code` is 0, or the result of the operation at `slot`. */
  call(call: RemoteCall): { readonly code: number; readonly slot: number };
  /** The hash of the transaction under way; zero in a hook and in a call. */
  transaction(): string;
  gasOf(slots: Uint8Array): number;
  /** Of one unit in this block. */
  gasPrice(): bigint;
  /** GW15: the gas of calls that this block still has work for, with `countGas` for it. */
  gasLeft(): number;
  /** FE2: counts gas as used by this block, in a hook by FE14. No rollback takes that back. */
  countGas(gas: number): void;
  /** MK31: asks the leaders for a header that names the state after this block. */
  requestHeader(): void;
}

/** The callbacks `issuer` of that module. They read no table, and their answer changes only at the end of a block. */
export interface Issuer {
  isSuspended(asset: number): boolean;
}

/** The part of the transaction executor that a call needs. */
export interface CallRunner {
  readonly meter: { readonly weights: Weights; readonly gasPrice: number; countGas(gas: number): void; countHookGas(gas: number): void };
  begin(context: BlockContext): void;
  runRemote(): readonly number[] | undefined;
}
