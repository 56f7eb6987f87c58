/** Follows the boundary proofs in the node's own store (E25). They were verified before they were stored, so no signature is checked
 *  here. */

import { extendBoundariesHash, NO_BOUNDARIES, nextSetOf } from "../../../crypto/boundary.ts";
import { assert } from "../../../types/assert.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import type { Epoch, Height } from "../../../types/ids.ts";
import type { ValidatorSetContext } from "../../../types/votes/validator_set.ts";
import type { ReachedSet } from "./interface.ts";

/** The result gives the set that certifies the block after a height. Heights must not fall from one call to the next: each proof is read once. */
export function followStoredSets(
  genesis: ValidatorSetContext,
  store: { boundary(epoch: Epoch): BoundaryProof | undefined },
): (height: Height) => ReachedSet {
  let reached: ReachedSet = { validators: genesis, boundariesHash: NO_BOUNDARIES };
  return (height) => {
    for (;;) {
      const proof = store.boundary(reached.validators.set.epoch);
      if (proof === undefined || proof.closing.height > height) return reached;
      const validators = nextSetOf(proof);
      assert(validators !== undefined, "the parts of a stored proof belong together");
      reached = { validators, boundariesHash: extendBoundariesHash(reached.boundariesHash, proof) };
    }
  };
}
