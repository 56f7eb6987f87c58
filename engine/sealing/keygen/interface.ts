/** What the key generation offers to the replica: a state machine that is fed with final blocks only, in order, so that every validator
 *  (and every observer) has the same state. Created by `createKeygen` (keygen.ts). It knows no clock and draws nothing. */

import type { SignatureCheck } from "../../../types/application.ts";
import type { Epoch, Height, TimestampMs, ValidatorIndex } from "../../../types/ids.ts";
import type { ProtocolRules } from "../../../types/protocol_rules.ts";
import type { SignedKeygenMessage } from "../../../types/sealing/keygen.ts";
import type { KeyId, SealingKey, SealingSuite } from "../../../types/sealing/sealing.ts";
import type { VerifyEd25519 } from "../../../types/suites.ts";
import type { SigningDomain } from "../../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../../types/votes/validator_set.ts";

/** Messages of one block that are looked at; the rest of the block is passed over. A voter should refuse a proposal with more, so
 *  that no final block has more and a message that was ordered in time counts. */
export const KEYGEN_BLOCK_MESSAGES_MAX = 512;

export interface KeygenValidator {
  /** 32 bytes, hex. */
  readonly ed25519PublicKey: string;
  readonly sealingPublicKey: Uint8Array;
}

/** The previous key and who holds its shares, by index of its share keys. The deals of a resharing come from the holders. */
export interface KeygenResharing {
  readonly previousKey: SealingKey;
  readonly holders: readonly { readonly ed25519PublicKey: string }[];
}

/** Our own part. Without it the machine follows to the same key and has nothing due. */
export interface KeygenSelf {
  /** Our index among the validators; undefined for a holder that leaves. */
  readonly index: ValidatorIndex | undefined;
  /** Belongs to our sealing public key; the seeds of our deals are derived from it. */
  readonly sealingSecretKey: Uint8Array;
  /** Ed25519 by our validator key, 64 bytes; must give the same signature for the same message. */
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** Resharing only: our index among the holders and our share of the previous key. */
  readonly holder: { readonly index: ValidatorIndex; readonly secretShare: Uint8Array } | undefined;
}

export interface KeygenOptions {
  readonly suite: SealingSuite;
  readonly verify: VerifyEd25519;
  readonly domain: SigningDomain;
  /** Those who will hold shares of the new key, by validator index. */
  readonly validators: readonly KeygenValidator[];
  /** Shares that will open: n − f. */
  readonly threshold: number;
  /** How long each phase waits for those who are slow, in ms of block time. */
  readonly windowMs: number;
  /** undefined: a fresh key. */
  readonly resharing: KeygenResharing | undefined;
  /** The key goes to a later set (E17): messages name their authors, and answering does not end without these validators (E18). */
  readonly handover?: { readonly newcomers: readonly ValidatorIndex[] };
  readonly self: KeygenSelf | undefined;
}

/** What became of a message. Everything but `counted` leaves the round as it was, except that `badDeal` bars the dealer
 *  or `badReveal` bars the dealer, and `groundless` uses up the complainer's answer (complaints in front of the groundless one stand). */
export type KeygenVerdict =
  | "counted"
  | "wrongSession"
  | "wrongRound"
  | "wrongPhase"
  | "unknownValidator"
  | "duplicate"
  | "barred"
  | "badSignature"
  | "badDeal"
  | "groundless"
  | "badReveal"
  | "overLimit";

/** dealing: deals are awaited. answering: deals are closed; acks and complaints are awaited. revealing: dealers show what they dealt to
 *  those who did not answer. live: the key exists. */
export type KeygenPhase = "dealing" | "answering" | "revealing" | "live";

export interface KeygenBlock {
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** R15: what the messages are judged by. */
  readonly rules: ProtocolRules;
  /** In chain order. */
  readonly messages: readonly SignedKeygenMessage[];
}

export interface LiveSealingKey {
  readonly key: SealingKey;
  /** KG7: no dealer left a validator without its share, so any f may withhold. Not known of a key that was made under rules 1. */
  readonly isWhole: boolean;
  /** The first height at which it is live: the one after the block that completed it. */
  readonly activationHeight: Height;
  /** E17: the set of this epoch has taken it over. `origin`: the key as it was first made, whose parts hash to its id. */
  readonly handed?: { readonly epoch: Epoch; readonly origin: SealingKey };
}

/** For people and metrics. */
export interface KeygenStatus {
  readonly phase: KeygenPhase;
  readonly round: number;
  /** Deals of this round that may count, and how many are needed. */
  readonly deals: number;
  readonly dealsNeeded: number;
  readonly answers: number;
  readonly answersNeeded: number;
  /** Whose message the phase still waits for: of a resharing's deals and reveals holders, else validators. */
  readonly missing: readonly ValidatorIndex[];
  /** Dealers that were caught cheating in this session. */
  readonly barred: readonly ValidatorIndex[];
  /** Validators that did not answer in time: their shares are public. */
  readonly revealed: readonly ValidatorIndex[];
  /** Of a live key: see `LiveSealingKey`. */
  readonly isWhole: boolean;
  /** `lost`: the key was made under rules 1, and a dealer that counts gave us no share while we were away. */
  readonly ownShare: "none" | "held" | "lost";
  /** E17: how far the next set is with its shares. */
  readonly handover?: KeygenStatus;
}

export interface Keygen {
  /** Takes the next final block, also one without messages: its time moves the phases. Returns a verdict per message. */
  apply(block: KeygenBlock): readonly KeygenVerdict[];
  /** Would the message count if it came in the next block? Without its signature and the content of its deal or complaints: for pools. */
  check(message: SignedKeygenMessage): KeygenVerdict;
  /** The signature that has to be checked before a message is taken or passed on; undefined for an unknown validator or session. */
  signatureCheckOf(message: SignedKeygenMessage): SignatureCheck | undefined;
  /** Our message that is not final yet, with its encoding: the same bytes each time until it is final or the phase is over. */
  due(): { readonly message: SignedKeygenMessage; readonly bytes: Uint8Array } | undefined;
  readonly live: LiveSealingKey | undefined;
  /** x_i, once the key is live. undefined: no part of ours, or `lost`. */
  readonly secretShare: Uint8Array | undefined;
  readonly status: KeygenStatus;
  /** The state common to all, canonical and bounded: same chain, same bytes. Does not hold anything of `self`. */
  encode(): Uint8Array;
  /** Replaces the state. False, and nothing changed, when the bytes are no state of this session. Asks for whoever gave them to be
   *  trusted or checked: a made-up state that is consistent in itself is taken. */
  restore(bytes: Uint8Array): boolean;
  /** Of what `createCustody` makes: the key can go from set to set. */
  readonly custody?: Custody;
}

export interface HandoverRequest {
  readonly next: ValidatorSetContext;
  readonly newcomers: readonly ValidatorIndex[];
  /** Of the block that was applied last. */
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** How long a phase may last beyond its window, in ms of block time. */
  readonly patienceMs: number;
  /** E44: the next set makes a key of its own, and the present one is not dealt to it. */
  readonly isFresh?: boolean;
}

/** One set of shares of a key. */
export interface Sharing {
  readonly holders: readonly KeygenValidator[];
  /** KG7: the shares of these holders are public. */
  readonly revealed: readonly ValidatorIndex[];
}

/** `absent`: the newcomers that it failed for, by their places in the next set; none if it failed for others. */
export type HandoverOutcome =
  | { readonly type: "working" }
  | { readonly type: "settled" }
  | { readonly type: "failed"; readonly absent: readonly ValidatorIndex[] };

/** What the change of epochs asks of the sealing key (E17 to E19). */
export interface Custody extends Pick<Keygen, "restore"> {
  /** After each block, until it is settled or has failed: begins to deal to this set, or goes on. */
  handOver(request: HandoverRequest): HandoverOutcome;
  /** Of the key in use; undefined while there is none. */
  readonly sharing: Sharing | undefined;
  /** What the handover under way deals of that key; undefined without a handover, and for one that makes a fresh key. */
  readonly nextSharing: Sharing | undefined;
  /** E43: the validators of the next set that have not done their part in the handover under way, by their indices there. */
  readonly laggards: readonly ValidatorIndex[];
  /** No set waits for shares any more. */
  abandon(): void;
  /** The closing block: the settled shares are the present ones. */
  takeOver(closingHeight: Height): void;
  /** E3: does a header that names this executed height name no key? So it is from q up to the closing block. */
  isPausedAt(executedHeight: Height): boolean;
  /** Y of a key that a fresh one has replaced. */
  retiredKey(keyId: KeyId): Uint8Array | undefined;
  /** As `encode`, but the same object while nothing happens. Not to be written to. */
  readonly encoded: Uint8Array;
}
