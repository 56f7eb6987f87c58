/** TH6, TH7: how each member of a node's halves crosses between their threads. A blocking call waits for the engine's turn to end, so
 *  none is on the way of an order, and routes ask instead (TH10). */

import type { LedgerReply, LedgerUpdate } from "../../engine/replica/ledger/messages.ts";
import type { Height } from "../../types/ids.ts";
import type { BuilderAccess } from "../builder/interface.ts";
import type { ReadsEnd } from "../history/thread/reads.ts";
import type { OutcomeListener } from "../ingress/transaction_tracker.ts";
import type { EngineCore } from "../rpc/engine_core.ts";
import type { HeaderListener } from "../rpc/readers/certified_accounts.ts";
import type { BlockingEnd } from "../threads/calls.ts";
import type { Crossings, Shared } from "../threads/stubs.ts";
import type { ClientCalls } from "./client_calls.ts";
import type { ChainAccess, LedgerHost, LedgerOptions } from "./interface.ts";
import type { SentReply, SentRequest } from "./sent_messages.ts";

/** TH2. Notices are bounded by the one request for blocks that is under way (EL3, EL7), and questions by `openBytesMax` each. A full port ends the node. */
export const LEDGER_QUEUE_LIMITS = { bytesMax: 512 * 1024 * 1024, openBytesMax: 16 * 1024 * 1024 } as const;

export interface LedgerSetup extends Pick<LedgerOptions, "config" | "genesis" | "connectionsMax"> {
  readonly blocking: BlockingEnd;
  readonly storeEnd: ReadsEnd;
  /** That of the main thread's monotonic clock. */
  readonly timeOrigin: number;
  readonly heartbeat: Int32Array;
}

/** The engine's first question has this name, and passes its `EngineEnd`. */
export const OPEN = "open";

export interface Opened {
  readonly end: Shared<LedgerEnd>;
  readonly first: LedgerUpdate;
  readonly takesCandidates: boolean;
}

export interface EngineEnd {
  onReplies(replies: readonly SentReply[]): void;
  onProofsVerified(): void;
  onHeaderWanted: HeaderListener;
  /** Of the snapshot that is being restored. */
  chunkAt(index: number): Uint8Array;
}

export const ENGINE_END: Crossings<EngineEnd> = {
  onReplies: "notice",
  onProofsVerified: "notice",
  onHeaderWanted: "notice",
  chunkAt: "blocking",
};

export type SharedCore = Omit<EngineCore, "submit" | "closedTo" | "waitForFinal" | "lookUp" | "createPrefetcher" | "engineSilentMs"> &
  ClientCalls;

export interface LedgerEnd
  extends Omit<LedgerHost, "startModules" | "serve" | "outcomes" | "onFinal">,
    Pick<OutcomeListener, "onExecuted"> {
  startModules(access: Shared<ChainAccess>, trustedHeight: Height): ReturnType<LedgerHost["startModules"]>;
  serve(core: Shared<SharedCore>, builder: Shared<BuilderAccess> | undefined): Promise<string>;
  onFinal(blocks: Parameters<LedgerHost["onFinal"]>[0], snapshotHeights: readonly Height[]): void;
  onRequests(requests: readonly SentRequest[]): void;
  replay(request: SentRequest): Promise<LedgerReply>;
  readChunks(height: number, indices: readonly number[]): Promise<readonly Uint8Array[]>;
  releaseSnapshot(height: number): void;
  onDropped(dropped: readonly Parameters<OutcomeListener["onDropped"]>[]): void;
}

export const LEDGER_END: Crossings<LedgerEnd> = {
  startModules: "question",
  replay: "question",
  endReplay: "question",
  serve: "question",
  stopFrom: "question",
  readInquiry: "question",
  respondToExchange: "question",
  respondToProgram: "question",
  fileBytes: "question",
  readChunks: "question",
  releaseSnapshot: "notice",
  onRequests: "notice",
  onExecuted: "notice",
  onFinal: "notice",
  // Order links look up what waits long.
  onDropped: "hint",
  builder: { onProposal: "hint", onBuildable: "hint", onArrival: "hint", onFinal: "notice" },
  facts: { wantsEachProof: "flag", canFeesChange: "flag", expectedUrgentPerSecond: "number" },
};

export const CHAIN_ACCESS: Crossings<ChainAccess> = {
  store: {
    oldestHeight: "number",
    finalHeight: "number",
    boundary: "blocking",
    finality: "blocking",
    blockAt: "large",
    operation: "large",
    snapshots: { heights: "value", at: "blocking", part: "blocking", parts: "question" },
  },
  own: { ed25519PublicKey: "constant", signBls: "blocking", remoteSigner: { isActive: "flag", sign: "question" } },
  sealingPublicKey: "blocking",
};

export const BUILDER_ACCESS: Crossings<BuilderAccess> = {
  account: "constant",
  domain: "constant",
  sign: "blocking",
  suite: { seal: "blocking" },
  verify: "question",
  replica: { materialFor: "blocking", opportunityAfter: "blocking", parse: "blocking", sealingKey: "value", status: "value" },
  network: { send: "hint", peers: "value" },
};

export const SHARED_CORE: Crossings<SharedCore> = {
  chainId: "constant",
  genesis: "constant",
  identity: "constant",
  oldestHeight: "number",
  admit: "question",
  statusAfter: "question",
  barrier: "question",
  whenStored: "question",
  transaction: "blocking",
  acceptedAtMs: "blocking",
  sealedTimesOf: "blocking",
  waitingNoncesOf: "blocking",
  blockAt: "large",
  recentSummary: "blocking",
  recentOutline: "large",
  heightOf: "blocking",
  boundary: "blocking",
  beatenProof: "blocking",
  snapshotHeights: "blocking",
  viewsOf: "large",
  sealing: "blocking",
  urgentPastLimit: "blocking",
  commitCertificates: { find: "blocking", wait: "question" },
  exchanges: { ask: "question", peerOf: "blocking" },
  views: { latestFrom: "large", executedAtMs: "value", transactionCount: "value", sealedCount: "value" },
  diskMeters: { saves: "blocking", syncs: "blocking", writtenBytes: "blocking" },
  threads: { busySeconds: "blocking" },
  sharedChecks: { isTrusting: "value", checked: "value", attested: "value", attestationCount: "value" },
  signatureTables: { total: "blocking", tableCount: "value" },
  checkCounts: { worker: "value", inline: "value" },
  remoteSigner: { connection: "value", hasQuorum: "value" },
  stateSync: { progress: "value" },
  network: { closed: "value" },
  replica: "value",
  blockTimeAheadMs: "value",
  voteArrivals: "value",
  intermittentVoters: "value",
  epochState: "value",
  builtBlocks: "value",
  peers: "value",
  unreachable: "value",
  linkedKeys: "value",
  finality: "value",
  sealedFinality: "value",
  opening: "value",
};
