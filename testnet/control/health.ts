/** Which validators a testnet's address may send its requests to (TN16). */

import { quorumsOf } from "./quorum.ts";
import { type LiveStatus, notSigningOf } from "./status.ts";

export interface Health {
  /** Takes the result of a poll, and the weights by validator. */
  note(status: Pick<LiveStatus, "finalHeight" | "validators">, weights: readonly number[], nowMs: number): void;
  /** True for an honest validator that responds, keeps up with the chain, and has links with a quorum. */
  isHealthy(validator: number, isOpen: (from: number, to: number) => boolean): boolean;
}

/** A validator lags if it lacks a block that was final this long ago. */
const LAG_MS_MAX = 2_000;

export function createHealth(): Health {
  let rows: LiveStatus["validators"] = [];
  let weights: readonly number[] = [];
  let heights: readonly { readonly height: number; readonly atMs: number }[] = [];
  let heightMin = 0;
  return {
    note({ finalHeight, validators }, latestWeights, nowMs) {
      rows = validators;
      weights = latestWeights;
      heightMin = heights.findLast(({ atMs }) => nowMs - atMs >= LAG_MS_MAX)?.height ?? heightMin;
      heights = [...heights.filter(({ atMs }) => nowMs - atMs < LAG_MS_MAX), { height: finalHeight, atMs: nowMs }];
    },
    isHealthy(validator, isOpen) {
      const own = rows[validator];
      if (own?.state !== "up" || (own.finalHeight ?? -1) < heightMin) return false;
      return quorumsOf({ states: rows.map(({ state }) => state), weights, notSigning: notSigningOf(rows), isOpen }).linked.includes(
        validator,
      );
    },
  };
}
