/** What the replica tells the application about the sealing key (MK40), and how it gets a validator's free transactions (MK42). */

import type { SealingKey } from "./sealing.ts";

/** The live key with its present share keys. */
export interface KeySharing {
  readonly key: SealingKey;
  /** Their Ed25519 keys in hex, in the order of the share keys. */
  readonly holders: readonly string[];
}

export interface PointShares {
  readonly shares: readonly Uint8Array[];
  readonly proof: Uint8Array;
}

/** A validator with a share of the live key. */
export interface KeyHolder {
  /** Its Ed25519 key in hex. */
  readonly validator: string;
  /** x_i·U for each point, with one proof. C1: only for sums of points whose Ū was checked. */
  readonly shareOf: (points: readonly Uint8Array[]) => PointShares;
}

/** A free transaction that a validator owes. */
export interface DueTransaction {
  readonly nonce: number;
  /** The block that asked for it. */
  readonly height: number;
  /** Computes and signs it. Undefined: it cannot be made. */
  readonly make: (sign: (message: Uint8Array) => Uint8Array) => Uint8Array | undefined;
}

/** MK41: free transactions have nonces from here on, which no account reaches (L3). */
export const FREE_NONCE_MIN = 2 ** 52;

/** MK42: `share` and `reveal` of the hidden module. A remote signer loads no module, and signs no other free operation (RS1). */
export const DUTY_OPERATIONS: { readonly module: number; readonly operations: readonly number[] } = { module: 23, operations: [9, 10] };

/** Such a transaction passes the application's check only while it is free. */
export const claimsToBeFree = ({
  sender,
  nonce,
  sealed,
}: {
  readonly sender: string;
  readonly nonce: number;
  readonly sealed?: unknown;
}): boolean => nonce >= FREE_NONCE_MIN && sender !== "" && sealed === undefined;
