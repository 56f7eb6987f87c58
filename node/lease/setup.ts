/** Connects a node's parts to its remote signer, and says what the node reports to it (RS12). */

import { hasLinkedQuorum } from "../../engine/replica/epochs/linked_quorum.ts";
import type { NodeReport } from "../../types/signer/messages.ts";
import type { InputQueue } from "../driver/input_queue.ts";
import type { LatestMessages } from "../driver/latest_messages.ts";
import type { Machine } from "../machine/machine.ts";
import { reportLinks } from "../network/linked_validators.ts";
import type { RenewableNetwork } from "../network/renewable_network.ts";
import { currentValidators, vouchedHeightOf } from "../network/validator_links.ts";
import type { Shutdown } from "../shutdown.ts";
import type { NodeStateSync } from "../state_sync/state_sync.ts";

interface NodeParts {
  readonly machine: Machine;
  readonly inputs: InputQueue;
  readonly latest: LatestMessages;
  readonly shutdown: Shutdown;
}

interface NetworkParts {
  readonly network: RenewableNetwork;
  readonly stateSync: Pick<NodeStateSync, "progress">;
}

/** A node that lacks more final blocks than this would hold the lease for long without voting. */
const BEHIND_MAX = 256;

export function connectRemoteSigner(base: NodeParts, parts: NetworkParts): void {
  const { machine, inputs, latest, shutdown } = base;
  const { network } = parts;
  machine.remoteSigner?.connect({
    submit: inputs.submit,
    broadcast(message) {
      latest.note(message);
      network.broadcast(message);
    },
    changeRole() {
      // RS10: what was signed under another lease is sent again only if the new core asks for it.
      latest.clear();
      return new Promise((resolve) => {
        network.renew(resolve).then(() => reportLinks(base, network), shutdown.end);
      });
    },
    report: () => reportOf(machine, parts),
    boundary: (epoch) => machine.store.boundary(epoch),
  });
}

function reportOf(machine: Machine, { network, stateSync }: NetworkParts): NodeReport {
  const { epoch, finalHeight, hasDiverged } = machine.replica.status;
  const { validators, peers } = currentValidators(machine, network.peers);
  // A candidate has connections but no links, and must not lose the lease for that.
  const linked = new Set(peers.flatMap(({ validator }) => validators[validator ?? -1]?.ed25519PublicKey ?? []));
  const hasQuorum = hasLinkedQuorum(validators, { ownKey: machine.identity.publicKeys.ed25519PublicKey, linked });
  const isFarBehind = stateSync.progress.phase === "loading" || vouchedHeightOf(validators, peers) > finalHeight + BEHIND_MAX;
  return { epoch, finalHeight, hasQuorum, canWork: !hasDiverged && !isFarBehind };
}
