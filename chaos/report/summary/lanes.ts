/** Draws one lane per validator, coloured by its state over time. */

import type { ValidatorState } from "../validator_state.ts";
import { nameOf } from "../words.ts";
import type { Look, RecordedFault, RunRecord } from "./record.ts";
import { box, type TimeScale, words } from "./svg.ts";

/** level: caught up. behind: others have more blocks. still: nothing becomes final anywhere. paused, down: its process is suspended or
 *  not running. byzantine: it misbehaves, whatever its height. */
const LANE_STATES = ["level", "behind", "still", "byzantine", "paused", "down"] as const;
export type LaneState = (typeof LANE_STATES)[number];

export interface LanePart {
  readonly state: LaneState;
  /** Why it is down. */
  readonly detail: ValidatorState;
  readonly fromMs: number;
  readonly toMs: number;
}

/** A height counts as stale after this long, since an idle chain makes a block each second. */
const LATE_MS = 1_500;
const LANE_HEIGHT = 20;
const LANE_STEP = 26;

/** One list of parts for each validator, without gaps. */
export function laneParts({
  looks,
  validators,
  endMs,
}: Pick<RunRecord, "looks" | "validators" | "endMs">): readonly (readonly LanePart[])[] {
  const lanes = Array.from({ length: validators }, (): LanePart[] => []);
  let before = 0;
  let grewMs = looks[0]?.atMs ?? 0;
  for (const [index, look] of looks.entries()) {
    while ((looks[before + 1]?.atMs ?? Number.POSITIVE_INFINITY) <= look.atMs - LATE_MS) before++;
    if (look.finalHeight > (looks[index - 1]?.finalHeight ?? 0)) grewMs = look.atMs;
    const expected = { height: look.atMs < LATE_MS ? 0 : (looks[before]?.finalHeight ?? 0), isStill: look.atMs - grewMs > LATE_MS };
    const toMs = looks[index + 1]?.atMs ?? endMs;
    for (const [validator, lane] of lanes.entries()) addPart(lane, { look, validator, expected, toMs });
  }
  return lanes;
}

interface LookPart {
  readonly look: Look;
  readonly validator: number;
  readonly expected: { readonly height: number; readonly isStill: boolean };
  readonly toMs: number;
}

function addPart(lane: LanePart[], { look, validator, expected, toMs }: LookPart): void {
  const row = look.validators[validator];
  const last = lane.at(-1);
  const detail = row?.state ?? "absent";
  const state = stateOf(row, expected, last?.state);
  if (last?.state === state && last.detail === detail) lane[lane.length - 1] = { ...last, toMs };
  else lane.push({ state, detail, fromMs: look.atMs, toMs });
}

function stateOf(
  row: Look["validators"][number] | undefined,
  { height, isStill }: LookPart["expected"],
  last: LaneState | undefined,
): LaneState {
  if (row?.state === "paused" || row?.state === "byzantine") return row.state;
  if (row?.state !== "up") return "down";
  // A busy validator that misses a poll keeps its previous state.
  if (row.finalHeight === undefined) return last === undefined || last === "down" || last === "paused" ? "behind" : last;
  if (row.finalHeight < height) return "behind";
  return isStill ? "still" : "level";
}

const MEANINGS: Readonly<Record<LaneState, string>> = {
  level: "is in sync",
  behind: "is lagging",
  still: "is stalled: no new block is final anywhere",
  byzantine: "is Byzantine",
  paused: "is paused",
  down: "is down",
};

export const lanesHeight = (validators: number): number => validators * LANE_STEP;

/** `top` is the y coordinate of the first lane. A fault marks the upper edge of the lanes that it affects. */
export function drawLanes(record: RunRecord, { x, top }: { readonly x: TimeScale; readonly top: number }): string {
  return laneParts(record)
    .map((parts, validator) => {
      const y = top + validator * LANE_STEP;
      const shapes = parts.map((part) => {
        const place = { x: x(part.fromMs), y: y + 4, width: x(part.toMs) - x(part.fromMs), height: LANE_HEIGHT - 4 };
        return box(place, `lane ${part.state}`, `${titleOf(part, validator)}, ${seconds(part.fromMs)} to ${seconds(part.toMs)}`);
      });
      return [words(nameOf(validator), { x: 8, y: y + 17 }), ...shapes, ...marksOf(record.faults, { validator, x, y })].join("\n");
    })
    .join("\n");
}

const titleOf = ({ state, detail }: LanePart, validator: number): string =>
  `${nameOf(validator)} ${MEANINGS[state]}${state === "down" ? ` (${DOWN_WORDS[detail] ?? detail})` : ""}`;

const DOWN_WORDS: Partial<Record<ValidatorState, string>> = {
  absent: "not started yet",
  ended: "it crashed",
  refused: "it refuses to start from its store",
};

function marksOf(
  faults: readonly RecordedFault[],
  { validator, x, y }: { readonly validator: number; readonly x: TimeScale; readonly y: number },
): readonly string[] {
  return faults
    .filter(({ validators }) => validators.includes(validator))
    .map(({ fromMs, toMs, text }) => box({ x: x(fromMs), y, width: Math.max(2, x(toMs) - x(fromMs)), height: 4 }, "mark", text));
}

export const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
