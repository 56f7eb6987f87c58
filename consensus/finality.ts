/** Turns a commit certificate (CC) or fast certificate (FC) into final blocks: the certified block and its ancestors, in order and exactly
 *  once, but nothing above the epoch's closing block (R7, E6). Safety records are pruned only here, after finality (R9). Catch-up also
 *  moves the root, over blocks that the replica has already finalized.
 *
 *  The *root* is the last final block. The *closing block* is an epoch's last one. Empty *tail blocks* may follow it only to make it final,
 *  and are then discarded. An *ordinary* block is one that gets no fast votes (fast_blocks.ts). */

import { hashHeader } from "../crypto/hashes.ts";
import { type BlockHeader, isClosing } from "../types/blocks/block.ts";
import { type BlockHash, View } from "../types/ids.ts";
import { provesFinality } from "../types/votes/fast_finality.ts";
import { Signers } from "../types/votes/validator_set.ts";
import type { Certificate } from "../types/votes/vote.ts";
import { factsOf, type ParentFacts, type TreeBlock } from "./block_tree.ts";
import { needsCommitCertificate } from "./fast_blocks.ts";
import { SCHEDULE_WINDOW_BLOCKS } from "./leader_schedule.ts";
import { armTimer, emit, enterView, type Machine, wantBlock } from "./machine.ts";
import { noteOwnSignature, noteSigners } from "./own_signatures.ts";
import { connectOrphansOf } from "./proposal_flow.ts";

/** Finalizes by the highest CC or FC whose block is connected, and requests the missing ancestors for a higher one (R7). */
export function finalizeCertified(machine: Machine): void {
  const commits = machine.certificates.commits();
  for (const certificate of commits) {
    const block = machine.tree.get(certificate.ballot.blockHash);
    if (block?.isConnected === true && block.proposal.header.height === certificate.ballot.height) {
      if (certificate.ballot.kind === "fastVote" && !finalizeOrdinaryAncestors(machine, block)) continue;
      finalizeBlock(machine, block, certificate);
      break;
    }
  }
  const [unresolved] = machine.certificates.commits();
  if (unresolved !== undefined) seekAncestry(machine, unresolved);
}

/** Finalizes by their own CCs the ancestors for which older clients need one. An FC of a descendant must wait for those CCs, because
 *  finality ends the collection of commit votes. Commit votes may be withheld, so the wait ends Δ after the ancestor's child arrived.
 *  Returns false while it lasts (FF14). */
function finalizeOrdinaryAncestors(machine: Machine, block: TreeBlock): boolean {
  const { tree, certificates, pacemaker, nowMs } = machine;
  const path = tree.pathTo(block.blockHash);
  for (const [index, ancestor] of path.entries()) {
    const { header } = ancestor.proposal;
    const parent = tree.facts(header.parentHash);
    const child = path[index + 1];
    if (parent === undefined || child === undefined || header.end !== undefined || !needsCommitCertificate(machine, header, parent))
      continue;
    const certificate = certificates.of("commit", header.view);
    const untilMs = child.heldSinceMs + pacemaker.deltaMs;
    if (certificate?.ballot.blockHash === ancestor.blockHash) finalizeBlock(machine, ancestor, certificate);
    else if (nowMs < untilMs) {
      armTimer(machine, "propose", untilMs);
      return false;
    }
  }
  return true;
}

/** Fetches the certified block by hash if it is missing. If its ancestors are missing too, emits `behind` once per CC, which starts the
 *  replica's bulk download (catch-up). */
export function seekAncestry(machine: Machine, certificate: Certificate): void {
  const { blockHash, height, view } = certificate.ballot;
  const { tree } = machine;
  if (tree.facts(blockHash)?.height === height) return;
  wantBlock(machine, { blockHash, height, view });
  const isParentMissing = tree.get(blockHash) !== undefined || height > tree.connectedHeight + 1;
  if (!isParentMissing || machine.behindView >= view) return;
  machine.behindView = view;
  emit(machine, { type: "behind", certificate });
}

/** Moves the root over final blocks from catch-up. They are ignored unless they extend our last final block and end at the block that the
 *  certificate proves. */
export function onSynced(
  machine: Machine,
  {
    headers,
    certificate,
    tail,
  }: { readonly headers: readonly BlockHeader[]; readonly certificate: Certificate; readonly tail?: BlockHeader | undefined },
): void {
  const above = headers.filter(({ height }) => height > machine.tree.root.height);
  const blocks = chainFrom(machine.tree.root, above);
  const last = blocks?.at(-1);
  if (blocks === undefined || last === undefined) return;
  const payload = certificate.ballot;
  // A tail block names the closing block that it makes final (E6).
  if (tail !== undefined && tail.end?.closingHash !== last.blockHash) return;
  const proven = tail === undefined ? last : { header: tail, blockHash: hashHeader(tail) };
  const isOfProven =
    provesFinality(certificate, machine.options.validators) && payload.epoch === machine.epoch && payload.blockHash === proven.blockHash;
  if (!isOfProven || payload.view !== proven.header.view || payload.height !== proven.header.height) return;
  if (machine.self !== undefined && Signers.has(certificate.signers, machine.self)) noteOwnSignature(machine, payload);
  // An FC is also the QC that our next proposal needs (FF3).
  if (payload.kind === "fastVote") machine.certificates.add(certificate);
  moveRoot(machine, blocks, { certificate, isRootHeld: machine.tree.get(last.blockHash)?.body === "valid" });
}

function finalizeBlock(machine: Machine, block: TreeBlock, certificate: Certificate): void {
  const path = machine.tree.pathTo(block.blockHash).map(({ blockHash, proposal }) => ({ blockHash, header: proposal.header }));
  const { blocks, tail } = upToClosing(path);
  emit(machine, { type: "finalize", blocks, certificate, ...(tail === undefined ? {} : { tail }) });
  moveRoot(machine, blocks, { certificate, isRootHeld: block.body === "valid" });
}

/** The blocks that a certificate over the last of them finalizes, up to the closing block. `tail` is the last block if it is above the
 *  closing block (E6). */
export function upToClosing<Block extends { readonly header: BlockHeader }>(
  path: readonly Block[],
): { readonly blocks: readonly Block[]; readonly tail: BlockHeader | undefined } {
  const closingAt = path.findIndex(({ header }) => isClosing(header));
  if (closingAt < 0 || closingAt === path.length - 1) return { blocks: path, tail: undefined };
  return { blocks: path.slice(0, closingAt + 1), tail: path.at(-1)?.header };
}

interface HashedHeader {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
}

function moveRoot(
  machine: Machine,
  blocks: readonly HashedHeader[],
  proof: { readonly certificate: Certificate; readonly isRootHeld: boolean },
): void {
  const { certificate } = proof;
  const last = blocks.at(-1);
  if (last === undefined) return;
  machine.finalBlocks.push(...blocks.map(({ header }) => header));
  machine.finalBlocks.splice(0, machine.finalBlocks.length - SCHEDULE_WINDOW_BLOCKS - 1);
  const root = factsOf(last.blockHash, last.header);
  const validatorCount = machine.options.validators.set.validators.length;
  for (const { blockHash, header } of blocks) {
    const arrivedMs = machine.tree.get(blockHash)?.heldSinceMs ?? machine.nowMs;
    machine.timeFloor.noteFinal({ timeMs: header.timeMs, arrivedMs, view: header.view, validatorCount }, machine);
  }
  const dropped = machine.tree.moveRoot(root, new Set(blocks.map(({ blockHash }) => blockHash)));
  machine.tree.isRootHeld = proof.isRootHeld;
  if (dropped.length > 0) emit(machine, { type: "abandon", blockHashes: dropped });
  machine.finalCertificate = certificate;
  noteSigners(machine.lastSigned, certificate);
  machine.bestParent = undefined;
  forgetUpTo(machine, root.view);
  // A block that became final before its commit votes were verified has counted as progress already (SP14).
  if (!machine.unproven.some(({ blockHash }) => blockHash === root.blockHash)) machine.pacemaker.noteProgress(machine.nowMs);
  machine.unproven = machine.unproven.filter(({ view }) => view > root.view);
  if (machine.unproven.length === 0) machine.proofDueMs = undefined;
  machine.hasEnded = isClosing(last.header);
  if (machine.hasEnded) return abandonTails(machine);
  const { view } = certificate.ballot;
  if (view >= machine.view) enterView(machine, { view: View.next(view), by: "CC", certificate });
  connectOrphansOf(machine, root.blockHash);
}

/** Abandons all blocks above the closing block (E6). */
function abandonTails(machine: Machine): void {
  const blockHashes = machine.tree.all().map(({ blockHash }) => blockHash);
  if (blockHashes.length > 0) emit(machine, { type: "abandon", blockHashes });
}

/** Prunes every map that is keyed by view. Nothing else bounds these maps (R9, R10). */
function forgetUpTo(machine: Machine, finalView: View): void {
  machine.records.prune(finalView);
  machine.certificates.prune(finalView);
  machine.votes.prune(finalView);
  machine.seen.prune(View.next(finalView));
  for (const view of machine.pendingCommits) if (view <= finalView) machine.pendingCommits.delete(view);
  for (const [blockHash, view] of machine.wanted) if (view <= finalView) machine.wanted.delete(blockHash);
  for (const [validator, view] of machine.accused) if (view < finalView) machine.accused.delete(validator);
}

/** Hashes the headers. Returns undefined unless they form a chain that extends our root. */
function chainFrom(root: ParentFacts, headers: readonly BlockHeader[]): readonly HashedHeader[] | undefined {
  const blocks: HashedHeader[] = [];
  let parent: { readonly blockHash: BlockHash; readonly height: number; readonly view: View } = root;
  for (const header of headers) {
    const isChild = header.parentHash === parent.blockHash && header.parentView === parent.view;
    if (!isChild || header.height !== parent.height + 1 || header.view <= parent.view) return undefined;
    const blockHash = hashHeader(header);
    blocks.push({ blockHash, header });
    parent = { blockHash, height: header.height, view: header.view };
  }
  return blocks;
}
