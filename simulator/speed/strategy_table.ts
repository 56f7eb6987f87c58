/** UA8: measures what one faulty validator, builder or client does to the speed of a chain of four, strategy by strategy. */

import {
  FAST_STRATEGIES,
  PROPOSER_STRATEGIES,
  type Scenario,
  SEALED_STRATEGIES,
  STRATEGIES,
  type StrategyName,
} from "../../chaos/scenario/manifest.ts";
import { baselineOf, type SpeedRatios } from "../../chaos/speed/comparison.ts";
import type { Observer } from "../../chaos/trace/events.ts";
import type { RunResult } from "../run.ts";
import { HOSTILE_BUILDERS, withHostileBuilder, withSquatter } from "./attacks.ts";
import { type Setup, scenarioOfSetup } from "./setup.ts";

export interface StrategyRow {
  readonly who: "validator" | "builder" | "client";
  readonly strategy: string;
  /** The worst of each ratio over its runs. */
  readonly ratios: SpeedRatios;
  /** False if a healthy chain gave it nothing to act on. */
  readonly hasActed: boolean;
  /** The invariants that its runs violated. */
  readonly violated: readonly string[];
}

export interface StrategyCase extends Pick<StrategyRow, "who" | "strategy"> {
  readonly scenario: Scenario;
}

const SQUATTER_ACCOUNTS = 8;

const isAmong = (names: readonly StrategyName[], name: StrategyName): boolean => names.includes(name);

/** Each strategy on the simplest chain that it can attack, with both finalities. Cases with the same baseline are adjacent. */
export function strategyCases(given: Pick<Setup, "seed" | "validators" | "revision">): readonly StrategyCase[] {
  const cases = (["standard", "fast"] as const).flatMap((finality): StrategyCase[] => {
    const chain = (more: Partial<Setup>): Scenario =>
      scenarioOfSetup({ ...given, finality, hasSealing: false, hasBuilders: false, ...more });
    const names = STRATEGIES.filter((name) => name !== "scheduled" && (finality === "fast" || !isAmong(FAST_STRATEGIES, name)));
    const ofValidator = (strategy: StrategyName): StrategyCase => {
      const plain = chain({ hasSealing: isAmong(SEALED_STRATEGIES, strategy), hasBuilders: isAmong(PROPOSER_STRATEGIES, strategy) });
      const calm = strategy === "uncheckedBatches" ? withSquatter(plain, SQUATTER_ACCOUNTS) : plain;
      const isOfChecks = strategy === "lyingChecker" || strategy === "silentChecker";
      const protocol = isOfChecks ? { ...calm.protocol, sharedChecks: given.validators } : calm.protocol;
      return {
        who: "validator",
        strategy,
        scenario: { ...calm, protocol, byzantine: [{ validator: given.validators - 1, strategy, chance: 1 }] },
      };
    };
    return [
      ...names.map(ofValidator),
      { who: "client", strategy: "squatter", scenario: withSquatter(chain({}), SQUATTER_ACCOUNTS) },
      ...HOSTILE_BUILDERS.map(
        (strategy): StrategyCase => ({ who: "builder", strategy, scenario: withHostileBuilder(chain({ hasBuilders: true }), strategy) }),
      ),
    ];
  });
  return [...Map.groupBy(cases, ({ scenario }) => JSON.stringify(baselineOf(scenario))).values()].flat();
}

/** The rows with the fewest blocks come first. */
export function measureStrategies(
  cases: readonly StrategyCase[],
  run: (each: StrategyCase, observe: Observer) => RunResult,
): readonly StrategyRow[] {
  const rows = new Map<string, StrategyRow>();
  for (const each of cases) {
    const { who, strategy } = each;
    const before = rows.get(`${who} ${strategy}`);
    let hasActed = who !== "validator" || before?.hasActed === true;
    const { speed, violation } = run(each, (event) => {
      hasActed ||= event.type === "byzantineAct";
    });
    const measured = [before?.ratios, speed?.ratios].filter((ratios) => ratios !== undefined);
    const all = (figure: keyof SpeedRatios): readonly number[] => measured.map((ratios) => ratios[figure]);
    const ratios = {
      blocks: Math.min(...all("blocks")),
      transactions: Math.min(...all("transactions")),
      median: Math.max(...all("median")),
      admitted: Math.min(...all("admitted")),
    };
    const violated = [...new Set([...(before?.violated ?? []), ...(violation === undefined ? [] : [violation.invariant])])];
    rows.set(`${who} ${strategy}`, { who, strategy, ratios, hasActed, violated });
  }
  return [...rows.values()].sort((left, right) => left.ratios.blocks - right.ratios.blocks);
}

/** As Markdown. */
export function renderStrategyTable(rows: readonly StrategyRow[]): string {
  const figure = (ratio: number): string => (Number.isFinite(ratio) ? ratio.toFixed(2) : "–");
  const lines = rows
    .filter(({ hasActed, violated }) => hasActed || violated.length > 0)
    .map(({ who, strategy, ratios: { blocks, transactions, median, admitted }, violated }) => {
      const name = `\`${strategy}\`${violated.length === 0 ? "" : ` (violates ${violated.join(", ")})`}`;
      return `| ${[who, name, ...[blocks, transactions, median, admitted].map(figure)].join(" | ")} |`;
    });
  const idle = rows.filter(({ hasActed }) => !hasActed).map(({ strategy }) => `\`${strategy}\``);
  const note = idle.length === 0 ? [] : ["", `Not measured, since they reported no act on a healthy chain: ${idle.join(", ")}.`];
  return ["| Faulty | Strategy | Blocks | Transactions | Median | Admitted |", "|---|---|---|---|---|---|", ...lines, ...note].join("\n");
}
