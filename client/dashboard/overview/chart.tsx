/** A line chart over the last minutes. Faults of a testnet are shaded bands behind the lines. */

import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import type { Band } from "../feed/testnet.ts";
import { colour, useScheme, useWidth } from "../look/scheme.ts";
import { paintBands, type TimeAxis } from "./paint_bands.ts";

export interface Line {
  readonly name: string;
  /** A colour of the style sheet. */
  readonly colour: string;
  readonly values: readonly (number | null)[];
  readonly isArea?: boolean;
}

interface ChartProps {
  readonly title: string;
  /** Seconds since 1970. */
  readonly time: readonly number[];
  readonly lines: readonly Line[];
  readonly bands: readonly Band[];
  readonly format: (value: number) => string;
}

const HEIGHT = 190;
const STEPS = Array.from({ length: 16 }, (_, digits) => 10 ** digits).flatMap((power) => [power, 2 * power, 5 * power]);
const FONT = "12px system-ui, sans-serif";

export function Chart({ title, time, lines, bands, format }: ChartProps) {
  const frame = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const shown = useRef({ bands });
  const [chosen, choose] = useState<number | undefined>(undefined);
  const width = useWidth(frame);
  const scheme = useScheme();
  shown.current = { bands };

  useEffect(() => {
    if (frame.current === null || width === 0) return undefined;
    const made = new uPlot(
      optionsOf({ width, lines, format, bands: () => shown.current.bands, choose }),
      dataOf(time, lines),
      frame.current,
    );
    plot.current = made;
    return () => made.destroy();
  }, [width, scheme, lines.length]);
  useEffect(() => plot.current?.setData(dataOf(time, lines)), [time]);

  const at = chosen ?? time.length - 1;
  const said = lines.map(({ name, values }) => {
    const value = values[at];
    return `${name} ${value === null || value === undefined ? "–" : format(value)}`;
  });
  return (
    <figure class="panel chart">
      <figcaption>
        <h2>{title}</h2>
        <p>
          {lines.map((line, index) => (
            <span key={line.name}>
              <i class={line.colour} /> {said[index]}
            </span>
          ))}
        </p>
      </figcaption>
      <div ref={frame} role="img" aria-label={`${title} over time; now: ${said.join(", ")}`} />
    </figure>
  );
}

const dataOf = (time: readonly number[], lines: readonly Line[]): uPlot.AlignedData =>
  [[...time], ...lines.map(({ values }) => [...values])] as uPlot.AlignedData;

interface Making {
  readonly width: number;
  readonly lines: readonly Line[];
  readonly format: (value: number) => string;
  readonly bands: () => readonly Band[];
  readonly choose: (index: number | undefined) => void;
}

function optionsOf({ width, lines, format, bands, choose }: Making): uPlot.Options {
  const axis = { stroke: colour("soft"), font: FONT, grid: { stroke: colour("line"), width: 1 }, ticks: { show: false } };
  return {
    width,
    height: HEIGHT,
    legend: { show: false },
    padding: [12, 14, 0, 0],
    cursor: { y: false, drag: { x: false, y: false }, points: { size: 6 } },
    scales: { y: { range: (_, __, max) => [0, topOf(max)] } },
    axes: [
      { ...axis, grid: { show: false }, size: 26, splits: thirds, values: (_, seconds) => seconds.map(secondsAgo) },
      { ...axis, size: axisWidthOf, space: 36, incrs: STEPS, values: (_, values) => values.map(format) },
    ],
    series: [
      {},
      ...lines.map((line) => ({
        label: line.name,
        stroke: colour(line.colour),
        width: 2,
        points: { show: false },
        ...(line.isArea === true ? { fill: colour(`${line.colour}-area`) } : {}),
      })),
    ],
    hooks: {
      drawClear: [(plot) => paintBands(plot, bands(), timeAxisOf(plot))],
      setCursor: [(plot) => choose(plot.cursor.idx ?? undefined)],
    },
  };
}

/** Leaves room for the longest label, at 8 px a character. uPlot first asks without labels. */
const axisWidthOf = (_plot: uPlot, labels: readonly string[] | null): number =>
  Math.max(58, ...(labels ?? []).map((label) => 10 + 8 * label.length));

/** Axis ticks that stay in place while the lines scroll. */
const thirds = (_plot: uPlot, _axis: number, from: number, to: number): number[] =>
  [2, 1, 0].map((part) => to - (part * (to - from + 1)) / 3);

const secondsAgo = (seconds: number, _index: number, all: readonly number[]): string =>
  seconds === all.at(-1) ? "now" : `${Math.round((all.at(-1) ?? 0) - seconds)} s ago`;

function topOf(max: number | null): number {
  const high = Math.max(max ?? 0, 1);
  const step = 10 ** Math.floor(Math.log10(high));
  return [1, 2, 3, 5, 10].map((factor) => factor * step).find((top) => top >= 1.05 * high) ?? 20 * step;
}

function timeAxisOf(plot: uPlot): TimeAxis {
  const [fromMs, toMs] = [1_000 * (plot.scales.x?.min ?? 0), 1_000 * (plot.scales.x?.max ?? 0)];
  return { fromMs, toMs, xOf: (timeMs) => plot.valToPos(timeMs / 1_000, "x", true) };
}
