/** The two halves of a node, as each sees the other (TH7). The engine's half has the keys, the network, the store and the replica. The
 *  ledger's half has the application, the modules' services, a builder's packing and the RPC server. */

import type { FinalizedBlock, ReplicaInput } from "../../engine/replica/interface.ts";
import type { LedgerClient } from "../../engine/replica/ledger/client.ts";
import type { LedgerReply, LedgerRequest } from "../../engine/replica/ledger/messages.ts";
import type { Exchange, Inquiry } from "../../p2p/interface.ts";
import type { Store } from "../../storage/interface.ts";
import type { BlsBackend } from "../../types/backends.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { Height } from "../../types/ids.ts";
import type { KeyId, SealingBackend } from "../../types/sealing/sealing.ts";
import type { BuilderAccess, BuilderEvents } from "../builder/interface.ts";
import type { NodeConfig } from "../config/config.ts";
import type { OutcomeListener } from "../ingress/transaction_tracker.ts";
import type { NodeApplication } from "../machine/application.ts";
import type { ListedEntry } from "../modules/entry.ts";
import type { ShardWorkers } from "../modules/interface.ts";
import type { OwnValidator, ServiceContext } from "../modules/service.ts";
import type { Logger } from "../operator/logger.ts";
import type { EngineCore } from "../rpc/engine_core.ts";
import type { Threads } from "../threads/threads.ts";

export interface LedgerOptions {
  readonly config: NodeConfig;
  readonly genesis: Genesis;
  readonly modules: readonly ListedEntry[];
  readonly bls: BlsBackend;
  /** Undefined on a chain without sealed transactions. */
  readonly suite: SealingBackend | undefined;
  /** Of the RPC server (Z4). */
  readonly connectionsMax: number;
  readonly threads: Threads;
  readonly log: Logger;
}

/** What modules and indexes read of the engine's half. */
export interface ChainAccess {
  readonly store: ServiceContext["store"] & Pick<Store, "finalHeight" | "blockAt" | "operation">;
  readonly own: OwnValidator | undefined;
  /** Of the live sealing key, or of a retired one. */
  readonly sealingPublicKey: (keyId: KeyId) => Uint8Array | undefined;
}

/** What the engine's half reads at any moment. No vote depends on it, so it may be a little old. */
export interface LedgerFacts {
  /** SP14: somebody needs a checked CC of every block. */
  readonly wantsEachProof: boolean;
  /** A pending plan names the fees module. */
  readonly canFeesChange: boolean;
  readonly expectedUrgentPerSecond: number | undefined;
}

/** NM7: the modules' protocols between nodes, without their functions. */
export interface ModuleProtocols {
  readonly inquiries: readonly Omit<Inquiry, "read">[];
  readonly exchanges: readonly Omit<Exchange, "respond">[];
}

/** The first three methods are the steps of a start, in order. The replay comes after the first. */
export interface LedgerHost {
  /** HK9: first takes the histories back to `trustedHeight`. HK6: resolves to the last height of each that only execution produces. */
  startModules(access: ChainAccess, trustedHeight: Height): Promise<readonly Height[]>;
  endReplay(): Promise<ModuleProtocols>;
  /** Resolves to the URL of the RPC server. */
  serve(core: EngineCore, builder: BuilderAccess | undefined): Promise<string>;
  /** Stops what that step and the later ones have started. */
  stopFrom(step: "startModules" | "serve"): Promise<void>;
  readInquiry(name: string, response: Uint8Array): Promise<unknown>;
  respondToExchange(protocol: string, request: Uint8Array): Promise<Uint8Array>;
  /** EN6. Undefined if the module has no response. */
  respondToProgram(module: string, request: unknown, signal: AbortSignal): Promise<unknown>;
  /** The size of the files of modules and indexes. */
  fileBytes(): Promise<number>;
  /** These blocks are stored. */
  onFinal(blocks: readonly Pick<FinalizedBlock, "blockHash" | "header" | "certificate">[]): void;
  readonly outcomes: OutcomeListener;
  /** Undefined if the node is not a builder. */
  readonly builder: BuilderEvents | undefined;
  readonly facts: LedgerFacts;
}

/** The engine's handle on the ledger's half. */
export interface NodeLedger {
  readonly host: LedgerHost;
  readonly client: LedgerClient;
  /** For a start. The caller passes the reply's update to the client's view. */
  readonly replay: (request: LedgerRequest) => Promise<LedgerReply>;
  /** NM10: the view checks a manifest only if the declarations of its modules are loaded. Undefined if they are. */
  readonly declareModulesOf: (manifest: Uint8Array) => Promise<void> | undefined;
  /** Call it before the first step. */
  connect(submit: (input: ReplicaInput) => void): void;
  /** The driver calls it between its rounds. `isSettled`: no step waits for its write. */
  poll(isSettled: boolean): void;
  /** EL6: whether its thread waits for a response that is held back. */
  isBlocked?(): boolean;
  /** Resolves with the first failure. The node must stop then. */
  readonly failed: Promise<unknown>;
  /** For tools and injected faults. Undefined if the ledger has its own thread. */
  readonly local: { readonly application: NodeApplication; readonly shardWorkers: ShardWorkers | undefined } | undefined;
}
