/** Prices over time, as candles, with what was traded below them. */

import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { useAnswer } from "../../../client/dashboard/explorer/use_answer.ts";
import type { Band } from "../../../client/dashboard/feed/testnet.ts";
import { colour, useScheme, useWidth } from "../../../client/dashboard/look/scheme.ts";
import { paintBands, type TimeAxis } from "../../../client/dashboard/overview/paint_bands.ts";
import { numberText } from "../../../client/dashboard/words.ts";
import { type Candle, candlesOf } from "./answers.ts";

const SPANS = ["1s", "1m", "1h", "1d"] as const;
const COUNT = 90;
const EVERY_MS = 1_000;
const HEIGHT = 330;
const FONT = "12px system-ui, sans-serif";
/** The lower part of the picture, for sizes. */
const SIZES_SHARE = 0.18;

const NONE: readonly Candle[] = [];

interface Shown {
  readonly candles: readonly Candle[];
  readonly bands: readonly Band[];
}

export function Candles({ node, market, bands }: { readonly node: string; readonly market: number; readonly bands: readonly Band[] }) {
  const [span, setSpan] = useState<(typeof SPANS)[number]>("1s");
  const frame = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const shown = useRef<Shown>({ candles: NONE, bands });
  const width = useWidth(frame);
  const scheme = useScheme();
  const candles = useAnswer(`${node}/v1/markets/${market}/candles?span=${span}&count=${COUNT}`, candlesOf, EVERY_MS) ?? NONE;
  shown.current = { candles, bands };

  useEffect(() => {
    if (frame.current === null || width === 0) return undefined;
    const made = new uPlot(
      optionsOf(width, () => shown.current),
      dataOf(shown.current.candles),
      frame.current,
    );
    plot.current = made;
    return () => made.destroy();
  }, [width, scheme]);
  useEffect(() => plot.current?.setData(dataOf(candles)), [candles]);

  const last = candles.at(-1);
  const [high, low] = [Math.max(...candles.map((each) => each.high)), Math.min(...candles.map((each) => each.low))];
  const said =
    last === undefined ? "no trades yet" : `last ${numberText(last.close)}, highest ${numberText(high)}, lowest ${numberText(low)}`;
  return (
    <section class="panel candles" aria-label="Prices over time">
      <div class="spans">
        {SPANS.map((each) => (
          <button key={each} type="button" aria-pressed={each === span} onClick={() => setSpan(each)}>
            {each}
          </button>
        ))}
        <span class="soft">{said}</span>
      </div>
      <div ref={frame} role="img" aria-label={`Candles of ${span}; ${said}`} />
    </section>
  );
}

/** Candles are placed by their index, so a span without a trade leaves no gap. */
const dataOf = (candles: readonly Candle[]): uPlot.AlignedData => [
  candles.map((_, index) => index),
  candles.map(({ low }) => low),
  candles.map(({ high }) => high),
];

function optionsOf(width: number, shown: () => Shown): uPlot.Options {
  const candles = (): readonly Candle[] => shown().candles;
  const axis = { stroke: colour("soft"), font: FONT, grid: { stroke: colour("line"), width: 1 }, ticks: { show: false } };
  const hidden = { points: { show: false }, paths: () => null };
  const timeText = (at: number): string => {
    const startMs = candles()[Math.round(at)]?.startMs;
    return startMs === undefined || at < 1 ? "" : new Date(startMs).toLocaleTimeString("en-GB");
  };
  return {
    width,
    height: HEIGHT,
    legend: { show: false },
    padding: [8, 0, 0, 0],
    cursor: { drag: { x: false, y: false }, points: { show: false } },
    scales: {
      x: { time: false, range: (_, min, max) => [min - 1, Math.max(max, 20) + 1] },
      y: { range: (_, min, max) => roomFor(min, max) },
    },
    axes: [
      { ...axis, grid: { show: false }, size: 26, space: 90, values: (_, places) => places.map(timeText) },
      { ...axis, side: 1, size: 64, values: (_, prices) => prices.map(numberText) },
    ],
    series: [{}, hidden, hidden],
    hooks: {
      drawClear: [(plot) => paintBands(plot, shown().bands, timeAxisOf(candles()))],
      draw: [(plot) => paintCandles(plot, candles())],
    },
  };
}

/** Maps a time to the right edge of the last candle that had started by then. Ongoing faults are drawn after the last candle. */
function timeAxisOf(candles: readonly Candle[]): TimeAxis {
  const toMs = Date.now();
  const xOf = (timeMs: number): number =>
    timeMs === toMs ? candles.length : candles.findLastIndex(({ startMs }) => startMs <= timeMs) + 0.5;
  return { fromMs: candles[0]?.startMs ?? toMs, toMs, xOf };
}

function roomFor(min: number | null, max: number | null): [number, number] {
  const [low, high] = [min ?? 0, max ?? 1];
  const span = Math.max(4, high - low);
  return [low - span * (SIZES_SHARE + 0.1), high + span * 0.06];
}

function paintCandles({ ctx, bbox, valToPos }: uPlot, candles: readonly Candle[]): void {
  const width = Math.max(2, 0.7 * (valToPos(1, "x", true) - valToPos(0, "x", true)));
  const most = Math.max(1, ...candles.map(({ size }) => size));
  const [up, down, soft] = [colour("accent"), colour("bad"), colour("line")];
  ctx.save();
  for (const [index, { open, high, low, close, size }] of candles.entries()) {
    const middle = valToPos(index, "x", true);
    const bar = (size / most) * SIZES_SHARE * bbox.height;
    ctx.fillStyle = soft;
    ctx.fillRect(middle - width / 2, bbox.top + bbox.height - bar, width, bar);
    ctx.fillStyle = close >= open ? up : down;
    const [top, bottom] = [valToPos(high, "y", true), valToPos(low, "y", true)];
    ctx.fillRect(middle - devicePixelRatio / 2, top, devicePixelRatio, Math.max(1, bottom - top));
    const [first, second] = [valToPos(Math.max(open, close), "y", true), valToPos(Math.min(open, close), "y", true)];
    ctx.fillRect(middle - width / 2, first, width, Math.max(devicePixelRatio, second - first));
  }
  ctx.restore();
}
