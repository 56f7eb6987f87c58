/** SP14: commit votes that a quorum sent over their own links make a block final before their signatures are checked. Such a block is
 *  *unproven* until a checked CC of it or of a descendant is held. This file only postpones the check, and tells the replica that it may
 *  decrypt and execute the block. Root, records and certificates change with the checked CC alone, so nothing that we sign or store rests
 *  on an unchecked signature. */

import type { BlockHeader } from "../types/blocks/block.ts";
import type { Height } from "../types/ids.ts";
import type { VotePayload } from "../types/votes/vote.ts";
import { certifyVotes } from "./certificate_flow.ts";
import { needsCommitCertificate } from "./fast_blocks.ts";
import { emit, type Machine } from "./machine.ts";

/** The CC of every height that this divides is checked at once. All validators then prove the same heights, which headers name. */
export const PROVEN_HEIGHTS_APART = 4;
/** Only wrong signatures let so many blocks stay unproven. */
export const UNPROVEN_MAX = 2 * PROVEN_HEIGHTS_APART;
/** A larger block costs far more than the check, which is then made first. */
const TRANSACTIONS_MAX = 1_024;

/** Call when `ballot` has a quorum and no certificate. Returns true if the check of its signatures can wait. */
export function postponeCheck(machine: Machine, payload: VotePayload): boolean {
  if (payload.kind !== "commit") return false;
  if (isUnproven(machine, payload)) return machine.proofDueMs !== undefined;
  const { unproven, nowMs } = machine;
  const header = unproven.length < UNPROVEN_MAX ? nextFinalHeader(machine, payload) : undefined;
  if (header === undefined || !isPlain(header) || machine.votes.isVerified(payload)) return false;
  const parent = machine.tree.facts(header.parentHash);
  if (parent !== undefined && needsCommitCertificate(machine, header, parent)) return false;
  const { proofDelayMs } = machine.options.config;
  if (proofDelayMs === undefined) return false;
  unproven.push(payload);
  machine.proofDueMs = unproven.some(({ height }) => height % PROVEN_HEIGHTS_APART === 0) ? nowMs : nowMs + proofDelayMs;
  // The heartbeat counts from here, so that it is the same for validators that check sooner and later.
  machine.pacemaker.noteProgress(nowMs);
  emit(machine, { type: "committed", blockHash: payload.blockHash, header });
  return true;
}

/** True while a quorum's commit votes for this vote payload wait for their check. A peer's CC would only cost that check sooner. */
export function isCheckPostponed(machine: Machine, payload: VotePayload): boolean {
  return machine.proofDueMs !== undefined && isUnproven(machine, payload) && machine.votes.hasQuorum(payload);
}

/** Checks the commit votes of the newest unproven block. R11 blames wrong signatures, and the blocks below are tried then. */
export function proveAll(machine: Machine): void {
  machine.proofDueMs = undefined;
  machine.unproven.toReversed().some((payload) => certifyVotes(machine, payload));
}

/** Checks the commit votes of this height, or else those of the nearest descendant that has valid ones. A higher proof would make our
 *  next header name a height that the others have to check before they vote. */
export function proveHeight(machine: Machine, height: Height): void {
  machine.unproven.some((payload) => payload.height >= height && certifyVotes(machine, payload));
}

const isUnproven = ({ unproven }: Machine, { kind, view, blockHash }: VotePayload): boolean =>
  kind === "commit" && unproven.some((payload) => payload.view === view && payload.blockHash === blockHash);

/** The header of the vote payload's block, if that is valid, certified, and a child of the last final block. With its QC we can extend
 *  it. */
function nextFinalHeader({ tree, certificates, unproven }: Machine, { view, height, blockHash }: VotePayload): BlockHeader | undefined {
  const block = tree.get(blockHash);
  if (block?.body !== "valid" || certificates.of("vote", view)?.ballot.blockHash !== blockHash) return undefined;
  const { header } = block.proposal;
  return header.height === height && header.parentHash === (unproven.at(-1) ?? tree.root).blockHash ? header : undefined;
}

/** Nobody waits for an empty block. The end of an epoch needs a CC that can be shown (E7), and so does a bundle's builder. */
function isPlain(header: BlockHeader): boolean {
  const { transactionCount, end } = header;
  return transactionCount > 0 && transactionCount <= TRANSACTIONS_MAX && header.bundleCount === 0 && end === undefined;
}
