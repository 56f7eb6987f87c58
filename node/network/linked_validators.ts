/** Which validators this node has a working direct link with, for the replica (E2) and for operators. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import type { Network, PeerInfo } from "../../p2p/interface.ts";
import type { NodeIdentity } from "../config/identity.ts";
import type { NodeEpochs } from "../machine/epochs.ts";

interface Keyed {
  readonly identity: NodeIdentity;
  readonly epochs: NodeEpochs | undefined;
}

/** Their Ed25519 public keys, which stay the same when link numbers and validator indices change. */
export function linkedKeysOf({ identity, epochs }: Keyed, peers: readonly PeerInfo[]): readonly string[] {
  return peers.flatMap(({ validator, isLinked }) => {
    if (validator === undefined || !isLinked) return [];
    return (epochs === undefined ? identity.genesis.validators[validator]?.ed25519PublicKey : epochs.links.keyOf(validator)) ?? [];
  });
}

/** Gives the replica the whole list, so a link that ends without an event, as in a reopened network, is not counted. */
export function reportLinks(
  { machine, inputs }: { readonly machine: Keyed; readonly inputs: { submit(input: ReplicaInput): void } },
  network: Pick<Network, "peers">,
): void {
  if (machine.epochs !== undefined) inputs.submit({ type: "validatorLinks", keys: linkedKeysOf(machine, network.peers) });
}
