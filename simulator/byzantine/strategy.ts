/** A Byzantine validator is an honest one with a strategy at four hooks: before signing, after signing and before sending (for each
 *  recipient), on receiving, on persisting. It holds its own keys and nobody else's. One strategy per file in `strategies/`. */

import type { Durable, ReplicaStatus } from "../../engine/replica/interface.ts";
import type { KeygenPhase } from "../../engine/sealing/keygen/interface.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { AccountId, TransactionHash, ValidatorIndex } from "../../types/ids.ts";
import type { SealingSuite } from "../../types/sealing/sealing.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { Ballot, SignedVote } from "../../types/votes/vote.ts";
import type { MessageKind } from "../scenario/manifest.ts";
import type { WireMessage } from "../trace/facts.ts";
import type { Stream } from "../trace/streams.ts";

/** What a Byzantine validator holds of the sealing of transactions. */
export interface ByzantineSealing {
  readonly suite: SealingSuite;
  readonly domain: SigningDomain;
  /** Ed25519 public key of the validator, 32 bytes: an account like any other. */
  readonly account: Uint8Array;
  /** By that key. */
  sign(message: Uint8Array): Uint8Array;
  /** Its share of the live key, as its machine has it. */
  secretShare(): Uint8Array | undefined;
}

/** How a Byzantine validator takes part in the key generation. */
export interface KeygenCheat {
  /** Deals and receives in its name. */
  readonly suite: SealingSuite;
  isSilent(phase: KeygenPhase): boolean;
}

/** What a strategy may use. Nothing here belongs to another validator. */
export interface ByzantineContext {
  readonly self: ValidatorIndex;
  /** Seats of the present epoch. Without one, `self` is a number beyond them. */
  readonly count: number;
  readonly stream: Stream;
  readonly status: ReplicaStatus;
  /** Validators that are Byzantine validators too, this one included: Byzantine validators may conspire. */
  readonly byzantineValidators: readonly ValidatorIndex[];
  /** Does the strategy act in this view? Asked once per view and remembered, so that a run can be repeated from a list of views.
   *  Call it only where there is something to do. */
  acts(view: number): boolean;
  /** Notes a act for the report: "voted for two blocks". */
  note(view: number, what: string): void;
  signVote(ballot: Ballot): SignedVote;
  signProposal(unsigned: Omit<Proposal, "signature">): Proposal;
  /** The sum of BLS signatures that it has seen; public arithmetic, no key is needed. Left out where the driver has none. */
  aggregate?(signatures: readonly Uint8Array[]): Uint8Array | undefined;
  /** Sends out of turn after `delayMs`. `from` in the message is this validator, whatever it contains. */
  send(to: ValidatorIndex, message: WireMessage, delayMs: number): void;
  /** Undefined where the scenario seals nothing. */
  readonly sealing: ByzantineSealing | undefined;
  /** Accounts of builders that are Byzantine validators as well, with what they sign by. */
  readonly colluders: readonly { readonly account: AccountId; sign(message: Uint8Array): Uint8Array }[];
  /** Shared memory of all Byzantine validators of one run, by name. */
  readonly shared: Map<string, unknown>;
}

/** What leaves for one recipient instead of one honest message; an empty list withholds it. */
export interface Outgoing {
  readonly message: WireMessage;
  readonly delayMs: number;
}

export type UnsignedProposal = Omit<Proposal, "signature">;

/** Hooks that are left out let everything pass unchanged. */
export interface Strategy {
  /** Before signing: the ballots to sign and broadcast instead; the first that equals the honest one is fed back to the machine. */
  beforeVote?(ballot: Ballot, context: ByzantineContext): readonly Ballot[];
  /** Before signing: the proposals to sign instead. The first is the one that the machine made, unless withheld. */
  beforeProposal?(proposal: UnsignedProposal, context: ByzantineContext): readonly UnsignedProposal[];
  /** After signing, for each recipient. */
  onSend?(
    message: WireMessage,
    route: { readonly to: ValidatorIndex; readonly kind: MessageKind; readonly view: number },
    context: ByzantineContext,
  ): readonly Outgoing[];
  /** Messages that arrive, as the machine will see them; an empty list hides it. */
  onReceive?(message: WireMessage, from: ValidatorIndex, context: ByzantineContext): readonly WireMessage[];
  /** What is written instead; undefined: nothing is. */
  onPersist?(durable: Durable, context: ByzantineContext): Durable | undefined;
  /** Once per life, before the machine starts: how it deals and answers in the key generation. Left out: honestly. */
  onKeygen?(suite: SealingSuite, context: ByzantineContext): KeygenCheat;
  /** When a view is entered. */
  onView?(view: number, context: ByzantineContext): void;
}

/** A transaction hash that nobody knows, for proposals whose body does not exist. */
export type UnknownTransaction = TransactionHash;

export type StrategyFactory = () => Strategy;
