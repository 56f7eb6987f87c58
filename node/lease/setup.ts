/** Connects a node's parts to its remote signer, and says what the node reports to it (RS12, RS13). */

import { hasLinkedQuorum } from "../../engine/replica/epochs/linked_quorum.ts";
import { reportOf } from "../../engine/replica/lease/report.ts";
import { type VoteObstacle, VoteWatch } from "../../engine/replica/lease/vote_watch.ts";
import { type NodeReport, SIGNER_LEASE_MS } from "../../types/signer/messages.ts";
import type { InputQueue } from "../driver/input_queue.ts";
import type { LatestMessages } from "../driver/latest_messages.ts";
import type { SignatureWorkers } from "../ingress/signature_workers.ts";
import type { Machine } from "../machine/machine.ts";
import { reportLinks } from "../network/linked_validators.ts";
import type { RenewableNetwork } from "../network/renewable_network.ts";
import { currentValidators, indexOfLink, vouchedHeightOf, weightsOfLinks } from "../network/validator_links.ts";
import type { Logger } from "../operator/logger.ts";
import type { Shutdown } from "../shutdown.ts";
import type { NodeStateSync } from "../state_sync/state_sync.ts";

interface NodeParts {
  readonly machine: Machine;
  readonly inputs: InputQueue;
  readonly latest: LatestMessages;
  readonly shutdown: Shutdown;
  readonly log: Pick<Logger, "warn">;
}

interface NetworkParts {
  readonly network: RenewableNetwork;
  readonly workers: Pick<SignatureWorkers, "silentMs">;
  readonly stateSync: Pick<NodeStateSync, "progress">;
}

const OBSTACLE_MESSAGES: Readonly<Record<VoteObstacle, string>> = {
  noSteps: "a write to its data directory does not end; check the disk",
  stuckWorkers: "a signature worker gives no results; check its load and its memory",
  clockSetBack: "its clock was set back, so proposals seem to come from the future; check its time service",
  clockBehind: "others vote for blocks that are too far ahead of its clock; check its time service",
  noPeers: "it hears no other validator; check its network",
  missedProposals: "proposals arrive and get no vote; check its clock and its load",
  noVotes: "it has signed in no new view for a while; `sealstone why` says what the chain waits for",
};

export function connectRemoteSigner(base: NodeParts, parts: NetworkParts): void {
  const { machine, inputs, latest, shutdown } = base;
  const { network } = parts;
  const watch = new VoteWatch();
  let logged: VoteObstacle | undefined;
  machine.remoteSigner?.connect({
    onStep: (input, effects) => watch.noteStep(input, effects, performance.now()),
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
    report() {
      const obstacle = obstacleOf(watch, base, parts);
      if (obstacle !== undefined && obstacle !== logged)
        base.log.warn({ obstacle }, `this node cannot vote: ${OBSTACLE_MESSAGES[obstacle]}`);
      logged = obstacle;
      return nodeReportOf(machine, parts, obstacle);
    },
    boundary: (epoch) => machine.store.boundary(epoch),
  });
}

function obstacleOf(watch: VoteWatch, { machine, inputs }: NodeParts, { network, workers }: NetworkParts): VoteObstacle | undefined {
  const connection = machine.remoteSigner?.connection;
  const leaseMs = connection === undefined || connection.type === "unreachable" ? SIGNER_LEASE_MS : connection.status.leaseMs;
  const nowMs = performance.now();
  return watch.sample({
    nowMs,
    wallMs: Date.now(),
    leaseMs,
    workerSilentMs: workers.silentMs(),
    status: machine.replica.status,
    hasWaitingInputs: inputs.length > 0,
    weights: weightsOfLinks(machine),
    // SB3: on an idle chain, a link is quiet for up to half a second and a round trip.
    hearsValidator: nowMs - network.validatorSeenMs < Math.max(leaseMs, SIGNER_LEASE_MS),
  });
}

function nodeReportOf(machine: Machine, { network, stateSync }: NetworkParts, obstacle: VoteObstacle | undefined): NodeReport {
  const { validators, peers } = currentValidators(machine, network.peers);
  // A candidate has connections but no links, and must not lose the lease for that.
  // In a closed network, a standby has only its warm connections.
  const reached = [...peers.map(({ validator }) => validator), ...network.warm.map((link) => indexOfLink(machine.epochs, link))];
  const linked = new Set(reached.flatMap((validator) => validators[validator ?? -1]?.ed25519PublicKey ?? []));
  const hasQuorum = hasLinkedQuorum(validators, { ownKey: machine.identity.publicKeys.ed25519PublicKey, linked });
  const hasObstacle = obstacle !== undefined || stateSync.progress.phase === "loading";
  return reportOf({ status: machine.replica.status, vouchedHeight: vouchedHeightOf(validators, peers), hasQuorum, hasObstacle });
}
