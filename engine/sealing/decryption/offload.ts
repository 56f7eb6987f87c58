/** SP15: hands the combinations and seed checks of large blocks to the driver, which runs them on other threads. Only a right seed comes
 *  back. For anything else the job runs here after all, so disputes and blame do not depend on the driver, and a driver without capacity
 *  may simply find nothing. O5: a position has one task out at a time, and its other jobs wait for the result. */

import type { FoundSeed, SeedTask } from "../../../types/sealing/sealing.ts";
import { type BlockState, chooseShares, type Job, type PositionState, type Shared } from "./state.ts";
import { acceptCombination, settle } from "./work.ts";

/** Returns true if the job now waits for a result of the driver, and false if it has to run here. */
export function offloadJob(shared: Shared, job: Job): boolean {
  if (job.type !== "combine" && job.type !== "check") return false;
  const { state } = job;
  const position = job.type === "combine" ? job.position : (state.positions[job.claim.position] as PositionState);
  if (position.opening !== undefined || position.isLocal) return false;
  if (position.offloaded !== undefined) {
    position.offloaded.jobs.push(job);
    return true;
  }
  const source = sourceOf(shared, job);
  if (source === undefined) return false;
  position.offloaded = { source, jobs: [job] };
  const { label, sealed } = position.item;
  state.tasks.push({ position: position.position, publicKey: state.block.key.publicKey, label, sealed, source });
  return true;
}

/** A right seed is a fact about the block's position, so it does not matter which task it answers. */
export function takeFoundSeeds(shared: Shared, state: BlockState, found: readonly FoundSeed[]): void {
  for (const { position: index, seed } of found) {
    const position = state.positions[index];
    if (position?.offloaded === undefined) continue;
    const { source, jobs } = position.offloaded;
    position.offloaded = undefined;
    position.isLocal = true;
    if (seed !== undefined && position.opening === undefined) {
      if (source.type === "shares") acceptCombination(shared, state, position, { shares: source.shares, seed });
      else settle(shared, state, position, { type: "seed", seed });
    }
    // At an open position these jobs only compare claims with the decryption result.
    shared.jobs.push(...jobs);
  }
}

/** The back-off at the third fall-back, which comes four times `openMs` after the block is final. */
export const TAKE_BACK_FROM = 4;

/** Stops waiting for the driver. Its workers also check what peers send, so a flood could otherwise delay execution. */
export function takeBackTasks(shared: Shared, state: BlockState): void {
  const nothing = state.positions.map(({ position }) => ({ position, seed: undefined }));
  takeFoundSeeds(shared, state, nothing);
}

function sourceOf(shared: Shared, job: Extract<Job, { type: "combine" | "check" }>): SeedTask["source"] | undefined {
  if (job.type === "check") {
    const { opening } = job.claim;
    return opening.type === "seed" && !job.state.liars.has(job.from) ? opening : undefined;
  }
  const shares = chooseShares(shared, job.state, job.position);
  return shares && { type: "shares", shares };
}
