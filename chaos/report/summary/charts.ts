/** Curves over time: final height, latency, memory. */

import type { Look, RunRecord } from "./record.ts";
import { box, PLOT_LEFT, PLOT_RIGHT, path, roundStep, type TimeScale, words } from "./svg.ts";

export interface Chart {
  readonly title: string;
  readonly unit: string;
  readonly height: number;
  /** One function per curve. Undefined leaves a gap. */
  readonly curves: readonly ((look: Look) => number | undefined)[];
}

const MIB = 1_048_576;
/** Before this time, memory use shows only the start of a process. */
const MEMORY_FROM_MS = 60_000;

export function chartsOf({ validators, endMs, looks }: RunRecord): readonly Chart[] {
  const finality: Chart = { title: "latency", unit: "ms", height: 90, curves: [({ finalityMs }) => finalityMs] };
  const memory: Chart = {
    title: "memory",
    unit: "MiB",
    height: 90,
    curves: Array.from({ length: validators }, (_, validator) => (look: Look) => {
      const bytes = look.validators[validator]?.memoryBytes;
      return bytes === undefined ? undefined : bytes / MIB;
    }),
  };
  const hasMemory = endMs > MEMORY_FROM_MS && looks.some((look) => look.validators.some(({ memoryBytes }) => memoryBytes !== undefined));
  return [
    { title: "final height", unit: "", height: 110, curves: [({ finalHeight }) => finalHeight] },
    finality,
    ...(hasMemory ? [memory] : []),
  ];
}

export function drawChart(chart: Chart, looks: readonly Look[], { x, top }: { readonly x: TimeScale; readonly top: number }): string {
  const { title, unit, height, curves } = chart;
  const most = Math.max(1, ...looks.flatMap((look) => curves.map((curve) => curve(look) ?? 0)));
  const step = roundStep(most, 3);
  const y = (value: number): number => top + height - (height - 12) * (value / most);
  const lines: string[] = [words(title, { x: 8, y: top + height / 2 - 2 }), words(unit, { x: 8, y: top + height / 2 + 14 }, "words soft")];
  for (let value = 0; value <= most; value += step) {
    lines.push(box({ x: PLOT_LEFT, y: y(value), width: PLOT_RIGHT - PLOT_LEFT, height: 0.6 }, "grid"));
    lines.push(words(String(value), { x: PLOT_LEFT - 6, y: y(value) + 4 }, "words soft end"));
  }
  for (const curve of curves) for (const points of unbroken(looks, curve)) lines.push(path(thinned(points, { x, y }), "curve"));
  return lines.join("\n");
}

interface Point {
  readonly atMs: number;
  readonly value: number;
}

/** The stretches in which the curve has values. */
function unbroken(looks: readonly Look[], curve: (look: Look) => number | undefined): readonly (readonly Point[])[] {
  const stretches: Point[][] = [[]];
  for (const look of looks) {
    const value = curve(look);
    if (value !== undefined) stretches.at(-1)?.push({ atMs: look.atMs, value });
    else if (stretches.at(-1)?.length !== 0) stretches.push([]);
  }
  return stretches.filter((points) => points.length > 0);
}

/** Keeps the highest value of each pixel, so that a long run's page stays small and hides no peak. */
function thinned(
  points: readonly Point[],
  { x, y }: { readonly x: TimeScale; readonly y: (value: number) => number },
): readonly { readonly x: number; readonly y: number }[] {
  const byPixel = new Map<number, { readonly x: number; readonly y: number }>();
  for (const { atMs, value } of points) {
    const at = { x: x(atMs), y: y(value) };
    const pixel = Math.round(at.x);
    if (at.y <= (byPixel.get(pixel)?.y ?? Number.POSITIVE_INFINITY)) byPixel.set(pixel, at);
  }
  return [...byPixel.values()];
}
