/** Draws the votes: a column for each view, a row for each validator, darker and warmer the longer its vote took; above them how long each block took to
 *  become final. */

import { type Outcome, type SeenView, voteDelayMs } from "../feed/views.ts";

export interface VotesLook {
  readonly width: number;
  readonly validators: number;
  readonly rowHeight: number;
  readonly ratio: number;
  readonly palette: Palette;
}

export interface Palette {
  /** One colour for each interval of `DELAYS_MS`. */
  readonly delays: readonly string[];
  readonly ground: string;
  readonly bar: string;
  readonly lost: string;
  readonly lostArea: string;
  readonly faultArea: string;
  readonly none: string;
  readonly ink: string;
}

export const DELAYS_MS = [10, 30, 100, 300, 1_000] as const;
const COLUMN = 6;
const COLUMN_MAX = 18;
const GAP = 1;
const BARS_HEIGHT = 64;
const BARS_GAP = 8;
/** The possible values of a full-height bar, in ms. */
const SCALES_MS = [50, 100, 250, 500, 1_000, 2_500, 5_000, 15_000, 60_000] as const;

export const pictureHeight = ({ validators, rowHeight }: Pick<VotesLook, "validators" | "rowHeight">): number =>
  BARS_HEIGHT + BARS_GAP + validators * rowHeight;

export const columnsIn = (width: number): number => Math.floor(width / COLUMN);

/** Columns are wider when a young or idle chain has few views. */
export const columnWidth = (width: number, count: number): number => Math.min(COLUMN_MAX, width / Math.max(1, count));

export interface Column {
  readonly view: SeenView;
  readonly outcome: Outcome;
  /** A testnet fault was active. */
  readonly isFaulted: boolean;
}

const tookMsOf = ({ view }: Column): number | undefined =>
  view.executed === undefined ? undefined : Math.max(0, (view.finalMs ?? view.executed.atMs) - (view.proposedMs ?? 0));

/** The smallest scale that fits nine of ten bars. */
export function scaleOf(columns: readonly Column[]): number {
  const times = columns.flatMap((column) => tookMsOf(column) ?? []).sort((left, right) => left - right);
  const high = times[Math.floor(0.9 * times.length)] ?? 0;
  return SCALES_MS.find((scale) => scale > high) ?? 60_000;
}

/** The newest column is on the right. */
export function paintVotes(
  context: CanvasRenderingContext2D,
  columns: readonly Column[],
  look: VotesLook,
  selected: number | undefined,
): void {
  const { width, validators, rowHeight, ratio, palette } = look;
  const height = pictureHeight(look);
  context.setTransform(ratio, 0, 0, ratio, 0, 0);
  context.fillStyle = palette.ground;
  context.fillRect(0, 0, width, height);
  const scaleMs = scaleOf(columns);
  const each = columnWidth(width, columns.length);
  const first = width - columns.length * each;
  const rowsTop = BARS_HEIGHT + BARS_GAP;
  context.fillStyle = palette.none;
  for (let row = 0.5; row < validators; row++) context.fillRect(0, Math.floor(rowsTop + row * rowHeight) - 1, first, 1);
  for (const [index, column] of columns.entries()) {
    const { view, outcome } = column;
    const left = Math.round(first + index * each);
    const wide = Math.round(first + (index + 1) * each) - left;
    const tookMs = tookMsOf(column);
    context.fillStyle = palette.faultArea;
    if (column.isFaulted) context.fillRect(left, 0, wide, height);
    if (outcome === "lost") {
      context.fillStyle = palette.lostArea;
      context.fillRect(left, 0, wide, height);
      context.fillStyle = palette.lost;
      context.fillRect(left, 0, wide - GAP, 4);
    } else if (tookMs !== undefined) {
      const bar = Math.max(2, Math.min(1, tookMs / scaleMs) * BARS_HEIGHT);
      context.fillStyle = tookMs > scaleMs ? (palette.delays.at(-2) ?? "") : palette.bar;
      context.fillRect(left, BARS_HEIGHT - bar, wide - GAP, bar);
    }
    for (let validator = 0; validator < validators; validator++) {
      const top = rowsTop + validator * rowHeight;
      const cell = Math.max(1, rowHeight - (rowHeight > 6 ? 2 : 0));
      const delayMs = voteDelayMs(view, validator);
      if (delayMs === undefined) {
        context.fillStyle = view.gaveUp.includes(validator) ? palette.lost : palette.none;
        context.fillRect(left + 1, top + cell / 2 - 1, wide - GAP - 2, 2);
      } else {
        context.fillStyle = colourOf(delayMs, palette);
        context.fillRect(left, top, wide - GAP, cell);
      }
      if (view.leader !== validator || rowHeight < 8) continue;
      context.fillStyle = palette.ink;
      context.fillRect(left, top + cell - 2, wide - GAP, 2);
    }
    if (view.view !== selected) continue;
    context.strokeStyle = palette.ink;
    context.strokeRect(left - 1, 0.5, wide + 1, height - 1);
  }
}

function colourOf(delayMs: number, { delays }: Palette): string {
  const span = DELAYS_MS.findIndex((boundMs) => delayMs < boundMs);
  return delays[span < 0 ? DELAYS_MS.length : span] ?? "";
}
