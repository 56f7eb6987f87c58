/** A Byzantine validator is an honest replica with a strategy at four hooks: before signing, before sending (per recipient), on
 *  receiving, and on persisting. It holds only its own keys. Each strategy has its own file in this folder. */

import type { Durable, ReplicaStatus } from "../../engine/replica/interface.ts";
import type { KeygenPhase } from "../../engine/sealing/keygen/interface.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { AccountId, TransactionHash, ValidatorIndex } from "../../types/ids.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { SignedVote, VotePayload } from "../../types/votes/vote.ts";
import type { ByzantineRole, MessageKind } from "../scenario/manifest.ts";
import type { WireMessage } from "../trace/events.ts";
import type { Stream } from "../trace/streams.ts";

/** What a Byzantine validator needs to attack the encrypted mempool. */
export interface ByzantineSealing {
  readonly suite: SealingBackend;
  readonly domain: SigningDomain;
  /** Ed25519 public key of the validator, 32 bytes: an account like any other. */
  readonly account: Uint8Array;
  /** Signs with that key. */
  sign(message: Uint8Array): Uint8Array;
  /** The validator's share of the live key, taken from its replica. */
  secretShare(): Uint8Array | undefined;
}

/** How a Byzantine validator behaves in the DKG. */
export interface KeygenCheat {
  /** The suite with which it deals and receives shares. */
  readonly suite: SealingBackend;
  isSilent(phase: KeygenPhase): boolean;
}

/** What a strategy may use. Nothing here belongs to another validator. */
export interface ByzantineContext {
  readonly self: ValidatorIndex;
  /** The number of validators in the current epoch. For an inactive node, `self` is an index beyond them. */
  readonly count: number;
  readonly stream: Stream;
  readonly status: ReplicaStatus;
  /** Whether fast finality is on, as far as a fast vote that it has signed or received shows. */
  readonly isFast: boolean;
  /** All Byzantine validators, including this one. They may collude. */
  readonly byzantineValidators: readonly ValidatorIndex[];
  /** Whether the strategy acts in this view. It is decided once per view and remembered, so that a run can be replayed from a list of
   *  views. Call it only when there is something to do. */
  acts(view: number): boolean;
  /** Records an action for the report, such as "voted for two blocks". */
  note(view: number, what: string): void;
  signVote(payload: VotePayload): SignedVote;
  signProposal(unsigned: Omit<Proposal, "signature">): Proposal;
  /** Aggregates BLS signatures, which needs no key. Absent if the driver does not support it. */
  aggregate?(signatures: readonly Uint8Array[]): Uint8Array | undefined;
  /** Sends an extra message after `delayMs`. The sender is this validator, whatever the message contains. */
  send(to: ValidatorIndex, message: WireMessage, delayMs: number, onDelivered?: () => void): void;
  /** Undefined where the scenario seals nothing. */
  readonly sealing: ByzantineSealing | undefined;
  /** The accounts and signing functions of the Byzantine builders. */
  readonly colluders: readonly { readonly account: AccountId; sign(message: Uint8Array): Uint8Array }[];
  /** Shared memory of all Byzantine validators of one run, by name. */
  readonly shared: Map<string, unknown>;
}

/** A message that is sent to one recipient instead of the honest one. An empty list of these withholds it. */
export interface Outgoing {
  readonly message: WireMessage;
  readonly delayMs: number;
  /** EF3: the driver calls it when the message reaches its recipient. */
  readonly onDelivered?: (() => void) | undefined;
}

export type UnsignedProposal = Omit<Proposal, "signature">;

/** Hooks that are left out let everything pass unchanged. */
export interface Strategy {
  /** EF3: its effects are its additional proposals alone. Whatever else it does only supports them. */
  readonly countsProposals?: true;
  /** Before signing: the vote payloads to sign and broadcast instead; the first that equals the honest one is fed back to the machine. */
  beforeVote?(payload: VotePayload, context: ByzantineContext): readonly VotePayload[];
  /** Before signing: the proposals to sign instead. The first is the one that the machine made, unless withheld. */
  beforeProposal?(proposal: UnsignedProposal, context: ByzantineContext): readonly UnsignedProposal[];
  /** After signing, for each recipient. */
  onSend?(
    message: WireMessage,
    route: { readonly to: ValidatorIndex; readonly kind: MessageKind; readonly view: number },
    context: ByzantineContext,
  ): readonly Outgoing[];
  /** Returns an incoming message as the replica will see it; an empty list hides it. */
  onReceive?(message: WireMessage, from: ValidatorIndex, context: ByzantineContext): readonly WireMessage[];
  /** Returns what is written instead; undefined writes nothing. */
  onPersist?(durable: Durable, context: ByzantineContext): Durable | undefined;
  /** Called at each start of a simulated validator. A real process creates its strategies anew. */
  onStart?(): void;
  /** Called at each start, before the replica runs. Returns the validator's behaviour in the DKG, which is honest by default. */
  onKeygen?(suite: SealingBackend, context: ByzantineContext): KeygenCheat;
  /** A client's request has arrived, and admission control has not seen it yet. Only simulated validators call it. */
  onSubmit?(transactions: readonly Uint8Array[], context: ByzantineContext): void;
  /** When a view is entered. */
  onView?(view: number, context: ByzantineContext): void;
}

/** A transaction hash that nobody knows, for proposals whose body does not exist. */
export type UnknownTransaction = TransactionHash;

export type StrategyFactory = (role?: ByzantineRole) => Strategy;
