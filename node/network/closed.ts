/** CN1: whether a node is closed, and which validators it admits while the set changes. */

import type { ClosedOptions } from "../../p2p/options.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { NodeConfig } from "../config/config.ts";
import type { Machine } from "../machine/machine.ts";

type Choice = Pick<NodeConfig, "closed" | "open">;
type Chain = Pick<Genesis, "application" | "private">;

/** Raw bytes need no account and pay no fee, so any peer could read and fill that log. */
export const isPrivateChain = (chain: Chain): boolean => chain.private === true || chain.application === "null";

export const closedOf = ({ closed, open }: Choice, chain: Chain): NodeConfig["closed"] =>
  closed ?? (isPrivateChain(chain) && open !== true ? { ownNodes: [] } : undefined);

/** Undefined for a node that admits everybody. */
export function closedOptionsOf(
  config: Choice,
  { epochs, replica, identity }: Pick<Machine, "epochs" | "replica" | "identity">,
): ClosedOptions | undefined {
  const closed = closedOf(config, identity.genesis);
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
