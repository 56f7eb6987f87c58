/** Sets up lightweight-charts for candles and volume. The chart holds prices in ticks, and its labels are formatted exactly. */

import {
  CandlestickSeries,
  ColorType,
  CrosshairMode,
  createChart,
  HistogramSeries,
  type IChartApi,
  type IPriceLine,
  type ISeriesPrimitive,
  LineStyle,
  type Logical,
  type UTCTimestamp,
} from "lightweight-charts";
import type { Band } from "../../../../client/dashboard/feed/testnet.ts";
import { colour } from "../../../../client/dashboard/look/scheme.ts";
import { paintBands } from "../../../../client/dashboard/overview/paint_bands.ts";
import type { Candle } from "./responses.ts";

export interface CandleChartOptions {
  readonly priceText: (ticks: number) => string;
  readonly timeText: (timeMs: number) => string;
  readonly bands: () => readonly Band[];
  /** Receives the start of the candle under the pointer, or undefined when the pointer leaves. */
  readonly onHover: (startMs: number | undefined) => void;
}

/** A horizontal line at one of the trader's own prices, in ticks. */
export interface PriceLine {
  readonly price: number;
  readonly title: string;
  /** The name of a colour of the style sheet. */
  readonly tone: "good" | "bad" | "wait" | "soft";
  readonly isDashed: boolean;
}

export interface CandleChart {
  /** Replaces all lines. */
  mark(lines: readonly PriceLine[]): void;
  /** Keeps the user's zoom and scroll position. */
  show(candles: readonly Candle[]): void;
  /** A factor above 1 zooms in. */
  zoom(factor: number): void;
  remove(): void;
}

const CANDLE_PIXELS = 9;
/** The part of the chart's height that volume takes. */
const VOLUME_SHARE = 0.18;

export function createCandleChart(frame: HTMLElement, { priceText, timeText, bands, onHover }: CandleChartOptions): CandleChart {
  const chart = createFrame(frame, timeText);
  const up = colour("good");
  const down = colour("bad");
  const volume = chart.addSeries(HistogramSeries, {
    priceScaleId: "",
    lastValueVisible: false,
    priceLineVisible: false,
  });
  const prices = chart.addSeries(CandlestickSeries, {
    upColor: up,
    wickUpColor: up,
    downColor: down,
    wickDownColor: down,
    borderVisible: false,
    priceFormat: { type: "custom", minMove: 1, formatter: (ticks: number) => (ticks < 0 ? "" : priceText(Math.round(ticks))) },
  });
  volume.priceScale().applyOptions({ scaleMargins: { top: 1 - VOLUME_SHARE, bottom: 0 } });
  prices.priceScale().applyOptions({ scaleMargins: { top: 0.08, bottom: VOLUME_SHARE + 0.05 } });
  let shown: readonly Candle[] = [];
  let marked: readonly IPriceLine[] = [];
  // The style sheet has them as #rrggbb.
  const upArea = `${up}50`;
  const downArea = `${down}50`;
  prices.attachPrimitive(faultBands(chart, { bands, candles: () => shown }));
  chart.subscribeCrosshairMove(({ time }) => onHover(typeof time === "number" ? 1_000 * time : undefined));
  return {
    show(candles) {
      shown = candles;
      prices.setData(candles.map(({ startMs, open, high, low, close }) => ({ time: secondsOf(startMs), open, high, low, close })));
      volume.setData(
        candles.map(({ startMs, size, open, close }) => ({
          time: secondsOf(startMs),
          value: size,
          color: close < open ? downArea : upArea,
        })),
      );
    },
    mark(lines) {
      for (const line of marked) prices.removePriceLine(line);
      marked = lines.map(({ price, title, tone, isDashed }) =>
        prices.createPriceLine({
          price,
          title,
          color: colour(tone),
          lineWidth: 1,
          lineStyle: isDashed ? LineStyle.Dashed : LineStyle.Solid,
        }),
      );
    },
    zoom(factor) {
      const range = chart.timeScale().getVisibleLogicalRange();
      if (range !== null) chart.timeScale().setVisibleLogicalRange({ from: range.to - (range.to - range.from) / factor, to: range.to });
    },
    remove: () => chart.remove(),
  };
}

const secondsOf = (timeMs: number): UTCTimestamp => (timeMs / 1_000) as UTCTimestamp;

function createFrame(frame: HTMLElement, timeText: (timeMs: number) => string): IChartApi {
  const formatTime = (seconds: number): string => timeText(1_000 * seconds);
  const crosshair = { color: colour("soft"), labelBackgroundColor: colour("ink") };
  return createChart(frame, {
    autoSize: true,
    layout: {
      background: { type: ColorType.Solid, color: colour("panel") },
      textColor: colour("soft"),
      fontFamily: getComputedStyle(frame).fontFamily,
      fontSize: 11,
      // The logo needs an inline style sheet, which the content security policy forbids. candles.tsx shows the attribution instead.
      attributionLogo: false,
    },
    grid: { vertLines: { color: colour("grid") }, horzLines: { color: colour("grid") } },
    crosshair: { mode: CrosshairMode.Normal, vertLine: crosshair, horzLine: crosshair },
    rightPriceScale: { borderVisible: false, entireTextOnly: true },
    timeScale: {
      borderVisible: false,
      barSpacing: CANDLE_PIXELS,
      rightOffset: 6,
      allowBoldLabels: false,
      tickMarkMaxCharacterLength: timeText(0).length + 2,
      tickMarkFormatter: formatTime,
    },
    // The library would otherwise use the browser's locale, and throws on one that Intl does not know.
    localization: { locale: "en", timeFormatter: formatTime },
    handleScroll: { vertTouchDrag: false },
  });
}

/** Candles stand side by side whatever their times, so a fault starts at the right edge of the last candle before it. */
function faultBands(
  chart: IChartApi,
  source: { readonly bands: () => readonly Band[]; readonly candles: () => readonly Candle[] },
): ISeriesPrimitive {
  const pixelOf = (index: number): number => chart.timeScale().logicalToCoordinate(index as Logical) ?? 0;
  const paint = (ctx: CanvasRenderingContext2D, size: { readonly width: number; readonly height: number }): void => {
    const candles = source.candles();
    const toMs = Date.now();
    const xOf = (timeMs: number): number => {
      const index = candles.findLastIndex(({ startMs }) => startMs <= timeMs);
      return timeMs === toMs ? size.width : (devicePixelRatio * (pixelOf(index) + pixelOf(index + 1))) / 2;
    };
    const bbox = { left: 0, top: 0, width: size.width, height: size.height };
    paintBands({ ctx, bbox }, source.bands(), { fromMs: candles[0]?.startMs ?? toMs, toMs, xOf });
  };
  const views: ReturnType<NonNullable<ISeriesPrimitive["paneViews"]>> = [
    {
      zOrder: () => "bottom",
      renderer: () => ({ draw: (target) => target.useBitmapCoordinateSpace(({ context, bitmapSize }) => paint(context, bitmapSize)) }),
    },
  ];
  return { paneViews: () => views };
}
