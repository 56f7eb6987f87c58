/** Gauges, counters and histograms whose values are kept elsewhere, and read at each scrape. */

import { Counter, Gauge, type Histogram, type Registry } from "prom-client";
import type { HistogramSnapshot } from "../readers/histogram.ts";

type Labels = Readonly<Record<string, string>>;
export type Reading = number | undefined | readonly (readonly [labels: Labels, value: number])[];

/** All names get the prefix `sealstone_`. Counters get the suffix `_total`, and histograms `_seconds`. */
export interface MetricKinds {
  readonly gauge: (name: string, help: string, read: () => Reading | Promise<Reading>, labelNames?: readonly string[]) => void;
  readonly counter: (name: string, help: string, read: () => Reading, labelNames?: readonly string[]) => void;
  readonly histogram: (name: string, help: string, read: () => HistogramSnapshot) => void;
}

export function metricKindsOf(register: Registry): MetricKinds {
  return {
    gauge(name, help, read, labelNames = []) {
      new Gauge({
        name: `sealstone_${name}`,
        help,
        labelNames,
        registers: [register],
        async collect() {
          const samples = samplesOf(await read());
          this.reset();
          // A reset leaves an unlabelled gauge at 0, which would report a full disk when free space is merely unknown.
          if (labelNames.length === 0) this.remove({});
          for (const [labels, value] of samples) this.set(labels, value);
        },
      });
    },
    counter(name, help, read, labelNames = []) {
      new Counter({
        name: `sealstone_${name}_total`,
        help,
        labelNames,
        registers: [register],
        collect() {
          this.reset();
          for (const [labels, value] of samplesOf(read())) this.inc(labels, value);
        },
      });
    },
    histogram: (name, help, read) => register.registerMetric(histogramOf({ name: `sealstone_${name}_seconds`, help, read })),
  };
}

const samplesOf = (reading: Reading) => (typeof reading === "number" ? [[{}, reading] as const] : (reading ?? []));

/** Exports every eighth of the node's buckets, so each bound is twice the last. The library has no histogram that can be filled from
 *  outside. */
const BUCKETS_MERGED = 8;

function histogramOf(given: { readonly name: string; readonly help: string; readonly read: () => HistogramSnapshot }): Histogram {
  const { name, help, read } = given;
  const get = async () => {
    const { count, sumMs, histogram } = read();
    const { boundsMs, counts } = histogram;
    const values: { readonly metricName: string; readonly labels: Record<string, string | number>; readonly value: number }[] = [];
    let below = 0;
    for (const [index, boundMs] of boundsMs.entries()) {
      below += counts[index] ?? 0;
      const isLast = index === boundsMs.length - 1;
      // Values above the last bound are counted in the last bucket.
      if (index % BUCKETS_MERGED === 0 && !isLast)
        values.push({ metricName: `${name}_bucket`, labels: { le: boundMs / 1_000 }, value: below });
    }
    values.push({ metricName: `${name}_bucket`, labels: { le: "+Inf" }, value: count });
    values.push({ metricName: `${name}_sum`, labels: {}, value: sumMs / 1_000 }, { metricName: `${name}_count`, labels: {}, value: count });
    return { name, help, type: "histogram", aggregator: "sum", values };
  };
  return { name, help, get, reset: () => undefined } as unknown as Histogram;
}
