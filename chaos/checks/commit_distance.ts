/** FF14: the distance between CCs is bounded, whatever Byzantine validators do. On a healthy network, the executed height that an honest
 *  validator's final headers name reaches at most two further multiples of 16 between two of its CCs. One may be missed, since an FC
 *  waits only Δ for a CC. */

import type { CheckedCluster, Checker } from "./checker.ts";
import { reporterOf } from "./violations.ts";

/** FF1: copied from the specification. */
const ORDINARY_APART = 16;
const MISSED_MAX = 1;

const reportViolation = reporterOf("progress", "liveness");

/** For a run without faults whose chain has ordinary runs from genesis. */
export function createCommitDistanceChecker({ honest }: Pick<CheckedCluster, "honest">): Checker {
  const states = new Map([...honest].map((validator) => [validator, { interval: 0, missed: 0, committedHeight: 0 }]));
  return {
    invariant: "progress",
    interests: ["finalized", "stopped"],
    observe(event) {
      // A script has crashed it. It will catch up, which stores one certificate for a whole page of blocks.
      if (event.type === "stopped") states.delete(event.validator);
      const state = event.type === "finalized" ? states.get(event.validator) : undefined;
      if (event.type !== "finalized" || state === undefined) return undefined;
      for (const { header, certificate } of event.blocks) {
        const interval = Math.floor(header.executedHeight / ORDINARY_APART);
        if (interval > state.interval) state.missed++;
        state.interval = interval;
        if (certificate.ballot.kind === "commit") Object.assign(state, { missed: 0, committedHeight: header.height });
        if (state.missed <= MISSED_MAX) continue;
        const detail = `Validator ${event.validator} has no CC from height ${state.committedHeight + 1} to ${header.height}, although the network is healthy.`;
        return reportViolation(event.atUs, [event.validator], detail);
      }
      return undefined;
    },
  };
}
