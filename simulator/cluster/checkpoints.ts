/** E25: checkpoints as an operator gets them from a node that he trusts. */

import { nextSetOf } from "../../crypto/boundary.ts";
import type { Checkpoint } from "../../replica/joining/interface.ts";
import type { Store } from "../../storage/interface.ts";
import { assert } from "../../types/assert.ts";
import { Height } from "../../types/ids.ts";
import type { ValidatorSetContext } from "../../types/validator_set.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";
import type { World } from "./world.ts";

/** The set that certifies the block after this height, by the boundary proofs in a store. */
export function storedValidators(world: World, store: Pick<Store, "boundary">, height: Height): ValidatorSetContext {
  let { validators } = world;
  for (let proof = store.boundary(validators.set.epoch); proof !== undefined && proof.closing.height <= height; ) {
    const next = nextSetOf(proof);
    assert(next !== undefined, "the parts of a stored proof belong together");
    validators = next;
    proof = store.boundary(validators.set.epoch);
  }
  return validators;
}

/** Undefined: the store has no final block of this height. */
export function checkpointAt(world: World, store: Pick<Store, "boundary" | "finality">, height: Height): Checkpoint | undefined {
  const hash = store.finality(height)?.blockHash;
  const { set, hash: validatorSetHash } = storedValidators(world, store, height);
  return hash === undefined ? undefined : { height, hash, epoch: set.epoch, validatorSetHash };
}

/** For a node that starts, in a scenario with `checkpointDepth`. Undefined: it is not that far behind. */
export function checkpointFor(world: World, nodes: readonly SimulatedValidator[], index: number): Checkpoint | undefined {
  const { checkpointDepth } = world.scenario.protocol;
  if (checkpointDepth === undefined) return undefined;
  const stores = nodes.filter((node) => node.state === "up" && world.checked.honest.has(node.index)).map(({ disk }) => disk.store);
  const [trusted] = stores.sort((left, right) => right.finalHeight - left.finalHeight);
  // A quorum has executed what the final head names, so those blocks outlast any one node.
  const height = (trusted?.blockAt(trusted.finalHeight)?.header.executedHeight ?? 0) - checkpointDepth;
  const isBehind = height > (nodes[index]?.disk.store.finalHeight ?? 0);
  return trusted !== undefined && isBehind ? checkpointAt(world, trusted, Height.of(height)) : undefined;
}
