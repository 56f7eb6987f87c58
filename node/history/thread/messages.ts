/** What the history thread is started with, and what it exchanges with the ledger's thread. */

import type { ChainId } from "../../../types/ids.ts";
import type { Keeper } from "../keeper.ts";
import type { Outcome, ReadsEnd } from "./reads.ts";

export interface HistorySetup {
  readonly dataDirectory: string;
  readonly chainId: ChainId;
  readonly hasSealing: boolean;
  readonly storeEnd: ReadsEnd;
  readonly ledgerEnd: ReadsEnd;
}

export interface KeeperRequest {
  /** Left out if no response is wanted. */
  readonly id?: number;
  readonly keeper: string;
  /** A method or property. Undefined: opens the keeper, whose setup is the one argument, and responds with its `Members`. */
  readonly member: string | undefined;
  readonly args: readonly unknown[];
}

/** NM10: imports the declarations and the keepers of deferred modules. */
export interface LoadRequest {
  readonly id?: number;
  readonly modules: readonly number[];
}

export type HistoryRequest = KeeperRequest | LoadRequest;

export type Members = readonly { readonly name: string; readonly isMethod: boolean }[];

export type StateByKeeper = ReadonlyMap<string, Required<Pick<Keeper, "bytes" | "gaps">>>;

export type KeeperResponse = ({ readonly id: number } & Outcome) | { readonly stateByKeeper: StateByKeeper };
