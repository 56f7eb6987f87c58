/** Connects a node's parts to its remote signer, and says what the node reports to it (RS12, RS13). */

import { FaultWatch, type NodeRole, type OwnFault } from "../../engine/replica/lease/fault_watch.ts";
import { reportOf } from "../../engine/replica/lease/report.ts";
import { type NodeReport, SIGNER_LEASE_MS } from "../../types/signer/messages.ts";
import type { InputQueue } from "../driver/input_queue.ts";
import type { LatestMessages } from "../driver/latest_messages.ts";
import type { SignatureWorkers } from "../ingress/signature_workers.ts";
import type { Machine } from "../machine/machine.ts";
import { reportLinks } from "../network/linked_validators.ts";
import type { RenewableNetwork } from "../network/renewable_network.ts";
import { currentValidators, indexOfLink, vouchedHeightOf } from "../network/validator_links.ts";
import type { Logger } from "../operator/logger.ts";
import type { Shutdown } from "../shutdown.ts";
import type { NodeStateSync } from "../state_sync/state_sync.ts";

interface NodeParts {
  readonly machine: Machine;
  readonly inputs: InputQueue;
  readonly latest: LatestMessages;
  readonly shutdown: Shutdown;
  readonly log: Pick<Logger, "warn">;
  readonly network: RenewableNetwork;
  readonly workers: Pick<SignatureWorkers, "silentMs">;
  readonly stateSync: Pick<NodeStateSync, "progress">;
}

const FAULT_MESSAGES: Readonly<Record<OwnFault, string>> = {
  noSteps: "a write to its data directory does not end; check the disk",
  stuckWorkers: "a signature worker gives no results; check its load and its memory",
  stuckLedger: "its ledger's thread gives no results; check its load and its queries",
  diverged: "its state differs from the chain's; `sealstone why` says what to do",
  noPeers: "it hears no other validator; check its network",
};

export function connectRemoteSigner(parts: NodeParts): void {
  const { machine, inputs, latest, network, shutdown, log } = parts;
  const watch = new FaultWatch();
  let logged: OwnFault | undefined;
  machine.remoteSigner?.connect({
    onStep: (input) => watch.noteStep(input, performance.now()),
    submit: inputs.submit,
    broadcast(message) {
      latest.note(message);
      network.broadcast(message);
    },
    changeRole() {
      // RS10: what was signed under another lease is sent again only if the new core asks for it.
      latest.clear();
      return new Promise((resolve) => {
        network.renew(resolve).then(() => reportLinks({ machine, inputs }, network), shutdown.end);
      });
    },
    report() {
      const { report, fault, role } = examine(watch, parts);
      // A standby has no connections after each start, and its /ready says so.
      const obstacle = role === "standby" && fault === "noPeers" ? undefined : fault;
      if (obstacle !== undefined && obstacle !== logged) log.warn({ obstacle }, `this node cannot vote: ${FAULT_MESSAGES[obstacle]}`);
      logged = obstacle;
      return report;
    },
    boundary: (epoch) => machine.store.boundary(epoch),
  });
}

function examine(
  watch: FaultWatch,
  { machine, inputs, network, workers, stateSync }: NodeParts,
): { readonly report: NodeReport; readonly fault: OwnFault | undefined; readonly role: NodeRole } {
  const connection = machine.remoteSigner?.connection;
  const { validators, peers } = currentValidators(machine, network.peers);
  // In a closed network, a standby has only its warm connections.
  const reached = [...peers.map(({ validator }) => validator), ...network.warm.map((link) => indexOfLink(machine.epochs, link))];
  const linked = new Set(reached.flatMap((validator) => validators[validator ?? -1]?.ed25519PublicKey ?? []));
  const known = { status: machine.replica.status, validators, ownKey: machine.identity.publicKeys.ed25519PublicKey, linked };
  const role = roleOf(machine);
  const fault = watch.sample({
    ...known,
    role,
    nowMs: performance.now(),
    leaseMs: connection === undefined || connection.type === "unreachable" ? SIGNER_LEASE_MS : connection.status.leaseMs,
    workerSilentMs: workers.silentMs(),
    hasWaitingInputs: inputs.length > 0,
    validatorSeenMs: network.validatorSeenMs,
  });
  const isLoadingSnapshot = stateSync.progress.phase === "loading";
  return { report: reportOf({ ...known, fault, isLoadingSnapshot, vouchedHeight: vouchedHeightOf(validators, peers) }), fault, role };
}

function roleOf({ remoteSigner }: Machine): NodeRole {
  if (remoteSigner === undefined) return "free";
  const { connection, isActive } = remoteSigner;
  if (connection.type === "unreachable") return "free";
  if (connection.type === "holder") return isActive ? "active" : "waiting";
  return connection.status.holder === undefined ? "free" : "standby";
}
