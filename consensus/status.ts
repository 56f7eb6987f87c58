/** Reports the state of consensus and what it waits for, for operators and the RPC. Read-only.
 *
 *  With fast finality, a validator that has cast a fast vote gives a view up with a *keep vote* instead of a timeout. `rejecters` have
 *  declared the block of such a view invalid. */

import { ValidatorIndex, View, ZERO_HASH } from "../types/ids.ts";
import { FUTURE_VIEWS_MAX } from "../types/limits.ts";
import type { AwaitedVotes, ConsensusStatus } from "./interface.ts";
import { leaderOfView, type Machine } from "./machine.ts";
import { candidateOf, earlyTimeOf } from "./signing.ts";
import { rejectersOf } from "./skip_flow.ts";

export function statusOf(machine: Machine): ConsensusStatus {
  const { certificates, pacemaker } = machine;
  // A validator counts as heard from if it voted in a recent view. The bound on future votes is reused as the length of that window.
  const oldest = machine.view - FUTURE_VIEWS_MAX;
  const reason = waitingFor(machine);
  const final = lastFinalOf(machine);
  return {
    epoch: machine.epoch,
    view: machine.view,
    leader: leaderOfView(machine),
    finalHeight: final.height,
    finalView: final.view,
    highestCertifiedView: certificates.highestQuorum?.ballot.view ?? View.ZERO,
    deltaMs: pacemaker.deltaMs,
    proposalWaitMs: pacemaker.turn.proposalWaitMs,
    leaders: pacemaker.leaders.map((leader) => {
      const evidence = machine.equivocators.get(leader.validator);
      return evidence === undefined ? leader : { ...leader, hasEquivocated: true, evidence };
    }),
    consecutiveTimeouts: pacemaker.consecutiveTimeouts,
    heardFrom: [...machine.lastVoteViews]
      .filter(([, view]) => view >= oldest)
      .map(([validator]) => validator)
      .sort((left, right) => left - right),
    votesHeld: machine.votes.count,
    hasStoppedSigning: machine.stop !== undefined,
    stop: machine.stop,
    // After a signing stop, an operator may ask to resume. Signing then resumes once the chain is final beyond this view (R17).
    resumesAbove: machine.resumption?.aboveView,
    isResuming: machine.resumption !== undefined,
    awaitedVotes: awaitedVotes(machine, reason),
    ...waiting(machine, reason),
  };
}

/** The last final block. It may be `unproven`: a quorum has sent commit votes, whose signatures are not verified yet (SP14). */
const lastFinalOf = ({ unproven, tree }: Machine) => unproven.at(-1) ?? tree.root;

/** The incomplete certificate that we wait for: the current view's votes, or its timeouts or keep votes once we have given up. Before the
 *  view has a proposal, it is the commit votes for the last certified block. */
function awaitedVotes(machine: Machine, reason: ConsensusStatus["waitingFor"]): AwaitedVotes | undefined {
  if (reason !== "votes" && reason !== "timeouts") return undefined;
  const certifiedView = machine.certificates.highestQuorum?.ballot.view;
  const awaitsCommit = reason === "votes" && machine.tree.ofView(machine.view).length === 0 && certifiedView !== undefined;
  const view = awaitsCommit ? certifiedView : machine.view;
  const kind = awaitsCommit ? "commit" : awaitedKindOf(machine);
  const all = machine.options.validators.set.validators.map((_, index) => ValidatorIndex.of(index));
  const from = all.filter((validator) => machine.votes.slot(kind, view, validator) !== undefined);
  const rejecters = reason === "timeouts" ? rejectersOf(machine) : [];
  // `hasProposal` tells the operator that the view timed out although its leader proposed. After a restart, our recorded vote may be the
  // only trace of the proposal.
  const hasProposal = kind === "timeout" && (machine.tree.ofView(view).length > 0 || machine.records.get(view).votedHash !== ZERO_HASH);
  return { kind, view, from, ...(rejecters.length > 0 && { rejecters }), ...(hasProposal && { hasProposal }) };
}

/** Others' keep votes show that the view has fast votes and may get no TC, even if we find the block invalid and keep nothing. */
function awaitedKindOf({ records, view, keeping, votes }: Machine): AwaitedVotes["kind"] {
  const { hasTimedOut, isVoteFast } = records.get(view);
  if (!hasTimedOut) return isVoteFast ? "fastVote" : "vote";
  return isVoteFast || (keeping?.kept.size ?? 0) > 0 || votes.payloads("keep", view).length > 0 ? "keep" : "timeout";
}

function waiting(machine: Machine, reason: ConsensusStatus["waitingFor"]): Pick<ConsensusStatus, "waitingFor" | "awaitedTimeMs"> {
  if (machine.isAwaitingGenesis && reason !== "stopped") return { waitingFor: "genesisTime", awaitedTimeMs: machine.tree.root.timeMs };
  const hasVoted = machine.records.get(machine.view).votedHash !== ZERO_HASH;
  const awaitedTimeMs = reason === "votes" && !hasVoted ? earlyTimeOf(machine) : undefined;
  return { waitingFor: awaitedTimeMs === undefined ? reason : "blockTime", awaitedTimeMs };
}

function waitingFor(machine: Machine): ConsensusStatus["waitingFor"] {
  if (machine.stop !== undefined) return "stopped";
  // At each start, peers first report our earlier signatures, so that we cannot contradict one (R16).
  if (!machine.hasStarted || !machine.doubleSignCheck.isOver) return "start";
  // A commit certificate is held only until its block is final, so we still lack that block or its ancestors.
  if (machine.certificates.commits().length > 0) return "certificates";
  const record = machine.records.get(machine.view);
  if (record.hasTimedOut) return "timeouts";
  if (record.votedHash !== ZERO_HASH) return "votes";
  const block = candidateOf(machine) ?? machine.tree.ofView(machine.view)[0];
  if (block !== undefined) {
    const isJustified = machine.certificates.firstMissingTimeout(block.proposal.header) === undefined;
    if (!block.isConnected || !isJustified) return "certificates";
    return block.body === "valid" ? "votes" : "body";
  }
  if (machine.pacemaker.proposalDueMs <= machine.nowMs) return "proposal";
  const isUnfinal = (machine.certificates.highestQuorum?.ballot.view ?? 0) > lastFinalOf(machine).view;
  return isUnfinal ? "votes" : "idle";
}
