/** Branded identifiers. Numbers are safe integers; byte strings travel as Uint8Array and are keyed in maps by hex. */

import { assert } from "./assert.ts";
import type { Brand } from "./brand.ts";

export type Epoch = Brand<number, "Epoch">;
export type View = Brand<number, "View">;
export type Height = Brand<number, "Height">;
export type ValidatorIndex = Brand<number, "ValidatorIndex">;
/** Milliseconds since the Unix epoch, as agreed on in blocks or read from a clock by a driver. */
export type TimestampMs = Brand<number, "TimestampMs">;
/** Milliseconds on a monotonic clock with an arbitrary origin. It measures durations, and is never sent, stored or used as a date. */
export type MonotonicMs = Brand<number, "MonotonicMs">;

/** 32 bytes each, as lower-case hex (64 characters): usable as map keys, compared with ===. */
export type BlockHash = Brand<string, "BlockHash">;
export type TransactionHash = Brand<string, "TransactionHash">;
/** D5: names a batch by its contents. */
export type BatchId = Brand<string, "BatchId">;
export type ChainId = Brand<string, "ChainId">;
export type StateRoot = Brand<string, "StateRoot">;
export type ValidatorSetHash = Brand<string, "ValidatorSetHash">;
/** An account is named by its Ed25519 public key. */
export type AccountId = Brand<string, "AccountId">;
/** Names a builder's bid. */
export type BidHash = Brand<string, "BidHash">;
/** The hash of a group of transactions, over all their payloads. */
export type GroupHash = Brand<string, "GroupHash">;
/** Names a searcher's bundle. */
export type BundleId = Brand<string, "BundleId">;
/** The root over a block's inclusion lists. */
export type ListsRoot = Brand<string, "ListsRoot">;
/** Identifies a validator's store. All zero means any store (E24). */
export type StoreId = Brand<string, "StoreId">;
/** Root over the transaction hashes of a block. */
export type BodyRoot = Brand<string, "BodyRoot">;

/** Asserts that the number is a safe integer from 0. */
type Make<T> = (value: number) => T;

interface Steps<T> {
  readonly of: Make<T>;
  readonly ZERO: T;
  readonly next: (from: T) => T;
  readonly previous: (from: T) => T;
  readonly plus: (from: T, count: number) => T;
}

function integer<T extends number>(name: string): Make<T> {
  return (value) => {
    assert(Number.isSafeInteger(value) && value >= 0, `${name} is a safe integer >= 0`);
    return value as T;
  };
}

export const Epoch: Pick<Steps<Epoch>, "of" | "ZERO" | "next"> = {
  of: integer<Epoch>("epoch"),
  ZERO: 0 as Epoch,
  next: (epoch) => Epoch.of(epoch + 1),
};
export const View: Steps<View> = {
  of: integer<View>("view"),
  ZERO: 0 as View,
  next: (view) => View.of(view + 1),
  previous: (view) => View.of(view - 1),
  plus: (view, count) => View.of(view + count),
};
/** Makes block heights from numbers, and counts with them. */
export const Height: Steps<Height> = {
  of: integer<Height>("height"),
  ZERO: 0 as Height,
  next: (height) => Height.of(height + 1),
  previous: (height) => Height.of(height - 1),
  plus: (height, count) => Height.of(height + count),
};
export const ValidatorIndex: { readonly of: Make<ValidatorIndex> } = { of: integer<ValidatorIndex>("validator index") };
export const TimestampMs: Pick<Steps<TimestampMs>, "of" | "plus"> = {
  of: integer<TimestampMs>("timestamp"),
  plus: (time, ms) => TimestampMs.of(time + ms),
};

export const MonotonicMs: { readonly of: Make<MonotonicMs> } = { of: integer<MonotonicMs>("monotonic time") };

/** The time of a step on both of the node's clocks. The wall clock may jump in either direction, so it is used only for block timestamps
 *  (R14). */
export interface Moment {
  readonly nowMs: MonotonicMs;
  readonly wallMs: TimestampMs;
}

/** The all-zero 32 bytes: "no hash" in records, "no block" in timeouts. */
export const ZERO_HASH = "0".repeat(64) as BlockHash;

const HEX_32 = /^[0-9a-f]{64}$/;

/** Parses 64 lower-case hex characters; anything else is undefined. */
export function parseHash<T extends string>(text: string): T | undefined {
  return HEX_32.test(text) ? (text as T) : undefined;
}
