/** The replicas of dishonest claimants and challengers, for `nextMoves` and `nextClaim`. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { CALL_PROOF_BYTES } from "../crypto/calls_root.ts";
import { NODE_TAGS } from "../crypto/tree.ts";
import type { Roots } from "../replica/moves.ts";

const overriding = (replica: Roots, rootAt: Roots["rootAt"], proveStep: Roots["proveStep"]): Roots => ({
  get first() {
    return replica.first;
  },
  get last() {
    return replica.last;
  },
  rootAt,
  proveStep,
});

/** The step that begins at `wrongStep` leads to a false root, and so do all later ones. A bisection ends at that step. */
export const falseRoots = (replica: Roots, wrongStep: number): Roots =>
  overriding(
    replica,
    (steps) => (steps > wrongStep ? toHex(sha256(asciiBytes(`${wrongStep} ${replica.rootAt(steps)}`))) : replica.rootAt(steps)),
    (steps) => replica.proveStep(steps),
  );

/** From `lastStep` on no entry changes anything. Its proof of a signed call has a witness that hides the whole tree, and so the nonce. */
export const frozenRoots = (replica: Roots, lastStep: number): Roots =>
  overriding(
    replica,
    (steps) => replica.rootAt(Math.min(steps, lastStep)),
    (steps) => {
      const { batch, proof } = replica.proveStep(steps);
      const witness = concatBytes([Uint8Array.of(NODE_TAGS.pruned), fromHex(replica.rootAt(steps))]);
      return { batch, proof: concatBytes([proof.subarray(0, CALL_PROOF_BYTES), witness]) };
    },
  );
