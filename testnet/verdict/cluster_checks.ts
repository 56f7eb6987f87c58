/** TV1 The checks that every run on real processes has, from what the validators' RPC shows. */

import { type Check, checkOf } from "../../chaos/verdict/verdict.ts";

export interface ClusterCounts {
  readonly validators: number;
  /** Of this run. */
  readonly finalBlocks: number;
  /** Those whose hash and state root all validators have shown. */
  readonly comparedBlocks: number;
  /** Processes that became ready. */
  readonly starts: number;
  /** Transactions of the load. Undefined without a load. */
  readonly submitted: number | undefined;
  /** TN3: missing transactions that a kill may explain. */
  readonly excused?: number;
  /** Why the final checks did not run, if they did not. */
  readonly unfinished: string | undefined;
}

/** Without violations. One validator has nobody to agree with. */
export function clusterChecksOf({
  validators,
  finalBlocks,
  comparedBlocks,
  starts,
  submitted,
  excused = 0,
  unfinished,
}: ClusterCounts): readonly Check[] {
  const compared = { count: comparedBlocks, unit: "blocks to compare", isRequired: true };
  const missing = excused === 0 ? undefined : `${excused} are missing, which a module may have sent only to the killed validator`;
  return [
    ...(validators === 1 ? [] : ["agreement", "stateRoots"].map((name) => checkOf({ name, ...compared }))),
    checkOf({
      name: "progress",
      count: finalBlocks,
      unit: "final blocks",
      incomplete: finalBlocks > 0 ? unfinished : undefined,
      isRequired: true,
    }),
    checkOf({ name: "noCrash", count: starts, unit: "started processes" }),
    ...(submitted === undefined
      ? []
      : [checkOf({ name: "everyTransactionAnswered", count: submitted, unit: "transactions", incomplete: unfinished ?? missing })]),
  ];
}
