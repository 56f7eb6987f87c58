/** Deduplicates running signature and seal checks: a transaction that arrives again during its check waits for the same result.
 *  Otherwise a slow validator would fall further behind, because peers and clients retry and each retry would be checked. The memory of
 *  waiting callers is bounded. This file checks nothing itself. */

import { assert } from "../../types/assert.ts";
import type { TransactionHash } from "../../types/ids.ts";

export interface RunningChecks<ValidationResult> {
  isRunning(hash: TransactionHash): boolean;
  /** Marks the check as running. The caller performs it and then calls `end`. */
  begin(hash: TransactionHash): void;
  /** Calls `done` once with the result. Returns false if too much is waiting. `bytes` is the memory that the caller holds meanwhile. */
  join(hash: TransactionHash, bytes: number, done: (result: ValidationResult) => void): boolean;
  end(hash: TransactionHash, result: ValidationResult): void;
}

/** The fixed cost of a waiting caller, in bytes. */
const WAITING_BYTES = 1_024;

export function createRunningChecks<ValidationResult>(bytesMax: number): RunningChecks<ValidationResult> {
  const running = new Map<TransactionHash, { readonly done: (result: ValidationResult) => void; readonly cost: number }[]>();
  let waitingBytes = 0;
  return {
    isRunning: (hash) => running.has(hash),
    begin(hash) {
      assert(!running.has(hash), "a transaction is checked once at a time");
      running.set(hash, []);
    },
    join(hash, bytes, done) {
      const waiting = running.get(hash);
      assert(waiting !== undefined, "only a running check can be waited for");
      const cost = WAITING_BYTES + bytes;
      if (waitingBytes + cost > bytesMax) return false;
      waitingBytes += cost;
      waiting.push({ done, cost });
      return true;
    },
    end(hash, result) {
      const waiting = running.get(hash);
      assert(waiting !== undefined, "what ends has begun");
      running.delete(hash);
      for (const { cost } of waiting) waitingBytes -= cost;
      for (const { done } of waiting) done(result);
    },
  };
}
