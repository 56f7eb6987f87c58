/** CN4: which of other full nodes' transactions a full node passes on to its closed validators. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { encodeMessage } from "../../types/message.ts";
import { createBudget } from "../rate_limiter.ts";

/** Until then a sender cannot replace a transaction through another full node. */
const NONCE_PAUSE_MS = 1_000;
/** More than the budget lets through within that pause. */
const NONCES_MAX = 4_096;

/** The function takes the valid transactions of one message, and returns the message to send or why there is none. */
export function createCarrier(options: {
  readonly bytesPerSecond: number;
  readonly nowMs: () => number;
  readonly nonceKeyOf: (transaction: Uint8Array) => string | undefined;
}): (transactions: readonly Uint8Array[]) => Uint8Array | "nothing new" | "over budget" {
  const { bytesPerSecond, nowMs, nonceKeyOf } = options;
  const budget = createBudget({ perSecond: bytesPerSecond, nowMs: nowMs() });
  const carriedAtMs = createBoundedMap<string, number>(NONCES_MAX);

  function takeNonce(transaction: Uint8Array, atMs: number): boolean {
    const key = nonceKeyOf(transaction);
    if (key === undefined) return true;
    const lastMs = carriedAtMs.peek(key);
    if (lastMs !== undefined && atMs - lastMs < NONCE_PAUSE_MS) return false;
    carriedAtMs.set(key, atMs);
    return true;
  }

  return (all) => {
    const atMs = nowMs();
    if (budget.waitMs(atMs) > 0) return "over budget";
    const transactions = all.filter((transaction) => takeNonce(transaction, atMs));
    if (transactions.length === 0) return "nothing new";
    const body = encodeMessage({ type: "transactions", transactions });
    budget.spend(body.length, atMs);
    return body;
  };
}
