/** The replica's interface to the distributed key generation (DKG). The state machine takes only final blocks, in order, so every
 *  validator and observer has the same state. Created by `createKeygen` (keygen.ts). It uses no clock and no randomness. */

import type { SignatureCheck } from "../../../types/application.ts";
import type { VerifyEd25519 } from "../../../types/backends.ts";
import type { Epoch, Height, TimestampMs, ValidatorIndex, ValidatorSetHash } from "../../../types/ids.ts";
import type { Pieces } from "../../../types/pieces.ts";
import type { ProtocolRules } from "../../../types/protocol_rules.ts";
import type { SignedKeygenMessage } from "../../../types/sealing/keygen.ts";
import type { KeyId, SealingBackend, SealingKey } from "../../../types/sealing/sealing.ts";
import type { SigningDomain } from "../../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../../types/votes/validator_set.ts";

/** DKG messages processed per block; the rest are ignored. Voters should reject a proposal with more, so that every message that was
 *  ordered in time counts. */
export const KEYGEN_BLOCK_MESSAGES_MAX = 512;

/** KG10: a step of the replica begins no further piece of the DKG's work once its pieces have read this many points. */
export const KEYGEN_STEP_POINTS_MAX = 384;

/** trusted: from the node's own store, where only checked states are written (KG11). */
export type StateSource = "trusted" | "untrusted";

export interface KeygenValidator {
  /** 32 bytes, hex. */
  readonly ed25519PublicKey: string;
  readonly sealingPublicKey: Uint8Array;
}

/** The previous key and its holders, indexed like its share keys. In a resharing the holders are the dealers. */
export interface KeygenResharing {
  readonly previousKey: SealingKey;
  readonly holders: readonly { readonly ed25519PublicKey: string }[];
}

/** Our own role in the DKG. Without it the machine computes the same key but never has a message to send. */
export interface KeygenSelf {
  /** Our index among the validators; undefined for a holder that leaves. */
  readonly index: ValidatorIndex | undefined;
  /** The secret key of our sealing public key. The seeds of our deals are derived from it. */
  readonly sealingSecretKey: Uint8Array;
  /** Signs with our Ed25519 validator key, 64 bytes. Must be deterministic. Left out with a remote signer. */
  readonly sign?: ((message: Uint8Array) => Uint8Array) | undefined;
  /** Resharing only: our index among the holders and our share of the previous key. */
  readonly holder: { readonly index: ValidatorIndex; readonly secretShare: Uint8Array } | undefined;
}

export interface KeygenOptions {
  readonly suite: SealingBackend;
  readonly verify: VerifyEd25519;
  readonly domain: SigningDomain;
  /** Those who will hold shares of the new key, by validator index. */
  readonly validators: readonly KeygenValidator[];
  /** Shares needed to decrypt: n − f. */
  readonly threshold: number;
  /** How long each phase waits for slow validators, in ms of block time. */
  readonly windowMs: number;
  /** undefined: a fresh key. */
  readonly resharing: KeygenResharing | undefined;
  /** Set when the key goes to a later validator set (E17). Messages then name their authors, and the answering phase cannot end without
   *  these validators (E18). */
  readonly handover?: { readonly newcomers: readonly ValidatorIndex[] };
  readonly self: KeygenSelf | undefined;
}

/** The result of processing a message. Only `counted` changes the round, with these exceptions: `badDeal` and `badReveal` bar the dealer,
 *  and `groundless` uses up the complainer's answer (complaints before the groundless one stand). */
export type KeygenResult =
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
  /** The protocol rules that the messages are validated under (R15). */
  readonly rules: ProtocolRules;
  /** In chain order. */
  readonly messages: readonly SignedKeygenMessage[];
}

export interface LiveSealingKey {
  readonly key: SealingKey;
  /** Every validator is known to have its share, so any f may withhold theirs (KG7). Not guaranteed for a key generated under rules 1. */
  readonly isWhole: boolean;
  /** The first height at which it is live: the one after the block that completed it. */
  readonly activationHeight: Height;
  /** Set once the validator set of `epoch` has taken the key over (E17). `origin` is the key as first generated, which hashes to its id. */
  readonly handed?: { readonly epoch: Epoch; readonly origin: SealingKey };
}

/** DKG progress, for status output and metrics. */
export interface KeygenStatus {
  readonly phase: KeygenPhase;
  readonly round: number;
  /** Deals of this round that may count, and how many are needed. */
  readonly deals: number;
  readonly dealsNeeded: number;
  readonly answers: number;
  readonly answersNeeded: number;
  /** Whose messages the phase is waiting for: holder indices for the deals and reveals of a resharing, validator indices otherwise. */
  readonly missing: readonly ValidatorIndex[];
  /** Dealers that were caught cheating in this session. */
  readonly barred: readonly ValidatorIndex[];
  /** Validators that did not answer in time: their shares are public. */
  readonly revealed: readonly ValidatorIndex[];
  /** See `LiveSealingKey.isWhole`. */
  readonly isWhole: boolean;
  /** `lost`: the key was made under rules 1, and a dealer that counts gave us no share while we were away. */
  readonly ownShare: "none" | "held" | "lost";
  /** Progress of the handover to the next set (E17). */
  readonly handover?: KeygenStatus;
}

export interface DueMessage {
  readonly message: SignedKeygenMessage;
  readonly bytes: Uint8Array;
  /** Set while the signature of a remote signer is missing. After `complete`, `due` returns the signed message. */
  readonly unsigned?: { readonly session: ValidatorSetHash; readonly complete: (signature: Uint8Array) => void };
}

export interface Keygen {
  /** Applies the next final block, even one without messages, since its timestamp advances the phases. Returns a validation result per
   *  message. */
  apply(block: KeygenBlock): readonly KeygenResult[];
  /** KG10: computes what `apply` will do with this block, and what `due` and `secretShare` then need. Nothing changes until `apply`, which
   *  must get the same block. The cost of a piece is the number of points that it reads. */
  prepare(block: KeygenBlock): Pieces<void>;
  /** Would the message count in the next block? A cheap check for mempools: it skips the signature and the content of deals and
   *  complaints. */
  check(message: SignedKeygenMessage): KeygenResult;
  /** The signature to verify before a message is accepted or relayed; undefined for an unknown validator or session. */
  signatureCheckOf(message: SignedKeygenMessage): SignatureCheck | undefined;
  /** Our message that is not final yet, with its encoding: the same bytes each time until it is final or the phase is over. */
  due(): DueMessage | undefined;
  readonly live: LiveSealingKey | undefined;
  /** Our secret share x_i, once the key is live. Undefined if we take no part or our share is `lost`. */
  readonly secretShare: Uint8Array | undefined;
  readonly status: KeygenStatus;
  /** Encodes the replicated state, canonical and bounded: the same chain gives the same bytes. Contains nothing from `self`. */
  encode(): Uint8Array;
  /** Replaces the state. Returns false and changes nothing if the bytes are not a state of this session. The caller must trust or verify
   *  the source: a forged but self-consistent state is accepted. */
  restore(bytes: Uint8Array): boolean;
  /** `restore` in pieces like those of `prepare`. */
  restoreInPieces(bytes: Uint8Array, source: StateSource): Pieces<boolean>;
  /** Present on the result of `createCustody`, whose key can be handed from set to set. */
  readonly custody?: Custody;
}

export interface HandoverRequest {
  readonly next: ValidatorSetContext;
  readonly newcomers: readonly ValidatorIndex[];
  /** The height of the last applied block. */
  readonly height: Height;
  readonly timeMs: TimestampMs;
  /** How long a phase may last beyond its window, in ms of block time. */
  readonly patienceMs: number;
  /** The next set generates its own key instead of receiving shares of the current one (E44). */
  readonly isFresh?: boolean;
}

/** One set of shares of a key. */
export interface Sharing {
  readonly holders: readonly KeygenValidator[];
  /** KG7: the shares of these holders are public. */
  readonly revealed: readonly ValidatorIndex[];
}

/** `absent` lists the new validators that caused the failure, by their indices in the next set; it is empty for any other cause. */
export type HandoverOutcome =
  { readonly type: "working" } | { readonly type: "settled" } | { readonly type: "failed"; readonly absent: readonly ValidatorIndex[] };

/** The operations on the sealing key that an epoch change needs (E17 to E19). */
export interface Custody extends Pick<Keygen, "restore" | "restoreInPieces"> {
  /** Starts or continues the handover to this set. Called after each block until it has settled or failed. */
  handOver(request: HandoverRequest): HandoverOutcome;
  /** The sharing of the key in use; undefined while there is no key. */
  readonly sharing: Sharing | undefined;
  /** The sharing of that key that the running handover deals; undefined without a handover, or if it generates a fresh key. */
  readonly nextSharing: Sharing | undefined;
  /** E43: the validators of the next set that have not done their part in the handover under way, by their indices there. */
  readonly laggards: readonly ValidatorIndex[];
  /** Cancels the handover, since no set is waiting for shares any more. */
  abandon(): void;
  /** Called at the closing block: the settled shares become the current ones. */
  takeOver(closingHeight: Height): void;
  /** Whether a header with this executed height names no sealing key (E3). True from q up to the closing block. */
  isPausedAt(executedHeight: Height): boolean;
  /** The public key Y of a key that a fresh one has replaced. */
  retiredKey(keyId: KeyId): Uint8Array | undefined;
  /** Like `encode`, but returns the same object until the state changes. Do not modify it. */
  readonly encoded: Uint8Array;
}
