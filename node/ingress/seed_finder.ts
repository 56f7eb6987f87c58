/** Performs the replica's `findSeeds` effect on the signature workers. A seed decrypts one sealed transaction, and is combined from the
 *  validators' decryption shares (SP15). Every effect gets exactly one `seedsFound`. If the workers are full or gone, it holds no seed, and
 *  the replica does the work itself.
 *  Execution waits for seeds, so they use the urgent queue. Their number there is bounded, since priority transactions share it (W7). */

import type { ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import type { CheckOutcome } from "./signature_ring.ts";
import type { SignatureWorkers } from "./signature_workers.ts";
import { URGENT } from "./source_windows.ts";

/** About 10 ms of work, by which a cancel can be delayed. */
export const URGENT_SEEDS_MAX = 64;

export type SeedFinder = (effect: Extract<ReplicaEffect, { readonly type: "findSeeds" }>) => void;

export function createSeedFinder(workers: Pick<SignatureWorkers, "verify">, submit: (input: ReplicaInput) => void): SeedFinder {
  let urgentCount = 0;
  return ({ blockHash, tasks }) => {
    const isUrgent = urgentCount + tasks.length <= URGENT_SEEDS_MAX;
    if (isUrgent) urgentCount += tasks.length;
    function respond(results: readonly CheckOutcome[]): void {
      if (isUrgent) urgentCount -= tasks.length;
      submit({ type: "seedsFound", blockHash, found: tasks.map(({ position }, index) => ({ position, seed: results[index]?.share })) });
    }
    if (!workers.verify(tasks, respond, isUrgent ? URGENT : undefined)) respond([]);
  };
}
