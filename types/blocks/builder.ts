/** Builder types shared by ordering and execution: who may build at a height, and what a built block owes. The rules are the ledger's
 *  (L17 to L20). */

import type { AccountId, Height } from "../ids.ts";

/** Where searchers reach a builder: TCP over IPv4. */
export interface BuilderEndpoint {
  /** Dotted decimal. */
  readonly address: string;
  /** 1 to 65,535. */
  readonly port: number;
}

/** A snapshot of a registered builder's record. It is not updated by later blocks. */
export interface Builder {
  /** The most that its bids may promise together, in the smallest unit of the fee asset. */
  readonly bond: bigint;
  /** Takes the fees of the open lane of its blocks. */
  readonly feeRecipient: AccountId;
  /** Undefined if the builder has published none. */
  readonly endpoint: BuilderEndpoint | undefined;
  /** The height at which the builder unbonded; undefined if it has not. */
  readonly unbondingHeight?: Height | undefined;
  /** The builder is suspended up to this height (L20). Undefined if it never was. */
  readonly boxedUntil?: Height | undefined;
  /** May the builder build a block of this height, as far as this state knows? */
  readonly isActiveAt: (height: Height) => boolean;
}

/** A builder as plain data. */
export type BuilderRecord = Omit<Builder, "isActiveAt">;

export function recordOfBuilder(builder: Builder | undefined): BuilderRecord | undefined {
  if (builder === undefined) return undefined;
  const { bond, feeRecipient, endpoint, unbondingHeight, boxedUntil } = builder;
  return { bond, feeRecipient, endpoint, unbondingHeight, boxedUntil };
}

/** L18: a builder whose bond is below `bondMin` may not build. */
export function builderOfRecord(record: BuilderRecord, bondMin: bigint): Builder {
  const { bond, boxedUntil = 0, unbondingHeight = 0 } = record;
  return {
    ...record,
    isActiveAt: (height) => bond >= bondMin && height > boxedUntil && (unbondingHeight === 0 || height <= unbondingHeight + 1),
  };
}

/** A payment out of a block's revenue: `amount` if bundle and unencrypted part credit the builder's fee recipient with `gain`, and
 *  correspondingly less if they credit less. */
export interface BuilderShare {
  readonly amount: bigint;
  /** At least `amount`. */
  readonly gain: bigint;
}

/** What a block that a builder built owes. Voters have checked it: the builder was active and its bond covers the value. */
export interface BuiltBlock {
  readonly builder: AccountId;
  /** Moves from the builder's bond to the proposer, in the smallest unit of the fee asset. */
  readonly value: bigint;
  /** The additional payment, made after the unencrypted part has run. Omitted if there is none, as under rules 1. */
  readonly share?: BuilderShare | undefined;
  /** Account of the validator that proposed the block: its Ed25519 public key. */
  readonly proposer: AccountId;
  /** The builder's bundle was FAILED when it was opened. */
  readonly failed: boolean;
}
