/** Decides which refusals count against the peer that sent a transaction, and whether its message is forwarded. Honest nodes differ in
 *  height, fees and encryption key for a while, so a peer is blamed only for what no honest node could have accepted. */

import { SEALED_REFUSALS } from "../../engine/mempool/refusals.ts";
import type { ParsedTransaction, Refusal } from "../../types/application.ts";
import { isBelowPrices } from "../../types/fees/refusals.ts";
import type { Height } from "../../types/ids.ts";
import { SEALED_EXPIRY_HEIGHTS_MAX } from "../../types/limits.ts";
import { FAULT_CODES } from "./refusals.ts";

export interface PeerContext {
  /** A fresh key may replace the live one, and honest peers may learn of it earlier or later than we do (E19). */
  readonly canKeyChange?: boolean;
  /** A plan for the fees waits or has just taken effect, and honest peers may execute it before or after us (FE15). */
  readonly canFeesChange?: boolean;
  readonly finalHeight: () => Height;
  /** The highest final height that a peer has reported; undefined before the first report. */
  readonly peerHeight: () => Height | undefined;
}

/** Returns undefined to accept a peer's transaction, "known" to skip it, or a refusal to drop it. */
export type PeerCheck = (transaction: ParsedTransaction) => Refusal | "known" | undefined;

/** The validation result for a peer's transactions together. `wrong`: one is the peer's fault, was not validated, or must not be forwarded.
 *  `useless`: all were rejected for local reasons. */
export type PeerValidationResult = "wrong" | "useful" | "useless";

export function together(left: PeerValidationResult, right: PeerValidationResult): PeerValidationResult {
  if (left === "wrong" || right === "wrong") return "wrong";
  return left === "useful" ? left : right;
}

/** The number of heights that may become final while a peer's status update is on its way. */
const HEIGHTS_APART_MAX = 64;

/** Whether any honest node would have rejected the transaction too, whatever its height. */
export function isPeersFault(refusal: Refusal | undefined, { expiryHeight }: ParsedTransaction, options: PeerContext): boolean {
  if (refusal === undefined || isBelowPrices(refusal)) return false;
  if (refusal.code === SEALED_REFUSALS.wrongSealingKey.code) return options.canKeyChange !== true;
  // Far behind our peers, we may not even know of such a plan.
  if (refusal.code === "feeTooLow")
    return options.canFeesChange !== true && (options.peerHeight() ?? 0) <= options.finalHeight() + HEIGHTS_APART_MAX;
  // A peer that was partitioned may hold recently expired transactions. An expiry that is too far ahead may only mean that we are
  // behind, so it is compared with our peers' heights too.
  if (refusal.code === "expired") return expiryHeight + SEALED_EXPIRY_HEIGHTS_MAX < options.finalHeight();
  if (refusal.code !== SEALED_REFUSALS.expiryTooFar.code) return FAULT_CODES.has(refusal.code);
  // The lowest final height at which an honest peer could have accepted this expiry, less a margin for stale status reports.
  const acceptingHeightMin = expiryHeight - SEALED_EXPIRY_HEIGHTS_MAX - HEIGHTS_APART_MAX;
  if (acceptingHeightMin <= options.finalHeight()) return false;
  const peerHeight = options.peerHeight();
  return peerHeight !== undefined && acceptingHeightMin > peerHeight;
}
