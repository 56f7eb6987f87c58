/** Decides which blocks get fast votes. A fast block is final after one round of votes from nearly all validators, which form a fast
 *  certificate (FC). An ordinary block needs a second round, for a commit certificate (CC) (FF1).
 *
 *  Call these functions only for a block whose body is valid. We have then executed the height that its header names, and know whether fast
 *  finality is on at that height (FF15). */

import { NO_BID } from "../types/blocks/bid.ts";
import type { BlockHeader } from "../types/blocks/block.ts";
import type { Height } from "../types/ids.ts";
import { ORDINARY_HEIGHTS_APART, thresholdsOf } from "../types/votes/fast_finality.ts";
import type { ParentFacts } from "./block_tree.ts";
import type { Machine } from "./machine.ts";

/** A fast block has time − parent.time ≤ this gap, which bounds how long a wrong clock can delay a keep vote (FF6, R14). */
const FAST_GAP_MS_MAX = 2_000;

export function isFastBlock(machine: Machine, header: BlockHeader, parent: ParentFacts): boolean {
  return mayBeFast(machine, header, parent) && isOnlyFastProposer(machine, header);
}

/** The conditions for a fast block that all validators evaluate alike, whichever certificates they hold. */
export function mayBeFast(machine: Machine, header: BlockHeader, parent: ParentFacts): boolean {
  if (!isSwitchedOn(machine, header) || needsCommitCertificate(machine, header, parent)) return false;
  // An epoch's end is always proven by a CC. An empty block may name a state root that not all validators can still check.
  if (header.end !== undefined || (header.transactionCount === 0 && header.bidHash === NO_BID)) return false;
  // Whoever must later accept the block as a parent then needs no timeout certificates, no upgrade setting and no long wait.
  return parent.view === header.view - 1 && parent.rules === header.rules && header.timeMs - parent.timeMs <= FAST_GAP_MS_MAX;
}

/** True if the block must be ordinary, because older light clients cannot verify an FC and need a CC at regular intervals. That applies
 *  whenever the executed height enters a new interval (FF14). */
export function needsCommitCertificate(machine: Machine, header: BlockHeader, parent: ParentFacts): boolean {
  if (!isSwitchedOn(machine, header)) return false;
  return intervalOf(header.executedHeight) !== intervalOf(parent.executedHeight) || isInOrdinaryRun(machine, header);
}

/** The first block whose executed height enters a new interval starts a run of ordinary blocks. The run lasts until a header names that
 *  block as executed, and so as final. Hence only a CC can finalize it, whoever leads. A voter has finalized the executed height, so
 *  `finalBlocks` has that header (FF1). */
function isInOrdinaryRun({ finalBlocks, options }: Machine, { executedHeight }: BlockHeader): boolean {
  const executed = finalBlocks[executedHeight - (finalBlocks[0]?.height ?? 0)];
  if (executed === undefined || intervalOf(executed.executedHeight) === intervalOf(executedHeight)) return false;
  return options.changesAt?.(executedHeight).ordinaryRuns === true;
}

/** Older clients get at least one CC in each interval of executed heights. */
const intervalOf = (height: Height): number => Math.floor(height / ORDINARY_HEIGHTS_APART);

const isSwitchedOn = ({ options }: Machine, { executedHeight }: BlockHeader): boolean =>
  executedHeight >= (options.fastFromHeight?.() ?? Number.POSITIVE_INFINITY);

/** All fast blocks of a view must have one proposer. Otherwise two honest leaders, under different parents, could split the fast votes so
 *  that neither block is provably without an FC, and the view would never end. So a substitute leader's block is fast only if its parent
 *  has an FC, which excludes other parents. A proposal is sure to carry that FC only where every fast QC is an FC (FF1). */
function isOnlyFastProposer({ options, certificates }: Machine, { view, proposer, parentView }: BlockHeader): boolean {
  const { validators, harness } = options;
  if (proposer === (harness?.leaderOf?.(view) ?? view % validators.set.validators.length)) return true;
  const { fast, quorum } = thresholdsOf(validators);
  return fast === quorum && certificates.of("vote", parentView)?.ballot.kind === "fastVote";
}
