/** The candle chart of a market, with the values of the candle under the pointer. The wheel, a pinch and two buttons zoom it. */

import { useEffect, useRef, useState } from "preact/hooks";
import { ask } from "../../../../client/dashboard/ask.ts";
import type { Band } from "../../../../client/dashboard/feed/testnet.ts";
import { useScheme } from "../../../../client/dashboard/look/scheme.ts";
import { watch } from "../../../../client/dashboard/watch.ts";
import type { MarketInfo } from "../../../client/catalog.ts";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import { type CandleChart, createCandleChart, type PriceLine } from "./candle_chart.ts";
import { countToAsk, mergeCandles, type Span } from "./candle_window.ts";
import { type Candle, candlesOf } from "./responses.ts";

const EVERY_MS = 1_000;
const ZOOM = 1.5;
const NONE: readonly Candle[] = [];

const DAY_AND_TIME = { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" } as const;

/** Times are local. A daily candle starts at midnight UTC, so its date is in UTC. */
const TIME_FORMATS: Readonly<Record<Span, Intl.DateTimeFormatOptions>> = {
  "1s": { timeStyle: "medium" },
  "1m": { timeStyle: "short" },
  "5m": DAY_AND_TIME,
  "15m": DAY_AND_TIME,
  "1h": DAY_AND_TIME,
  "4h": DAY_AND_TIME,
  "1d": { dateStyle: "medium", timeZone: "UTC" },
};

interface CandlesProps {
  readonly node: string;
  readonly market: MarketInfo;
  readonly span: Span;
  readonly setSpan: (span: Span) => void;
  readonly lines: readonly PriceLine[];
  /** The faults of a testnet. */
  readonly bands: readonly Band[];
}

export function Candles({ node, market, span, setSpan, lines, bands }: CandlesProps) {
  const [hoveredMs, setHoveredMs] = useState<number | undefined>(undefined);
  const candles = useCandles(node, market.market, span);
  const frame = useRef<HTMLDivElement>(null);
  const chart = useRef<CandleChart | undefined>(undefined);
  const latest = useRef({ bands, market });
  latest.current = { bands, market };
  const scheme = useScheme();

  useEffect(() => {
    if (frame.current === null) return undefined;
    const format = new Intl.DateTimeFormat("en-GB", TIME_FORMATS[span]);
    const made = createCandleChart(frame.current, {
      priceText: (ticks) => priceText(latest.current.market, ticks),
      timeText: (timeMs) => format.format(timeMs),
      bands: () => latest.current.bands,
      onHover: setHoveredMs,
    });
    chart.current = made;
    return () => made.remove();
  }, [span, scheme]);
  useEffect(() => chart.current?.show(candles), [candles, bands, span, scheme]);
  useEffect(() => chart.current?.mark(lines), [JSON.stringify(lines), span, scheme]);

  const shown = candles.find(({ startMs }) => startMs === hoveredMs) ?? candles.at(-1);
  const described = lines.map(({ title, price }) => `${title} at ${priceText(market, price)}`);
  return (
    <section class="panel candles" aria-label="Candles">
      <div class="spans">
        {(Object.keys(TIME_FORMATS) as Span[]).map((each) => (
          <button key={each} type="button" aria-pressed={each === span} onClick={() => setSpan(each)}>
            {each}
          </button>
        ))}
        <button type="button" class="zoom" aria-label="Zoom out" onClick={() => chart.current?.zoom(1 / ZOOM)}>
          −
        </button>
        <button type="button" aria-label="Zoom in" onClick={() => chart.current?.zoom(ZOOM)}>
          +
        </button>
      </div>
      <p class="ohlc soft">{shown === undefined ? "No trades yet." : <Values market={market} candle={shown} />}</p>
      <div class="plot" ref={frame} role="img" aria-label={[`Candles of ${span} in ${market.symbol}`, ...described].join("; ")} />
      {/* The library's licence requires this notice and this link. */}
      <small class="credit">
        TradingView Lightweight Charts™ Copyright (c) 2025{" "}
        <a href="https://www.tradingview.com/" target="_blank" rel="noreferrer">
          TradingView, Inc.
        </a>
      </small>
    </section>
  );
}

function Values({ market, candle }: { readonly market: MarketInfo; readonly candle: Candle }) {
  const tone = candle.close < candle.open ? "sell" : "buy";
  return (
    <>
      {(["open", "high", "low", "close"] as const).map((name) => (
        <span key={name} title={name}>
          {name.charAt(0).toUpperCase()} <b class={tone}>{priceText(market, candle[name])}</b>{" "}
        </span>
      ))}
      <span>
        Volume <b class={tone}>{sizeText(market, candle.size)}</b> {market.base.symbol}
      </span>
    </>
  );
}

function useCandles(node: string, market: number, span: Span): readonly Candle[] {
  const [known, setKnown] = useState<{ readonly span: Span; readonly candles: readonly Candle[] } | undefined>(undefined);
  useEffect(() => {
    const pathOf = (count: number): string => `/v1/markets/${market}/candles?span=${span}&count=${count}`;
    let candles = NONE;
    let answeredMs = undefined as number | undefined;
    let missed: unknown;
    const add = (json: unknown): boolean => {
      const newest = candlesOf(json);
      if (newest === undefined) return false;
      // After a pause there may be more new candles than were asked for. The next poll then loads all of them.
      const hasGap = (newest[0]?.startMs ?? 0) > (candles.at(-1)?.startMs ?? Number.POSITIVE_INFINITY);
      candles = mergeCandles(candles, newest);
      answeredMs = hasGap ? undefined : Date.now();
      setKnown({ span, candles });
      return !hasGap;
    };
    const poll = async (signal: AbortSignal): Promise<boolean> => {
      missed = undefined;
      const json = await ask(node + pathOf(countToAsk(span, answeredMs === undefined ? undefined : Date.now() - answeredMs)), signal);
      return !signal.aborted && add(json) && (missed === undefined || add(missed));
    };
    const onPushed = ([json]: readonly unknown[]): boolean => {
      missed = json;
      return answeredMs !== undefined && add(json);
    };
    return watch({ topics: [pathOf(countToAsk(span, 0))], onPushed, poll, everyMs: EVERY_MS });
  }, [node, market, span]);
  return known?.span === span ? known.candles : NONE;
}
