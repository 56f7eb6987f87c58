/** Benchmarks of a whole cluster with spot markets. Each is one run of the testnet. */

import { benchOf, type ClusterBench, type RunPlan, type TestnetSummary } from "../../../scripts/bench/cluster.ts";
import { figure, quotient } from "../../../scripts/bench/report.ts";
import type { MarketsSummary } from "../../modules/markets/sim/testnet/tally.ts";

const PLANS: readonly RunPlan<TestnetSummary & { readonly markets?: MarketsSummary }>[] = [
  {
    name: "quotes",
    about: "24,000 two-sided quotes per second offered, 192 under one signature, beside two takers",
    args: ["--workload", "markets:count=12,makers=32,takers=2,quotes=24000"],
    secondsMin: 30,
    read: ({ markets }) => [
      { name: "quote updates", value: markets?.quotesPerSecond ?? null, unit: "op/s", relativeTo: "hash64Us", target: "≥ 20000" },
      {
        name: "quote updates, last ten seconds",
        value: markets?.latestQuotesPerSecond ?? null,
        unit: "op/s",
        relativeTo: "hash64Us",
        target: undefined,
      },
      figure("from quote to receipt, p50", markets?.medianMs.quote, "ms"),
    ],
  },
  {
    name: "fills",
    about: "4 makers and 20 takers: the wait for a sealed order's trade, against that for an open transfer in the same run",
    args: ["--workload", "markets:count=2,makers=4,takers=20"],
    secondsMin: 10,
    read({ markets }) {
      const { fill = null, transfer = null } = markets?.medianMs ?? {};
      return [
        { name: "from order to final fill, p50", value: fill, unit: "ms", relativeTo: "finalityPathUs", target: undefined },
        { name: "from transfer to receipt, p50", value: transfer, unit: "ms", relativeTo: "finalityPathUs", target: undefined },
        figure("fill over transfer", quotient(fill, transfer), "×", "≤ 1.3"),
      ];
    },
  },
];

export const MARKET_CLUSTER_BENCHES: readonly ClusterBench[] = PLANS.map(benchOf);
