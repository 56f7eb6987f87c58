/** Draws the Byzantine roles: none in half of the runs, otherwise one to three strategies among the validators that the loss budget
 *  allows. */

import type { Stream } from "../trace/streams.ts";
import type { LossBudget } from "./loss_budget.ts";
import { type ByzantineRole, OPEN_STRATEGIES, SEALED_STRATEGIES, type StrategyName } from "./manifest.ts";

const CHANCES = [1, 1, 0.5, 0.25] as const;
const STRATEGIES_MAX = 3;

export function sampleByzantine(
  stream: Stream,
  { weights, budget, isSealing }: { readonly weights: readonly number[]; readonly budget: LossBudget; readonly isSealing: boolean },
): readonly ByzantineRole[] {
  if (stream.chance(0.5)) return [];
  // A few classes per run: strategies that rarely meet would otherwise hide one another.
  const known: readonly StrategyName[] = isSealing && stream.chance(0.6) ? SEALED_STRATEGIES : OPEN_STRATEGIES;
  const enabled = stream.shuffled(known).slice(0, stream.between(1, known.length));
  const strategies = stream.shuffled(enabled).slice(0, stream.between(1, STRATEGIES_MAX));
  const byzantineMax = stream.between(1, strategies.length);
  const byzantineValidators: number[] = [];
  for (const validator of stream.shuffled(weights.map((_, index) => index))) {
    if (byzantineValidators.length < byzantineMax && budget.take(validator)) byzantineValidators.push(validator);
  }
  if (byzantineValidators.length === 0) return [];
  const drawn = strategies.map((strategy, index) =>
    byzantineOf(stream, byzantineValidators[index % byzantineValidators.length] as number, strategy),
  );
  // Several validators with the same strategy collude.
  const shared = strategies[0];
  if (shared === undefined || !stream.chance(0.3)) return drawn;
  const others = byzantineValidators.filter(
    (validator) =>
      !drawn.some((byzantineValidator) => byzantineValidator.validator === validator && byzantineValidator.strategy === shared),
  );
  return [...drawn, ...others.map((validator) => byzantineOf(stream, validator, shared))].slice(0, STRATEGIES_MAX);
}

function byzantineOf(stream: Stream, validator: number, strategy: StrategyName): ByzantineRole {
  return { validator, strategy, chance: stream.pick(CHANCES) };
}
