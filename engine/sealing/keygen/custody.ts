/** Hands the sealing key from one validator set to the next. It wraps two distributed key generations (DKG) in one `Keygen`: the one that
 *  gave the current set its shares, and the one that deals to the next set. Until the first handover it behaves and encodes exactly like
 *  the first DKG. The caller decides which set is next, when, and whether too many former holders know the key (E44).
 *  E17 Holders reshare to the next set; the public key Y and the key id stay the same.
 *  E18 Every new validator must answer, and the shares of those who do not answer are revealed (KG7), under any protocol rules.
 *  E19 A phase that times out ends the attempt. After two attempts with too few dealers, the next set generates a fresh key. */

import { sha256 } from "../../../crypto/hashes.ts";
import { assert } from "../../../types/assert.ts";
import { asciiBytes, bytesEqual, toHex } from "../../../types/bytes.ts";
import { Height, type TimestampMs, ValidatorIndex, type ValidatorSetHash } from "../../../types/ids.ts";
import { type Pieces, runAll } from "../../../types/pieces.ts";
import type { SignedKeygenMessage } from "../../../types/sealing/keygen.ts";
import type { KeyId } from "../../../types/sealing/sealing.ts";
import { type CustodyState, custodyStateCodec, type HandoverTerms, RETIRED_KEYS_MAX, type RetiredKey } from "./custody_state.ts";
import type {
  Custody,
  HandoverOutcome,
  HandoverRequest,
  Keygen,
  KeygenBlock,
  KeygenOptions,
  KeygenResult,
  KeygenSelf,
  KeygenStatus,
  KeygenValidator,
  LiveSealingKey,
  Sharing,
  StateSource,
} from "./interface.ts";

/** `domain` and `validators` are those of the first epoch. */
export interface CustodyOptions extends Pick<KeygenOptions, "suite" | "verify" | "domain" | "validators" | "windowMs"> {
  /** Our validator keys, whether or not we are in the active set; undefined for an observer. */
  readonly own: (Pick<KeygenSelf, "sealingSecretKey" | "sign"> & { readonly ed25519PublicKey: string }) | undefined;
  readonly createKeygen: (options: KeygenOptions) => Keygen;
}

export function createCustody(options: CustodyOptions): Keygen & { readonly custody: Custody } {
  return new KeyCustody(options);
}

/** Failed resharing attempts after which the next set generates a fresh key (E19). */
const RESHARING_TRIES = 2;

interface Handover {
  readonly terms: HandoverTerms;
  readonly keygen: Keygen;
  sinceMs: TimestampMs;
}

class KeyCustody implements Keygen, Custody {
  readonly #options: CustodyOptions;
  /** The first DKG. It can resolve the authors of its messages in any state. */
  readonly #first: Keygen;
  #present: Keygen;
  #taken: CustodyState["taken"];
  /** The key as the current set took it over. */
  #live: LiveSealingKey | undefined;
  #handover: Handover | undefined;
  #failures = 0;
  #retired: readonly RetiredKey[] = [];
  #encoded: Uint8Array | undefined;

  constructor(options: CustodyOptions) {
    this.#options = options;
    this.#first = firstGeneration(options);
    this.#present = this.#first;
  }

  get custody(): Custody {
    return this;
  }

  get live(): LiveSealingKey | undefined {
    return this.#live ?? this.#present.live;
  }

  get secretShare(): Uint8Array | undefined {
    return this.#present.secretShare;
  }

  get status(): KeygenStatus {
    const { status } = this.#present;
    return this.#handover === undefined ? status : { ...status, handover: this.#handover.keygen.status };
  }

  get #holders(): readonly KeygenValidator[] {
    return (this.#taken?.terms ?? this.#options).validators;
  }

  get sharing(): Sharing | undefined {
    return this.live && { holders: this.#holders, revealed: this.#present.status.revealed };
  }

  get nextSharing(): Sharing | undefined {
    const handover = this.#handover;
    return handover?.terms.resharing && { holders: handover.terms.validators, revealed: handover.keygen.status.revealed };
  }

  get laggards(): readonly ValidatorIndex[] {
    const handover = this.#handover;
    if (handover === undefined) return [];
    const { phase, missing, barred } = handover.keygen.status;
    // The dealers of a fresh key are the next set. Those of a resharing are the present one, and have other indices.
    if (handover.terms.resharing === undefined) return [...missing, ...barred];
    return phase === "answering" ? missing : [];
  }

  *prepare(block: KeygenBlock): Pieces<void> {
    const next = this.#handover?.keygen;
    if (next?.live !== undefined) return;
    yield* this.#present.prepare(block);
    if (next !== undefined) yield* next.prepare(forHandover(block));
  }

  apply(block: KeygenBlock): readonly KeygenResult[] {
    const handover = this.#handover;
    // The current shares only have to open what is already ordered, so not even KG8 suspends them.
    if (handover?.keygen.live !== undefined) return block.messages.map(() => "wrongPhase");
    const { live } = this.#present;
    const results = this.#present.apply(block);
    if (handover !== undefined || live === undefined || live !== this.#present.live) this.#encoded = undefined;
    if (handover === undefined) return results;
    const { keygen } = handover;
    const { phase } = keygen.status;
    const handed = keygen.apply(forHandover(block));
    if (keygen.status.phase !== phase) handover.sinceMs = block.timeMs;
    return block.messages.map(({ author }, at) => (author === undefined ? results : handed)[at] as KeygenResult);
  }

  check(signed: SignedKeygenMessage): KeygenResult {
    return (signed.author === undefined ? this.#present : this.#handover?.keygen)?.check(signed) ?? "wrongSession";
  }

  signatureCheckOf(signed: SignedKeygenMessage): ReturnType<Keygen["signatureCheckOf"]> {
    return this.#first.signatureCheckOf(signed);
  }

  due(): ReturnType<Keygen["due"]> {
    const next = this.#handover?.keygen;
    return next?.live === undefined ? (this.#present.due() ?? next?.due()) : undefined;
  }

  handOver({ next, newcomers, height, timeMs, patienceMs, isFresh }: HandoverRequest): HandoverOutcome {
    const { epoch, validators } = next.set;
    const resharing = isFresh === true ? undefined : this.#resharing();
    const known = this.#handover;
    // The first key may become live, or be suspended (KG8), during an attempt.
    if (known?.terms.setHash === next.hash && known.terms.resharing?.origin.keyId === resharing?.origin.keyId) {
      if (known.keygen.live !== undefined) return { type: "settled" };
      return timeMs < known.sinceMs + this.#options.windowMs + patienceMs ? { type: "working" } : this.#fail(known);
    }
    this.abandon();
    const unfit = newcomers.filter((index) => !this.#options.suite.isPublicKey((validators[index] as KeygenValidator).sealingPublicKey));
    if (unfit.length > 0) return { type: "failed", absent: unfit };
    const terms: HandoverTerms = { epoch, setHash: next.hash, validators, newcomers, height, resharing };
    this.#handover = { terms, keygen: laterGeneration(this.#options, terms, this.secretShare), sinceMs: timeMs };
    this.#encoded = undefined;
    return { type: "working" };
  }

  #resharing(): HandoverTerms["resharing"] {
    const { live } = this;
    if (live === undefined || this.#failures >= RESHARING_TRIES) return undefined;
    return { previousKey: live.key, origin: live.handed?.origin ?? live.key, holders: this.#holders };
  }

  /** Ends a failed attempt. Only failures of the dealers count towards a fresh key (E19). */
  #fail({ terms, keygen }: Handover): HandoverOutcome {
    const { phase, missing } = keygen.status;
    this.abandon();
    if (phase === "answering") return { type: "failed", absent: terms.newcomers.filter((index) => missing.includes(index)) };
    if (terms.resharing !== undefined) this.#failures++;
    return { type: "failed", absent: [] };
  }

  abandon(): void {
    if (this.#handover !== undefined) this.#encoded = undefined;
    this.#handover = undefined;
  }

  takeOver(closingHeight: Height): void {
    const handover = this.#handover;
    assert(handover?.keygen.live !== undefined, "E3: an epoch closes when the next set has its shares");
    const { terms, keygen } = handover;
    const replaced = terms.resharing === undefined ? this.live?.key : undefined;
    if (replaced !== undefined) this.#retired = [...this.#retired, replaced].slice(-RETIRED_KEYS_MAX);
    this.#present = keygen;
    this.#taken = { terms, closingHeight };
    this.#live = takenKeyOf(keygen, this.#taken);
    this.#failures = 0;
    this.abandon();
  }

  isPausedAt(executedHeight: Height): boolean {
    const settled = this.#handover?.keygen.live;
    if (settled !== undefined && Height.next(executedHeight) >= settled.activationHeight) return true;
    return this.#taken !== undefined && executedHeight <= this.#taken.closingHeight;
  }

  retiredKey(keyId: KeyId): Uint8Array | undefined {
    return this.#retired.find((key) => key.keyId === keyId)?.publicKey;
  }

  get encoded(): Uint8Array {
    this.#encoded ??= this.encode();
    return this.#encoded;
  }

  encode(): Uint8Array {
    const [present, taken, failures, next] = [this.#present.encode(), this.#taken, this.#failures, this.#handover];
    if (taken === undefined && next === undefined && failures === 0) return present;
    const handover = next && { terms: next.terms, sinceMs: next.sinceMs, state: next.keygen.encode() };
    return custodyStateCodec.encode({ present, taken, handover, failures, retired: this.#retired });
  }

  restore(bytes: Uint8Array): boolean {
    return runAll(this.restoreInPieces(bytes, "untrusted"));
  }

  *restoreInPieces(bytes: Uint8Array, source: StateSource): Pieces<boolean> {
    const state = decodeCustody(bytes);
    if (state === undefined) return false;
    const options = this.#options;
    const { taken } = state;
    if (![taken, state.handover].every((part) => part === undefined || areTermsFit(options, part.terms))) return false;
    const present = taken === undefined ? firstGeneration(options) : laterGeneration(options, taken.terms, undefined);
    if (!(yield* present.restoreInPieces(state.present, source)) || (taken !== undefined && present.live === undefined)) return false;
    const handover = state.handover && { ...state.handover, keygen: laterGeneration(options, state.handover.terms, present.secretShare) };
    if (handover !== undefined && !(yield* handover.keygen.restoreInPieces(handover.state, source))) return false;
    this.#present = present;
    this.#taken = taken;
    this.#live = taken && takenKeyOf(present, taken);
    this.#handover = handover;
    this.#failures = state.failures;
    this.#retired = state.retired;
    this.#encoded = undefined;
    return true;
  }
}

/** E18: a handover has reveals under any protocol rules. */
const forHandover = (block: KeygenBlock): KeygenBlock => ({ ...block, rules: 2 });

function decodeCustody(bytes: Uint8Array): CustodyState | undefined {
  if (bytes[0] !== custodyStateCodec.version) return { present: bytes, taken: undefined, handover: undefined, failures: 0, retired: [] };
  const decoded = custodyStateCodec.decode(bytes);
  return decoded.ok ? decoded.value : undefined;
}

function areTermsFit({ suite }: CustodyOptions, { validators, resharing }: HandoverTerms): boolean {
  if (resharing?.holders.length !== resharing?.previousKey.shareKeys.length) return false;
  return validators.length > 0 && validators.every(({ sealingPublicKey }) => suite.isPublicKey(sealingPublicKey));
}

/** The key id still names the DKG that generated Y (E17). */
function takenKeyOf({ live }: Keygen, { terms, closingHeight }: NonNullable<CustodyState["taken"]>): LiveSealingKey {
  assert(live !== undefined, "what was taken over is a key");
  const origin = terms.resharing?.origin ?? live.key;
  const key = { ...live.key, keyId: origin.keyId };
  return { key, isWhole: live.isWhole, activationHeight: Height.next(closingHeight), handed: { epoch: terms.epoch, origin } };
}

function firstGeneration(options: CustodyOptions): Keygen {
  const { own, validators } = options;
  const self = own && { ...own, index: ownIndexIn(options, validators), holder: undefined };
  return options.createKeygen({ ...options, threshold: thresholdOf(validators), resharing: undefined, self });
}

/** `secretShare` is our share of the key being reshared. */
function laterGeneration(options: CustodyOptions, terms: HandoverTerms, secretShare: Uint8Array | undefined): Keygen {
  const { own, domain } = options;
  const { epoch, setHash, height, validators, newcomers, resharing } = terms;
  const session = toHex<ValidatorSetHash>(sha256(asciiBytes(`sls/handover/1 ${setHash} ${height}`)));
  const index = resharing?.holders.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === own?.ed25519PublicKey) ?? -1;
  const holder = index < 0 || secretShare === undefined ? undefined : { index: ValidatorIndex.of(index), secretShare };
  return options.createKeygen({
    ...options,
    validators,
    resharing,
    domain: { chainId: domain.chainId, epoch, validatorSetHash: session },
    threshold: thresholdOf(validators),
    handover: { newcomers },
    self: own && { ...own, index: ownIndexIn(options, validators), holder },
  });
}

/** A member's owner may have registered a sealing key that is not ours. Then we cannot decrypt any deal, and do not answer. */
function ownIndexIn({ own, suite }: CustodyOptions, validators: readonly KeygenValidator[]): ValidatorIndex | undefined {
  if (own === undefined) return undefined;
  const sealingKey = suite.publicKeyOf(own.sealingSecretKey);
  const index = validators.findIndex(
    (each) => each.ed25519PublicKey === own.ed25519PublicKey && bytesEqual(each.sealingPublicKey, sealingKey),
  );
  return index < 0 ? undefined : ValidatorIndex.of(index);
}

/** n − f. */
const thresholdOf = ({ length }: readonly KeygenValidator[]): number => length - Math.floor((length - 1) / 3);
