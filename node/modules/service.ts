/** The running side of a module's node part: what it is started with, and the calls that it gets from then on (NM1 to NM3). */

import type { Ledger } from "../../ledger/ledger.ts";
import type { Activation } from "../../ledger/modules/legacy.ts";
import type { FrozenAccounts } from "../../ledger/proofs/frozen_accounts.ts";
import type { Store } from "../../storage/interface.ts";
import type { ExecutableBlock, ExecutionResult } from "../../types/application.ts";
import type { BlsBackend } from "../../types/backends.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId, ChainId, Height } from "../../types/ids.ts";
import type { HistoryGap } from "../../types/rpc/status.ts";
import type { FastChoice } from "../../types/rpc/values.ts";
import type { HistoryThread } from "../history/keeper.ts";
import type { RemoteSigner } from "../lease/interface.ts";
import type { Logger } from "../operator/logger.ts";
import type { ModuleCatalog, ModuleLoader } from "./loader_interface.ts";

/** The ledger after the last executed block, without the methods that change it. */
export type LedgerReader = Omit<Ledger, "execute" | "restore" | "snapshot">;

/** The newest state whose root a certified header names. Proofs for clients are made against it. */
export interface CertifiedState {
  readonly frozen: FrozenAccounts;
  /** The encoded header and its certificate. */
  readonly header: Uint8Array;
  readonly certificate: Uint8Array;
}

/** It has either `signBls` or `remoteSigner`. */
export interface OwnValidator {
  readonly ed25519PublicKey: string;
  /** A message must begin with a tag of the module's own, so that it is no vote. */
  readonly signBls: ((message: Uint8Array) => Uint8Array) | undefined;
  /** RS1: it signs only the kinds of messages that it can parse. */
  readonly remoteSigner?: Pick<RemoteSigner, "isActive" | "sign"> | undefined;
}

export interface ServiceContext {
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  readonly ledger: LedgerReader;
  /** NM10: left out where all modules are loaded. */
  readonly loadModules?: ModuleLoader["load"] | undefined;
  readonly catalog?: ModuleCatalog | undefined;
  /** Undefined until a header names a state that this process has executed. FF14: pass the input of a route with the parameter `fast`;
   *  without it, this is the newest state under a commit certificate. */
  readonly certified: (choice?: FastChoice) => CertifiedState | undefined;
  /** CL31: a client waits for a proof, so `certified` should follow execution closely for a while. CL32: a missing state asks
   *  for a header. */
  readonly noteProofAwaited?: ((wait: { readonly isMissing: boolean }) => void) | undefined;
  /** For a module with a `legacy` placement: its activation in the node's configuration, if any. */
  readonly configured: Activation | undefined;
  readonly dataDirectory: string;
  /** `rpc.history` of the configuration. False: the operator wants no indexes or histories on this node. */
  readonly keepsHistory: boolean;
  /** HK1: `openKeeper` uses it. Undefined if history has no thread. */
  readonly historyThread?: HistoryThread | undefined;
  /** `forecastStepMs` of the configuration. */
  readonly forecastStepMs?: number | undefined;
  /** `blobsGb` of the configuration. */
  readonly blobsGb?: number | undefined;
  /** `shardWorkers` of the configuration. */
  readonly shardWorkers?: number | undefined;
  readonly bls: BlsBackend;
  /** Undefined on a full node. */
  readonly own: OwnValidator | undefined;
  readonly store: Pick<Store, "boundary" | "finality" | "oldestHeight"> & {
    readonly snapshots: Pick<Store["snapshots"], "heights" | "at" | "part" | "parts">;
  };
  readonly log: Pick<Logger, "info" | "warn">;
  /** Ends the node. If the error's cause is a full disk, it waits for free space and starts again. */
  readonly fail: (error: unknown) => void;
}

/** The calls are synchronous and on the path of execution, also while blocks are replayed at a start. They should note what happened and write
 *  later. A call that throws stops the node. */
export interface ExecutionListener {
  beforeBlock?(height: Height): void;
  onExecuted?(block: ExecutableBlock, result: ExecutionResult): void;
  /** Write and sync everything now: after a crash only the blocks above the newest snapshot are replayed. */
  beforeSnapshot?(): void;
}

export interface ModuleService extends ExecutionListener {
  /** Runs when executed blocks have been stored. */
  onFinal?(): void;
  /** The size of its files. It counts against `history` of the configuration, so the service must forget heights below `store.oldestHeight`. */
  readonly bytes?: number;
  /** HK7: the heights that its history lacks, for the status. */
  readonly gaps?: readonly HistoryGap[];
  /** FE11: the priority transactions per second for which admission control keeps capacity free. Undefined: it keeps none. */
  expectedUrgentPerSecond?(): number | undefined;
  /** PF5: the accounts that the last block has changed without a declared event or a change of their balance. */
  changedAccounts?(): readonly AccountId[];
  /** NM8: whether others still need this node, also if it is no validator any more. */
  isNeeded?(): boolean;
  /** Runs before the store closes. */
  stop?(): void;
}
