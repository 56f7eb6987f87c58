/** R5, reason 7. A node that has just got a remote signer's lease (RS10) has measured no leader, and its waits begin anew. If the
 *  leader is down and the TC needs this validator, the chain would wait 8 × the least Δ in a view that the others have given up. */

import { timeoutPayload } from "../types/votes/vote.ts";
import { canSign, type Machine, weightOf } from "./machine.ts";

/** More than a third of the weight includes an honest validator. Only timeouts that came over their signer's own link count, since
 *  their signatures are not verified yet. */
export function hasTakenOverLostView(machine: Machine): boolean {
  const { epoch, view, votes, options } = machine;
  if (!machine.isTakingOver || !canSign(machine) || machine.tree.ofView(view).length > 0) return false;
  const timedOut = votes
    .slotsFor(timeoutPayload(epoch, view))
    .flatMap(({ vote, from }) => (from.type === "validator" && from.validator === vote.validator ? vote.validator : []));
  return 3 * weightOf(machine, timedOut) > options.validators.totalWeight;
}
