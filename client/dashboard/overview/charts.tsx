/** Finality and throughput over the last two minutes. */

import { useMemo } from "preact/hooks";
import { type Feed, SPAN_MS } from "../feed/feed.ts";
import { finalBlocksOf, secondsOf } from "../feed/seconds.ts";
import { useStore } from "../store.ts";
import { msText, numberText } from "../words.ts";
import { Chart } from "./chart.tsx";

/** Chooses the time span so that the data known so far fills the chart. */
const spanMsOf = (knownMs: number): number => [SPAN_MS / 4, SPAN_MS / 2].find((spanMs) => spanMs > knownMs) ?? SPAN_MS;

export function Charts({ feed }: { readonly feed: Feed }) {
  const { views, bands, nowMs } = useStore(feed.state);
  const seconds = useMemo(
    () => secondsOf(finalBlocksOf(views), { count: spanMsOf(nowMs - (views[0]?.startMs ?? nowMs)) / 1_000, nowMs }),
    [Math.floor(nowMs / 1_000), views.length === 0],
  );
  const { time, medianMs, worstMs, transactions, sealed } = seconds;
  return (
    <div class="charts">
      <Chart
        title="Block finality"
        lines={[
          { name: "slowest", colour: "second", values: worstMs },
          { name: "median", colour: "accent", values: medianMs },
        ]}
        format={msText}
        time={time}
        bands={bands}
      />
      <Chart
        title="Transactions per second"
        lines={[
          { name: "all", colour: "accent", values: transactions, isArea: true },
          ...(sealed.some((count) => count !== null && count > 0) ? [{ name: "sealed", colour: "second", values: sealed }] : []),
        ]}
        format={numberText}
        time={time}
        bands={bands}
      />
    </div>
  );
}
