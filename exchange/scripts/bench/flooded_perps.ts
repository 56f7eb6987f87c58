/** Perpetuals under tenfold spam (FE6, TN30): two runs of the testnet, one calm and one with `--workload flood`. */

import { type ClusterBench, runTestnet, type TestnetSummary } from "../../../scripts/bench/cluster.ts";
import { type Figure, figure, quotient } from "../../../scripts/bench/report.ts";
import type { FloodSummary } from "../../../testnet/flood/flood.ts";
import type { MarginSummary } from "../../modules/margin/sim/testnet/run.ts";
import type { OraclesSummary } from "../../modules/oracles/sim/testnet/run.ts";

export const FLOODED_PERPS_BENCH: ClusterBench = {
  name: "flood-perps",
  about: "the index, liquidations and takeovers of two perpetuals, calm and under tenfold spam",
  run: benchFloodedPerps,
};

/** Shorter runs have too few liquidations. */
const SECONDS_MIN = 25;

type PerpsSummary = TestnetSummary & { readonly oracles: OraclesSummary; readonly margin: MarginSummary; readonly flood?: FloodSummary };

const DELAYS = [
  ["liquidationMs", "price move to liquidation", "≤ 1"],
  ["takeoverMs", "price move to takeover", undefined],
  ["takeoverFinalMs", "takeover sent to final", "≤ 2"],
] as const;

async function benchFloodedPerps(seconds: number, say: (line: string) => void): Promise<Figure[]> {
  const run = (...args: string[]) =>
    runTestnet(["--workload", "margin:perps=2", ...args], Math.max(seconds, SECONDS_MIN), { say }) as Promise<PerpsSummary>;
  const calm = await run();
  const flooded = await run("--workload", "flood");
  return [
    figure("spam offered over accepted", flooded.flood?.factor, "×"),
    figure("spam accepted", flooded.flood?.acceptedPerSecond, "tx/s"),
    figure("index valid, calm", 100 * calm.oracles.validShare, "%"),
    figure("index valid, flood", 100 * flooded.oracles.validShare, "%", "≥ 99"),
    ...DELAYS.flatMap(([field, name, target]) => {
      const [before, during] = [calm.margin[field], flooded.margin[field]];
      return [
        figure(`${name} p50, calm (of ${before.count})`, before.p50, "ms"),
        figure(`${name} p50, flood (of ${during.count})`, during.p50, "ms"),
        figure(`${name}, flood over calm`, quotient(during.p50, before.p50), "×", target),
      ];
    }),
  ];
}
