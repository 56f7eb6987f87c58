/** CN1: which validators a closed node admits while the set changes. */

import type { ClosedOptions } from "../../p2p/options.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { NodeConfig } from "../config/config.ts";
import type { Machine } from "../machine/machine.ts";

/** Undefined for a node that admits everybody. */
export function closedOptionsOf(
  { closed }: Pick<NodeConfig, "closed">,
  { epochs, replica }: Pick<Machine, "epochs" | "replica">,
): ClosedOptions | undefined {
  if (closed === undefined || epochs === undefined) return closed;
  return {
    ...closed,
    isValidatorKey(key) {
      const hasKey = ({ validators }: ValidatorSet): boolean => validators.some(({ ed25519PublicKey }) => ed25519PublicKey === key);
      const { sets } = epochs.links;
      if (sets.slice(1).some(hasKey)) return true;
      // E9: until a block of this epoch is final, a validator that has left may be alone with the proof of the last one's end.
      return sets.some(hasKey) && replica.status.executedHeight <= epochs.machine.state.startHeight;
    },
  };
}
