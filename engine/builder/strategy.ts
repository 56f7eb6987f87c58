/** A strategy decides how much to bid, a builder's only policy choice. It is pure and stateless. make_bid.ts decides the payment terms. A
 *  result above what the bond covers is a bug in the strategy, and halts the builder (T2). */

/** The current bid for this block. */
export interface PreviousBid {
  readonly value: bigint;
  /** What the builder expected to gain when it made it. */
  readonly gain: bigint;
  /** So many bids were made for this block so far, this one included. */
  readonly count: number;
}

export interface BidSituation {
  /** Fees of the unencrypted part and what the groups of the bundle pay, as simulated; in the smallest unit of the fee asset. */
  readonly gain: bigint;
  /** What the bond covers for this block. */
  readonly spendable: bigint;
  readonly previous: PreviousBid | undefined;
  /** Of the last LOSSES_WINDOW blocks that we bid for, those that somebody else built. */
  readonly losses: number;
}

export interface Strategy {
  readonly name: string;
  /** The amount to bid now, between 1 and `spendable`. Undefined makes no new bid and leaves the current one in force. */
  valueOf(situation: BidSituation): bigint | undefined;
}

export const LOSSES_WINDOW = 16;

/** `percent` of `gain`, capped at `spendable`; undefined if that is zero or not above the current bid. */
export function shareOf({ gain, spendable, previous }: BidSituation, percent: number): bigint | undefined {
  const share = (gain * BigInt(percent)) / 100n;
  const value = share < spendable ? share : spendable;
  return value >= 1n && value > (previous?.value ?? 0n) ? value : undefined;
}
