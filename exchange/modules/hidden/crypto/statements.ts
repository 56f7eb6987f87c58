/** What the proofs of hidden accounts state (ZK3, HO20). A statement is public, and is all that a verifier reads besides the proof.
 *  A point is 32 bytes of ristretto255, and the identity is 32 zeros. Amounts are integers of either sign, in scaled base units or lots. */

export const HIDDEN_BYTES = {
  point: 32,
  /** C ‖ U ‖ Ū (HO3). */
  ciphertext: 96,
  ciphertextProof: 96,
  withdrawalProof: 672,
  /** The proof of the ciphertexts, then the range proof. */
  orderProof: 896,
  /** Also the proof of a takeover, and of one side of a deal. */
  bandProof: 736,
  /** The owner's encrypted note (HO21). */
  note: 200,
} as const;

/** The widths that the range proofs show. A margin account's size is shifted by half of its range. */
export const HIDDEN_BITS = { remainder: 64, orderLots: 10, midpointLots: 16, orderRemainder: 48, equity: 52, size: 24 } as const;

/** An order has lots to buy at each of these prices, then lots to sell at each. One for a midpoint pool has a single price. */
export const ORDER_PRICES = 8;

/** The pool that a proof is for. */
export interface PoolScope {
  readonly chainId: string;
  readonly pool: number;
  /** Y. */
  readonly key: Uint8Array;
}

/** An account before the operation. */
export interface AccountVersion {
  /** The owner's account id. */
  readonly owner: string;
  readonly version: number;
}

export interface AccountCommitments extends AccountVersion {
  readonly size: Uint8Array;
  readonly cash: Uint8Array;
}

/** The values of a lot at the two edges of a band, in scaled base units (PM2). */
export interface BandEdges {
  readonly low: bigint;
  readonly high: bigint;
}

/** HO2: `asset` less `amount` has 64 bits. */
export interface WithdrawalStatement {
  readonly type: "withdrawal";
  readonly scope: PoolScope;
  readonly account: AccountCommitments;
  readonly asset: "size" | "cash";
  readonly amount: bigint;
}

/** HO3, HO5: the ciphertexts are well formed and have 10 bits each, or 16 with a single price, and cash and size cover all buys and all
 *  sells. */
export interface OrderStatement {
  readonly type: "order";
  readonly scope: PoolScope;
  readonly account: AccountCommitments;
  readonly auction: number;
  /** The most scaled base units of cash that a lot bought at each price costs, with fees. */
  readonly buyCosts: readonly bigint[];
  /** The scaled base units of size in a lot. */
  readonly lotSize: bigint;
  /** Two ciphertexts for each price, one after another. */
  readonly ciphertexts: Uint8Array;
}

/** PM2 holds for the account once the public `change` is added: nothing for a renewal, less cash for a withdrawal, and the positions
 *  and their price for a takeover (PM4). */
export interface BandStatement {
  readonly type: "band";
  readonly purpose: "renewal" | "withdrawal" | "takeover";
  readonly scope: PoolScope;
  readonly account: AccountCommitments;
  readonly change: { readonly size: bigint; readonly cash: bigint };
  readonly edges: BandEdges;
}

/** PM1: `size` and `cash` are added to the first account and subtracted from the second. */
export interface DealTerms {
  readonly scope: PoolScope;
  readonly first: AccountVersion;
  readonly second: AccountVersion;
  /** A ciphertext. */
  readonly size: Uint8Array;
  /** A commitment. */
  readonly cash: Uint8Array;
  readonly expiresAtMs: number;
}

/** One account's commitments before a deal, and its band after it. */
export interface DealSide {
  readonly size: Uint8Array;
  readonly cash: Uint8Array;
  readonly edges: BandEdges;
}

/** HO3 holds for the size, and PM2 for both accounts after the deal. The proof is that of the ciphertext, then the first side's, then
 *  the second's. A side's proof covers the terms and that side only, so each owner makes its own. */
export interface DealStatement {
  readonly type: "deal";
  readonly terms: DealTerms;
  readonly first: DealSide;
  readonly second: DealSide;
}

export type Statement = WithdrawalStatement | OrderStatement | BandStatement | DealStatement;

export const DEAL_PROOF_BYTES = HIDDEN_BYTES.ciphertextProof + 2 * HIDDEN_BYTES.bandProof;
