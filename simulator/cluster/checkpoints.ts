/** E25: creates checkpoints, as an operator would fetch them from a trusted node. */

import type { Fixture } from "../../chaos/workload/fixture.ts";
import type { Checkpoint } from "../../engine/replica/state_sync/interface.ts";
import { followStoredSets } from "../../engine/replica/state_sync/stored_sets.ts";
import type { Store } from "../../storage/interface.ts";
import { Height } from "../../types/ids.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

/** Returns undefined if the store has no final block at this height. */
export function checkpointAt(fixture: Fixture, store: Pick<Store, "boundary" | "finality">, height: Height): Checkpoint | undefined {
  const hash = store.finality(height)?.blockHash;
  const { validators, boundariesHash } = followStoredSets(fixture.validators, store)(height);
  return hash === undefined ? undefined : { height, hash, epoch: validators.set.epoch, boundariesHash };
}

/** The checkpoint for a starting node, in a scenario with `checkpointDepth`; undefined if the node is not that far behind. */
export function checkpointFor(fixture: Fixture, nodes: readonly SimulatedValidator[], index: number): Checkpoint | undefined {
  const { checkpointDepth } = fixture.scenario.protocol;
  if (checkpointDepth === undefined) return undefined;
  const stores = nodes.filter((node) => node.state === "up" && fixture.checked.honest.has(node.index)).map(({ disk }) => disk.store);
  const [trusted] = stores.sort((left, right) => right.finalHeight - left.finalHeight);
  // A quorum has executed the height that the final head names, so those blocks survive the loss of any one node.
  const height = (trusted?.blockAt(trusted.finalHeight)?.header.executedHeight ?? 0) - checkpointDepth;
  const isBehind = height > (nodes[index]?.disk.store.finalHeight ?? 0);
  return trusted !== undefined && isBehind ? checkpointAt(fixture, trusted, Height.of(height)) : undefined;
}
