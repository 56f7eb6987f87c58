/** The state that the flows of the consensus core share, and their common transitions: entering a view, requesting a block, choosing the
 *  best parent and its leader. Flows process inputs; `signing.ts` decides what to sign at the end of each step. R6 any certificate at or
 *  above our view advances it; R9 that certificate is recorded on entry. */

import type { BoundedMap } from "../types/collections/bounded_map.ts";
import type { BlockHash, Epoch, Height, MonotonicMs, TimestampMs, ValidatorIndex } from "../types/ids.ts";
import { View } from "../types/ids.ts";
import { FUTURE_VIEWS_MAX } from "../types/limits.ts";
import type { Sender } from "../types/sender.ts";
import type { Evidence, SignedHeader } from "../types/votes/evidence.ts";
import { provesFinality } from "../types/votes/fast_finality.ts";
import type { SigningStop } from "../types/votes/signing_stop.ts";
import type { Certificate, VotePayload } from "../types/votes/vote.ts";
import type { BlockTree, ParentFacts } from "./block_tree.ts";
import type { Certificates } from "./certificates.ts";
import type { EpochStart } from "./epoch_start.ts";
import type { ConsensusEffect, ConsensusOptions, ConsensusTimer } from "./interface.ts";
import { foldPauses, leaderOf, type Pauses, type ScheduleBlock, scheduleHeight } from "./leader_schedule.ts";
import type { Pacemaker } from "./pacemaker.ts";
import type { SeenProposals } from "./proposal_check.ts";
import type { RecordGain, Records } from "./records.ts";
import type { Slot, VoteCollector } from "./vote_collector.ts";

/** Bounds on blocks requested by hash: how many at a time, and how far above the highest connected block. Catch-up fetches anything
 *  higher. */
const WANTED_MAX = 64;
export const WANTED_HEIGHTS_MAX = 32;

/** Proposals are remembered for this many views back, when finality does not forget them earlier. */
export const SEEN_VIEWS_MAX = 64;

export interface SeenProposal {
  readonly blockHash: BlockHash;
  readonly signed: SignedHeader;
}

export interface BestParent {
  readonly facts: ParentFacts;
  /** Its QC or KC. Undefined over genesis, and where we hold only a CC of the parent. */
  readonly quorum: Certificate | undefined;
  /** R1: the lowest skipped view whose TC we lack. */
  readonly missingTimeout: View | undefined;
}

/** R16: what a validator waits for before its first signature. */
export interface DoubleSignCheck {
  /** Validators that have reported; false for an older release, whose report carries no proof. */
  readonly responses: Map<ValidatorIndex, boolean>;
  /** Set once a quorum has reported: the highest view that they proved final. */
  finalView: View | undefined;
  askedAtMs: number;
  isOver: boolean;
}

/** FF6, FF7: what we have done about the fast votes of others since we gave up the current view. A restart does it all again. */
export interface Keeping {
  readonly kept: Map<BlockHash, VotePayload>;
  readonly asked: Map<BlockHash, { readonly count: number; readonly againMs: number }>;
  /** The proof that the block of our own fast vote cannot be fast-finalized was handed to storage. */
  hasOwnNoFcProof: boolean;
}

/** R3: a certificate that not every validator has been sent. */
export interface OwedCertificate {
  readonly certificate: Certificate;
  readonly payload: VotePayload;
  /** Those that have not been sent it, and have sent us neither a vote for `payload` nor the certificate. They get it at `dueMs`. */
  readonly silent: Set<ValidatorIndex>;
  readonly dueMs: number;
}

export interface Machine {
  readonly options: ConsensusOptions;
  readonly epoch: Epoch;
  readonly start: EpochStart;
  readonly self: ValidatorIndex | undefined;
  readonly records: Records;
  readonly tree: BlockTree;
  readonly certificates: Certificates;
  readonly votes: VoteCollector;
  /** FF12: keeps that came before any fast vote for their block, by view and validator. None is of a view that we have left. */
  readonly earlyKeeps: Map<View, Map<ValidatorIndex, Slot>>;
  readonly pacemaker: Pacemaker;
  readonly seen: SeenProposals<SeenProposal>;
  /** Final blocks of the schedule window, ascending, the root last. */
  readonly finalBlocks: ScheduleBlock[];
  /** QCs whose commit vote is still to be considered (R4). */
  readonly pendingCommits: Set<View>;
  readonly wanted: Map<BlockHash, View>;
  /** Offenders already reported, with the view of the fault. */
  readonly accused: Map<ValidatorIndex, View>;
  /** All that were reported in this epoch since the start. Only the status reads it. */
  readonly equivocators: Set<ValidatorIndex>;
  /** Validators that once sent a wrong signature: theirs are verified one by one from then on. */
  readonly suspects: Set<ValidatorIndex>;
  readonly lastVoteViews: Map<ValidatorIndex, View>;
  readonly pausesByParent: BoundedMap<BlockHash, Pauses>;
  view: View;
  admittedBy: Certificate | undefined;
  hasStarted: boolean;
  /** E6: the closing block is final. Nothing more is signed in this epoch. */
  hasEnded: boolean;
  /** R14: since the start, the chain's genesis time has been ahead of our clock. */
  isAwaitingGenesis: boolean;
  readonly doubleSignCheck: DoubleSignCheck;
  /** The newest certificate with each validator's signature. */
  readonly lastSigned: Map<ValidatorIndex, Certificate>;
  /** The CC or FC that made the root final, or a descendant of it; undefined over genesis. */
  finalCertificate: Certificate | undefined;
  /** SP14: the commit payloads of the blocks above the root that are final without a checked CC, ascending. */
  unproven: VotePayload[];
  /** When their votes are checked; undefined if there are none, or the check has failed. */
  proofDueMs: number | undefined;
  /** R17: undefined while we may sign. */
  stop: SigningStop | undefined;
  /** R17: an operator asked us to sign again; `aboveView`: when the chain is final beyond it. */
  resumption: { aboveView: View | undefined } | undefined;
  /** R5: time out of this view at once. */
  shouldTimeOut: boolean;
  /** R5: this core was made for a remote signer's lease, and has not voted for a block yet. */
  isTakingOver: boolean;
  keeping: Keeping | undefined;
  /** The build under way: view and parent. */
  building: { readonly view: View; readonly parentHash: BlockHash } | undefined;
  timeoutsAsked: { readonly fromView: View; readonly toView: View } | undefined;
  /** View of the last CC for which `behind` was emitted. */
  behindView: View;
  bestParent: BestParent | undefined;
  owed: OwedCertificate[];
  /** When we last sent a certificate to a lagging validator. */
  helpedAtMs: number;
  /** When we last requested missing data, or had none missing. */
  askedAtMs: number;
  /** Monotonic time, for durations. */
  nowMs: MonotonicMs;
  /** R14: wall-clock time, for block timestamps. It may jump. */
  wallMs: TimestampMs;
  effects: ConsensusEffect[];
}

export const finalViewOf = (machine: Machine): View => machine.tree.root.view;

/** From the last final block to the highest certified one. */
export function unfinalHeightsOf({ certificates, tree }: Machine): number {
  return Math.max(0, (certificates.highestQuorum?.ballot.height ?? 0) - tree.root.height);
}

/** R16, R17: may we sign at all? Each signature has its own rule besides. */
export const canSign = ({ self, stop, doubleSignCheck }: Machine): boolean =>
  self !== undefined && stop === undefined && doubleSignCheck.isOver;

export function weightOf(machine: Machine, indices: Iterable<ValidatorIndex>): number {
  let weight = 0;
  for (const index of indices) weight += machine.options.validators.set.validators[index]?.weight ?? 0;
  return weight;
}

export function emit(machine: Machine, effect: ConsensusEffect): void {
  machine.effects.push(effect);
}

/** R9: extends a safety record and emits it for storage before the signature that it covers. An observer keeps no records. */
export function persist(machine: Machine, view: View, gain: RecordGain): void {
  if (machine.self === undefined) return;
  emit(machine, { type: "persistRecord", record: machine.records.add(view, gain) });
}

export function penalize(machine: Machine, sender: Sender, reason: Extract<ConsensusEffect, { type: "penalize" }>["reason"]): void {
  if (sender.type !== "self") emit(machine, { type: "penalize", sender, reason });
}

/** R11: the vote in this slot has a wrong signature. */
export function blame(machine: Machine, slot: Slot): void {
  if (slot.from.type === "validator") machine.suspects.add(slot.from.validator);
  penalize(machine, slot.from, "invalidSignature");
}

/** R10: the votes of this view are of no use any more: it has a TC or a KC, so no CC (R8), and it is far behind. */
export function isViewOver(machine: Machine, view: View): boolean {
  return view < machine.view - FUTURE_VIEWS_MAX && machine.certificates.isLost(view);
}

/** R6: leaves the current view by a certificate. The record of the new view names the certificate, so that the TCs we passed
 *  survive a restart. FF10: outside catch-up, an FC is written only with our first signature in the view, which saves a sync. */
export function enterView(
  machine: Machine,
  entry: { readonly view: View; readonly by: "QC" | "TC" | "CC" | "KC"; readonly certificate: Certificate },
): void {
  const { view, by, certificate } = entry;
  machine.view = view;
  machine.admittedBy = certificate;
  machine.shouldTimeOut = false;
  machine.keeping = undefined;
  machine.building = undefined;
  machine.timeoutsAsked = undefined;
  machine.bestParent = undefined;
  machine.votes.forgetWhere((old) => isViewOver(machine, old));
  for (const old of machine.earlyKeeps.keys()) if (old < view) machine.earlyKeeps.delete(old);
  machine.seen.prune(View.of(Math.max(0, view - SEEN_VIEWS_MAX)));
  const leader = leaderOfView(machine);
  machine.pacemaker.enterView({ nowMs: machine.nowMs, view, leader, by });
  if (machine.pacemaker.turn.isSkipped) machine.shouldTimeOut = true;
  if (by !== "QC" || !isFastCertificate(machine, certificate)) persist(machine, view, { admittedBy: certificate });
  else if (machine.self !== undefined) machine.records.add(view, { admittedBy: certificate });
  emit(machine, { type: "enteredView", view, by, leader });
  if (machine.tree.ofView(view).length > 0) machine.pacemaker.noteProposal(machine.nowMs);
}

/** The waits of the current view begin now. */
export function restartViewTimers(machine: Machine): void {
  machine.pacemaker.enterView({ nowMs: machine.nowMs, view: machine.view, leader: leaderOfView(machine), by: "start" });
}

const isFastCertificate = ({ options }: Machine, certificate: Certificate): boolean =>
  certificate.ballot.kind === "fastVote" && provesFinality(certificate, options.validators);

/** The block that a proposal of the current view should extend: the highest certified one whose chain of TCs is complete.
 *  FF8: a view with both a KC and a TC is skipped if it can be, so that its leader is paused. */
export function bestParentOf(machine: Machine): BestParent {
  machine.bestParent ??= findBestParent(machine);
  return machine.bestParent;
}

function findBestParent(machine: Machine): BestParent {
  const { certificates, tree, view } = machine;
  let kept: BestParent | undefined;
  let fallback: BestParent | undefined;
  for (const quorum of certificates.quorums()) {
    const facts = tree.facts(quorum.ballot.blockHash);
    if (facts === undefined || tree.get(facts.blockHash)?.body === "invalid") continue;
    const missingTimeout = certificates.firstMissingTimeout({ parentView: facts.view, view });
    const parent = { facts, quorum, missingTimeout };
    if (missingTimeout !== undefined) fallback ??= parent;
    else if (quorum.ballot.kind === "keep" && certificates.of("timeout", facts.view) !== undefined) kept ??= parent;
    else return parent;
  }
  const { root } = tree;
  const missingTimeout = certificates.firstMissingTimeout({ parentView: root.view, view });
  const overRoot = { facts: root, quorum: undefined, missingTimeout };
  if (root.view === machine.start.view && missingTimeout === undefined) return overRoot;
  return kept ?? fallback ?? overRoot;
}

/** Leader of the current view under our best parent. A proposal is validated against its own parent instead. */
export function leaderOfView(machine: Machine): ValidatorIndex {
  return leaderUnder(machine, bestParentOf(machine).facts, machine.view);
}

export function leaderUnder(machine: Machine, parent: ParentFacts, view: View): ValidatorIndex {
  const { harness, validators } = machine.options;
  return harness?.leaderOf?.(view) ?? leaderOf(view, pausesUnder(machine, parent), validators);
}

export const PAUSES_KEPT_MAX = 64;

function pausesUnder(machine: Machine, parent: ParentFacts): Pauses {
  const known = machine.pausesByParent.get(parent.blockHash);
  if (known !== undefined) return known;
  const upTo = Math.max(scheduleHeight(parent), machine.start.height);
  const blocks = machine.finalBlocks.slice(0, 1 + machine.finalBlocks.findLastIndex(({ height }) => height <= upTo));
  if (upTo > machine.tree.root.height) {
    for (const { proposal } of machine.tree.pathTo(parent.blockHash)) {
      if (proposal.header.height <= upTo) blocks.push(proposal.header);
    }
  }
  const pauses = foldPauses(blocks, machine.options.validators, machine.start);
  machine.pausesByParent.set(parent.blockHash, pauses);
  return pauses;
}

/** Asks for a block that a certificate names, unless it is held, final, or so far up that catch-up should bring it. */
export function wantBlock(machine: Machine, block: { readonly blockHash: BlockHash; readonly view: View; readonly height: Height }): void {
  const { tree, wanted } = machine;
  const { blockHash, view, height } = block;
  if (view <= tree.root.view || height <= tree.root.height || tree.get(blockHash) !== undefined) return;
  if (wanted.has(blockHash) || wanted.size >= WANTED_MAX || isFar(machine, height)) return;
  if (wanted.size === 0) machine.askedAtMs = machine.nowMs;
  wanted.set(blockHash, view);
  machine.pacemaker.noteSent(machine.nowMs);
  emit(machine, { type: "fetchBlock", blockHash, view });
}

/** Too far up to be fetched block by block. */
export const isFar = ({ tree }: Machine, height: Height): boolean => height - tree.connectedHeight > WANTED_HEIGHTS_MAX;

/** R12: emits evidence once per offender, until the fault's view is final. One proof is enough, and an offender could otherwise make us
 *  verify and store without limit. The caller has verified both signatures. */
export function reportEvidence(machine: Machine, evidence: Evidence): void {
  const [offender, view] =
    evidence.type === "doubleVote"
      ? [evidence.first.validator, evidence.first.ballot.view]
      : [evidence.first.header.proposer, evidence.first.header.view];
  if (offender === machine.self || machine.accused.has(offender)) return;
  machine.accused.set(offender, view);
  machine.equivocators.add(offender);
  emit(machine, { type: "persistEvidence", evidence });
}

/** Sets a timer unless one is armed that fires early enough. */
export function armTimer(machine: Machine, timer: ConsensusTimer, atMs: number): void {
  const afterMs = machine.pacemaker.arm(timer, atMs, machine.nowMs);
  if (afterMs !== undefined) emit(machine, { type: "setTimer", timer, afterMs });
}
