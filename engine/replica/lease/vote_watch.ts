/** RS13 on the node: can it vote? The watch looks at what the replica is given and what it signs, so it needs to know no cause. It runs
 *  outside the driver's loop, which may be what hangs. Pure: the caller passes the time. */

import type { ValidatorIndex } from "../../../types/ids.ts";
import { BLOCK_TIME_DRIFT_MS_MAX } from "../../../types/limits.ts";
import type { ReplicaEffect, ReplicaInput, ReplicaStatus } from "../interface.ts";

/** The limit where nothing shows that the fault is this node's. It is also a new holder's time to link with its peers. */
const NO_VOTE_MS = 10_000;
/** R5: a view may last 3Δ before we owe its timeout. */
const NO_VOTE_DELTAS = 4;

/** noSteps: inputs wait, as behind a write that hangs. noPeers: no validator is heard. missedProposals: proposals arrive and get no
 *  vote. noVotes: none of these, so the chain may be halted for another reason. */
export type VoteObstacle = "noSteps" | "stuckWorkers" | "clockSetBack" | "clockBehind" | "noPeers" | "missedProposals" | "noVotes";

export interface VoteSample {
  readonly nowMs: number;
  readonly wallMs: number;
  readonly leaseMs: number;
  /** How long a signature worker has had checks and given no result. */
  readonly workerSilentMs: number;
  readonly status: Pick<ReplicaStatus, "lease" | "waitingFor" | "deltaMs" | "isClockBehind">;
  readonly hasWaitingInputs: boolean;
  /** The weights of the present set, ours included, by the numbers that senders have. */
  readonly weights: readonly number[];
  /** Whether anything has arrived on a link with another validator within `leaseMs`. */
  readonly hearsValidator: boolean;
}

export class VoteWatch {
  #steppedMs = 0;
  /** Inputs waited at the last sample, and no step has followed. */
  #hadWaitingInputs = false;
  #isInSet = false;
  /** The time of the grant, until the first vote under it. */
  #grantedMs: number | undefined;
  /** The last time at which we signed in a new view, or owed nothing. */
  #settledMs = 0;
  /** The wall clock minus the monotonic one, at the last sample. */
  #clockOffsetMs: number | undefined;
  /** When the wall clock was set back by more than R14 allows for, until our next vote for another leader's block. */
  #setBackMs: number | undefined;
  #signedView = -1;
  #votedView = -1;
  #proposedView = -1;
  /** When each validator first sent a proposal since our last vote for another leader's block. */
  readonly #missed = new Map<ValidatorIndex, number>();

  noteStep(input: ReplicaInput, effects: readonly ReplicaEffect[], nowMs: number): void {
    this.#steppedMs = nowMs;
    this.#hadWaitingInputs = false;
    if (input.type === "leaseGranted") {
      this.#grantedMs = nowMs;
      this.#settledMs = nowMs;
    }
    if (input.type === "proposal" && input.from.type === "validator" && input.proposal.header.view > this.#votedView) {
      const { validator } = input.from;
      if (!this.#missed.has(validator)) this.#missed.set(validator, nowMs);
    }
    for (const effect of effects) this.#noteEffect(effect, nowMs);
  }

  /** Call it for each report. Undefined if the node can vote, or owes no vote. */
  sample(sample: VoteSample): VoteObstacle | undefined {
    const { nowMs, leaseMs, status, weights } = sample;
    const offsetMs = sample.wallMs - nowMs;
    if (offsetMs < (this.#clockOffsetMs ?? offsetMs) - BLOCK_TIME_DRIFT_MS_MAX) this.#setBackMs ??= nowMs;
    this.#clockOffsetMs = offsetMs;
    const isStuck = this.#hadWaitingInputs && sample.hasWaitingInputs && nowMs - this.#steppedMs >= leaseMs;
    this.#hadWaitingInputs = sample.hasWaitingInputs;
    if (isStuck) return "noSteps";
    if (sample.workerSilentMs >= leaseMs) return "stuckWorkers";
    // RS6: a stop is the signer's, so the standby could not sign either.
    const isVoter = status.lease === "active" && this.#isInSet && status.waitingFor !== "stopped";
    const count = weights.filter((weight) => weight > 0).length;
    const isDue = isVoter ? status.waitingFor !== "idle" && status.waitingFor !== "genesisTime" : status.lease === "waiting";
    if (!isDue) this.#settledMs = nowMs;
    if (isVoter && status.isClockBehind === true) return "clockBehind";
    if (isVoter && (this.#grantedMs === undefined || nowMs - this.#grantedMs >= NO_VOTE_MS)) {
      // One of two validators cannot tell which of them is cut off.
      if (!sample.hearsValidator && count > 2) return "noPeers";
      if (this.#missed.size > 0 && nowMs - (this.#setBackMs ?? nowMs) >= leaseMs) return "clockSetBack";
      if (this.#hasMissedHonestProposal(sample)) return "missedProposals";
    }
    return nowMs - this.#settledMs >= Math.max(NO_VOTE_MS, NO_VOTE_DELTAS * status.deltaMs, leaseMs) ? "noVotes" : undefined;
  }

  /** Less than a third of the weight could send proposals that deserve no vote, and so move every validator's lease. */
  #hasMissedHonestProposal({ nowMs, leaseMs, weights }: VoteSample): boolean {
    let missedWeight = 0;
    for (const [validator, sinceMs] of this.#missed) if (nowMs - sinceMs >= leaseMs) missedWeight += weights[validator] ?? 0;
    return 3 * missedWeight > weights.reduce((sum, weight) => sum + weight, 0);
  }

  #noteEffect(effect: ReplicaEffect, nowMs: number): void {
    // A change of role has this effect too.
    if (effect.type === "epochBegan") {
      this.#isInSet = effect.self !== undefined;
      this.#signedView = -1;
      this.#votedView = -1;
      this.#missed.clear();
    }
    if (effect.type === "signProposal") this.#proposedView = effect.header.view;
    if (effect.type !== "signVote") return;
    const { kind, view } = effect.ballot;
    if (view > this.#signedView) this.#settledMs = nowMs;
    this.#signedView = Math.max(this.#signedView, view);
    if ((kind !== "vote" && kind !== "fastVote") || view <= this.#votedView) return;
    this.#votedView = view;
    // A node with a wrong clock or stuck workers still votes for its own blocks.
    if (view === this.#proposedView) return;
    this.#grantedMs = undefined;
    this.#setBackMs = undefined;
    this.#missed.clear();
  }
}
