/** CL41: a checkpoint that follows from the one a client has. A program that stores it needs no trusted node at its next start. */

import type { NodeLightClient } from "./light_client.ts";
import type { Checkpoint } from "./validator_sets.ts";

/** The validator set that has certified the node's newest block, with that block's time. */
export async function proveCheckpoint(light: NodeLightClient) {
  const head = await light.head();
  if (!head.ok) return head;
  const { epoch, timeMs } = head.header;
  const set = await light.validatorsAt(epoch);
  if (!set.ok) return set;
  const value: Checkpoint = { epoch, validatorSetHash: set.trust.validators.hash, timeMs };
  return { ok: true, value } as const;
}
