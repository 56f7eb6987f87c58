/** The leader of a view, given the block that its proposal extends. Leaders rotate over the set, skipping validators that are paused for
 *  missed views. Pauses are computed from one chain of blocks, so all validators with the same parent agree (R2).
 *
 *  A leader's k-th failed view in a row pauses it for min(2^k, 64)·n views; a block of its own clears the count. Pauses never leave less
 *  than a quorum. Only the last SCHEDULE_FOLD_BLOCKS blocks count, so a restarted node computes the same schedule. */

import { assert } from "../types/assert.ts";
import { Height, ValidatorIndex, View } from "../types/ids.ts";
import { EXECUTION_LAG_MAX } from "../types/limits.ts";
import { isQuorum, type ValidatorSetContext } from "../types/votes/validator_set.ts";
import { type EpochStart, GENESIS_START, NEWCOMER_ROUNDS } from "./epoch_start.ts";

/** Blocks that the pauses of a view are computed from. */
export const SCHEDULE_FOLD_BLOCKS = 256;
/** Final headers to keep below the root: the fold may end as far below a parent as execution may lag. */
export const SCHEDULE_WINDOW_BLOCKS = SCHEDULE_FOLD_BLOCKS + EXECUTION_LAG_MAX + 1;
/** Of a longer run of failed views, only the latest are counted. */
const SKIPPED_VIEWS_COUNTED_MAX = 1_024;
const PAUSE_ROUNDS_MAX = 64;

/** The header fields that the schedule reads. Genesis has no proposer. */
export interface ScheduleBlock {
  readonly height: Height;
  readonly view: View;
  readonly proposer: ValidatorIndex | undefined;
  readonly executedHeight: Height;
}

interface Activity {
  /** Consecutive failed views of this leader. */
  readonly misses: number;
  /** The last view of the pause. */
  readonly pausedUntil: View;
}

/** Missed views and pauses by validator; a validator without an entry has missed none. */
export type Pauses = ReadonlyMap<ValidatorIndex, Activity>;

export const NO_PAUSES: Pauses = new Map();

/** The height up to which blocks affect the leaders of the children of `parent`: max(executedHeight, height − EXECUTION_LAG_MAX). Newer
 *  blocks are left out because they may still be abandoned. */
export function scheduleHeight(parent: { readonly height: Height; readonly executedHeight: Height }): Height {
  return Height.of(Math.max(parent.executedHeight, parent.height - EXECUTION_LAG_MAX, 0));
}

/** Computes the pauses after the last of `blocks`, which are consecutive and ascending. Only the last SCHEDULE_FOLD_BLOCKS count. Each view
 *  between a block and its parent has failed, and counts as a miss of that view's leader. Misses do not carry over from an earlier
 *  epoch. */
export function foldPauses(blocks: readonly ScheduleBlock[], validators: ValidatorSetContext, start: EpochStart = GENESIS_START): Pauses {
  const window = blocks.slice(-SCHEDULE_FOLD_BLOCKS);
  const [first] = window;
  if (first === undefined) return NO_PAUSES;
  const before = first.height === start.height ? pausesAtStart(start, validators) : NO_PAUSES;
  // Shortcut: no view has failed if the window has as many views as blocks.
  if (before.size === 0 && window.at(-1)?.view === first.view + window.length - 1) return NO_PAUSES;
  const after = new Array<Pauses>(window.length).fill(before);
  let pauses = before;
  for (let index = 1; index < window.length; index++) {
    const previous = window[index - 1] as ScheduleBlock;
    const block = window[index] as ScheduleBlock;
    assert(block.height === previous.height + 1, "the schedule reads consecutive blocks");
    const isClearing = pauses.size > 0 && block.proposer !== undefined && pauses.has(block.proposer);
    if (isClearing || block.view !== previous.view + 1) {
      const known = after[scheduleHeight(previous) - first.height] ?? before;
      pauses = advance({ pauses, known, previous, block }, validators);
    }
    after[index] = pauses;
  }
  return pauses;
}

/** New validators start paused, so that a slow start of theirs costs no views (E8). */
function pausesAtStart({ view, newcomers }: EpochStart, { set }: ValidatorSetContext): Pauses {
  const pausedUntil = View.plus(view, NEWCOMER_ROUNDS * set.validators.length);
  return newcomers.length === 0 ? NO_PAUSES : new Map(newcomers.map((newcomer) => [newcomer, { misses: 0, pausedUntil }]));
}

/** The leader of `view`: validator (view mod n), or a substitute while that validator is paused. */
export function leaderOf(view: View, pauses: Pauses, validators: ValidatorSetContext): ValidatorIndex {
  const count = validators.set.validators.length;
  const owner = ValidatorIndex.of(view % count);
  if ((pauses.get(owner)?.pausedUntil ?? -1) < view) return owner;
  const paused = pausedAt(view, pauses, validators);
  if (!paused.has(owner)) return owner;
  const actives: ValidatorIndex[] = [];
  for (let index = 0; index < count; index++) {
    const candidate = ValidatorIndex.of(index);
    if (!paused.has(candidate)) actives.push(candidate);
  }
  // The index is the number of the rotation, so the paused validator's turns go to each active validator in turn.
  const substitute = actives[Math.floor(view / count) % actives.length];
  assert(substitute !== undefined, "a quorum is never paused");
  return substitute;
}

interface Transition {
  readonly pauses: Pauses;
  /** The pauses from which the leaders of the failed views were chosen. */
  readonly known: Pauses;
  readonly previous: ScheduleBlock;
  readonly block: ScheduleBlock;
}

/** Charges each view between `previous` and `block` to its leader, and clears the misses of the proposer of `block`. */
function advance({ pauses, known, previous, block }: Transition, validators: ValidatorSetContext): Pauses {
  const next = new Map(pauses);
  const firstCounted = Math.max(previous.view + 1, block.view - SKIPPED_VIEWS_COUNTED_MAX);
  for (let skipped = firstCounted; skipped < block.view; skipped++) {
    const view = View.of(skipped);
    const leader = leaderOf(view, known, validators);
    const misses = (next.get(leader)?.misses ?? 0) + 1;
    const rounds = Math.min(2 ** Math.min(misses, 6), PAUSE_ROUNDS_MAX);
    next.set(leader, { misses, pausedUntil: View.plus(view, rounds * validators.set.validators.length) });
  }
  if (block.proposer !== undefined) next.delete(block.proposer);
  return next;
}

/** The validators that are skipped as leaders in `view`: those with the most misses first, as long as the rest is a quorum. */
function pausedAt(view: View, pauses: Pauses, validators: ValidatorSetContext): ReadonlySet<ValidatorIndex> {
  const serving = [...pauses].filter(([, activity]) => activity.pausedUntil >= view);
  serving.sort(([left, leftActivity], [right, rightActivity]) => rightActivity.misses - leftActivity.misses || left - right);
  const paused = new Set<ValidatorIndex>();
  let activeWeight = validators.totalWeight;
  for (const [validator] of serving) {
    const weight = validators.set.validators[validator]?.weight ?? 0;
    if (!isQuorum(activeWeight - weight, validators.totalWeight)) continue;
    activeWeight -= weight;
    paused.add(validator);
  }
  return paused;
}
