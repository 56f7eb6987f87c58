/** The messages of a precheck: the ledger's check of a transaction before it is pooled. With them the pools never read state (M10, M11). */

import type { Height } from "../ids.ts";
import type { Refusal } from "./checks.ts";
import type { Packed } from "./packed.ts";

/** A whole amount of the fee asset: a number where that is exact, and otherwise a bigint. The two compare exactly. */
export type Amount = number | bigint;

export function amountOf(value: bigint): Amount {
  const rounded = Number(value);
  return rounded <= Number.MAX_SAFE_INTEGER ? rounded : value;
}

export function sumOf(left: Amount, right: Amount): Amount {
  if (typeof left === "number" && typeof right === "number" && left + right <= Number.MAX_SAFE_INTEGER) return left + right;
  return BigInt(left) + BigInt(right);
}

/** A sender's window has one bit for each of its 256 nonces (L3). */
export const NONCE_WORDS = 8;

/** What `check` reads of a sender. */
export interface SenderState {
  /** What it can pay as fees. */
  readonly funds: Amount;
  readonly nonceBase: number;
  /** Bit n mod 256 is set if nonce n of the window is used. Valid until the next query. */
  readonly usedNonces: Int32Array;
}

/** For each sender in turn: why it can send nothing, or its funds, nonce base and NONCE_WORDS words. Flat lists cross threads quickly. */
export type SenderStates = readonly (Amount | Refusal)[];

export interface PrecheckRequest {
  readonly type: "precheck";
  readonly transactions: Packed;
  readonly senders: readonly string[];
  /** For which transactions the modules are asked about priority (MK20). "unverified" stops after the first for which a hook has verified a
   *  signature, which bounds the work that a forger can cause (W7). */
  readonly claims: "none" | "all" | "unverified";
}

/** The offsets of one transaction's values. `atFloors` is −1 with fixed fees. */
export const PRECHECK = { fee: 0, offered: 1, atFloors: 2, spending: 3, hidesSpending: 4, length: 5 } as const;

/** The refusals of `check` by offer rule, with nothing promised. */
export interface PrecheckRefusals {
  readonly present: Refusal;
  readonly ordered: Refusal | undefined;
}

export interface PrecheckReply {
  readonly type: "prechecks";
  readonly height: Height;
  readonly values: readonly Amount[];
  readonly refusals: readonly (readonly [position: number, PrecheckRefusals])[];
  /** Position, group, key and rank of each claim. */
  readonly claims: readonly (string | number)[];
  /** The modules were asked about the first `askedCount` transactions. For the last one, hooks verified `hookSignatureCount` signatures. */
  readonly askedCount: number;
  readonly hookSignatureCount: number;
  readonly senders: SenderStates;
}
