/** Processes proposals and fetched blocks, with cheap checks before signatures. A proposal's certificates may advance the view, an invalid
 *  proposal of the leader ends the view, and two headers in one view are evidence (R1, R2, R5, R6, R12).
 *
 *  The proposer signs only the header. A relayer can replace the justification (the parent's certificate and the TCs) or the transaction
 *  list, so a fault in those is blamed on whoever sent the proposal.
 *
 *  The other attachments are `lists`, the validators' inclusion lists of encrypted transactions, and `bid`, an external builder's offer to
 *  fill the block. The header has the hash of each. A QC certifies a block, and a TC lets a proposal skip a view. */

import { isHeaderSigned } from "../crypto/evidence.ts";
import { bidHashOf, bodyRootOf, hashHeader, listsRootOf } from "../crypto/hashes.ts";
import type { BlockHeader, Proposal } from "../types/blocks/block.ts";
import { type BlockHash, Height } from "../types/ids.ts";
import type { Sender } from "../types/sender.ts";
import type { Certificate } from "../types/votes/vote.ts";
import { BLOCKS_MAX, ORPHANS_MAX, type ParentFacts, type TreeBlock } from "./block_tree.ts";
import { isJustificationShaped } from "./certificate_check.ts";
import { absorbCertificate } from "./certificate_flow.ts";
import {
  emit,
  finalViewOf,
  leaderOfView,
  leaderUnder,
  type Machine,
  penalize,
  reportEvidence,
  type SeenProposal,
  wantBlock,
} from "./machine.ts";
import { noteOwnProposal } from "./own_signatures.ts";
import { faultOfHeader, faultUnderParent } from "./proposal_check.ts";

/** signed: the fault is in the header, which the proposer signed. sent: it is in an unsigned attachment, so only the sender is to blame. */
type Fault = "signed" | "sent";

/** A block on its way into the tree. `body` is "valid" for a stored block that we voted for before a restart. */
type Arrived = Pick<TreeBlock, "blockHash" | "proposal" | "from"> & { readonly body?: TreeBlock["body"] };

export function onProposal(machine: Machine, from: Sender, proposal: Proposal): void {
  const { header } = proposal;
  // The pacemaker ignores this unless the view has already failed without a proposal. It then learns how long this leader needs.
  if (header.epoch === machine.epoch && isFromProposer(from, header)) machine.pacemaker.noteLateProposal(header, machine.nowMs);
  if (header.epoch !== machine.epoch || header.view <= finalViewOf(machine)) return;
  if (header.proposer >= machine.options.validators.set.validators.length) return penalize(machine, from, "malformedMessage");
  const blockHash = hashHeader(header);
  const seen = machine.seen.get(header.view, header.proposer);
  if (seen?.blockHash === blockHash || machine.tree.get(blockHash) !== undefined) return;
  if (isFromWrongLeader(machine, header, blockHash)) return penalizeProposer(machine, from, header);
  if (from.type !== "self" && !isHeaderSigned(proposal, machine.options)) return penalize(machine, from, "invalidSignature");
  if (header.proposer === machine.self && isUnrecordedProposal(machine, from, { blockHash, header })) return;
  if (seen !== undefined) return onSecondProposal(machine, from, { seen, proposal });
  // Hashing the list costs more than the signature check, so the list of an unsigned proposal is never hashed.
  const fault = faultOfProposal(machine, proposal);
  if (fault !== undefined) return refuse(machine, from, { proposal, blockHash, fault });
  if (!absorbJustification(machine, from, proposal)) return refuse(machine, from, { proposal, blockHash, fault: "sent" });
  if (header.view > machine.view || header.view <= finalViewOf(machine)) return;
  remember(machine, proposal, blockHash);
  insertBlock(machine, { blockHash, proposal, from });
}

/** Handles a block that we requested by hash because a certificate names it. The hash covers only the header; the signature and
 *  justification may have been altered in transit, and are kept only if they verify. */
export function onFetchedBlock(machine: Machine, from: Sender, proposal: Proposal): void {
  const { header } = proposal;
  const blockHash = hashHeader(header);
  if (machine.tree.get(blockHash) !== undefined || header.view <= finalViewOf(machine)) return;
  if (!machine.wanted.has(blockHash)) return penalize(machine, from, "unsolicitedResponse");
  if (header.epoch !== machine.epoch || !canExtendRoot(machine, header)) return;
  const isSigned = isHeaderSigned(proposal, machine.options);
  const seen = machine.seen.get(header.view, header.proposer);
  if (isSigned && seen !== undefined && seen.blockHash !== blockHash) onSecondProposal(machine, from, { seen, proposal });
  const isJustified = isSigned && isJustificationShaped(header, proposal, machine.start) && isParentCertified(machine, proposal);
  if (header.view > finalViewOf(machine))
    insertBlock(machine, { blockHash, proposal: isJustified ? proposal : unjustified(proposal), from });
}

/** Handles a block that we requested because a fast vote names it (keep_flow.ts lists such requests in `keeping.asked`). It passes the
 *  checks of a proposal, but may be its proposer's second one. We have given the view up, so it gets no prepare or fast vote (FF7). */
export function onVotedBlock(machine: Machine, from: Sender, proposal: Proposal): void {
  const { header } = proposal;
  const blockHash = hashHeader(header);
  if (header.view !== machine.view || machine.keeping?.asked.has(blockHash) !== true) return;
  insertVotedBlock(machine, { blockHash, proposal, from });
}

/** Handles a block that another node of our validator voted for, before this standby took over from it. As at a restart, the block is
 *  accepted even if we have seen another proposal of its view (RS19). */
export function onInheritedBlock(machine: Machine, proposal: Proposal): void {
  const { header } = proposal;
  if (header.epoch !== machine.epoch || header.view <= finalViewOf(machine)) return;
  insertVotedBlock(machine, { blockHash: hashHeader(header), proposal, from: { type: "self" } });
}

function insertVotedBlock(machine: Machine, { blockHash, proposal, from }: Arrived): void {
  const { header } = proposal;
  if (machine.tree.get(blockHash) !== undefined) return;
  if (!isHeaderSigned(proposal, machine.options) || faultOfProposal(machine, proposal) !== undefined) return;
  if (header.proposer === machine.self && isUnrecordedProposal(machine, from, { blockHash, header })) return;
  if (!absorbJustification(machine, from, proposal)) return;
  if (header.view > machine.view || header.view <= finalViewOf(machine)) return;
  const first = machine.seen.get(header.view, header.proposer);
  if (first === undefined) remember(machine, proposal, blockHash);
  else if (first.blockHash !== blockHash) onSecondProposal(machine, from, { seen: first, proposal });
  insertBlock(machine, { blockHash, proposal, from });
}

/** Verifies the parent's certificate and stores it, since it may be useful by itself. */
function isParentCertified(machine: Machine, { parentCertificate }: Proposal): boolean {
  if (parentCertificate === undefined) return true;
  return isUsable(absorbCertificate(machine, parentCertificate, { from: { type: "self" }, isAsked: false }));
}

/** The proposal without its justification, which its hash does not cover. The quorum that certified the block has checked that. */
const unjustified = (proposal: Proposal): Proposal => ({ ...proposal, parentCertificate: undefined, timeoutCertificates: [] });

/** Inserts the ancestors of a certified block, which catch-up has fetched. It stops at the first one whose parent is not connected. */
export function onAncestors(machine: Machine, proposals: readonly Proposal[]): void {
  const { tree } = machine;
  const hashes = proposals.map(({ header }) => hashHeader(header));
  for (const blockHash of hashes) {
    const orphan = tree.get(blockHash);
    if (orphan !== undefined) tree.certify(orphan);
  }
  for (const [index, proposal] of proposals.entries()) {
    const { header } = proposal;
    const blockHash = hashes[index] as BlockHash;
    // An orphan is connected when its parent is.
    if (header.view <= finalViewOf(machine) || tree.get(blockHash) !== undefined) continue;
    if (tree.facts(header.parentHash) === undefined || header.epoch !== machine.epoch) return;
    machine.wanted.set(blockHash, header.view);
    insertBlock(machine, { blockHash, proposal: unjustified(proposal), from: { type: "self" } });
  }
}

/** Reports a proposer that has signed two headers for one view. Both signatures are verified (R12). */
function onSecondProposal(machine: Machine, from: Sender, second: { readonly seen: SeenProposal; readonly proposal: Proposal }): void {
  const { header, signature } = second.proposal;
  reportEvidence(machine, { type: "doubleProposal", first: second.seen.signed, second: { header, signature } });
  if (isFromProposer(from, header)) penalize(machine, from, "equivocation");
}

/** Records the replica's validation result for a body. A valid block may get our vote, and an invalid one ends its view (R2, R5). */
export function onBodyChecked(machine: Machine, result: { readonly blockHash: BlockHash; readonly isValid: boolean }): void {
  const { tree } = machine;
  // A block can become final before its body arrives, and a leader builds on it only once the body is here.
  if (result.blockHash === tree.root.blockHash) {
    tree.isRootHeld ||= result.isValid;
    return;
  }
  const block = tree.get(result.blockHash);
  if (block === undefined || block.body === "valid") return;
  block.body = result.isValid ? "valid" : "invalid";
  machine.bestParent = undefined;
  if (result.isValid) return;
  if (block.proposal.header.view === machine.view) machine.shouldTimeOut = true;
  if (isFromProposer(block.from, block.proposal.header)) penalize(machine, block.from, "invalidBlock");
}

/** Records a body with too much gas. It is not invalid: it gets no vote of ours, but causes no penalty or timeout, and is executed if
 *  others finalize it. If it has fast votes, skip_flow.ts treats it like an invalid one, so that its view can end (FF16). */
export function onBodyRefused({ tree }: Machine, blockHash: BlockHash): void {
  const block = tree.get(blockHash);
  if (block?.body === "asked") block.body = "refused";
}

/** Adds a block whose header is signed or certified, connects what can be connected and asks for the missing parent. */
export function insertBlock(machine: Machine, arrived: Arrived): void {
  const { header } = arrived.proposal;
  const parent = machine.tree.facts(header.parentHash);
  const isCertified = machine.wanted.has(arrived.blockHash);
  const proposal = withHeldCertificates(machine, arrived.proposal);
  const block: TreeBlock = {
    ...arrived,
    proposal,
    heldSinceMs: machine.nowMs,
    body: arrived.body ?? "waiting",
    isConnected: parent !== undefined,
    isCertified,
  };
  if (parent !== undefined && !checkAgainstParent(machine, block, parent)) return;
  if (!makeRoom(machine, block)) return;
  machine.tree.insert(block);
  machine.wanted.delete(block.blockHash);
  if (header.view === machine.view) machine.pacemaker.noteProposal(machine.nowMs);
  if (parent !== undefined) {
    connect(machine, block);
    connectOrphansOf(machine, block.blockHash);
  } else wantBlock(machine, { blockHash: header.parentHash, view: header.parentView, height: parentHeightOf(header) });
}

/** Replaces the proposal's certificates with our own verified copies before we store and serve it. A certificate that we already hold is
 *  not verified again, so a relayer could have attached a forged copy. */
function withHeldCertificates(machine: Machine, proposal: Proposal): Proposal {
  const held = (certificate: Certificate): Certificate => {
    const { kind, view, blockHash } = certificate.ballot;
    return (kind === "timeout" ? machine.certificates.of(kind, view) : machine.certificates.ofBlock(view, blockHash)) ?? certificate;
  };
  const { parentCertificate, timeoutCertificates } = proposal;
  return {
    ...proposal,
    parentCertificate: parentCertificate === undefined ? undefined : held(parentCertificate),
    timeoutCertificates: timeoutCertificates.map(held),
  };
}

/** Connects the orphans whose parent has become known, and theirs: parents first, however long the chain is. */
export function connectOrphansOf(machine: Machine, parentHash: BlockHash): void {
  const connected = [parentHash];
  for (const hash of connected) {
    const parent = machine.tree.facts(hash);
    if (parent === undefined) continue;
    for (const orphan of machine.tree.orphansOf(hash)) {
      if (checkAgainstParent(machine, orphan, parent)) {
        connect(machine, orphan);
        connected.push(orphan.blockHash);
      } else machine.tree.remove(orphan.blockHash);
    }
  }
}

function connect(machine: Machine, block: TreeBlock): void {
  const { blockHash, proposal, from } = block;
  machine.tree.connect(block);
  machine.bestParent = undefined;
  if (block.body === "waiting") {
    block.body = "asked";
    emit(machine, { type: "checkBody", blockHash, proposal, from });
  }
  const { view } = proposal.header;
  if (machine.certificates.ofBlock(view, blockHash) !== undefined) emit(machine, { type: "certified", blockHash, view });
}

/** Checks height, time, executed height and leader against the parent. A quorum has already checked the leader of a certified block. On a
 *  fault it returns false and penalizes the proposer. A faulty header of the current leader also ends the view (R2). */
function checkAgainstParent(machine: Machine, block: TreeBlock, parent: ParentFacts): boolean {
  const { header } = block.proposal;
  const isFaulty = faultUnderParent(header, parent, machine.options.config) !== undefined;
  const isWrongLeader = !block.isCertified && isFromWrongLeader(machine, header, block.blockHash);
  if (!isFaulty && !isWrongLeader) return true;
  if (!isWrongLeader && header.view === machine.view) machine.shouldTimeOut = true;
  penalizeProposer(machine, block.from, header);
  return false;
}

/** True if the parent is known and the proposer does not lead the view under it. A quorum has checked a certified block's leader. */
function isFromWrongLeader(machine: Machine, header: BlockHeader, blockHash: BlockHash): boolean {
  const parent = machine.tree.facts(header.parentHash);
  if (parent === undefined || machine.certificates.ofBlock(header.view, blockHash) !== undefined) return false;
  return leaderUnder(machine, parent, header.view) !== header.proposer;
}

function penalizeProposer(machine: Machine, from: Sender, header: BlockHeader): void {
  if (isFromProposer(from, header)) penalize(machine, from, "invalidProposal");
}

/** Runs all checks of a proposal that need no signature verification. */
function faultOfProposal(machine: Machine, proposal: Proposal): Fault | undefined {
  const { header, transactionHashes, lists, bid } = proposal;
  const count = machine.options.validators.set.validators.length;
  if (faultOfHeader(header, { epoch: machine.epoch, count }) !== undefined) return "signed";
  if (!canExtendRoot(machine, header)) return "signed";
  const parent = machine.tree.facts(header.parentHash);
  if (parent !== undefined && faultUnderParent(header, parent, machine.options.config) !== undefined) return "signed";
  if (!isJustificationShaped(header, proposal, machine.start) || transactionHashes.length !== header.transactionCount) return "sent";
  const areRootsRight = bodyRootOf(transactionHashes) === header.bodyRoot && listsRootOf(lists) === header.listsRoot;
  return areRootsRight && bidHashOf(bid) === header.bidHash ? undefined : "sent";
}

/** The parent must be the last final block or of a later view. An earlier parent would need a TC for a view that has a CC (R2, R8). */
function canExtendRoot(machine: Machine, header: BlockHeader): boolean {
  const { root } = machine.tree;
  return header.parentView > root.view || (header.parentView === root.view && header.parentHash === root.blockHash);
}

/** Penalizes the sender of an invalid proposal if it is to blame. An invalid proposal of the current leader ends the view at once, unless a
 *  relayer may have altered it (R5). */
function refuse(
  machine: Machine,
  from: Sender,
  refused: { readonly proposal: Proposal; readonly blockHash: BlockHash; readonly fault: Fault },
): void {
  const { proposal, blockHash, fault } = refused;
  const { header } = proposal;
  const isFirstHand = isFromProposer(from, header);
  if (isFirstHand || fault === "sent") penalize(machine, from, "invalidProposal");
  if (fault === "sent" && !isFirstHand) return;
  if (header.view !== machine.view) return;
  remember(machine, proposal, blockHash);
  const parent = machine.tree.facts(header.parentHash);
  const leader = parent === undefined ? leaderOfView(machine) : leaderUnder(machine, parent, header.view);
  if (leader === header.proposer) machine.shouldTimeOut = true;
}

function remember(machine: Machine, { header, signature }: Proposal, blockHash: BlockHash): void {
  machine.seen.put(header.view, header.proposer, { blockHash, signed: { header, signature } });
}

/** Processes the parent's certificate and the inline TCs like any other certificate. Returns false if one is invalid (R1, R6). */
function absorbJustification(machine: Machine, from: Sender, proposal: Proposal): boolean {
  const { header, parentCertificate, timeoutCertificates } = proposal;
  if (parentCertificate !== undefined && !isUsable(absorbCertificate(machine, parentCertificate, { from, isAsked: false }))) return false;
  // TCs matter only for our vote, so those of a past view's proposal are not verified. `isAsked` has old TCs accepted as needed.
  const isVotable = header.view >= machine.view;
  if (!isVotable) return true;
  return timeoutCertificates.every((certificate) => isUsable(absorbCertificate(machine, certificate, { from, isAsked: true })));
}

const isUsable = (absorbed: ReturnType<typeof absorbCertificate>): boolean => absorbed === "held" || absorbed === "accepted";

/** True for a proposal of our key that our records lack. Another process then uses the key, so this also stops our signing (R17). */
function isUnrecordedProposal(
  machine: Machine,
  from: Sender,
  own: { readonly blockHash: BlockHash; readonly header: BlockHeader },
): boolean {
  if (from.type === "self" || machine.options.harness?.isKeyShared === true) return false;
  noteOwnProposal(machine, { view: own.header.view, blockHash: own.blockHash });
  return machine.records.get(own.header.view).proposedHash !== own.blockHash;
}

function isFromProposer(from: Sender, header: BlockHeader): boolean {
  return from.type === "validator" && from.validator === header.proposer;
}

/** At the bound, evicts the oldest uncertified block of a finished view. An uncertified orphan may only evict other orphans. Any other
 *  block is always accepted, since a view has at most one per proposer and one per fast vote (R10). */
function makeRoom(machine: Machine, arriving: TreeBlock): boolean {
  const { tree } = machine;
  const isUncertifiedOrphan = ({ isConnected, isCertified }: TreeBlock): boolean => !isConnected && !isCertified;
  const orphans = isUncertifiedOrphan(arriving) ? tree.uncertified().filter(isUncertifiedOrphan) : [];
  const isOrphanTooMany = orphans.length >= ORPHANS_MAX;
  if (!isOrphanTooMany && tree.count < BLOCKS_MAX) return true;
  let victim: TreeBlock | undefined;
  for (const block of isOrphanTooMany ? orphans : tree.uncertified()) {
    const { view } = block.proposal.header;
    // Marks certified blocks so that the next search skips them.
    if (machine.certificates.ofBlock(view, block.blockHash) !== undefined) tree.certify(block);
    else if (view < machine.view && (victim === undefined || view < victim.proposal.header.view)) victim = block;
  }
  if (victim === undefined) return !isOrphanTooMany;
  tree.remove(victim.blockHash);
  emit(machine, { type: "abandon", blockHashes: [victim.blockHash] });
  return true;
}

const parentHeightOf = (header: BlockHeader): Height => Height.previous(header.height);
