/** Describes each trace event in plain words: who did what, with heights, views and short hashes. The time is shown separately. */

import type { Durable } from "../../engine/replica/interface.ts";
import { unreachable } from "../../types/assert.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import type { SealingMessage } from "../../types/sealing/decryption_message.ts";
import type { Sender } from "../../types/sender.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import type { Certificate, VotePayload } from "../../types/votes/vote.ts";
import type { TraceEvent, TraceEventOf, WireMessage } from "../trace/events.ts";
import { CERTIFICATE_NAMES, VOTE_NAMES } from "../trace/vote_kinds.ts";
import { describeFault } from "./describe_fault.ts";
import { counted, describeDelay, joined, nameOf, namesOf, shortHash } from "./words.ts";

export { describeMoment } from "./words.ts";

export function describeTraceEvent(event: TraceEvent): string {
  switch (event.type) {
    case "phase":
      return describePhase(event);
    case "fault":
      return `fault ${event.index} ${event.edge === "begin" ? "begins" : "is over"}: ${describeFault(event.fault)}`;
    case "sent":
      return describeSent(event);
    case "delivered":
      return `${nameOf(event.to)} receives ${describeMessage(event.message)} from ${nameOf(event.from)}`;
    case "signer":
      return describeSignerEvent(event);
    default:
      return `${nameOf(event.validator)} ${describeAct(event)}`;
  }
}

/** "QC of view 3 for block 00ab… at height 2". */
function describeCertificate({ ballot }: Certificate): string {
  const { view, height, blockHash } = ballot;
  if (ballot.kind === "timeout") return `TC of view ${view}`;
  return `${CERTIFICATE_NAMES[ballot.kind]} of view ${view} for block ${shortHash(blockHash)} at height ${height}`;
}

type Act = Exclude<TraceEvent, TraceEventOf<"phase" | "fault" | "sent" | "delivered" | "signer">>;

function describeSignerEvent({ validator, node, what }: TraceEventOf<"signer">): string {
  const signer = `the signer of ${nameOf(validator)}`;
  switch (what.type) {
    case "released":
      return `${signer} signs a ${what.payload.kind} of view ${what.payload.view} for node ${node}`;
    case "refused":
      return `${signer} refuses node ${node} a ${what.payload.kind} of view ${what.payload.view}: ${what.refusal}`;
    case "stopped":
      return `${signer} stops signing`;
    case "died":
      return `${signer} dies`;
    case "granted":
      return `${signer} grants the lease to node ${node}`;
    case "health":
      return `node ${node} of ${nameOf(validator)} has ${Object.keys(what.faults).join(", ") || "no fault"}`;
    case "role":
      return `node ${node} of ${nameOf(validator)} becomes ${what.isActive ? "active" : "a standby"}`;
    case "fault":
      return `fault ${what.fault} begins while node ${node} of ${nameOf(validator)} is active`;
    default:
      return unreachable(what);
  }
}

/** What follows the validator's name. */
function describeAct(event: Act): string {
  switch (event.type) {
    case "started":
      return describeStart(event);
    case "stopped":
      return `${STOPS[event.why]}${(event.lostWrites ?? 0) > 0 ? "; a write under way was lost" : ""}`;
    case "refusedStart":
      return `refuses to start: ${event.reason}`;
    case "halted":
      return `halts: ${event.error}`;
    case "signedVote":
      return `signs ${event.isResend ? "again " : ""}${describeVotePayload(event.vote.ballot)}`;
    case "signedProposal": {
      const { header } = event.proposal;
      return `proposes a block at height ${header.height} in view ${header.view} with ${counted(header.transactionCount, "transaction")}, over the block ${shortHash(header.parentHash)} of view ${header.parentView}`;
    }
    case "saved":
      return `has synced to disk ${describeDurable(event.durable)}`;
    case "snapshot":
      return `has stored a snapshot of the state after height ${event.height}`;
    case "pruned":
      return `has pruned its blocks below height ${event.height}`;
    case "enteredView":
      return `enters view ${event.view} ${event.by === "start" ? "on starting" : `by a ${event.by}`}; ${nameOf(event.leader)} leads it`;
    case "certified":
      return `holds block ${shortHash(event.blockHash)} of view ${event.view} certified`;
    case "certificate":
      return `has the ${describeCertificate(event.certificate)}, signed by ${namesOf(signersOf(event.certificate))}`;
    case "finalized":
      return `finalizes ${joined(event.blocks.map(({ blockHash, header }) => `height ${header.height} (block ${shortHash(blockHash)} of view ${header.view})`))}`;
    case "ordered":
      return `has fixed the order of ${joined(event.blocks.map(({ blockHash, height }) => `height ${height} (block ${shortHash(blockHash)})`))}`;
    case "executed":
      return `has executed height ${event.height} (block ${shortHash(event.blockHash)}) before the check of its commit votes`;
    case "barrier":
      return `ends the barrier that began at ${event.beganUs} µs, with height ${event.height}`;
    case "keyLive":
      return `has the sealing key ${shortHash(event.key.keyId)}, live from height ${event.activationHeight} on${event.secretShare === undefined ? ", and no share of it" : ""}`;
    case "validated":
      return `has validated block ${shortHash(event.blockHash)} of view ${event.header.view}: ${event.verdict}`;
    case "opened":
      return `has decrypted all sealed transactions of block ${shortHash(event.blockHash)}`;
    case "evidence":
      return `has evidence: ${describeEvidence(event.evidence)}`;
    case "epochBegan":
      return `is in epoch ${event.domain.epoch}, whose validators are ${joined(event.seats.map((node) => `V${node}`))}`;
    case "inputDropped":
      return `has a full input queue, and drops an input of V${event.from} (${event.input})`;
    case "penalized":
      return `penalizes ${describeSender(event.sender)} for: ${event.reason}`;
    case "diverged":
      return `computed state root ${shortHash(event.ours)} at height ${event.height}, but ${shortHash(event.certified)} is certified; it signs nothing more`;
    default:
      return describeClientAct(event);
  }
}

function describeClientAct(
  event: Extract<Act, TraceEventOf<"submitted" | "answered" | "dropped" | "sizes" | "bidMade" | "bundleSubmitted" | "byzantineAct">>,
): string {
  switch (event.type) {
    case "submitted":
      return `is given ${event.hash === undefined ? `${counted(event.bytes.length, "byte")} that are no transaction` : `transaction ${shortHash(event.hash)}`} by client ${event.client}`;
    case "answered": {
      const what = event.hash === undefined ? "bytes" : `transaction ${shortHash(event.hash)}`;
      return `${event.refusal === undefined ? "accepts" : "refuses"} ${what} of client ${event.client}${event.refusal === undefined ? "" : `: ${event.refusal.code}`}`;
    }
    case "dropped":
      return `drops transaction ${shortHash(event.hash)}: ${event.refusal.code}`;
    case "sizes":
      return `holds ${counted(event.inputQueue, "input")}, ${counted(event.records, "record")}, ${counted(event.pendingBlocks, "pending block")}, ${counted(event.votesHeld, "vote")} and ${counted(event.poolTransactions, "transaction")} (${counted(event.poolBytes, "byte")}) in its pool`;
    case "bidMade":
      return `bids to ${nameOf(event.leader)}: ${describeMessage({ type: "bid", ...event.offered })}`;
    case "bundleSubmitted":
      return `is given a bundle of ${counted(event.transactions.length, "transaction")} by searcher ${event.searcher} for heights ${event.heights.join(" to ")}`;
    case "byzantineAct":
      return `misbehaves (${event.strategy})${event.view > 0 ? ` in view ${event.view}` : ""}: ${event.what}`;
    default:
      return unreachable(event);
  }
}

function describePhase({ phase, core }: TraceEventOf<"phase">): string {
  switch (phase) {
    case "faults":
      return "the fault phase begins";
    case "core":
      return `no new faults; the core ${namesOf(core)} heals and must make progress`;
    case "heal":
      return "all faults heal; every validator must catch up";
    case "end":
      return "the run is over";
    default:
      return unreachable(phase);
  }
}

function describeStart({ life, finalHeight, isSigning, restoredHeight }: TraceEventOf<"started">): string {
  const how = life === 1 ? "starts" : `starts again (life ${life})`;
  const from = restoredHeight === undefined ? "" : `, its state restored from the snapshot of height ${restoredHeight}`;
  return `${how}${isSigning ? "" : " as an observer"} at final height ${finalHeight}${from}`;
}

const STOPS: Readonly<Record<TraceEventOf<"stopped">["why"], string>> = {
  crash: "crashes",
  upgrade: "shuts down cleanly",
  diskFull: "stops, because its disk is full",
  diskError: "stops, because its disk has failed",
  wipe: "stops, and its store is wiped",
  end: "stops with the run",
};

function describeSent(event: TraceEventOf<"sent">): string {
  const what = `${nameOf(event.from)} sends ${describeMessage(event.message)} to ${nameOf(event.to)}`;
  if (event.delaysUs.length === 0) return `${what}; it is lost`;
  return `${what}; it takes ${joined(event.delaysUs.map(describeDelay))}${event.delaysUs.length > 1 ? " (copies)" : ""}`;
}

function describeMessage(message: WireMessage): string {
  switch (message.type) {
    case "proposal": {
      const { header } = message.proposal;
      return `the proposal of ${nameOf(header.proposer)} at height ${header.height} in view ${header.view}`;
    }
    case "vote":
      return `${nameOf(message.vote.validator)}'s signature of ${describeVotePayload(message.vote.ballot)}`;
    case "certificate":
      return `the ${describeCertificate(message.certificate)}`;
    case "transactions":
      return counted(message.transactions.length, "transaction");
    case "status":
      return `its status (view ${message.status.view}, final height ${message.status.finalHeight})`;
    case "request":
      return `request ${message.requestId} for ${describeRequest(message.request)}`;
    case "response":
      return `the answer to request ${message.requestId}: ${describeResponse(message.response)}`;
    case "bytes":
      return `a raw frame of ${counted(message.frame.length, "byte")}`;
    case "bid": {
      const { bid, tailHashes } = message;
      const bundle = bid.bundle.length === 0 ? "no bundle" : "a bundle";
      return `bid ${bid.sequence} of ${bid.value} for height ${bid.height}, with ${bundle} and ${counted(tailHashes.length, "open transaction")}`;
    }
    case "boundary":
      return describeBoundary(message.proof);
    case "attestation":
      return `an attestation of batch ${shortHash(message.batchId)}`;
    case "headerRequest":
      return `a request for a header that names height ${message.height}`;
    case "barrierRequest":
      return `the request of barrier ${message.id} in epoch ${message.epoch}`;
    case "barrierResponse":
      return `height ${message.height} for barrier ${message.id} in epoch ${message.epoch}`;
    case "signaturesRequest":
      return "a request for its own signatures (double-sign check)";
    case "signatures":
      return `${counted(message.held.votes.length + message.held.proposals.length, "signature")} that it holds of the other`;
    default:
      return describeSealingMessage(message);
  }
}

const describeBoundary = ({ closing }: BoundaryProof): string => `the proof that epoch ${closing.epoch} ended at height ${closing.height}`;

function describeSealingMessage(message: SealingMessage): string {
  switch (message.type) {
    case "list":
      return `an inclusion list of ${counted(message.list.entries.length, "sealed transaction")} for view ${message.list.view}`;
    case "shares":
      return `${counted(message.shares.length, "share")} of block ${shortHash(message.blockHash)}`;
    case "seeds":
      return `${counted(message.openings.length, "opening")} of block ${shortHash(message.blockHash)}`;
    case "openingRequest":
      return `a request for ${counted(message.positions.length, "opening")} of block ${shortHash(message.blockHash)}`;
    case "proofRequest":
      return `a request for proofs of ${counted(message.positions.length, "share")} of block ${shortHash(message.blockHash)}`;
    case "proofs":
      return `${counted(message.batches.length, "proof")} of shares of block ${shortHash(message.blockHash)}`;
    default:
      return unreachable(message);
  }
}

function describeVotePayload({ kind, view, height, blockHash }: VotePayload): string {
  if (kind === "timeout") return `a timeout of view ${view}`;
  return `a ${VOTE_NAMES[kind]} in view ${view} for block ${shortHash(blockHash)} at height ${height}`;
}

function describeRequest(request: SyncRequest): string {
  switch (request.type) {
    case "status":
      return "the status";
    case "headers":
      return `headers from height ${request.fromHeight} ${request.last === undefined ? "on, and what proves them" : `to block ${shortHash(request.last)}`}`;
    case "blocks":
      return `${counted(request.hashes.length, "block")} from height ${request.fromHeight} on`;
    case "block":
      return `block ${shortHash(request.hash)}`;
    case "timeoutCertificates":
      return `TCs of views ${request.fromView} to ${request.toView}`;
    case "boundaries":
      return `how epochs ended, from epoch ${request.fromEpoch} on`;
    case "transactions":
      return `${counted(request.hashes.length, "transaction")} of a block`;
    case "snapshot":
      return `a snapshot of height ${request.fromHeight} or above`;
    case "parts":
      return `${counted(request.names.length, "part")} of a snapshot`;
    case "keygen":
      return "the state of key generation in a snapshot";
    default:
      return unreachable(request);
  }
}

function describeResponse(response: SyncResponse): string {
  switch (response.type) {
    case "status":
      return `view ${response.status.view}, final height ${response.status.finalHeight}`;
    case "headers":
      return counted(response.headers.length, "header");
    case "blocks":
      return response.blocks.length === 0 && response.openings.length > 0
        ? "the rest of a block's openings"
        : counted(response.blocks.length, "block");
    case "block":
      return response.block === undefined ? "no such block" : `the block at height ${response.block.header.height}`;
    case "timeoutCertificates":
      return counted(response.certificates.length, "TC");
    case "boundaries":
      return response.proofs.length === 0 ? "no epoch has ended" : response.proofs.map(describeBoundary).join(", ");
    case "transactions":
      return counted(response.transactions.length, "transaction");
    case "snapshot":
      return response.headers[0] === undefined ? "no snapshot" : `the snapshot of height ${response.headers[0].executedHeight}`;
    case "parts":
      return `${counted(response.parts.length, "part")} of a snapshot`;
    case "keygen":
      return "the state of key generation";
    default:
      return unreachable(response);
  }
}

function describeDurable({ records, blocks, finality, operations, evidence }: Durable): string {
  const parts: string[] = [];
  if (records.length > 0) parts.push(`${counted(records.length, "record")} (${joined(records.map(({ view }) => `view ${view}`))})`);
  if (blocks.length > 0) parts.push(counted(blocks.length, "block"));
  if (finality.length > 0) parts.push(`finality up to height ${finality.at(-1)?.height}`);
  if (operations.length > 0) parts.push(`execution up to height ${operations.at(-1)?.height}`);
  if (evidence.length > 0) parts.push(`${evidence.length} of evidence`);
  return parts.length === 0 ? "nothing" : joined(parts);
}

function describeEvidence(evidence: Evidence): string {
  if (evidence.type === "doubleProposal") {
    const { proposer, view } = evidence.first.header;
    return `${nameOf(proposer)} signed two proposals in view ${view}`;
  }
  const { first, second } = evidence;
  return `${nameOf(first.validator)} signed ${describeVotePayload(first.ballot)} and ${describeVotePayload(second.ballot)}`;
}

function describeSender(sender: Sender): string {
  switch (sender.type) {
    case "self":
      return "itself";
    case "validator":
      return nameOf(sender.validator);
    case "relay":
      return `the relaying peer ${sender.peer}`;
    default:
      return unreachable(sender);
  }
}

/** Validators whose bits are set, least significant bit first. */
function signersOf({ signers }: Certificate): readonly number[] {
  return Array.from({ length: signers.length * 8 }, (_, index) => index).filter(
    (index) => (((signers[index >> 3] ?? 0) >> (index & 7)) & 1) === 1,
  );
}
