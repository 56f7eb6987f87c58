/** RS13 on the node: the faults that it can be certain of. It never infers one from missing votes, which may have any cause. It runs
 *  outside the driver's loop, which may be what hangs. Pure: the caller passes the time. */

import { SIGNER_LEASE_MS } from "../../../types/signer/messages.ts";
import type { Validator } from "../../../types/votes/validator_set.ts";
import { hasLinkedQuorum } from "../epochs/linked_quorum.ts";
import type { ReplicaInput, ReplicaStatus } from "../interface.ts";

/** A new holder's time for its first link. Peers take over 10 s to drop a node that the signer has shut out (SB4). */
const FIRST_LINK_MS = 20_000;
/** A full block can take seconds on both nodes, so only a much longer silence of the ledger's thread is a fault. */
const LEDGER_SILENCE_MS = 10_000;

export type OwnFault = "noPeers" | "noSteps" | "stuckWorkers" | "stuckLedger" | "diverged";

/** free: no node is known to hold the lease. standby: another node holds it. waiting: this node holds it, and its network is still that
 *  of a full node. active: its network is the validator's. */
export type NodeRole = "free" | "standby" | "waiting" | "active";

export interface FaultSample {
  readonly nowMs: number;
  readonly leaseMs: number;
  readonly role: NodeRole;
  readonly status: Pick<ReplicaStatus, "hasDiverged" | "isAwaitingLedger">;
  readonly hasWaitingInputs: boolean;
  /** How long a signature worker has had checks and given no result. */
  readonly workerSilentMs: number;
  readonly validators: readonly Pick<Validator, "ed25519PublicKey" | "weight">[];
  readonly ownKey: string;
  /** The keys of the validators that this node has a connection with, warm ones included (SB1). */
  readonly linked: ReadonlySet<string>;
  /** When bytes last arrived on a link with another validator. */
  readonly validatorSeenMs: number;
}

export class FaultWatch {
  #steppedMs = 0;
  /** Inputs waited at the last sample, and no step has followed. */
  #hadWaitingInputs = false;
  /** The first sample since the ledger's last reply at which it owed another. */
  #ledgerAskedMs: number | undefined;
  #role: NodeRole = "free";
  #roleSinceMs = 0;
  /** The highest `validatorSeenMs`, which forgets a link that has closed. */
  #heardMs = Number.NEGATIVE_INFINITY;

  noteStep(input: ReplicaInput, nowMs: number): void {
    this.#steppedMs = nowMs;
    this.#hadWaitingInputs = false;
    if (input.type === "ledger") this.#ledgerAskedMs = undefined;
  }

  /** Call it for each report. */
  sample(sample: FaultSample): OwnFault | undefined {
    const { nowMs, leaseMs, status, hasWaitingInputs } = sample;
    const isStuck = this.#hadWaitingInputs && hasWaitingInputs && nowMs - this.#steppedMs >= leaseMs;
    this.#hadWaitingInputs = hasWaitingInputs;
    this.#ledgerAskedMs = status.isAwaitingLedger === true ? (this.#ledgerAskedMs ?? nowMs) : undefined;
    if (this.#isCutOff(sample)) return "noPeers";
    if (isStuck) return "noSteps";
    if (sample.workerSilentMs >= leaseMs) return "stuckWorkers";
    if (nowMs - (this.#ledgerAskedMs ?? nowMs) >= Math.max(LEDGER_SILENCE_MS, leaseMs)) return "stuckLedger";
    return status.hasDiverged ? "diverged" : undefined;
  }

  #isCutOff(sample: FaultSample): boolean {
    const { nowMs, leaseMs, ownKey } = sample;
    const role = needsLinks(sample) ? sample.role : "free";
    if (role !== this.#role) this.#roleSinceMs = nowMs;
    this.#role = role;
    this.#heardMs = Math.max(this.#heardMs, sample.validatorSeenMs);
    // Some node must get a free lease without a link, or validators that all have signers would never begin.
    if (role === "free") return false;
    const isConnected = [...sample.linked].some((key) => key !== ownKey);
    // A standby reports it first, so that the lease stays when all other validators go down.
    if (role === "standby") return !isConnected;
    const isFirstLinkDue = nowMs - this.#roleSinceMs >= Math.max(FIRST_LINK_MS, leaseMs);
    if (role === "waiting") return isFirstLinkDue && !isConnected;
    // On an idle chain, a link is quiet for up to half a second and a round trip (SB3).
    return this.#heardMs < this.#roleSinceMs ? isFirstLinkDue : nowMs - this.#heardMs >= Math.max(leaseMs, SIGNER_LEASE_MS);
  }
}

/** False for a candidate, and for a validator that is a quorum by itself. */
function needsLinks({ validators, ownKey }: FaultSample): boolean {
  const isInSet = validators.some(({ ed25519PublicKey }) => ed25519PublicKey === ownKey);
  return isInSet && !hasLinkedQuorum(validators, { ownKey, linked: new Set() });
}
