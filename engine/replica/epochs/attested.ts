/** SP11: what the replica took on attestations ends with their epoch. Otherwise retired validators could plant a forgery in a node that
 *  is behind, which would vote for it in a later epoch. */

import type { Epoch } from "../../../types/ids.ts";
import type { CheckingContext } from "../../mempool/shared_checks.ts";
import { abandonBodies } from "../blocks/body_flow.ts";
import type { Context } from "../context.ts";
import { indexOfLink } from "./index_mapping.ts";

export function checkingContextOf(context: Context): CheckingContext {
  const { epochContext, consensus, epochs } = context;
  return {
    set: epochContext.validators.set,
    self: epochContext.self,
    view: consensus.view,
    deltaMs: consensus.deltaMs,
    indexOf(sender) {
      if (sender.type !== "validator") return undefined;
      return epochs === undefined ? sender.validator : indexOfLink(context, sender.validator);
    },
  };
}

/** Call it before taking attested transactions. False if their epoch has ended while they waited in the driver's queue. */
export function noteAttested({ epochs, epochContext }: Context, attestedIn: Epoch): boolean {
  if (attestedIn !== epochContext.domain.epoch) return false;
  if (epochs !== undefined) epochs.hasAttested = true;
  return true;
}

/** At the end of an epoch. Attested transactions lie only in other validators' batches, in bodies and in our draft. The authors still hold
 *  them, and send them again. */
export function forgetAttested(context: Context): void {
  const { epochs, blocks, batches } = context;
  if (epochs?.hasAttested !== true) return;
  epochs.hasAttested = false;
  blocks.transactionCache.dropDraft();
  abandonBodies(
    context,
    blocks.bodies.blockHashes().filter((blockHash) => !blocks.retained.includes(blockHash)),
  );
  batches.evictPeers();
}
