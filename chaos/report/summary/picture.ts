/** The picture of a run: faults, final height, latency and all validators over one time axis. It needs no script. */

import { chartsOf, drawChart } from "./charts.ts";
import { drawLanes, lanesHeight, seconds } from "./lanes.ts";
import type { RecordedFault, RunRecord } from "./record.ts";
import { box, PICTURE_WIDTH, PLOT_LEFT, PLOT_RIGHT, roundStep, type TimeScale, timeScale, widthOf, words } from "./svg.ts";

const AXIS_HEIGHT = 26;
const FAULT_STEP = 20;
const GAP = 16;
const MOMENT_HEIGHT = 20;
/** With more concurrent faults, they are drawn without labels. */
const NAMED_ROWS_MAX = 8;

export function renderPicture(record: RunRecord): string {
  const x = timeScale(record.endMs);
  const rows = packFaults(record.faults, x);
  const parts: string[] = [];
  let top = AXIS_HEIGHT;
  parts.push(drawFaults(rows, { x, top }));
  top += rows.length * FAULT_STEP + GAP;
  for (const chart of chartsOf(record)) {
    parts.push(drawChart(chart, record.looks, { x, top }));
    top += chart.height + GAP;
  }
  parts.push(drawLanes(record, { x, top }));
  const height = top + lanesHeight(record.validators) + 6;
  const behind = [...record.faults.map((fault) => shade(fault, { x, height })), drawAxis(record.endMs, { x, height })];
  const label = `Faults, final height, latency and the ${record.validators} validators over ${seconds(record.endMs)}`;
  return `<div class="scroll"><svg class="picture" viewBox="0 0 ${PICTURE_WIDTH} ${height + 2 * MOMENT_HEIGHT}" role="img" aria-label="${label}">
${[...behind, ...parts, ...drawMoments(record, { x, height })].join("\n")}
</svg></div>`;
}

interface Frame {
  readonly x: TimeScale;
  readonly height: number;
}

const shade = ({ fromMs, toMs }: RecordedFault, { x, height }: Frame): string =>
  box({ x: x(fromMs), y: AXIS_HEIGHT, width: Math.max(2, x(toMs) - x(fromMs)), height: height - AXIS_HEIGHT }, "shade");

function drawAxis(endMs: number, { x, height }: Frame): string {
  const step = roundStep(endMs / 1_000, 12) * 1_000;
  const lines: string[] = [];
  for (let atMs = 0; atMs <= endMs; atMs += step) {
    lines.push(box({ x: x(atMs), y: 16, width: 0.6, height: height - 16 }, "grid"));
    if (x(atMs) < PLOT_RIGHT - 30) lines.push(words(`${atMs / 1_000} s`, { x: x(atMs) + 3, y: 12 }, "words soft"));
  }
  return lines.join("\n");
}

interface Row {
  readonly faults: RecordedFault[];
  freeFrom: number;
}

/** Puts each fault in the first row where neither it nor its label overlaps another. */
function packFaults(faults: readonly RecordedFault[], x: TimeScale): readonly Row[] {
  const pack = (hasNames: boolean): readonly Row[] => {
    const rows: Row[] = [];
    for (const fault of faults) {
      const left = hasNames ? Math.min(x(fault.fromMs), PLOT_RIGHT - widthOf(fault.label)) : x(fault.fromMs);
      const row = rows.find(({ freeFrom }) => freeFrom <= left) ?? { faults: [], freeFrom: 0 };
      if (row.faults.length === 0) rows.push(row);
      row.faults.push(fault);
      row.freeFrom = Math.max(x(fault.toMs), left + (hasNames ? widthOf(fault.label) : 0)) + 4;
    }
    return rows;
  };
  const named = pack(true);
  return named.length <= NAMED_ROWS_MAX ? named : pack(false);
}

function drawFaults(rows: readonly Row[], { x, top }: { readonly x: TimeScale; readonly top: number }): string {
  if (rows.length === 0) return "";
  const hasNames = rows.length <= NAMED_ROWS_MAX;
  const lines = rows.flatMap(({ faults }, row) =>
    faults.flatMap(({ fromMs, toMs, label, text }) => {
      const place = { x: x(fromMs), y: top + row * FAULT_STEP, width: Math.max(2, x(toMs) - x(fromMs)), height: FAULT_STEP - 3 };
      const bar = box(place, "fault", `${text}, ${seconds(fromMs)} to ${seconds(toMs)}`);
      const from = Math.min(place.x + 4, PLOT_RIGHT - widthOf(label));
      return hasNames ? [bar, words(label, { x: from, y: place.y + 13 }, "words pointless")] : [bar];
    }),
  );
  return [words("faults", { x: 8, y: top + 13 }), ...lines].join("\n");
}

/** Marks the heal and the first violation. */
function drawMoments({ healedMs, endMs, violations }: RunRecord, { x, height }: Frame): readonly string[] {
  const moment = (atMs: number, text: string, row: number, className: string): readonly string[] => {
    const width = widthOf(text) + 8;
    const left = Math.max(PLOT_LEFT, Math.min(x(atMs), PLOT_RIGHT - width));
    const y = height + row * MOMENT_HEIGHT;
    return [
      box({ x: x(atMs) - 1, y: AXIS_HEIGHT - 6, width: 2, height: y - AXIS_HEIGHT + 6 }, className),
      box({ x: left, y, width, height: MOMENT_HEIGHT - 3 }, className),
      words(text, { x: left + 4, y: y + 13 }, "words inverse"),
    ];
  };
  // A violation without a time was found by the checks at the end of the run.
  const firstMs = Math.min(...violations.map(({ atMs = endMs }) => atMs));
  return [
    ...(violations.length === 0 ? [] : moment(firstMs, "first violation", 1, "violation")),
    ...(healedMs === undefined ? [] : moment(healedMs, "all faults healed", 0, "heal")),
  ];
}
