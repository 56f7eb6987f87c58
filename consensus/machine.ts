/** The state that all flows of the consensus core share, and their common transitions: entering a view, requesting a block, and choosing
 *  the best parent and its leader. The flows process inputs, and signing.ts decides what to sign at the end of each step.
 *
 *  The *root* is the last final block. Certificates: a QC certifies a block, a CC finalizes it, an FC (fast votes) does both, a TC skips a
 *  view, and a KC (keep votes) makes a block a valid parent without finalizing it. `interface.ts` has the inputs and effects. */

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
import type { TimeFloor } from "./time_floor.ts";
import type { Slot, VoteCollector } from "./vote_collector.ts";

/** Bounds on blocks requested by hash: how many at a time, and how far above the highest connected block. Catch-up fetches anything
 *  higher. */
const WANTED_MAX = 64;
export const WANTED_HEIGHTS_MAX = 32;

/** Proposals are remembered for this many past views, unless finality prunes them earlier. */
export const SEEN_VIEWS_MAX = 64;

export interface SeenProposal {
  readonly blockHash: BlockHash;
  readonly signed: SignedHeader;
}

export interface BestParent {
  readonly facts: ParentFacts;
  /** The parent's QC or KC. Undefined if the parent is the epoch's first root, or if we hold only its CC. */
  readonly quorum: Certificate | undefined;
  /** The lowest skipped view whose TC we lack (R1). */
  readonly missingTimeout: View | undefined;
}

/** The progress of the startup double-sign check, which precedes our first signature (R16). */
export interface DoubleSignCheck {
  /** Validators that have reported. */
  readonly responses: Set<ValidatorIndex>;
  /** Set once a quorum has reported: the highest view that they proved final. */
  finalView: View | undefined;
  askedAtMs: number;
  isOver: boolean;
}

/** The keep votes that we have signed (`kept`) and the blocks that we have requested (`asked`) since we gave up on the current view. This
 *  is not stored, so a restart repeats the work (FF6, FF7). */
export interface Keeping {
  readonly sinceMs: MonotonicMs;
  readonly kept: Map<BlockHash, VotePayload>;
  readonly asked: Map<BlockHash, { readonly count: number; readonly againMs: number }>;
  /** The proof that the block of our own fast vote cannot be fast-finalized was handed to storage. */
  hasOwnNoFcProof: boolean;
}

/** A certificate that some validators get only after a delay, if they still seem to lack it (R3). */
export interface OwedCertificate {
  readonly certificate: Certificate;
  readonly payload: VotePayload;
  /** The validators that have sent us neither a vote for `payload` nor the certificate, and have had no copy. They get one at `dueMs`. */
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
  /** Keep votes that arrived before any fast vote for their block, by view and validator. Past views are pruned (FF12). */
  readonly earlyKeeps: Map<View, Map<ValidatorIndex, Slot>>;
  readonly pacemaker: Pacemaker;
  readonly timeFloor: TimeFloor;
  /** The first proposal of each view and proposer. */
  readonly seen: SeenProposals<SeenProposal>;
  /** Final blocks of the schedule window, ascending, the root last. */
  readonly finalBlocks: ScheduleBlock[];
  /** The views with a QC in which we may still have to sign a commit vote (R4). */
  readonly pendingCommits: Set<View>;
  /** Blocks that we have requested by hash, with their views. */
  readonly wanted: Map<BlockHash, View>;
  /** Offenders already reported, with the view of the fault. */
  readonly accused: Map<ValidatorIndex, View>;
  /** The first evidence against each validator, in this epoch and since the start. Only the status reads this. */
  readonly equivocators: Map<ValidatorIndex, Evidence>;
  /** Validators that once sent a wrong signature. Their votes are verified one by one from then on. */
  readonly suspects: Set<ValidatorIndex>;
  /** The view of each validator's latest vote, for the status. */
  readonly lastVoteViews: Map<ValidatorIndex, View>;
  readonly pausesByParent: BoundedMap<BlockHash, Pauses>;
  view: View;
  /** The certificate by which we entered the current view. */
  admittedBy: Certificate | undefined;
  hasStarted: boolean;
  /** The closing block is final. Nothing more is signed in this epoch (E6). */
  hasEnded: boolean;
  /** Since the start, the chain's genesis time has been ahead of our clock (R14). */
  isAwaitingGenesis: boolean;
  readonly doubleSignCheck: DoubleSignCheck;
  /** The newest certificate with each validator's signature. */
  readonly lastSigned: Map<ValidatorIndex, Certificate>;
  /** The CC or FC that made the root final, or a descendant of it; undefined over genesis. */
  finalCertificate: Certificate | undefined;
  /** The commit payloads of the blocks above the root that are final without a checked CC, ascending (SP14). */
  unproven: VotePayload[];
  /** When the votes of `unproven` are verified. Undefined if there are none, or if the check has failed. */
  proofDueMs: number | undefined;
  /** Why we have stopped signing: a signature of our key that our records lack. Undefined while we may sign (R17). */
  stop: SigningStop | undefined;
  /** Set if an operator asked to resume signing. We resume when final view > `aboveView` (R17). */
  resumption: { aboveView: View | undefined } | undefined;
  /** Set when there is a reason to give up on the current view. The end of the step acts on it (R5). */
  shouldTimeOut: boolean;
  /** This node was a standby, has just begun to sign for its validator, and has not voted for a block yet (takeover.ts). */
  isTakingOver: boolean;
  keeping: Keeping | undefined;
  /** The build under way: view and parent. */
  building: { readonly view: View; readonly parentHash: BlockHash } | undefined;
  /** The range of the open request for TCs. */
  timeoutsAsked: { readonly fromView: View; readonly toView: View } | undefined;
  /** View of the last CC for which `behind` was emitted. */
  behindView: View;
  /** The cached result of `bestParentOf`. Reset it whenever a block or a certificate changes. */
  bestParent: BestParent | undefined;
  /** Certificates whose delayed copies are not sent yet (forwarding.ts). */
  owed: OwedCertificate[];
  /** When we last sent a certificate to a lagging validator. */
  helpedAtMs: number;
  /** When we last requested missing data, or had none missing. */
  askedAtMs: number;
  /** Monotonic time, for durations. */
  nowMs: MonotonicMs;
  /** Wall-clock time, for block timestamps. It may jump (R14). */
  wallMs: TimestampMs;
  effects: ConsensusEffect[];
}

export const finalViewOf = (machine: Machine): View => machine.tree.root.view;

/** From the last final block to the highest certified one. */
export function unfinalHeightsOf({ certificates, tree }: Machine): number {
  return Math.max(0, (certificates.highestQuorum?.ballot.height ?? 0) - tree.root.height);
}

/** True if this validator may sign at all. Each kind of signature also has its own safety rule (R16, R17). */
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

/** Extends a safety record and emits it for storage before the signature that it covers. An observer keeps no records (R9). */
export function persist(machine: Machine, view: View, gain: RecordGain): void {
  if (machine.self === undefined) return;
  emit(machine, { type: "persistRecord", record: machine.records.add(view, gain) });
}

export function penalize(machine: Machine, sender: Sender, reason: Extract<ConsensusEffect, { type: "penalize" }>["reason"]): void {
  if (sender.type !== "self") emit(machine, { type: "penalize", sender, reason });
}

/** Penalizes the sender of a vote with a wrong signature, and marks it as a suspect (R11). */
export function blame(machine: Machine, slot: Slot): void {
  if (slot.from.type === "validator") machine.suspects.add(slot.from.validator);
  penalize(machine, slot.from, "invalidSignature");
}

/** True if the view's votes can be dropped: it is far behind, and has a TC or KC, so it can never get a CC (R8, R10). */
export function isViewOver(machine: Machine, view: View): boolean {
  return view < machine.view - FUTURE_VIEWS_MAX && machine.certificates.isFailed(view);
}

/** Enters the view that a certificate opens. The certificate goes into the new view's safety record, so that the TCs we passed survive a
 *  restart (R6, R9). Outside catch-up, an FC is written only with our first signature in the view, which saves a disk sync (FF10). */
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
  // The leader has used up its time budget, so its view is not waited for (LT3).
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

/** The block that a proposal of the current view should extend: the highest certified one whose chain of TCs is complete. A view with both
 *  a KC and a TC is skipped if it can be, so that its leader is paused (FF8). */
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

/** True if the height is too far above our highest connected block to be fetched block by block. */
export const isFar = ({ tree }: Machine, height: Height): boolean => height - tree.connectedHeight > WANTED_HEIGHTS_MAX;

/** Emits evidence once per offender, until the fault's view is final. One proof is enough, and an offender could otherwise make us verify
 *  and store without limit. The caller has verified both signatures (R12). */
export function reportEvidence(machine: Machine, evidence: Evidence): void {
  const offender = evidence.type === "doubleVote" ? evidence.first.validator : evidence.first.header.proposer;
  const view = evidence.type === "doubleVote" ? evidence.first.ballot.view : evidence.first.header.view;
  if (offender === machine.self || machine.accused.has(offender)) return;
  machine.accused.set(offender, view);
  if (!machine.equivocators.has(offender)) machine.equivocators.set(offender, evidence);
  emit(machine, { type: "persistEvidence", evidence });
}

/** Sets a timer unless one is armed that fires early enough. */
export function armTimer(machine: Machine, timer: ConsensusTimer, atMs: number): void {
  const afterMs = machine.pacemaker.arm(timer, atMs, machine.nowMs);
  if (afterMs !== undefined) emit(machine, { type: "setTimer", timer, afterMs });
}
