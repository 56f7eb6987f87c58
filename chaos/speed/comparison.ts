/** UA1, UA3: compares a run under attack with its baseline, the same run without the attack. */

import type { Violation } from "../checks/checker.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { checkOf } from "../verdict/verdict.ts";
import type { LeaderShare } from "./leader_shares.ts";
import type { Speed } from "./meter.ts";

/** The check of a run that was compared with its baseline. */
export const SPEED_CHECK = checkOf({ name: "speed", count: 1, unit: "comparisons with a baseline" });

export interface SpeedComparison {
  readonly attacked: Speed;
  readonly baseline: Speed;
  /** Each figure of the attacked run divided by the baseline's; 1 where the baseline has nothing to compare with. */
  readonly ratios: SpeedRatios;
  /** UA9: the honest leader that has lost most. Only simulated runs measure it. */
  readonly leader?: LeaderShare | undefined;
  /** UA10: the speed without any attacker, where that is not the baseline. No limit applies to it. */
  readonly calm?: Speed;
  /** The greatest of the ratios' shares of their limits: 0.5 for a run as fast as its baseline, above 1 for a violation. */
  readonly severity: number;
}

export interface SpeedRatios {
  readonly blocks: number;
  readonly transactions: number;
  /** The greater ratio of the two lanes. */
  readonly median: number;
  readonly admitted: number;
}

const SPEED_LIMITS: SpeedRatios = { blocks: 0.5, transactions: 0.5, median: 3, admitted: 0.9 };

const LEADER_SHARE_MIN = 0.5;

/** Keeps the severity of a halted chain finite. */
const RATIO_MIN = 0.001;

/** UA1: the scenario without Byzantine validators, Byzantine builders and hostile clients. Its faults stay. */
export function baselineOf(scenario: Scenario): Scenario {
  const builders = scenario.builders?.map((builder) =>
    builder.strategy === "aggressive" ? builder : { ...builder, strategy: "plain" as const },
  );
  const { squatter, ...honest } = scenario.workload;
  const workload = squatter === undefined ? honest : { ...honest, admissionControl: true };
  return { ...scenario, name: "baseline", byzantine: [], workload, ...(builders && { builders }) };
}

/** UA10: the baseline in which the attackers only lend the chain no speed: they are the longest round trip away from everybody, and
 *  send no prepare votes. Undefined if they are that far already. */
export function distantBaselineOf(scenario: Scenario): Scenario | undefined {
  const { topology, byzantine } = scenario;
  if (topology.type === "uniform") return undefined;
  const { matrix } = topology;
  const sites = topology.regions.map((region) => matrix.regions.indexOf(region));
  const given = sites.map((from) => sites.map((to) => matrix.roundTripMs[from]?.[to] ?? 0));
  const longestMs = Math.max(...given.flat());
  const moved = new Set(byzantine.map(({ validator }) => validator));
  const roundTripMs = given.map((row, from) => row.map((ms, to) => (from !== to && (moved.has(from) || moved.has(to)) ? longestMs : ms)));
  if (roundTripMs.join() === given.join()) return undefined;
  const regions = sites.map((_, validator) => `site${validator}`);
  const schedule = [{ action: "withhold", kinds: ["vote"] }] as const;
  const silent = [...moved].map((validator) => ({ validator, strategy: "scheduled", chance: 1, schedule }) as const);
  return { ...baselineOf(scenario), byzantine: silent, topology: { ...topology, regions, matrix: { regions, roundTripMs } } };
}

export function compareSpeed({ attacked, baseline, leader }: Pick<SpeedComparison, "attacked" | "baseline" | "leader">): SpeedComparison {
  const ratioOf = (figure: keyof Speed): number => {
    const [under, usual] = [attacked[figure], baseline[figure]];
    return under === undefined || usual === undefined || usual === 0 ? 1 : under / usual;
  };
  const medians = (["openMedianMs", "sealedMedianMs"] as const).filter((figure) => baseline[figure] !== undefined).map(ratioOf);
  const ratios = {
    blocks: ratioOf("blocksPerSecond"),
    transactions: ratioOf("transactionsPerSecond"),
    median: medians.length === 0 ? 1 : Math.max(...medians),
    admitted: ratioOf("admitted"),
  };
  const severity = Math.max(
    SPEED_LIMITS.blocks / Math.max(RATIO_MIN, ratios.blocks),
    SPEED_LIMITS.transactions / Math.max(RATIO_MIN, ratios.transactions),
    LEADER_SHARE_MIN / Math.max(RATIO_MIN, leader?.ratio ?? 1),
    ratios.median / SPEED_LIMITS.median,
    (1 - ratios.admitted) / (1 - SPEED_LIMITS.admitted),
  );
  return { attacked, baseline, ratios, severity, ...(leader && { leader }) };
}

/** UA3. `atUs` is the end of the measurement. */
export function findSpeedViolation(comparison: SpeedComparison, atUs: number): Violation | undefined {
  const { ratios, baseline, leader } = comparison;
  const missed = [
    baseline.blocksPerSecond === 0 && "the run without it made no block to compare with",
    ratios.blocks < SPEED_LIMITS.blocks && "blocks fell below half",
    ratios.transactions < SPEED_LIMITS.transactions && "honest transactions fell below half",
    ratios.median > SPEED_LIMITS.median && "the median latency more than tripled",
    ratios.admitted < SPEED_LIMITS.admitted && "less than 90 % of honest transactions were admitted",
    leader !== undefined && leader.ratio < LEADER_SHARE_MIN && `honest validator ${leader.validator} kept less than half of its share`,
  ].filter((text) => text !== false);
  if (missed.length === 0) return undefined;
  const detail = `Under attack, ${missed.join(", and ")}: ${describeSpeed(comparison)}.`;
  return { invariant: "speed", kind: "liveness", atUs, validators: [], detail };
}

/** For example `blocks 0.80 (32.0 of 40.0 a second), transactions 1.00 (…), median 1.50 (75 against 50 ms), admitted 1.00`. */
export function describeSpeed({ attacked, baseline, ratios, leader, calm }: SpeedComparison): string {
  const rate = (figure: "blocksPerSecond" | "transactionsPerSecond"): string =>
    `${attacked[figure].toFixed(1)} of ${baseline[figure].toFixed(1)} a second`;
  const medians = (["openMedianMs", "sealedMedianMs"] as const).flatMap((figure) => {
    const [under, usual] = [attacked[figure], baseline[figure]];
    if (under === undefined || usual === undefined) return [];
    return `${figure === "sealedMedianMs" ? "sealed " : ""}${Math.round(under)} against ${Math.round(usual)} ms`;
  });
  return [
    `blocks ${ratios.blocks.toFixed(2)} (${rate("blocksPerSecond")})`,
    `transactions ${ratios.transactions.toFixed(2)} (${rate("transactionsPerSecond")})`,
    `median ${ratios.median.toFixed(2)} (${medians.join(", ") || "no transactions"})`,
    `admitted ${ratios.admitted.toFixed(2)}`,
    ...(leader === undefined ? [] : [`share of leader ${leader.validator} ${leader.ratio.toFixed(2)}`]),
    ...(calm === undefined ? [] : [`blocks against a healthy chain ${(attacked.blocksPerSecond / calm.blocksPerSecond).toFixed(2)}`]),
  ].join(", ");
}
