/** `defineStrategy`: what the author of a Byzantine strategy sees. These types are a promise to users, so they name no wire type. Loads in
 *  browsers, since `sealstone/engine` exports it. */

import { meantHint } from "../../types/near.ts";
import type { MessageKind } from "../scenario/message_kinds.ts";
import type { Stream } from "../trace/streams.ts";

interface AboutBlock {
  readonly view: number;
  readonly height: number;
  /** The block's hash, in hex. */
  readonly block: string;
}

/** What a validator signs. `fastVote` and `keep` exist only with fast finality. */
export type Vote =
  ({ readonly kind: "vote" | "commit" | "fastVote" | "keep" } & AboutBlock) | { readonly kind: "timeout"; readonly view: number };

export interface ProposalMessage extends AboutBlock {
  readonly kind: "proposal";
  readonly proposer: number;
  /** The parent's hash. */
  readonly parent: string;
  readonly transactionCount: number;
}

/** The signer of a relayed vote is not its sender. No signature has been verified yet. */
export type VoteMessage = Vote & { readonly signer: number };

export interface CertificateMessage {
  readonly kind: "certificate";
  readonly view: number;
  /** What a quorum has signed. */
  readonly vote: Vote;
}

/** Transactions, block sync, decryption shares, bids and the rest. Their content is not shown. */
export interface OtherMessage {
  readonly kind: Exclude<MessageKind, "proposal" | "certificate" | Vote["kind"]>;
  /** The view in which the validator saw it. An inclusion list has its own. */
  readonly view: number;
}

/** A read-only view of a message. A strategy may keep it, and send it later. */
export type StrategyMessage = ProposalMessage | VoteMessage | CertificateMessage | OtherMessage;

/** It is valid only until the hook returns. Validators are named by their index in the current set. */
export interface StrategyContext<Memory = unknown> {
  readonly self: number;
  /** All validators but this one, ascending. */
  readonly others: readonly number[];
  /** The validators that run no strategy, ascending. */
  readonly honest: readonly number[];
  /** The view that this validator is in, and its leader. */
  readonly view: number;
  readonly leader: number;
  /** The validator's present estimate of the network's delay, Δ. */
  readonly deltaMs: number;
  /** How long the leader has for its proposal. */
  readonly proposalWaitMs: number;
  /** Follows from the run's seed. */
  readonly random: Stream;
  /** What `memory` has returned for this validator and run. */
  readonly memory: Memory;
  /** Sends a further message. The sender is this validator, whoever signed it. */
  readonly send: (to: number, message: StrategyMessage, delayMs?: number) => void;
  /** Signs any vote with this validator's key. */
  readonly signVote: (vote: Vote) => VoteMessage;
  /** Signs another valid block for the view of this validator's own proposal. The same `nth`, from 1, gives the same block. */
  readonly signConflictingProposal: (proposal: ProposalMessage, nth?: number) => ProposalMessage;
  /** Whether the scenario's `chance` or `views` lets the strategy act in this view, by default the message's. If not, the actions of this
   *  call do nothing. A strategy need not ask. */
  readonly acts: (view?: number) => boolean;
  /** Describes this call's actions in the report and the log, in place of the generated text. */
  readonly note: (text: string) => void;
}

export interface SendContext<Memory = unknown> extends StrategyContext<Memory> {
  readonly to: number;
  /** Withholds the message from `to`. */
  readonly drop: () => void;
  readonly delay: (ms: number) => void;
}

export interface ReceiveContext<Memory = unknown> extends StrategyContext<Memory> {
  readonly from: number;
  /** Hides the message from this validator's honest code. */
  readonly drop: () => void;
}

/** A message passes unchanged unless its hook drops or delays it. */
export interface StrategyDefinition<Memory = unknown> {
  /** Creates what the strategy remembers. Each start of each validator gets its own. */
  readonly memory?: (() => Memory) | undefined;
  /** Called for each recipient of each message that the validator's honest code sends. */
  readonly onSend?: ((message: StrategyMessage, context: SendContext<Memory>) => void) | undefined;
  readonly onReceive?: ((message: StrategyMessage, context: ReceiveContext<Memory>) => void) | undefined;
  /** Called when the validator enters a view. */
  readonly onView?: ((view: number, context: StrategyContext<Memory>) => void) | undefined;
}

const HOOKS = ["onSend", "onReceive", "onView"];
const KEYS = ["memory", ...HOOKS];

/** Export the result as `strategy`. Throws a TypeError that names every mistake. */
export function defineStrategy<Memory = undefined>(definition: StrategyDefinition<Memory>): StrategyDefinition {
  const given = Object.entries(Object(definition)).filter(([, value]) => value !== undefined);
  const mistakes = given.flatMap(([key, value]) => {
    if (!KEYS.includes(key)) return `${key} is not one of ${KEYS.join(", ")}${meantHint(key, KEYS)}`;
    const isPlain = Object.prototype.toString.call(value) === "[object Function]";
    return isPlain ? [] : `${key} must be a plain function, which is neither async nor a generator`;
  });
  if (mistakes.length === 0 && !given.some(([key]) => HOOKS.includes(key))) mistakes.push(`it needs one of ${HOOKS.join(", ")}`);
  if (mistakes.length > 0) throw new TypeError(`defineStrategy: ${mistakes.join("; ")}`);
  return definition as StrategyDefinition;
}
