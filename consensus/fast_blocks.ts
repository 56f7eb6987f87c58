/** FF1: which blocks get fast votes. Ask only about a block whose body is valid: we have then executed the height that its header names,
 *  and know whether fast finality is on there (FF15). */

import { NO_BID } from "../types/blocks/bid.ts";
import type { BlockHeader } from "../types/blocks/block.ts";
import type { Height } from "../types/ids.ts";
import { ORDINARY_HEIGHTS_APART, thresholdsOf } from "../types/votes/fast_finality.ts";
import type { ParentFacts } from "./block_tree.ts";
import type { Machine } from "./machine.ts";

/** The most that a fast block's time is after its parent's. It bounds how long R14 can delay a keep (FF6). */
const FAST_GAP_MS_MAX = 2_000;

export function isFastBlock(machine: Machine, header: BlockHeader, parent: ParentFacts): boolean {
  return mayBeFast(machine, header, parent) && isOnlyFastProposer(machine, header);
}

/** The conditions on which all validators agree, whatever certificates they hold. */
export function mayBeFast(machine: Machine, header: BlockHeader, parent: ParentFacts): boolean {
  if (!isSwitchedOn(machine, header) || needsCommitCertificate(machine, header, parent)) return false;
  if (header.end !== undefined || (header.transactionCount === 0 && header.bidHash === NO_BID)) return false;
  return parent.view === header.view - 1 && parent.rules === header.rules && header.timeMs - parent.timeMs <= FAST_GAP_MS_MAX;
}

/** FF14: clients that know no FC prove state by the CC of this block. */
export function needsCommitCertificate(machine: Machine, header: BlockHeader, parent: ParentFacts): boolean {
  if (!isSwitchedOn(machine, header)) return false;
  return intervalOf(header.executedHeight) !== intervalOf(parent.executedHeight) || isInOrdinaryRun(machine, header);
}

/** FF1: true until a header names as executed the first block that reached its multiple of 16. No descendant of that block is fast before
 *  it is final, so only a CC can make it final, whoever leads. A voter has finalized the executed height, so it knows that header. */
function isInOrdinaryRun({ finalBlocks, options }: Machine, { executedHeight }: BlockHeader): boolean {
  const executed = finalBlocks[executedHeight - (finalBlocks[0]?.height ?? 0)];
  if (executed === undefined || intervalOf(executed.executedHeight) === intervalOf(executedHeight)) return false;
  return options.changesAt?.(executedHeight).ordinaryRuns === true;
}

const intervalOf = (height: Height): number => Math.floor(height / ORDINARY_HEIGHTS_APART);

const isSwitchedOn = ({ options }: Machine, { executedHeight }: BlockHeader): boolean =>
  executedHeight >= (options.fastFromHeight?.() ?? Number.POSITIVE_INFINITY);

/** Under different parents a view can have different leaders, and fast blocks of two honest leaders might both stay unbeaten. So a
 *  substitute leader needs an FC of its parent, which excludes all other parents. Only where F = Q does its proposal carry one. */
function isOnlyFastProposer({ options, certificates }: Machine, { view, proposer, parentView }: BlockHeader): boolean {
  const { validators, harness } = options;
  if (proposer === (harness?.leaderOf?.(view) ?? view % validators.set.validators.length)) return true;
  const { fast, quorum } = thresholdsOf(validators);
  return fast === quorum && certificates.of("vote", parentView)?.ballot.kind === "fastVote";
}
