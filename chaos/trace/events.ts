/** Trace events are the events that a run emits to its observers: checkers, coverage, trace hash and report. They come in order, and no
 *  observer may mutate them. Times are whole microseconds of simulated time since the start of the run. */

import type { Durable, FinalizedBlock, OrderedBlock, ReplicaInput } from "../../engine/replica/interface.ts";
import type { Refusal } from "../../types/application.ts";
import type { OfferedBid } from "../../types/blocks/bid.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { ValidatedBlock } from "../../types/blocks/validation_result.ts";
import type { BlockHash, TransactionHash, ValidatorIndex, View } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import type { SealingKey } from "../../types/sealing/sealing.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";
import type { PeerStatus, SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { Certificate, SignedVote } from "../../types/votes/vote.ts";
import type { Fault, MessageKind } from "../scenario/manifest.ts";
import type { SignerEvent } from "./signer_events.ts";

/** What travels between validators. `bytes`: a raw frame, which the receiver has to decode. */
export type WireMessage =
  | Message
  /** SP6: its receiver reads only `runs`, the frame that stands for it on the link. */
  | (Extract<Message, { readonly type: "proposal" }> & { readonly runs: Uint8Array })
  | { readonly type: "status"; readonly status: PeerStatus }
  | { readonly type: "request"; readonly requestId: number; readonly request: SyncRequest }
  | { readonly type: "response"; readonly requestId: number; readonly response: SyncResponse }
  | { readonly type: "bytes"; readonly frame: Uint8Array };

export type Phase = "faults" | "core" | "heal" | "end";

export type TraceEvent =
  | { readonly type: "phase"; readonly atUs: number; readonly phase: Phase; readonly core: readonly number[] }
  | { readonly type: "fault"; readonly atUs: number; readonly index: number; readonly fault: Fault; readonly edge: "begin" | "end" }
  /** A replica has started. `life` counts its starts from 1, and `isSigning` is false for an observer. `restoredHeight` is the height of
   *  the snapshot that it restored; absent if it executed from genesis. */
  | {
      readonly type: "started";
      readonly atUs: number;
      readonly validator: number;
      readonly life: number;
      readonly finalHeight: number;
      readonly isSigning: boolean;
      readonly restoredHeight?: number;
    }
  /** `lostWrites`: durable writes that were under way and that the crash lost or tore; absent: none. */
  | {
      readonly type: "stopped";
      readonly atUs: number;
      readonly validator: number;
      readonly why: "crash" | "upgrade" | "diskFull" | "diskError" | "wipe" | "end";
      readonly lostWrites?: number;
    }
  | { readonly type: "refusedStart"; readonly atUs: number; readonly validator: number; readonly reason: string }
  /** The replica threw, which is always a bug. */
  /** `error` is for people. `errorName` is the class of what was thrown, if that was an Error. */
  | { readonly type: "halted"; readonly atUs: number; readonly validator: number; readonly error: string; readonly errorName?: string }
  /** One message left `from`; its copies arrive after these delays (none: lost). `view` is 0 where the message has none. */
  | {
      readonly type: "sent";
      readonly atUs: number;
      readonly from: number;
      readonly to: number;
      readonly kind: MessageKind;
      readonly view: number;
      readonly nth: number;
      readonly message: WireMessage;
      readonly delaysUs: readonly number[];
      /** A link fault affected the message. */
      readonly isShaped?: boolean;
    }
  | {
      readonly type: "delivered";
      readonly atUs: number;
      readonly from: number;
      readonly to: number;
      readonly kind: MessageKind;
      readonly view: number;
      readonly nth: number;
      readonly message: WireMessage;
    }
  /** The validator has signed this with its own key, and is about to send it. */
  | {
      readonly type: "signedVote";
      readonly atUs: number;
      readonly validator: number;
      readonly vote: SignedVote;
      readonly isResend: boolean;
    }
  | { readonly type: "signedProposal"; readonly atUs: number; readonly validator: number; readonly proposal: Proposal }
  /** The durable write is synced. */
  | { readonly type: "saved"; readonly atUs: number; readonly validator: number; readonly durable: Durable }
  /** The state after `height` is stored as a snapshot. */
  | { readonly type: "snapshot"; readonly atUs: number; readonly validator: number; readonly height: number }
  /** E33: the validator has pruned, and no longer serves the blocks below `height`. */
  | { readonly type: "pruned"; readonly atUs: number; readonly validator: number; readonly height: number }
  | {
      readonly type: "enteredView";
      readonly atUs: number;
      readonly validator: number;
      readonly view: View;
      readonly by: "start" | "QC" | "TC" | "CC" | "KC";
      readonly leader: ValidatorIndex;
      /** Δ of the last view that it has entered in this turn; absent: it is not known. */
      readonly deltaMs?: number;
    }
  /** The node's replica is in this epoch from now on. Emitted at each start and boundary, on chains with members. `seats`: the node
   *  number for each validator index. */
  | {
      readonly type: "epochBegan";
      readonly atUs: number;
      readonly validator: number;
      readonly domain: SigningDomain;
      readonly seats: readonly number[];
    }
  | { readonly type: "certified"; readonly atUs: number; readonly validator: number; readonly view: View; readonly blockHash: BlockHash }
  | { readonly type: "certificate"; readonly atUs: number; readonly validator: number; readonly certificate: Certificate }
  | { readonly type: "finalized"; readonly atUs: number; readonly validator: number; readonly blocks: readonly FinalizedBlock[] }
  /** The validator holds the network's sealing key for the first time since it started, or holds a new one. */
  | {
      readonly type: "keyLive";
      readonly atUs: number;
      readonly validator: number;
      readonly activationHeight: number;
      readonly key: SealingKey;
      readonly isWhole: boolean;
      /** The validator's key share, for checkers only. Undefined for an observer, and for a validator that a dealer cheated under rules 1
       *  while it was offline. */
      readonly secretShare: Uint8Array | undefined;
      /** The validator did not respond in time, so its share was revealed (KG7). */
      readonly isSharePublic: boolean;
      /** E17: the epoch whose set has taken over the key. Absent for the first set. */
      readonly handed?: { readonly epoch: number };
    }
  /** These blocks are irrevocable; their contents may still be sealed. */
  | {
      readonly type: "ordered";
      readonly atUs: number;
      readonly validator: number;
      readonly blocks: readonly OrderedBlock[];
      readonly isUnproven?: true;
    }
  /** SP14: the validator has executed a block that has no checked CC yet. */
  | { readonly type: "executed"; readonly atUs: number; readonly validator: number; readonly height: number; readonly blockHash: BlockHash }
  /** CL75: the node claims that `height` includes every block that was final at `beganUs`. */
  | { readonly type: "barrier"; readonly atUs: number; readonly validator: number; readonly beganUs: number; readonly height: number }
  /** FF13: the validator's validation result for a block with a transaction or a bid. */
  | ({ readonly type: "validated"; readonly atUs: number; readonly validator: number } & ValidatedBlock)
  /** The validator has decrypted the block's whole sealed lane. */
  | { readonly type: "opened"; readonly atUs: number; readonly validator: number; readonly blockHash: BlockHash }
  | { readonly type: "evidence"; readonly atUs: number; readonly validator: number; readonly evidence: Evidence }
  | {
      readonly type: "penalized";
      readonly atUs: number;
      readonly validator: number;
      readonly sender: Sender;
      readonly reason: PenaltyReason;
      /** The node number of a relaying sender. */
      readonly relay?: number | undefined;
    }
  | {
      readonly type: "diverged";
      readonly atUs: number;
      readonly validator: number;
      readonly height: number;
      readonly ours: string;
      readonly certified: string;
    }
  /** A client handed bytes to a validator. `hash` is undefined where they do not parse. */
  | {
      readonly type: "submitted";
      readonly atUs: number;
      readonly validator: number;
      readonly client: number;
      readonly bytes: Uint8Array;
      readonly hash: TransactionHash | undefined;
    }
  /** The validator's response to the client; without `refusal` the transaction was accepted. */
  | {
      readonly type: "answered";
      readonly atUs: number;
      readonly validator: number;
      readonly client: number;
      readonly hash: TransactionHash | undefined;
      readonly refusal: Refusal | undefined;
    }
  | {
      readonly type: "dropped";
      readonly atUs: number;
      readonly validator: number;
      readonly hash: TransactionHash;
      readonly refusal: Refusal;
    }
  /** An input from `from` was evicted from the validator's input queue. */
  | {
      readonly type: "inputDropped";
      readonly atUs: number;
      readonly validator: number;
      readonly from: number;
      readonly input: ReplicaInput["type"];
    }
  /** The current sizes of a replica's collections, for the bounds checker. `records` and `pendingBlocks` are those on disk above the last
   *  final view and height. */
  | {
      readonly type: "sizes";
      readonly atUs: number;
      readonly validator: number;
      readonly inputQueue: number;
      readonly records: number;
      readonly pendingBlocks: number;
      readonly poolTransactions: number;
      readonly poolBytes: number;
      readonly votesHeld: number;
      /** Where the chain takes sealed transactions: those that wait, inclusion lists, and blocks held for their decryption. */
      readonly sealed?: { readonly transactions: number; readonly bytes: number; readonly lists: number; readonly blocks: number };
    }
  /** The builder of this node pushes a bid to a leader. */
  | {
      readonly type: "bidMade";
      readonly atUs: number;
      readonly validator: number;
      readonly leader: number;
      readonly offered: OfferedBid;
      readonly inside: BundleInside;
    }
  /** A searcher hands a group of transactions to the builder of this node, for blocks of these heights. */
  | {
      readonly type: "bundleSubmitted";
      readonly atUs: number;
      readonly validator: number;
      readonly searcher: number;
      readonly transactions: readonly Uint8Array[];
      readonly heights: readonly [number, number];
      /** The tip that the searcher claims the builder will earn. */
      readonly tip: bigint;
    }
  /** `node` is one of the two nodes of a validator with a remote signer. */
  | { readonly type: "signer"; readonly atUs: number; readonly validator: number; readonly node: number; readonly what: SignerEvent }
  /** A Byzantine validator's strategy did something that an honest validator would not have. */
  | {
      readonly type: "byzantineAct";
      readonly atUs: number;
      readonly validator: number;
      readonly strategy: string;
      readonly view: number;
      readonly what: string;
    };

/** A bundle's true content, for checkers only. unreadable: it decrypts to no groups. broken: every validator must reject it. */
export type BundleInside =
  | { readonly type: "none" }
  | { readonly type: "groups"; readonly groups: readonly (readonly Uint8Array[])[] }
  | { readonly type: "unreadable" }
  | { readonly type: "broken" };

export type TraceEventType = TraceEvent["type"];
export type TraceEventOf<Type extends TraceEventType> = Extract<TraceEvent, { readonly type: Type }>;

/** Whether a trace event concerns a builder's node, a validator's second node, or their links. Observers that deal only with validators skip these. */
export function isOfBuilders(event: TraceEvent, validators: number): boolean {
  const { type } = event;
  if (type === "sent" || type === "delivered") return event.from >= validators || event.to >= validators;
  return type !== "phase" && type !== "fault" && event.validator >= validators;
}

/** Takes every trace event in order. */
export type Observer = (event: TraceEvent) => void;
