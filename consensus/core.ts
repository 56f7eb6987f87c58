/** The consensus core: two-phase HotStuff with broadcast votes and the view change of Simplex. Each step passes one input to its flow
 *  (`accept`), and then decides what may be signed now (`decide`). The core has no clock, network, key, storage or randomness. SPEC.md has
 *  its rules.
 *
 *  A view ends with a quorum certificate (QC) for its block or a timeout certificate (TC), and a commit certificate (CC) makes a block
 *  final. With fast finality, keep and skip votes end a view that can get neither (keep_flow.ts, skip_flow.ts). */

import { unreachable } from "../types/assert.ts";
import { Height, type Moment, type View } from "../types/ids.ts";
import { absorbCertificate } from "./certificate_flow.ts";
import { askForSignatures, endDoubleSignCheck, heldSignaturesOf, onHeldSignatures, retryDoubleSignCheck } from "./double_sign_check.ts";
import { finalizeCertified, onSynced } from "./finality.ts";
import { sendOwedCertificates } from "./forwarding.ts";
import type { Consensus, ConsensusEffect, ConsensusInput, ConsensusOptions, ConsensusStatus, ConsensusTimer } from "./interface.ts";
import { castKeeps } from "./keep_flow.ts";
import { knownChainOf } from "./known_chain.ts";
import { isCheckPostponed, proveAll, proveHeight } from "./link_finality.ts";
import { armTimer, bestParentOf, canSign, emit, leaderUnder, type Machine, restartViewTimers, unfinalHeightsOf } from "./machine.ts";
import { resumeSigning } from "./own_signatures.ts";
import { aheadByMs } from "./proposal_check.ts";
import { onAncestors, onBodyChecked, onBodyRefused, onFetchedBlock, onInheritedBlock, onProposal, onVotedBlock } from "./proposal_flow.ts";
import { createMachine, start } from "./recovery.ts";
import { askWhenDue, isAnythingPending, repeatAll } from "./resend.ts";
import { castCommitVotes, castTimeout, castVoteForProposal, clockRecheckAtMs, onBuilt, startBuild } from "./signing.ts";
import { castSkip, castSkipWithoutRejection } from "./skip_flow.ts";
import { statusOf } from "./status.ts";
import { shouldTimeOutAfterTakeover } from "./takeover.ts";
import { onVote } from "./vote_flow.ts";

export function createConsensus(options: ConsensusOptions): Consensus {
  return new Core(createMachine(options));
}

class Core implements Consensus {
  readonly #machine: Machine;

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  step(input: ConsensusInput, { nowMs, wallMs }: Moment): readonly ConsensusEffect[] {
    const machine = this.#machine;
    machine.effects = [];
    machine.nowMs = nowMs;
    machine.wallMs = wallMs;
    // Messages that arrive before the start are dropped; peers resend what is needed.
    if (machine.hasEnded || (!machine.hasStarted && input.type !== "start")) return machine.effects;
    accept(machine, input);
    decide(machine);
    return machine.effects;
  }

  get status(): ConsensusStatus {
    return statusOf(this.#machine);
  }

  get view(): View {
    return this.#machine.view;
  }

  get deltaMs(): number {
    return this.#machine.pacemaker.deltaMs;
  }

  get usualDelayMs(): number {
    return this.#machine.pacemaker.turn.usualMs;
  }

  get hasPostponedCheck(): boolean {
    return this.#machine.proofDueMs !== undefined;
  }

  get hasEnded(): boolean {
    return this.#machine.hasEnded;
  }

  get finalizingHeight(): Height | undefined {
    const { records, tree } = this.#machine;
    if (!canSign(this.#machine)) return undefined;
    let height: number = tree.root.height;
    for (const record of records.all()) height = Math.max(height, record.committedHeight, record.isVoteFast ? record.votedHeight : 0);
    return Height.of(height);
  }

  get finalCertificate(): Consensus["finalCertificate"] {
    return this.#machine.finalCertificate;
  }

  readonly entryCertificateOf: Consensus["entryCertificateOf"] = (view) => {
    const machine = this.#machine;
    const entry = view === machine.view ? machine.admittedBy : machine.records.get(view).admittedBy;
    return entry?.ballot.kind === "commit" ? (machine.certificates.of("vote", entry.ballot.view) ?? entry) : entry;
  };
  readonly fastVotersOf: Consensus["fastVotersOf"] = (blockHash, { epoch, view, height, proposer }) =>
    this.#machine.votes
      .slotsFor({ kind: "fastVote", epoch, view, height, blockHash })
      .flatMap(({ from, vote }) =>
        from.type === "validator" && from.validator === vote.validator && vote.validator !== proposer ? from.peer : [],
      );
  readonly isDistant: Consensus["isDistant"] = (leader) => this.#machine.pacemaker.isDistant(leader);
  readonly knownChain: Consensus["knownChain"] = () => knownChainOf(this.#machine);
  readonly leaderOf: Consensus["leaderOf"] = (view) => leaderUnder(this.#machine, bestParentOf(this.#machine).facts, view);
  readonly timeoutCertificates: Consensus["timeoutCertificates"] = (range) => this.#machine.certificates.timeouts(range);
}

function accept(machine: Machine, input: ConsensusInput): void {
  switch (input.type) {
    case "start":
      return start(machine);
    case "proposal":
      return onProposal(machine, input.from, input.proposal);
    case "vote":
      return onVote(machine, input.from, input.vote);
    case "certificate":
      if (isCheckPostponed(machine, input.certificate.ballot)) return;
      // A TC from `self` was stored by our remote signer and may be the only copy, so it is accepted however old it is (RS10).
      absorbCertificate(machine, input.certificate, { from: input.from, isAsked: input.from.type === "self" });
      return;
    case "prove":
      return input.height === undefined ? proveAll(machine) : proveHeight(machine, input.height);
    case "signatures":
      return onHeldSignatures(machine, input.from, input.held);
    case "signaturesRequest":
      return emit(machine, { type: "sendSignatures", to: input.by, held: heldSignaturesOf(machine, input.by) });
    case "fetchedBlock":
      return onFetchedBlock(machine, input.from, input.proposal);
    case "votedBlock":
      return onVotedBlock(machine, input.from, input.proposal);
    case "inheritedBlock":
      return onInheritedBlock(machine, input.proposal);
    case "ancestors":
      return onAncestors(machine, input.proposals);
    case "bodyChecked":
      return onBodyChecked(machine, input);
    case "bodyRefused":
      return onBodyRefused(machine, input.blockHash);
    case "work":
      return machine.pacemaker.setWork(input.isAvailable, machine.nowMs);
    case "built":
      return onBuilt(machine, input);
    case "timer":
      return onTimer(machine, input.timer);
    case "synced":
      return onSynced(machine, input);
    default:
      return unreachable(input);
  }
}

/** A timer only wakes the core. Deadlines are compared with the clock, so a stale timer of an earlier view changes nothing. */
function onTimer(machine: Machine, timer: ConsensusTimer): void {
  const { pacemaker, nowMs } = machine;
  pacemaker.fired(timer);
  // The leader cannot be timed out before our startup double-sign check has ended (R16).
  if (timer === "view" && machine.doubleSignCheck.isOver && nowMs >= pacemaker.deadlineMs) machine.shouldTimeOut = true;
  if (timer === "proof" && nowMs >= (machine.proofDueMs ?? Number.POSITIVE_INFINITY)) proveAll(machine);
  if (timer === "resend" && nowMs >= pacemaker.resendDueMs && isAnythingPending(machine)) {
    askForSignatures(machine);
    repeatAll(machine);
  }
}

/** Nobody can propose or vote before the genesis time, so the view timer does not run either (R14). */
function isBeforeGenesis(machine: Machine): boolean {
  if (!machine.isAwaitingGenesis) return false;
  const { root } = machine.tree;
  const earlyMs = root.height === Height.ZERO ? aheadByMs(root.timeMs, machine.wallMs) : 0;
  machine.isAwaitingGenesis = earlyMs > 0;
  if (root.height === Height.ZERO) {
    restartViewTimers(machine);
    machine.shouldTimeOut = false;
  }
  if (earlyMs > 0) armTimer(machine, "propose", clockRecheckAtMs(machine, earlyMs));
  return earlyMs > 0;
}

/** Runs after every input. The order matters: finality comes first, and a timeout wins over a vote that is possible in the same step. */
function decide(machine: Machine): void {
  sendOwedCertificates(machine);
  askWhenDue(machine);
  retryDoubleSignCheck(machine);
  if (!machine.hasEnded) finalizeCertified(machine);
  if (machine.hasEnded) return;
  if (machine.proofDueMs !== undefined) armTimer(machine, "proof", machine.proofDueMs);
  machine.pacemaker.setUnfinal(unfinalHeightsOf(machine));
  resumeSigning(machine);
  endDoubleSignCheck(machine);
  castCommitVotes(machine);
  if (isBeforeGenesis(machine)) return;
  // A standby that has just taken over this validator joins the others' timeout without waiting for its own fresh timer.
  if (shouldTimeOutAfterTakeover(machine)) castTimeout(machine);
  if (machine.shouldTimeOut) castTimeout(machine);
  const keepableAtMs = castKeeps(machine);
  castSkip(machine);
  castSkipWithoutRejection(machine);
  const votableAtMs = castVoteForProposal(machine);
  const dueAtMs = startBuild(machine);
  // Every timer ends in `decide`, so the "propose" timer also serves all other short waits.
  for (const atMs of [keepableAtMs, votableAtMs, dueAtMs]) if (atMs !== undefined) armTimer(machine, "propose", atMs);
  const isGivenUp = machine.records.get(machine.view).hasTimedOut;
  if (canSign(machine) && !isGivenUp) armTimer(machine, "view", machine.pacemaker.deadlineMs);
  if (isAnythingPending(machine)) armTimer(machine, "resend", machine.pacemaker.resendDueMs);
}
