/** Fast finality against standard finality on real validators at low load, in alternating runs of this checkout. Both chains certify
 *  results, as a testnet does. Otherwise only the fast one would, like any chain with a module. */

import type { ClusterBench } from "./cluster.ts";
import { medianOf } from "./harness.ts";
import { measureProcessorTime, VIEWS_PLAN } from "./processor_time.ts";
import { type Figure, figure } from "./report.ts";

const PAIRS = 3;
const COMPARED = ["from submission to final, p50", "a view, one validator"];

export const FAST_FINALITY_BENCHES: readonly ClusterBench[] = [
  benchOf("fast-4", { validators: 4, down: 0 }),
  benchOf("fast-4-down", { validators: 4, down: 1 }),
];

function benchOf(name: string, size: { readonly validators: number; readonly down: number }): ClusterBench {
  return {
    name,
    about: `fast over standard finality: ${size.validators} validators, ${size.down} down, ${VIEWS_PLAN.about}, median of ${PAIRS} pairs`,
    async run(seconds, _, warmUps) {
      const runs = { standard: [] as Figure[][], fast: [] as Figure[][] };
      for (let pair = 0; pair < PAIRS; pair++) {
        const order = ["standard", "fast"] as const;
        for (const finality of pair % 2 === 0 ? order : order.toReversed())
          runs[finality].push(
            await measureProcessorTime(VIEWS_PLAN, {
              ...size,
              finality,
              receipts: true,
              warmUps,
              measuredMs: 1_000 * seconds,
            }),
          );
      }
      return COMPARED.flatMap((compared) => {
        const valuesOf = (side: readonly Figure[][]) =>
          side.flatMap((figures) => figures.find((each) => each.name === compared)?.value ?? []);
        const [standard, fast] = [valuesOf(runs.standard), valuesOf(runs.fast)];
        // Only Linux shows processor time.
        if (standard.length < PAIRS || fast.length < PAIRS) return figure(compared, null, "ms");
        const ratios = fast.map((value, pair) => value / (standard[pair] as number));
        return [
          figure(`${compared}: standard`, medianOf(standard), "ms"),
          figure(`${compared}: fast`, medianOf(fast), "ms"),
          figure(`${compared}: ratio`, medianOf(ratios), ""),
          figure(`${compared}: least ratio`, Math.min(...ratios), ""),
          figure(`${compared}: greatest ratio`, Math.max(...ratios), ""),
        ];
      });
    },
  };
}
