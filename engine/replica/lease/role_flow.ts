/** Takes the lease of a remote signer (RS10), loses it (RS11) and hands it over (RS14), without a restart. Each change of role replaces
 *  the consensus core, as a restart would (R9, R16). Blocks, transactions and peers are kept. */

import type { KnownChain, RecoveredConsensus } from "../../../consensus/interface.ts";
import { unreachable } from "../../../types/assert.ts";
import { type Epoch, View } from "../../../types/ids.ts";
import type { Grant } from "../../../types/signer/messages.ts";
import { emptySafetyRecord, type SafetyRecord } from "../../../types/votes/safety_record.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import { drainFinalQueue } from "../blocks/final_flow.ts";
import { armTimer, type Context, finalHeadOf, isBelowCheckpoint, moveTo } from "../context.ts";
import { acceptBoundary, notifyEpoch, reportSignatures } from "../epochs/epoch_flow.ts";
import { membershipOf } from "../epochs/epochs.ts";
import { advanceReadinessProofs } from "../epochs/readiness_flow.ts";
import { reopenAs } from "../sealing/decryption_flow.ts";
import { advanceDuties } from "../sealing/duty_flow.ts";
import { submitDueMessage } from "../sealing/keygen_flow.ts";
import type { LeaseInput } from "./interface.ts";
import { isHolder, type Lease } from "./lease.ts";
import { acceptSignature } from "./requests.ts";
import { acceptSignerBlock } from "./signer_blocks.ts";
import { endSharing, shareWhileWaiting } from "./waiting_shares.ts";

/** RS14: how long a handover waits for a proposal of ours. */
const HANDOVER_WAIT_MS = 1_000;

const SELF = { type: "self" } as const;

export function acceptLeaseInput(context: Context, input: LeaseInput): void {
  const { lease, nowMs, consensus } = context;
  if (lease === undefined) return;
  switch (input.type) {
    case "leaseGranted":
      return setGrant(lease, input.grant);
    case "leaseLost":
      return setGrant(lease, undefined);
    case "releaseAsked":
      if (lease.grant !== undefined) lease.handover ??= { dueMs: nowMs + HANDOVER_WAIT_MS, fromView: consensus.view };
      return;
    case "messageSigned":
      return acceptSignature(lease, input);
    case "signerBlock":
      return acceptSignerBlock(lease, input);
    default:
      return unreachable(input);
  }
}

/** Brings the role in line with the lease, at the end of a step. `settle` runs what was fed to consensus, and what follows from that. */
export function advanceRole(context: Context, lease: Lease, settle: () => void): void {
  const isReleasing = isReleaseDue(context, lease);
  if (isReleasing) setGrant(lease, undefined);
  if (lease.taken !== undefined && lease.taken !== lease.grant) changeRole(context, { lease, grant: undefined, settle });
  if (lease.sharing !== undefined && lease.sharing.grant !== lease.grant) endSharing(context, lease);
  if (isReleasing) context.outbox.effects.push({ type: "releaseLease" });
  const { grant } = lease;
  if (grant === undefined || grant === lease.taken) return;
  while (lease.provenIn !== epochOf(context) && !isBelowCheckpoint(context)) {
    lease.provenIn = epochOf(context);
    offerProofs(context, grant);
    settle();
  }
  if (isInStep(context, grant)) return changeRole(context, { lease, grant, settle });
  const epoch = epochOf(context);
  shareWhileWaiting(context, lease, grant);
  settle();
  // Our own shares may have been the last that the epoch needed.
  if (epoch !== epochOf(context)) advanceRole(context, lease, settle);
}

const epochOf = ({ epochContext }: Context): Epoch => epochContext.domain.epoch;

function setGrant(lease: Lease, grant: Grant | undefined): void {
  lease.grant = grant;
  lease.provenIn = undefined;
  lease.handover = undefined;
  lease.heldBack = [];
  lease.pending.clear();
  lease.carried = [];
  lease.unfetched = [...(grant?.blocks ?? [])];
  lease.fetching = undefined;
  lease.fetched = [];
}

function isReleaseDue(context: Context, lease: Lease): boolean {
  const { grant, handover } = lease;
  if (grant === undefined) return false;
  // The driver shows the signer the missing proofs while nobody holds the lease (RS12).
  if (!isHolder(lease)) return handover !== undefined || grant.epoch < epochOf(context);
  if (handover === undefined) return false;
  const { certifiedTip, bodies } = context.blocks;
  const header = certifiedTip && bodies.get(certifiedTip.blockHash)?.proposal.header;
  const hasLed = header !== undefined && header.proposer === context.epochContext.self && header.view >= handover.fromView;
  if (hasLed || context.nowMs >= handover.dueMs) return true;
  armTimer(context, "lease", Math.ceil(handover.dueMs - context.nowMs));
  return false;
}

/** RS10: the other node may have died as the only holder of these proofs. They are verified like those of a peer. */
function offerProofs(context: Context, { proofs, records }: Grant): void {
  for (const proof of proofs) {
    if (proof.type === "boundary") acceptBoundary(context, proof.proof, undefined);
    else context.feed({ type: "certificate", from: SELF, certificate: proof.certificate });
  }
  for (const { admittedBy } of records)
    if (admittedBy !== undefined) context.feed({ type: "certificate", from: SELF, certificate: admittedBy });
}

/** RS10: before this we would take our own older signatures for foreign, and ask for views that are closed. */
function isInStep(context: Context, { epoch, floor, resumedAbove }: Grant): boolean {
  if (epoch !== epochOf(context) || context.consensus.hasEnded) return false;
  if (resumedAbove !== undefined && epoch < resumedAbove.epoch) return false;
  return finalHeadOf(context).view >= Math.max(floor, resumedAbove?.view ?? 0);
}

/** Without a grant we become a full node. */
function changeRole(
  context: Context,
  { lease, grant, settle }: { readonly lease: Lease; readonly grant: Grant | undefined; readonly settle: () => void },
): void {
  // SP14: the commit votes of unproven blocks end with the old core.
  context.feed({ type: "prove" });
  settle();
  const { epochs, epochContext, consensus, outbox } = context;
  lease.taken = grant;
  if (epochs !== undefined) epochs.own = grant && lease.own && { ...lease.own, store: grant.store };
  const { domain, validators, start } = epochContext;
  const self = epochs === undefined ? grant && lease.self : membershipOf(epochs, domain.chainId).self;
  const known = consensus.knownChain();
  const recovered = recoveredOf(known, grant);
  const next = context.epochContextOf({ domain, validators, start, self }, recovered);
  // E6: a new core would extend the closing block.
  moveTo(context, consensus.hasEnded ? { ...next, consensus } : next);
  forgetBlockRequests(context);
  notifyEpoch(context);
  outbox.effects.push({ type: "roleChanged", isActive: grant !== undefined });
  if (grant !== undefined) lease.anchor = anchorOf(grant);
  reopenAs(context, self);
  context.feed({ type: "start" });
  // RS22: our links stay, and the core of the ended epoch has answered nobody.
  if (lease.sharing !== undefined) reportSignatures(context);
  lease.sharing = undefined;
  for (const certificate of known.certificates) context.feed({ type: "certificate", from: SELF, certificate });
  for (const { proposal } of known.blocks) if (!recovered.proposals.includes(proposal)) context.feed({ type: "inheritedBlock", proposal });
  drainFinalQueue(context);
  settle();
  // An idle chain executes no block that would send these.
  submitDueMessage(context);
  advanceReadinessProofs(context);
  advanceDuties(context);
  settle();
}

/** What a store would give back at a start. The grant's `admittedBy` is left out: `offerProofs` has had it verified. */
function recoveredOf(known: KnownChain, grant: Grant | undefined): RecoveredConsensus {
  const { finalHead, finalCertificate, recentFinalHeaders } = known;
  const signed = (grant?.records ?? []).map((record): SafetyRecord => ({ ...record, admittedBy: undefined }));
  // A start takes a block that a record names for valid, and RS10 trusts no validation result of the other node.
  const named = new Set(signed.flatMap(({ votedHash, committedHash }) => [votedHash, committedHash]));
  const proposals = known.blocks.filter(({ blockHash, isValid }) => isValid || !named.has(blockHash)).map(({ proposal }) => proposal);
  const records = known.entries.map(entryRecordOf);
  return { finalHead, finalCertificate, recentFinalHeaders, proposals, records, inherited: signed, stop: grant?.stop };
}

const entryRecordOf = (admittedBy: Certificate): SafetyRecord => ({
  ...emptySafetyRecord(admittedBy.ballot.epoch, View.next(admittedBy.ballot.view)),
  admittedBy,
});

const anchorOf = ({ floor, proofs }: Grant): View =>
  View.of(Math.max(floor, ...proofs.map((proof) => (proof.type === "certificate" ? proof.certificate.ballot.view : 0))));

/** The new core would penalize the response to a request that it has not made. */
function forgetBlockRequests({ requests, hedges }: Context): void {
  for (const [id, { request }] of requests) if (request.type === "block") requests.delete(id);
  for (const request of hedges.keys()) if (request.type === "block") hedges.delete(request);
}
