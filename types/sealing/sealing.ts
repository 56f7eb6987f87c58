/** Types of the encrypted mempool's threshold encryption (sealing): keys, shares, decryption results, and the suite interface, which hides
 *  the library that does the group arithmetic. Implementations live in `crypto/sealing/`; the simulator has a fast test double.
 *  SEALING_SIZES fixes the lengths of byte strings. */

import type { Brand } from "../brand.ts";
import type { ValidatorIndex } from "../ids.ts";
import type { Pieces } from "../pieces.ts";

/** Names a sealing key and everything that belongs to it (suite, threshold, Y and all Y_i): 32 bytes, hex. ZERO_HASH: no key yet. */
export type KeyId = Brand<string, "KeyId">;

/** Suites by their number on the wire. */
export const SEALING_SUITES = { none: 0, tdh2Ristretto255: 1 } as const;

/** Lengths in bytes. `overhead` is what sealing adds to a message (U, Ū, e, z, c and the AEAD tag). */
export const SEALING_SIZES = { scalar: 32, point: 32, seed: 32, proof: 64, dealProof: 96, tag: 16, overhead: 176 } as const;

/** The public side of a sealing key. Share key i belongs to validator i, whose evaluation point is i + 1. */
export interface SealingKey {
  readonly keyId: KeyId;
  /** Shares needed to decrypt, t = n − f. */
  readonly threshold: number;
  /** Y, 32 bytes. */
  readonly publicKey: Uint8Array;
  /** Y_i by validator index, 32 bytes each. */
  readonly shareKeys: readonly Uint8Array[];
}

/** One validator's share of a decryption result: D_i = x_i·U, 32 bytes. */
export interface Share {
  readonly validator: ValidatorIndex;
  readonly share: Uint8Array;
}

/** A share with the proof that it was made with the secret of the validator's share key: DLEQ over (G, Y_i, U, D_i), 64 bytes. */
export interface ProvenShare extends Share {
  readonly proof: Uint8Array;
}

/** The outcome of opening a sealed transaction. A seed is self-verifying: it reproduces U. Otherwise t proven shares show that no seed
 *  exists, because the ciphertext was deliberately malformed. */
export type DecryptionResult =
  { readonly type: "seed"; readonly seed: Uint8Array } | { readonly type: "failed"; readonly shares: readonly ProvenShare[] };

/** SP15: the search for the seed of one sealed part, which may run on another thread: a claimed seed is checked, or shares are combined
 *  and the result is checked. */
export interface SeedTask {
  readonly publicKey: Uint8Array;
  readonly label: Uint8Array;
  readonly sealed: Uint8Array;
  readonly source: { readonly type: "seed"; readonly seed: Uint8Array } | { readonly type: "shares"; readonly shares: readonly Share[] };
}

/** `position` counts the sealed parts of a block. */
export type PositionedSeedTask = SeedTask & { readonly position: number };

/** The result of a SeedTask: a seed that passed `isSeedOf`, or undefined if the task gave none or was not done. */
export interface FoundSeed {
  readonly position: number;
  readonly seed: Uint8Array | undefined;
}

/** Why a sealed transaction has no content. `badSeed`: no seed fits U. `badBody`: the seed fits, the body does not open under it. `returned`: too few shares
 *  exist to open it, and the operators of the validators decided to go on without (SL6). */
export type OpenFailure = "badSeed" | "badBody" | "returned";

/** The placeholder for a decryption result that cannot be computed. Unlike a proven failure, it has no shares. */
export const RETURNED: DecryptionResult = { type: "failed", shares: [] };

export type OpenResult = { readonly ok: true; readonly message: Uint8Array } | { readonly ok: false; readonly reason: OpenFailure };

/** What a dealer of a key generation publishes. `commitments` are A_k = a_k·G for k = 0 … t − 1; `sealedShares` hide F(i + 1) from all but
 *  validator i. One ephemeral point serves all recipients; the proof shows that the dealer knows its secret and a_0, and binds the whole deal
 *  to its context. Without it a dealer could copy another's ephemeral point and have honest complaints open that dealer's shares. */
export interface KeyDeal {
  readonly commitments: readonly Uint8Array[];
  /** E = e·G, 32 bytes. */
  readonly ephemeral: Uint8Array;
  /** One masked scalar per validator, 32 bytes each. */
  readonly sealedShares: readonly Uint8Array[];
  /** Knowledge of a_0 and e: challenge, two responses; 96 bytes. */
  readonly proof: Uint8Array;
}

/** Shows a dealt share to everybody: the shared point with the proof that it belongs to the complainer's key and the deal's ephemeral point. */
export interface ShareDisclosure {
  readonly sharedPoint: Uint8Array;
  readonly proof: Uint8Array;
}

/** Suite 0x01 `TDH2-R255-FO` and its doubles. Nothing here throws on bytes from outside: malformed input is false or undefined.
 *  Secrets are never compared or branched on outside the libraries. Labels are the canonical clear envelope (L). */
export interface SealingBackend {
  readonly name: string;
  readonly suite: number;

  /** Seals `message` to Y. `randomness` is 64 fresh bytes: the seed σ and the input of the proof's nonce. Returns message + overhead bytes:
   *  U 32 ‖ Ū 32 ‖ e 32 ‖ z 32 ‖ c 32 ‖ body. */
  seal(given: {
    readonly publicKey: Uint8Array;
    readonly label: Uint8Array;
    readonly message: Uint8Array;
    readonly randomness: Uint8Array;
  }): Uint8Array;
  /** Is the sealed part well-formed and proven under its label? Costs four multiplications; done on worker threads. */
  check(given: { readonly publicKey: Uint8Array; readonly label: Uint8Array; readonly sealed: Uint8Array }): boolean;
  /** D_i = x_i·U of a sealed part that passed `check`. */
  shareOf(secretShare: Uint8Array, sealed: Uint8Array): Uint8Array;
  /** Combines exactly `threshold` shares of different validators into a seed; undefined if a share is not a valid point. The seed may be
   *  wrong: check it with `isSeedOf`. */
  combine(given: { readonly shares: readonly Share[]; readonly label: Uint8Array; readonly sealed: Uint8Array }): Uint8Array | undefined;
  /** Verifies a seed: re-encrypting with it must give this U and this c. Costs two multiplications, one of them of the base point. c must
   *  be checked too: the sender knows a σ that fits U whatever c says, and could otherwise show it to some validators after others found
   *  FAILED. */
  isSeedOf(given: {
    readonly publicKey: Uint8Array;
    readonly label: Uint8Array;
    readonly sealed: Uint8Array;
    readonly seed: Uint8Array;
  }): boolean;
  /** The message under a seed that `isSeedOf` accepted. */
  open(given: {
    readonly publicKey: Uint8Array;
    readonly label: Uint8Array;
    readonly sealed: Uint8Array;
    readonly seed: Uint8Array;
  }): OpenResult;

  /** One proof over the shares of several sealed parts, composed as RFC 9497 §2.2 does. The nonce is derived from the secret and the statement. */
  proveShares(given: { readonly secretShare: Uint8Array; readonly sealed: readonly Uint8Array[] }): Uint8Array;
  verifyShares(given: {
    readonly shareKey: Uint8Array;
    readonly sealed: readonly Uint8Array[];
    readonly shares: readonly Uint8Array[];
    readonly proof: Uint8Array;
  }): boolean;

  /** HO4: x_i·U for points that are no sealed parts, with the same proof. C1 holds for them too. None is the identity. */
  sharePoints(given: { readonly secretShare: Uint8Array; readonly points: readonly Uint8Array[] }): {
    readonly shares: readonly Uint8Array[];
    readonly proof: Uint8Array;
  };
  verifyPointShares(given: {
    readonly shareKey: Uint8Array;
    readonly points: readonly Uint8Array[];
    readonly shares: readonly Uint8Array[];
    readonly proof: Uint8Array;
  }): boolean;

  /** A validator's long-lived key to which dealt shares are sealed. The secret scalar is derived from at least 32 secret bytes. */
  deriveSecretKey(seed: Uint8Array): Uint8Array;
  publicKeyOf(secretKey: Uint8Array): Uint8Array;
  /** Canonical, on the group, not the identity. */
  isPublicKey(publicKey: Uint8Array): boolean;

  /** A dealer's polynomial and its sealed shares. Coefficients come from `seed` (secret, at least 32 bytes), so that a restart deals the same
   *  bytes; `constant` replaces the first coefficient (resharing deals an old share). `context` is bound into every mask. */
  deal(given: {
    readonly seed: Uint8Array;
    readonly constant: Uint8Array | undefined;
    readonly threshold: number;
    readonly recipients: readonly Uint8Array[];
    readonly context: Uint8Array;
  }): KeyDeal;
  /** Lengths, points, the proof under `context`, and as many commitments and shares as asked for. Says nothing about the shares' values.
   *  A deal that is not well-formed must be dropped before anybody discloses a share of it. */
  isDealWellFormed(given: {
    readonly deal: KeyDeal;
    readonly threshold: number;
    readonly recipients: number;
    readonly context: Uint8Array;
  }): boolean;
  /** The recipient's share if it matches the commitments. If undefined, the recipient should complain. */
  receiveShare(given: {
    readonly deal: KeyDeal;
    readonly recipient: ValidatorIndex;
    readonly secretKey: Uint8Array;
    readonly context: Uint8Array;
  }): Uint8Array | undefined;
  /** What the dealer of this deal dealt to one recipient, in the clear: F(j + 1). Takes what `deal` took. */
  dealtShareOf(given: Parameters<SealingBackend["deal"]>[0] & { readonly recipient: ValidatorIndex }): Uint8Array;
  /** Are these the shares that the commitments of a well-formed deal give to the recipients, in that order? Nothing else of the deal is
   *  asked. */
  areDealtShares(given: {
    readonly deal: KeyDeal;
    readonly recipients: readonly ValidatorIndex[];
    readonly shares: readonly Uint8Array[];
  }): boolean;
  discloseShare(given: {
    readonly deal: KeyDeal;
    readonly recipient: ValidatorIndex;
    readonly secretKey: Uint8Array;
    readonly context: Uint8Array;
  }): ShareDisclosure;
  /** Validates a complaint: "dealerCheated" if the disclosed share does not match the commitments, "groundless" if it does, and "invalid"
   *  if the disclosure proves nothing. */
  validateDisclosure(given: {
    readonly deal: KeyDeal;
    readonly recipient: ValidatorIndex;
    readonly recipientKey: Uint8Array;
    readonly disclosure: ShareDisclosure;
    readonly context: Uint8Array;
  }): "dealerCheated" | "groundless" | "invalid";
  /** Y and all Y_i from the commitments of the qualified dealers. `weights`: undefined for a fresh key (sum); for resharing, the dealers'
   *  validator indices, whose Lagrange coefficients at zero weigh their deals, so that Y stays. */
  combineDeals(given: {
    readonly deals: readonly KeyDeal[];
    readonly dealers: readonly ValidatorIndex[];
    readonly isResharing: boolean;
    readonly recipients: number;
  }): { readonly publicKey: Uint8Array; readonly shareKeys: readonly Uint8Array[] };
  /** `combineDeals` in pieces, whose cost is the number of points that they read. */
  combineDealsInPieces(given: Parameters<SealingBackend["combineDeals"]>[0]): Pieces<ReturnType<SealingBackend["combineDeals"]>>;
  /** x_i from the received shares of the qualified dealers, in the same order. */
  combineReceived(given: {
    readonly shares: readonly Uint8Array[];
    readonly dealers: readonly ValidatorIndex[];
    readonly isResharing: boolean;
  }): Uint8Array;
  /** Does a resharing deal of this dealer commit to the share that the old key names (A_0 = Y_i)? */
  isDealOfShare(deal: KeyDeal, shareKey: Uint8Array): boolean;
}
