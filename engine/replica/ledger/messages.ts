/** EL1: all that the engine and the ledger say to each other. Each request gets one reply, in order. Messages are plain data, but for a
 *  block's transactions (packed_block.ts) and a snapshot's chunks. */

import type { ExecutableBlock, ExecutionResult, StateSnapshot } from "../../../types/application.ts";
import type { Candidates } from "../../../types/application_view.ts";
import type { BuilderRecord } from "../../../types/blocks/builder.ts";
import type { GasTerms } from "../../../types/fees/gas.ts";
import type { AccountId, Height, StateRoot } from "../../../types/ids.ts";
import type { MissingModules } from "../../../types/modules/missing_modules.ts";
import type { Changes } from "../../../types/revisions.ts";
import type { PrecheckReply, PrecheckRequest, SenderStates } from "../../../types/transactions/prechecks.ts";
import type { Outcome } from "../../../types/transactions/receipt_column.ts";

export interface ExecuteRequest {
  readonly type: "execute";
  readonly block: ExecutableBlock;
  readonly wantsSnapshot: boolean;
  /** M11: the senders to read after the block. */
  readonly senders: readonly string[];
  /** TH11: the block before it has a checked CC. */
  readonly isParentProven: boolean;
  /** EL7: the blocks after it, each with a checked CC. The ledger may stop before any of them. */
  readonly later: readonly LaterRequest[];
}

/** With the state that the block's header names. */
export interface LaterRequest {
  readonly block: ExecutableBlock;
  readonly executedHeight: Height;
  readonly executedRoot: StateRoot;
}

/** MK42: asks for the free transactions that a holder of the sealing key owes. */
export interface DutiesRequest {
  readonly type: "duties";
  readonly validator: string;
  readonly secretShare: Uint8Array;
  readonly provenHeight: Height;
  /** Those that are made already. */
  readonly knownNonces: readonly number[];
}

export type LedgerRequest =
  | ExecuteRequest
  | DutiesRequest
  | PrecheckRequest
  /** MK45: tries the block again whose reply was `awaiting`. */
  | { readonly type: "retry" }
  /** At a start. The ledger verifies the block's proofs before it replies. */
  | { readonly type: "replay"; readonly block: ExecutableBlock }
  | { readonly type: "restore"; readonly snapshot: StateSnapshot & { readonly keygen: Uint8Array } };

/** EL2: what the engine reads of the state, and what changes only with a block. */
export interface LedgerSummary extends Candidates {
  readonly height: Height;
  readonly root: StateRoot;
  readonly takesBids: boolean;
  readonly bidderBondMin: bigint;
  readonly leaderWork: number;
  readonly nonceWindow: number;
  readonly priceRises: number;
  readonly priorityKinds: readonly number[];
  readonly gasTerms: GasTerms | undefined;
  readonly missingModules: MissingModules | undefined;
  readonly fastFromHeight: Height | undefined;
  /** RV3: `latest` holds from `fromHeight` on. */
  readonly changes: { readonly earlier: Changes; readonly latest: Changes; readonly fromHeight: number };
}

/** What differs from the last update. The first one has everything. */
export interface LedgerUpdate {
  readonly summary: Partial<LedgerSummary>;
  /** Undefined: the account is no longer a bidder. */
  readonly bidders: readonly (readonly [AccountId, BuilderRecord | undefined])[];
}

export interface ExecutedReply extends Pick<ExecutionResult, "stateRoot" | "bundle" | "paid" | "isHeaderRequested"> {
  readonly type: "executed";
  readonly update: LedgerUpdate;
  /** One for each transaction of the request. */
  readonly outcomes: readonly Outcome[];
  /** The bidders that the block has changed, as they were before it. */
  readonly biddersBefore: LedgerUpdate["bidders"];
  readonly senders?: SenderStates;
  readonly snapshot?: { readonly state: StateSnapshot; readonly candidates: Uint8Array } | undefined;
  /** EL7: the results of the request's later blocks, as far as they were executed. They have no snapshot. */
  readonly later?: readonly ExecutedReply[];
}

/** A free transaction with a blank signature. */
export interface UnsignedDuty {
  readonly nonce: number;
  readonly bytes: Uint8Array;
  readonly signingBytes: Uint8Array;
}

/** By the type of the request. */
export interface LedgerReplies {
  readonly execute: ExecutedReply | { readonly type: "awaiting" };
  readonly retry: LedgerReplies["execute"];
  readonly precheck: PrecheckReply;
  readonly replay: ExecutedReply;
  readonly restore: { readonly type: "restored"; readonly isRestored: boolean; readonly update: LedgerUpdate };
  readonly duties: { readonly type: "duties"; readonly duties: readonly UnsignedDuty[]; readonly isAnyUnproven: boolean };
}

export type LedgerReply = LedgerReplies[keyof LedgerReplies];

/** A ledger on the engine's thread returns its reply. Any other returns undefined, having copied what it needs, and its reply comes as the
 *  input `ledger`. */
export type LedgerPort = (request: LedgerRequest) => LedgerReply | undefined;
