/** E2: a node proves readiness only while it has direct links with a quorum of the next set. Without them it could not finish the startup double-sign check
 *  (R16), and would be a validator that never votes. The condition is local: no replicated state depends on it. */

import { isQuorum, type Validator } from "../../../types/votes/validator_set.ts";

/** `linked`: Ed25519 public keys of the validators with a working link. The node's own key counts as linked. */
export function hasLinkedQuorum(
  validators: readonly Pick<Validator, "ed25519PublicKey" | "weight">[],
  { ownKey, linked }: { readonly ownKey: string; readonly linked: ReadonlySet<string> },
): boolean {
  const weightOf = (some: typeof validators): number => some.reduce((sum, { weight }) => sum + weight, 0);
  const reached = validators.filter(({ ed25519PublicKey: key }) => key === ownKey || linked.has(key));
  return isQuorum(weightOf(reached), weightOf(validators));
}
