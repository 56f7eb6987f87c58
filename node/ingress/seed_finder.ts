/** SP15: performs the replica's `findSeeds` effect on the signature workers. Every effect gets exactly one `seedsFound`. If the workers are
 *  full or gone, it holds no seed, and the replica does the work itself. */

import type { ReplicaEffect, ReplicaInput } from "../../engine/replica/interface.ts";
import type { CheckOutcome } from "./signature_ring.ts";
import type { SignatureWorkers } from "./signature_workers.ts";

export type SeedFinder = (effect: Extract<ReplicaEffect, { readonly type: "findSeeds" }>) => void;

export function createSeedFinder(workers: Pick<SignatureWorkers, "verify">, submit: (input: ReplicaInput) => void): SeedFinder {
  return ({ blockHash, tasks }) => {
    const respond = (results: readonly CheckOutcome[]): void =>
      submit({ type: "seedsFound", blockHash, found: tasks.map(({ position }, index) => ({ position, seed: results[index]?.share })) });
    if (!workers.verify(tasks, respond)) respond([]);
  };
}
