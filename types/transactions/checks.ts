/** What is checked before a transaction is admitted, and the result. These types are part of the `Application` port. */

/** An Ed25519 check that must pass before a transaction is admitted; done on worker threads. */
export interface SignatureCheck {
  readonly publicKey: Uint8Array;
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
}

/** A refusal that a user sees: a stable code, whether the same bytes may succeed later, and what to do. */
export interface Refusal {
  readonly code: string;
  readonly canRetry: boolean;
  readonly advice: string;
  /** With `canRetry`, if known: the time before which a retry is useless. */
  readonly retryAfterMs?: number | undefined;
  /** With `feeTooLow`, if the offer may be enough at another height: what it fails to cover. Never sent to clients. */
  readonly uncovered?: "prices" | "gas";
}

export type CheckResult = { readonly ok: true } | { readonly ok: false; readonly refusal: Refusal };

/** In the smallest unit of the fee asset. */
export interface TransactionFees {
  /** What is taken when it is ordered. */
  readonly fee: bigint;
  /** The most that its sender would pay; may be below the fee. */
  readonly offered: bigint;
  /** FE3: set where prices move. `fee` is then the most that may be taken, and this is the cost at the floors, by which offers rank. */
  readonly atFloors?: bigint;
}
