/** Rebuilds the running state from storage: all records, the highest entered view, the certificates that the records name, and the
 *  blocks above the final head. Records of other epochs are ignored (R9, R13).
 *
 *  A *record* says what we signed in one view, and holds the certificate by which we entered it (`admittedBy`). A QC certifies a block, a
 *  CC finalizes it, and an FC (fast votes) does both. `inherited` records come from a remote signer, when this node takes over from another
 *  node of the same validator. */

import { isHeaderSigned } from "../crypto/evidence.ts";
import { hashHeader } from "../crypto/hashes.ts";
import { assert } from "../types/assert.ts";
import { createBoundedMap } from "../types/collections/bounded_map.ts";
import { type BlockHash, Height, MonotonicMs, TimestampMs, type ValidatorIndex, View } from "../types/ids.ts";
import { VALIDATORS_MAX } from "../types/limits.ts";
import { isParentKind } from "../types/votes/fast_finality.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { Certificate } from "../types/votes/vote.ts";
import { createBlockTree, type ParentFacts } from "./block_tree.ts";
import { absorbCertificate } from "./certificate_flow.ts";
import { type Certificates, createCertificates } from "./certificates.ts";
import { askForSignatures, createDoubleSignCheck } from "./double_sign_check.ts";
import { type EpochStart, GENESIS_START } from "./epoch_start.ts";
import type { ConsensusOptions, RecoveredConsensus } from "./interface.ts";
import type { ScheduleBlock } from "./leader_schedule.ts";
import { emit, finalViewOf, leaderOfView, type Machine, PAUSES_KEPT_MAX, restartViewTimers, SEEN_VIEWS_MAX } from "./machine.ts";
import { findUnrecordedSignature, noteSigners } from "./own_signatures.ts";
import { createPacemaker } from "./pacemaker.ts";
import { aheadByMs, createSeenProposals } from "./proposal_check.ts";
import { insertBlock } from "./proposal_flow.ts";
import { createRecords } from "./records.ts";
import { castAgain } from "./resend.ts";
import { TimeFloor } from "./time_floor.ts";
import { createVoteCollector } from "./vote_collector.ts";

/** The state before the first input. A stored certificate with an unrecorded signature of ours shows a rollback, and stops signing. */
export function createMachine(options: ConsensusOptions): Machine {
  const { recovered, domain, validators, self, start = GENESIS_START } = options;
  const { finalHead, finalCertificate } = recovered;
  const weights = validators.set.validators.map(({ weight }) => weight);
  assert(weights.length <= VALIDATORS_MAX && validators.totalWeight > 0, "the validator set is within its bounds");
  assert(validators.set.epoch === domain.epoch, "R13: the validator set is of the signing epoch");
  assert(self === undefined || self < weights.length, "we are a member of the set, or an observer");
  const records = createRecords({ epoch: domain.epoch, finalView: finalHead.view, recovered: recovered.records });
  const certificates = recoverCertificates(records.all(), options);
  const view = recoverView(records.all(), recovered);
  // A remote signer's records are added after the view is chosen, since the chain may never have reached their views (RS10).
  for (const record of recovered.inherited ?? [])
    if (record.epoch === domain.epoch && record.view > finalHead.view) records.add(record.view, record);
  const held = heldCertificates(certificates, finalCertificate);
  const lastSigned = new Map<ValidatorIndex, Certificate>();
  for (const certificate of held) noteSigners(lastSigned, certificate);
  const own = { self, records, finalView: finalHead.view, options };
  const foreign = options.harness?.isKeyShared ? undefined : findUnrecordedSignature(held, own);
  return {
    options,
    epoch: domain.epoch,
    start,
    self,
    records,
    tree: createBlockTree(rootFacts(recovered)),
    certificates,
    votes: createVoteCollector(options),
    earlyKeeps: new Map(),
    pacemaker: createPacemaker(options.config, weights),
    timeFloor: options.timeFloor ?? new TimeFloor(),
    seen: createSeenProposals(),
    finalBlocks: scheduleBlocks(recovered, start),
    pendingCommits: new Set(certificates.quorums().flatMap(({ ballot }) => (ballot.view > finalHead.view ? ballot.view : []))),
    wanted: new Map(),
    accused: new Map(),
    equivocators: new Map(),
    suspects: new Set(),
    lastVoteViews: new Map(),
    pausesByParent: createBoundedMap(PAUSES_KEPT_MAX),
    view,
    admittedBy: records.get(view).admittedBy ?? recovered.finalCertificate,
    hasStarted: false,
    hasEnded: false,
    isAwaitingGenesis: false,
    doubleSignCheck: createDoubleSignCheck(options),
    lastSigned,
    finalCertificate,
    unproven: [],
    proofDueMs: undefined,
    stop: recovered.stop ?? foreign,
    resumption: options.resumesSigning === true ? { aboveView: undefined } : undefined,
    shouldTimeOut: false,
    isTakingOver: recovered.inherited !== undefined,
    keeping: undefined,
    building: undefined,
    timeoutsAsked: undefined,
    behindView: View.ZERO,
    bestParent: undefined,
    owed: [],
    helpedAtMs: 0,
    askedAtMs: 0,
    nowMs: MonotonicMs.of(0),
    wallMs: TimestampMs.of(0),
    effects: [],
  };
}

/** Handles the first input: rebuilds the tree, enters the recovered view and resends what we signed in it. */
export function start(machine: Machine): void {
  assert(!machine.hasStarted, "consensus starts once");
  machine.hasStarted = true;
  restartViewTimers(machine);
  machine.pacemaker.noteProgress(machine.nowMs);
  machine.pacemaker.noteHighestQuorum({ isFast: machine.admittedBy?.ballot.kind === "fastVote", nowMs: machine.nowMs });
  machine.isAwaitingGenesis = machine.tree.root.height === Height.ZERO && aheadByMs(machine.tree.root.timeMs, machine.wallMs) > 0;
  emit(machine, { type: "enteredView", view: machine.view, by: "start", leader: leaderOfView(machine) });
  // An unrecorded signature found in our own store stops signing durably, like one that a peer shows (R17).
  const { stop } = machine;
  if (stop !== undefined && machine.options.recovered.stop === undefined)
    emit(machine, { type: "persistStop", change: { type: "stopped", stop } });
  recoverBlocks(machine);
  askForSignatures(machine);
  castAgain(machine);
}

/** Puts the stored blocks back into the tree. A block that we voted for counts as valid, and the others are validated again. So is the
 *  block of our fast vote in the current view, since the software may have been corrected (FF16). */
function recoverBlocks(machine: Machine): void {
  const from = { type: "self" } as const;
  const proposals = [...machine.options.recovered.proposals];
  proposals.sort((left, right) => left.header.view - right.header.view);
  for (const proposal of proposals) {
    const { header, parentCertificate, timeoutCertificates, signature } = proposal;
    const blockHash = hashHeader(header);
    if (header.epoch !== machine.epoch || header.view <= finalViewOf(machine) || machine.tree.get(blockHash) !== undefined) continue;
    if (parentCertificate !== undefined) absorbCertificate(machine, parentCertificate, { from, isAsked: true });
    for (const certificate of timeoutCertificates) absorbCertificate(machine, certificate, { from, isAsked: true });
    const record = machine.records.get(header.view);
    const mustRevalidate = record.isVoteFast === true && header.view === machine.view;
    const isKnownValid = !mustRevalidate && (record.votedHash === blockHash || record.committedHash === blockHash);
    // Blocks from catch-up may carry any signature; only verified ones are reported to others.
    const isRemembered = header.view > machine.view - SEEN_VIEWS_MAX && machine.seen.get(header.view, header.proposer) === undefined;
    if (isRemembered && isHeaderSigned(proposal, machine.options)) {
      machine.seen.put(header.view, header.proposer, { blockHash, signed: { header, signature } });
    }
    insertBlock(machine, { blockHash, proposal, from, body: isKnownValid ? "valid" : "waiting" });
  }
}

/** The records were checked when they were written, and carry a checksum: their certificates need no second verification. */
function recoverCertificates(records: readonly SafetyRecord[], { validators, recovered }: ConsensusOptions): Certificates {
  const { finalHead, finalCertificate } = recovered;
  const certificates = createCertificates(validators, finalHead.view);
  // The final certificate may be of a later block whose body was still missing, and is then acted on again. An FC is also a QC (FF3).
  for (const certificate of [...records.map(({ admittedBy }) => admittedBy), finalCertificate])
    if (certificate !== undefined && isStillNeeded(certificate, finalHead.view, finalHead.blockHash)) certificates.add(certificate);
  return certificates;
}

/** All recovered certificates, of any kind. */
function heldCertificates(certificates: Certificates, finalCertificate: Certificate | undefined): readonly Certificate[] {
  const range = { fromView: View.ZERO, toView: View.of(Number.MAX_SAFE_INTEGER), countMax: Number.POSITIVE_INFINITY };
  const final = finalCertificate === undefined ? [] : [finalCertificate];
  return [...certificates.quorums(), ...certificates.commits(), ...certificates.timeouts(range), ...final];
}

function isStillNeeded({ ballot: payload }: Certificate, finalView: View, finalHash: BlockHash): boolean {
  return payload.view > finalView || (isParentKind(payload.kind) && payload.view === finalView && payload.blockHash === finalHash);
}

/** Returns max(highest recorded view, view of the final certificate + 1). An entry by an FC may have left no record, and a certificate that
 *  we already hold does not advance the view again. Resuming after a signing stop relies on our view being above all held certificates
 *  (FF10, R17). */
function recoverView(records: readonly SafetyRecord[], { finalHead, finalCertificate }: RecoveredConsensus): View {
  const highest = records.at(-1)?.view ?? View.ZERO;
  const provenView = View.of(Math.max(finalHead.view, finalCertificate?.ballot.view ?? 0));
  return highest > provenView ? highest : View.next(provenView);
}

function rootFacts({ finalHead, recentFinalHeaders }: RecoveredConsensus): ParentFacts {
  const { blockHash, height, view, timeMs, executedHeight, rules } = finalHead;
  return { blockHash, height, view, timeMs, executedHeight, rules, proposer: recentFinalHeaders.at(-1)?.proposer };
}

/** Final blocks for the schedule, the start of the epoch included when it is within reach. */
function scheduleBlocks(recovered: RecoveredConsensus, { height, view }: EpochStart): ScheduleBlock[] {
  const { recentFinalHeaders, finalHead } = recovered;
  const [first] = recentFinalHeaders;
  assert(first === undefined || recentFinalHeaders.at(-1)?.height === finalHead.height, "recent headers end at the final head");
  const begin: ScheduleBlock = { height, view, proposer: undefined, executedHeight: height };
  if (finalHead.height === height) return [begin];
  if (first === undefined) return [rootFacts(recovered)];
  return first.height === height + 1 ? [begin, ...recentFinalHeaders] : [...recentFinalHeaders];
}
