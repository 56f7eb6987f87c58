/** Z20: the one measure of whether a validator's prepare votes reach quorums. The status, the log, the metrics, and the probes for rolling
 *  restarts all show it. It joins the arrivals of votes with what this node knows of links, clocks and its own signing. */

import { BEHIND_MAX } from "../../../engine/replica/status.ts";
import type { PeerInfo } from "../../../p2p/interface.ts";
import { BLOCK_TIME_DRIFT_MS_MAX } from "../../../types/limits.ts";
import type { Voting, VotingState } from "../../../types/rpc/status.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import { VOTE_LATE_MS, VOTING_WINDOW_MS } from "../../driver/vote_arrivals.ts";
import type { NodeCore } from "../core.ts";
import { clocksOf, describeSpan, medianClockMs } from "./clock_message.ts";
import { inactiveMessage } from "./inactive_message.ts";
import { lacksLease, signerMessage, signerStatusOf } from "./signer_message.ts";
import { stopMessage } from "./stop_message.ts";
import { indexIn } from "./why_not_final.ts";

const GAPS_NAMED_MAX = 8;

export interface VotingView extends Pick<NodeCore, "replica" | "remoteSigner" | "genesis" | "voteArrivals"> {
  /** Undefined unless this node is in the validator set, and holds the lease if there is one. */
  readonly self: number | undefined;
  readonly validators: readonly { readonly weight: number }[];
  readonly peers: readonly Pick<PeerInfo, "validator" | "isLinked" | "roundTripMs" | "clockAheadMs" | "status">[];
  /** Why a member's node may not sign (E22 to E24). */
  readonly refusal: string | undefined;
}

/** Undefined for a node that is not meant to vote: a full node, a candidate, or a standby whose validator has an active node. */
export function votingOf(core: NodeCore): Voting | undefined {
  const { replica, remoteSigner, genesis, peers, epochs, voteArrivals } = core;
  const refusal = epochs && inactiveMessage(epochs, replica);
  return votingAt({ replica, remoteSigner, genesis, peers, voteArrivals, refusal, self: indexIn(core), validators: validatorsOf(core) });
}

/** Like `votingOf`, for callers that have no `NodeCore`. */
export function votingAt(view: VotingView): Voting | undefined {
  const { self, refusal } = view;
  if (self === undefined) return withoutIndex(view);
  const why = refusal ?? whyNotSigning(view) ?? whyCutOff(view);
  const clocks = { self, weights: view.validators.map(({ weight }) => weight), clocks: clocksOf(view.peers) };
  const medianMs = medianClockMs(clocks);
  const behindMsOf = (validator: number): number => medianMs - (validator === self ? 0 : (clocks.clocks.get(validator) ?? medianMs));
  const linked = new Set<number>(view.peers.flatMap(({ validator, isLinked }) => (isLinked ? (validator ?? []) : [])));
  const seesQuorum = isQuorumAmong(view.validators, (validator) => validator === self || linked.has(validator));

  function stateOf(validator: number): VotingState {
    if (validator === self && why !== undefined) return "silent";
    if (!seesQuorum) return "unknown";
    // A slow clock still votes for each block that is 1 ms after its parent, and a busy chain has many (R14).
    if (behindMsOf(validator) > BLOCK_TIME_DRIFT_MS_MAX || (validator !== self && !linked.has(validator))) return "silent";
    const state = view.voteArrivals[validator] ?? "unknown";
    // No views are to be expected from an idle chain with a long heartbeat, nor from others where this node alone is a quorum.
    const isAlone = validator === self && isQuorumAmong(view.validators, (each) => each === self);
    const mayBeIdle = view.genesis.parameters.heartbeatMs > VOTING_WINDOW_MS && (validator === self || isInStep(view, validator));
    return state === "unknown" && (isAlone || mayBeIdle) ? "voting" : state;
  }

  const validators = view.validators.map((_, validator) => stateOf(validator));
  const state = validators[self] ?? "unknown";
  return { state, why: state === "voting" ? null : (why ?? whyNoVotes(state, behindMsOf(self))), validators };
}

/** Undefined if this node is no validator, or if the others that vote steadily are a quorum and reach each other without it. */
export function whyNeeded(core: NodeCore): string | undefined {
  const self = indexIn(core);
  if (self === undefined) return undefined;
  const { peers, intermittentVoters } = core;
  const validators = validatorsOf(core);
  const states = votingOf(core)?.validators ?? [];
  const others = [...validators.keys()].filter((validator) => validator !== self);
  const steady = others.filter((validator) => states[validator] === "voting" && !intermittentVoters.includes(validator));
  if (!isQuorumAmong(validators, (validator) => steady.includes(validator))) {
    const reasons = others
      .filter((validator) => !steady.includes(validator))
      .map((validator) => `v${validator} ${states[validator] === "voting" ? "misses too many views" : `is ${states[validator]}`}`);
    return `the other validators that vote are no quorum${reasons.length === 0 ? ", even if all of them do" : `: ${reasons.join(", ")}`}`;
  }
  const reported = new Map<number | undefined, ReadonlySet<number>>(peers.map(({ validator, links }) => [validator, new Set(links)]));
  const areLinked = (left: number, right: number): boolean =>
    left === right || (reported.get(left)?.has(right) === true && reported.get(right)?.has(left) === true);
  if (hasLinkedQuorum(validators, steady, areLinked)) return undefined;
  const gaps = steady.flatMap((left) =>
    steady.filter((right) => left < right && !areLinked(left, right)).map((right) => `v${left} and v${right}`),
  );
  return `the other validators reach no quorum without this node: no link is reported between ${gaps.slice(0, GAPS_NAMED_MAX).join(", ")}`;
}

/** True if some of `members` each have links with a quorum among themselves. A member that reaches no quorum makes no certificate and
 *  stays behind in its view, so the others cannot count on it either. */
function hasLinkedQuorum(
  validators: VotingView["validators"],
  members: readonly number[],
  areLinked: (left: number, right: number) => boolean,
): boolean {
  const remaining = new Set(members);
  const kept = members.filter((member) => isQuorumAmong(validators, (other) => remaining.has(other) && areLinked(member, other)));
  return kept.length > 0 && (kept.length === members.length || hasLinkedQuorum(validators, kept, areLinked));
}

/** How far the validators' median clock is ahead of this node's. Undefined until another validator has reported its time. */
export function medianClockAheadMsOf(core: NodeCore): number | undefined {
  const clocks = clocksOf(core.peers);
  if (clocks.size === 0) return undefined;
  return medianClockMs({ self: indexIn(core), weights: validatorsOf(core).map(({ weight }) => weight), clocks });
}

const validatorsOf = ({ epochs, genesis }: NodeCore): VotingView["validators"] =>
  epochs?.machine.state.set.validators ?? genesis.validators;

const isInStep = ({ peers, replica }: VotingView, validator: number): boolean =>
  peers.some((peer) => peer.validator === validator && (peer.status?.finalHeight ?? 0) + BEHIND_MAX >= replica.executedHeight);

function isQuorumAmong(validators: VotingView["validators"], isAmong: (validator: number) => boolean): boolean {
  const weightOf = (some: VotingView["validators"]): number => some.reduce((sum, { weight }) => sum + weight, 0);
  return isQuorum(weightOf(validators.filter((_, validator) => isAmong(validator))), weightOf(validators));
}

/** Such a node gets no votes, so it knows only whether its own validator signs at all. */
function withoutIndex(view: VotingView): Voting | undefined {
  const report = (state: VotingState, why: string): Voting => ({ state, why, validators: [] });
  if (view.refusal !== undefined) return report("silent", view.refusal);
  const signer = lacksLease(view.replica) ? signerStatusOf(view) : undefined;
  const connection = view.remoteSigner?.connection;
  if (signer === undefined || connection === undefined) return undefined;
  const why = signerMessage(view);
  if (connection.type === "unreachable") return report("unknown", why ?? "this node does not reach its signer");
  if (signer.role === "waiting" || connection.status.stop !== undefined) return report("silent", why ?? "this node is taking over");
  return signer.holder === null ? report("silent", `no node holds its signer's lease${why === undefined ? "" : `; ${why}`}`) : undefined;
}

function whyNotSigning({ replica }: VotingView): string | undefined {
  if (replica.hasDiverged) return "this node's state differs from a certified one";
  if (replica.hasStoppedSigning) return stopMessage(replica);
  return replica.isCatchingUp ? "this node is catching up" : undefined;
}

/** A node cannot see its votes arrive. They take the same links as its pings. */
function whyCutOff({ self, validators, peers }: VotingView): string | undefined {
  const near = new Set<number | undefined>(
    peers.flatMap(({ validator, isLinked, roundTripMs = 0 }) => (isLinked && roundTripMs <= VOTE_LATE_MS ? [validator] : [])),
  );
  if (isQuorumAmong(validators, (validator) => validator === self || near.has(validator))) return undefined;
  return `its links that answer within ${describeSpan(VOTE_LATE_MS)} reach no quorum; check the other validators, its network and its load`;
}

function whyNoVotes(state: VotingState, clockBehindMs: number): string {
  if (clockBehindMs > BLOCK_TIME_DRIFT_MS_MAX)
    return `its clock is ${(clockBehindMs / 1_000).toFixed(1)} s behind the other validators', and ${describeSpan(BLOCK_TIME_DRIFT_MS_MAX)} are tolerated; set it right (NTP)`;
  if (state === "unknown") return "it has seen too few recent blocks of other leaders to tell";
  return "it signs its prepare votes for other leaders' blocks late or never; check its clock, disk, load and signer";
}
