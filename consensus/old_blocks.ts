/** Which old blocks get our vote, and when we propose one (R14). `time_floor.ts` measures their age.
 *
 *  A leader with a slow clock loses its turns to the lower bound, and the schedule pauses it. If a quorum then needs its vote, only an old
 *  block can succeed, and the validator that would propose one never leads. So another leader proposes a *stand-in block*, which has the
 *  least time. That leader cannot know why the paused validator does not vote. So the first vote must come from a slow clock, and a
 *  stand-in block fails if all clocks are right. */

import type { BlockHeader } from "../types/blocks/block.ts";
import { TimestampMs, ValidatorIndex, View } from "../types/ids.ts";
import { BLOCK_AGE_MS_MAX, BLOCK_TIME_DRIFT_MS_MAX } from "../types/limits.ts";
import type { ParentFacts, TreeBlock } from "./block_tree.ts";
import { leaderUnder, type Machine, weightOf } from "./machine.ts";

/** A block of this age is too old for every validator whose clock is right. */
const STAND_IN_AGE_MS_MIN = BLOCK_AGE_MS_MAX + BLOCK_TIME_DRIFT_MS_MAX;

/** The time of the block that we propose on this parent. */
export function timeOfOwnBlock(machine: Machine, parent: ParentFacts): TimestampMs {
  const leastMs = TimestampMs.of(parent.timeMs + 1);
  return shouldStandIn(machine, parent) ? leastMs : TimestampMs.of(Math.max(leastMs, machine.wallMs));
}

/** True if enough views have failed although votes reach us, and a paused validator has sent only timeouts in them. After a stand-in block
 *  that failed we wait a rotation, so that every leader also gets turns with the right time. */
function shouldStandIn(machine: Machine, parent: ParentFacts): boolean {
  const { self, view, tree, votes, timeFloor, options } = machine;
  if (options.harness?.acceptsOldBlocks === true || !haveEnoughFailed(machine, { view, parentView: parent.view })) return false;
  if (timeFloor.ageMs(parent.timeMs, machine) <= STAND_IN_AGE_MS_MIN) return false;
  const views = lastRotationOf(machine).filter((past) => past > parent.view);
  if (views.some((past) => tree.ofView(past).some(({ proposal }) => isStandIn(machine, proposal.header)))) return false;
  const held = views.flatMap((past) => votes.slotsIn(past).map(({ vote }) => vote));
  const signersOf = (kind: "vote" | "timeout") => new Set(held.flatMap(({ ballot, validator }) => (ballot.kind === kind ? validator : [])));
  const [voted, timedOut] = [signersOf("vote"), signersOf("timeout")];
  const hasAbstained = (validator: ValidatorIndex): boolean => timedOut.has(validator) && !voted.has(validator);
  return [...voted].some((voter) => voter !== self) && pausedUnder(machine, parent).some(hasAbstained);
}

/** True if a block of the current view is too old for our vote. It is not if over a third of the weight has voted for it, since an honest
 *  validator then found it recent enough, and our own clock may be ahead. */
export function isTooOld(machine: Machine, block: TreeBlock): boolean {
  const { self, tree, timeFloor, view, pacemaker, options } = machine;
  const { header } = block.proposal;
  if (options.harness?.acceptsOldBlocks === true) return false;
  const parent = tree.facts(header.parentHash);
  if (parent !== undefined && isStandIn(machine, header)) {
    const voters = votersOf(machine, block);
    // A slow clock votes whatever the age, since after a long halt the least time is too old for it too.
    const isInFavour = (paused: ValidatorIndex): boolean => (paused === self ? timeFloor.wasEarlyAfter(parent.view) : voters.has(paused));
    if (pausedUnder(machine, parent).some(isInFavour)) return false;
    // Not even a suspension lets a right clock give the first vote.
    if (voters.size === 0 && timeFloor.ageMs(header.timeMs, machine) > BLOCK_AGE_MS_MAX) return true;
  }
  const position = { view, quorumWaitMs: pacemaker.turn.quorumWaitMs, validatorCount: validatorCountOf(machine) };
  if (!timeFloor.isTooOld(header.timeMs, machine, position)) return false;
  return 3 * weightOf(machine, votersOf(machine, block)) <= options.validators.totalWeight;
}

/** A refusal leads to a suspension only if a vote for the block has reached us, since otherwise our vote would not have helped. Our own
 *  block needs none: if building it took too long, no other validator would be the first to vote. */
export function noteRefusal(machine: Machine, block: TreeBlock): void {
  const { header } = block.proposal;
  const isOwn = header.proposer === machine.self && !isStandIn(machine, header);
  if (isOwn || votersOf(machine, block).size > 0) machine.timeFloor.noteRefused(header.view);
}

export function isStandIn(machine: Machine, header: BlockHeader): boolean {
  return haveEnoughFailed(machine, header) && machine.tree.facts(header.parentHash)?.timeMs === header.timeMs - 1;
}

/** The first stand-in block needs a whole rotation of failed views, and its child only one failed view. */
function haveEnoughFailed(machine: Machine, { view, parentView }: Pick<BlockHeader, "view" | "parentView">): boolean {
  return view > parentView + (machine.timeFloor.standInView === parentView ? 1 : validatorCountOf(machine));
}

/** The validators whose turns in the last rotation went to substitutes. */
function pausedUnder(machine: Machine, parent: ParentFacts): readonly ValidatorIndex[] {
  return lastRotationOf(machine).flatMap((view) => {
    const owner = ValidatorIndex.of(view % validatorCountOf(machine));
    return leaderUnder(machine, parent, view) === owner ? [] : owner;
  });
}

function lastRotationOf(machine: Machine): readonly View[] {
  return Array.from({ length: Math.min(machine.view, validatorCountOf(machine)) }, (_, index) => View.of(machine.view - 1 - index));
}

const validatorCountOf = ({ options }: Machine): number => options.validators.set.validators.length;

function votersOf({ epoch, view, votes }: Machine, { blockHash, proposal: { header } }: TreeBlock): ReadonlySet<ValidatorIndex> {
  const slots = (["vote", "fastVote"] as const).flatMap((kind) => votes.slotsFor({ kind, epoch, view, height: header.height, blockHash }));
  return new Set(slots.map(({ vote }) => vote.validator));
}
