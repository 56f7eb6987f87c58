/** Takes the signature check of commit votes off the critical path. Links are authenticated, so commit votes that a quorum sent over their
 *  own links already make a block final, and the replica may decrypt and execute it. The block is *unproven* until we hold a verified
 *  commit certificate (CC) for it or a descendant. The root, the records and the certificates change only with that CC, so nothing that we
 *  sign or store rests on an unverified signature (SP14). */

import type { BlockHeader } from "../types/blocks/block.ts";
import type { Height } from "../types/ids.ts";
import type { VotePayload } from "../types/votes/vote.ts";
import { certifyVotes } from "./certificate_flow.ts";
import { needsCommitCertificate } from "./fast_blocks.ts";
import { emit, type Machine } from "./machine.ts";

/** At multiples of this height the votes are verified without delay. So all validators prove the same heights, and a header can name those
 *  as executed. */
export const PROVEN_HEIGHTS_APART = 4;
/** The most unproven blocks. Only wrong signatures let the count get this high. */
export const UNPROVEN_MAX = 2 * PROVEN_HEIGHTS_APART;
/** Executing a larger block takes far longer than the signature check, so postponing the check would gain nothing. */
const TRANSACTIONS_MAX = 1_024;

/** Call when `payload` has a quorum of votes and no certificate. Returns true if their signature check can wait. */
export function postponeCheck(machine: Machine, payload: VotePayload): boolean {
  if (payload.kind !== "commit") return false;
  if (isUnproven(machine, payload)) return machine.proofDueMs !== undefined;
  const { unproven, nowMs } = machine;
  const header = unproven.length < UNPROVEN_MAX ? nextFinalHeader(machine, payload) : undefined;
  if (header === undefined || !allowsPostponedCheck(header) || machine.votes.isVerified(payload)) return false;
  const parent = machine.tree.facts(header.parentHash);
  // Older light clients need a verified CC for some blocks, so those are checked at once (FF14).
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

/** True while our own quorum of commit votes for `payload` awaits its check. A peer's CC is then dropped, since verifying it would only
 *  bring that cost forward. */
export function isCheckPostponed(machine: Machine, payload: VotePayload): boolean {
  return machine.proofDueMs !== undefined && isUnproven(machine, payload) && machine.votes.hasQuorum(payload);
}

/** Verifies the commit votes of the newest unproven block. If wrong signatures leave no quorum, it tries the blocks below. */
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

/** The header of the voted block, if the block is valid, is a child of the last final block, and has a QC, which we need to extend it. */
function nextFinalHeader({ tree, certificates, unproven }: Machine, { view, height, blockHash }: VotePayload): BlockHeader | undefined {
  const block = tree.get(blockHash);
  if (block?.body !== "valid" || certificates.of("vote", view)?.ballot.blockHash !== blockHash) return undefined;
  const { header } = block.proposal;
  return header.height === height && header.parentHash === (unproven.at(-1) ?? tree.root).blockHash ? header : undefined;
}

/** An empty block gains nothing, since nobody waits for it. The end of an epoch and a builder's bundle need a CC that others can verify
 *  (E7). */
function allowsPostponedCheck(header: BlockHeader): boolean {
  const { transactionCount, end } = header;
  return transactionCount > 0 && transactionCount <= TRANSACTIONS_MAX && header.bundleCount === 0 && end === undefined;
}
