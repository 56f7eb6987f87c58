/** CN1: whether a node is closed, and which validators it admits while the set changes. */

import { isConsortium } from "../../crypto/planned_consortium.ts";
import type { ClosedOptions } from "../../p2p/options.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { Member } from "../../types/members/members.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { NodeConfig } from "../config/config.ts";
import type { Machine } from "../machine/machine.ts";

type Choice = Pick<NodeConfig, "closed" | "open">;
type Chain = Pick<Genesis, "application" | "private">;

interface Known extends Pick<NodeConfig, "peers"> {
  readonly members: readonly Member[];
  readonly genesis: Genesis;
}

/** Raw bytes need no account and pay no fee, so any peer could read and fill that log. */
export const isPrivateChain = (chain: Chain): boolean => chain.private === true || chain.application === "null";

export const closedOf = ({ closed, open }: Choice, chain: Chain): NodeConfig["closed"] =>
  closed ?? (isPrivateChain(chain) && open !== true ? { ownNodes: [] } : undefined);

/** Undefined for a node that admits everybody. */
export function closedOptionsOf(
  config: Choice & Pick<NodeConfig, "peers">,
  { epochs, replica, identity, application }: Pick<Machine, "epochs" | "replica" | "identity" | "application">,
): ClosedOptions | undefined {
  const closed = closedOf(config, identity.genesis);
  if (closed === undefined || epochs === undefined) return closed;
  return {
    ...closed,
    ...(isConsortium(identity.genesis) && {
      isMember: (peer) =>
        isOfMember(peer, {
          members: application.query("candidates").all,
          genesis: identity.genesis,
          peers: config.peers,
        }),
    }),
    isValidatorKey(key) {
      const hasKey = ({ validators }: ValidatorSet): boolean => validators.some(({ ed25519PublicKey }) => ed25519PublicKey === key);
      const { sets } = epochs.links;
      if (sets.slice(1).some(hasKey)) return true;
      // E9: until a block of this epoch is final, a validator that has left may be alone with the proof of the last one's end.
      return sets.some(hasKey) && replica.status.executedHeight <= epochs.machine.state.startHeight;
    },
  };
}

/** OG9: whether the peer is the node of an organisation that the members have admitted, and that is no validator now. A founder's
 *  first address is in the configuration, and any other one on the chain. */
export function isOfMember(peer: { readonly id: string; readonly key: string | undefined }, { members, genesis, peers }: Known): boolean {
  const hasPeerId = (address: string): boolean => address.endsWith(`/p2p/${peer.id}`);
  const founder = peers.find(({ addresses }) => addresses.some(hasPeerId))?.validator;
  const founderId = founder === undefined ? undefined : genesis.validators[founder]?.ed25519PublicKey;
  return members.some(({ id, keys, address, isAdmitted }) => {
    const isFirstMachine = id === founderId && address === "" && keys.ed25519PublicKey === id;
    const isItsNode = keys.ed25519PublicKey === peer.key || hasPeerId(address) || isFirstMachine;
    return isItsNode && isAdmitted;
  });
}
