/** FF14: the distance between CCs is bounded, whatever Byzantine validators do. On a healthy network, the executed height that an honest
 *  validator's final headers name reaches at most two further multiples of 16 between two of its CCs. One may be missed, since an FC
 *  waits only Δ for a CC. */

import type { CheckedCluster, Checker } from "./checker.ts";
import { accuserOf } from "./violations.ts";

/** FF1: copied from the specification. */
const ORDINARY_APART = 16;
const MISSED_MAX = 1;

const accuse = accuserOf("progress", "liveness");

/** For a run without faults whose chain has ordinary runs from genesis. */
export function createCommitDistanceChecker({ honest }: Pick<CheckedCluster, "honest">): Checker {
  const states = new Map([...honest].map((validator) => [validator, { interval: 0, missed: 0, committedHeight: 0 }]));
  return {
    invariant: "progress",
    interests: ["finalized", "stopped"],
    observe(fact) {
      // A script has crashed it. It will catch up, which stores one certificate for a whole page of blocks.
      if (fact.type === "stopped") states.delete(fact.validator);
      const state = fact.type === "finalized" ? states.get(fact.validator) : undefined;
      if (fact.type !== "finalized" || state === undefined) return undefined;
      for (const { header, certificate } of fact.blocks) {
        const interval = Math.floor(header.executedHeight / ORDINARY_APART);
        if (interval > state.interval) state.missed++;
        state.interval = interval;
        if (certificate.ballot.kind === "commit") Object.assign(state, { missed: 0, committedHeight: header.height });
        if (state.missed <= MISSED_MAX) continue;
        const detail = `Validator ${fact.validator} has no CC from height ${state.committedHeight + 1} to ${header.height}, although the network is healthy.`;
        return accuse(fact.atUs, [fact.validator], detail);
      }
      return undefined;
    },
  };
}
