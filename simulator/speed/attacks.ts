/** UA6: draws, varies and simplifies the attack of a scenario. Its Byzantine validators always weigh less than a third. */

import { sampleDistance } from "../../chaos/scenario/distance.ts";
import { hasFastFinality } from "../../chaos/scenario/finality.ts";
import { createLossBudget } from "../../chaos/scenario/loss_budget.ts";
import {
  BUILDER_STRATEGIES,
  type BuilderStrategyName,
  type ByzantineRole,
  CHAOS_STRATEGIES,
  FAST_STRATEGIES,
  OPEN_STRATEGIES,
  PROPOSER_STRATEGIES,
  type Scenario,
  type ScheduleRule,
  SEALED_STRATEGIES,
  type StrategyName,
} from "../../chaos/scenario/manifest.ts";
import { baselineOf } from "../../chaos/speed/comparison.ts";
import { createStream, type Stream } from "../../chaos/trace/streams.ts";
import { CONDITIONS, sampleRule, sampleWithholding, varyRule, withoutCondition } from "./sample_rule.ts";
import { atDistance, rateAt, scenarioOfSetup } from "./setup.ts";

export const HOSTILE_BUILDERS = BUILDER_STRATEGIES.filter((name) => name !== "plain" && name !== "aggressive");

/** What one Byzantine validator does. */
interface Behaviour {
  readonly roles: readonly Omit<ByzantineRole, "validator">[];
  readonly rules: readonly ScheduleRule[];
}

/** A block takes about one transaction of each account, so a squatter pays for far less than a tenth of the capacity. */
const SQUATTER_ACCOUNTS = [2, 3, 4];
const SQUATTER_PER_SECOND = 1_000;
/** The gate and the manual run these seeds, and a distant chain takes longer. */
const NEAR_SEED_MAX = 2;
const DISTANT_CHANCE = 0.75;
const WITHHOLDING_CHANCE = 0.4;
const RULES_MAX = 6;
const STRATEGIES_MAX = 3;

/** UA4: the scenario of a seed of `--attacks`. */
export function expandAttackSeed(seed: number, finality: "standard" | "fast"): Scenario {
  const stream = createStream(seed, "expand/attacks");
  const setup = { seed, finality, validators: stream.pick([4, 4, 7]), hasSealing: stream.chance(0.3), hasBuilders: stream.chance(0.2) };
  const near = scenarioOfSetup(setup);
  const distances = createStream(seed, "expand/attacks/distance");
  const chain = seed > NEAR_SEED_MAX && distances.chance(DISTANT_CHANCE) ? atDistance(near, sampleDistance(distances)) : near;
  return { ...sampleAttack(chain, stream), name: `attack seed ${seed}` };
}

/** Replaces the scenario's attack with a random one, in which all Byzantine validators do the same. */
export function sampleAttack(given: Scenario, stream: Stream): Scenario {
  const calm = { ...baselineOf(given), name: given.name };
  const budget = createLossBudget(calm.weights);
  const validators = stream.shuffled([...calm.weights.keys()]).filter((validator) => budget.take(validator));
  const roles = stream.chance(0.4) ? [{ strategy: stream.pick(strategiesFor(calm)), chance: 1 }] : [];
  const rules = Array.from({ length: stream.between(1 - roles.length, 2) }, () => sampleRule(calm, stream));
  if (calm.topology.type === "regions" && stream.chance(WITHHOLDING_CHANCE)) rules.push(sampleWithholding(calm, validators, stream));
  const attacked = withBehaviour(calm, validators, { roles, rules });
  return stream.chance(0.25) ? varyOutsiders(attacked, stream) : attacked;
}

/** Changes one thing, for one Byzantine validator or for all. */
export function varyAttack(scenario: Scenario, stream: Stream): Scenario {
  const validators = byzantineOf(scenario);
  if (validators.length === 0) return sampleAttack(scenario, stream);
  if (stream.chance(0.1)) return varyOutsiders(scenario, stream);
  const one = stream.pick(validators);
  return withBehaviour(scenario, stream.chance(0.7) ? validators : [one], varyBehaviour(behaviourOf(scenario, one), scenario, stream));
}

/** The attacks that have one part less, those that lose the most first. */
export function simplerAttacks(scenario: Scenario): readonly Scenario[] {
  const validators = byzantineOf(scenario);
  const calm = baselineOf(scenario);
  const withoutOutsiders = { ...calm, name: scenario.name, byzantine: scenario.byzantine };
  const ofValidator = (validator: number): readonly Scenario[] => {
    const { roles, rules } = behaviourOf(scenario, validator);
    const wider = (rule: ScheduleRule): readonly ScheduleRule[] =>
      CONDITIONS.filter((condition) => rule[condition] !== undefined).map((condition) => withoutCondition(rule, condition));
    const conducts: readonly Behaviour[] = [
      ...roles.map((_, at) => ({ rules, roles: roles.toSpliced(at, 1) })),
      ...rules.map((_, at) => ({ roles, rules: rules.toSpliced(at, 1) })),
      ...rules.flatMap((rule, at) => wider(rule).map((other) => ({ roles, rules: rules.with(at, other) }))),
    ];
    const alike = validators.filter((other) => JSON.stringify(behaviourOf(scenario, other)) === JSON.stringify({ roles, rules }));
    return alike[0] === validator ? conducts.map((behaviour) => withBehaviour(scenario, alike, behaviour)) : [];
  };
  return [
    withoutOutsiders,
    ...validators.map((validator) => withBehaviour(scenario, [validator], { roles: [], rules: [] })),
    ...validators.flatMap(ofValidator),
  ];
}

export function withHostileBuilder(scenario: Scenario, strategy: BuilderStrategyName): Scenario {
  const [first, ...others] = scenario.builders ?? [];
  return first === undefined ? scenario : { ...scenario, builders: [{ ...first, strategy }, ...others] };
}

export function withSquatter(scenario: Scenario, accounts: number): Scenario {
  if (scenario.application !== "ledger") return scenario;
  const perSecond = rateAt(SQUATTER_PER_SECOND, { viewMs: scenario.protocol.roundTripMs ?? 0 });
  return { ...scenario, workload: { ...scenario.workload, squatter: { accounts, perSecond } } };
}

/** Changes what builders and clients do. */
function varyOutsiders(scenario: Scenario, stream: Stream): Scenario {
  if (scenario.builders !== undefined && stream.chance(0.7)) return withHostileBuilder(scenario, stream.pick(HOSTILE_BUILDERS));
  return withSquatter(scenario, stream.pick(SQUATTER_ACCOUNTS));
}

function varyBehaviour({ roles, rules }: Behaviour, scenario: Scenario, stream: Stream): Behaviour {
  if (rules.length > 0 && stream.chance(0.65)) {
    const at = stream.below(rules.length);
    if (rules.length > 1 && stream.chance(0.15)) return { roles, rules: rules.toSpliced(at, 1) };
    return { roles, rules: rules.with(at, varyRule(rules[at] as ScheduleRule, scenario, stream)) };
  }
  if (stream.chance(0.65)) return { roles, rules: [...rules, sampleRule(scenario, stream)].slice(-RULES_MAX) };
  const added = { strategy: stream.pick(strategiesFor(scenario)), chance: stream.pick([1, 1, 0.5]) };
  return { rules, roles: [...roles.filter(({ strategy }) => strategy !== added.strategy), added].slice(-STRATEGIES_MAX) };
}

const strategiesFor = (scenario: Scenario): readonly StrategyName[] => [
  ...OPEN_STRATEGIES,
  ...CHAOS_STRATEGIES.filter((name) => name !== "scheduled"),
  ...(hasFastFinality(scenario) ? FAST_STRATEGIES : []),
  ...(scenario.sealing === undefined ? [] : SEALED_STRATEGIES),
  ...(scenario.builders === undefined ? [] : PROPOSER_STRATEGIES),
];

const byzantineOf = ({ byzantine }: Scenario): readonly number[] => [...new Set(byzantine.map(({ validator }) => validator))];

function behaviourOf({ byzantine }: Scenario, validator: number): Behaviour {
  const own = byzantine.filter((role) => role.validator === validator);
  return {
    roles: own.filter(({ schedule }) => schedule === undefined).map(({ validator: _, ...role }) => role),
    rules: own.flatMap(({ schedule = [] }) => schedule),
  };
}

function withBehaviour(scenario: Scenario, validators: readonly number[], { roles, rules }: Behaviour): Scenario {
  const all = rules.length === 0 ? roles : [...roles, { strategy: "scheduled", chance: 1, schedule: rules } as const];
  const byzantine = [
    ...scenario.byzantine.filter(({ validator }) => !validators.includes(validator)),
    ...validators.flatMap((validator) => all.map((role) => ({ validator, ...role }))),
  ];
  return { ...scenario, byzantine: byzantine.toSorted((left, right) => left.validator - right.validator) };
}
