/** SC10: switches fast finality on or off in a scenario. */

import { fastFinality } from "../../types/modules/fast_finality.ts";
import { createStream, type Stream } from "../trace/streams.ts";
import { mapClusters } from "./clusters.ts";
import { type ByzantineRole, FAST_STRATEGIES, type ModuleChoice, type Scenario } from "./manifest.ts";

type Switched = Pick<Scenario, "finality" | "modules">;

const PLAN_CHANCE = 0.2;
const STRATEGY_CHANCE = 0.6;

const isEntry = ({ name }: ModuleChoice): boolean => name === fastFinality.name;

export const isFastFromGenesis = ({ finality, modules }: Switched): boolean =>
  finality === "fast" || modules?.genesis.some(isEntry) === true;

/** From genesis on, or by an upgrade plan. */
export const hasFastFinality = (scenario: Switched): boolean =>
  isFastFromGenesis(scenario) || scenario.modules?.upgrades.some((step) => step.modules.some(isEntry)) === true;

/** The scenario with fast finality in every cluster. A cluster that switches it on by a plan stays as it is. */
export function withFastFinality(scenario: Scenario): Scenario {
  return mapClusters(scenario, (plan) => (hasFastFinality(plan) ? plan : { ...plan, finality: "fast" }));
}

/** `withFastFinality` for the scenario of a seed, which may also get a plan that switches it on, and strategies against it. */
export function seedWithFastFinality(scenario: Scenario): Scenario {
  const { seed, application, modules, markets, workload, phases } = scenario;
  const stream = createStream(seed, "expand/finality");
  // Plans are numbered, so only one operator may submit them.
  const canPlan = application === "ledger" && modules === undefined && markets === undefined && workload.clients > 0;
  const step = {
    atMs: stream.below(Math.ceil(phases.faultsMs / 3)),
    heightsAhead: 6,
    modules: [{ name: fastFinality.name }],
    isAwaited: true,
  };
  const planned = stream.chance(PLAN_CHANCE) && canPlan && { modules: { perSecond: 0, genesis: [], upgrades: [step], lacking: [] } };
  return withFastFinality({ ...scenario, ...planned, byzantine: withFastStrategies(scenario.byzantine, stream) });
}

/** The scenario without the key `finality` in cluster 0; the same object if it has none. */
export function withStandardFinality(scenario: Scenario): Scenario {
  const { finality, ...standard } = scenario;
  return finality === undefined ? scenario : standard;
}

/** Only validators that are Byzantine already get one, so SC1 holds. */
function withFastStrategies(roles: readonly ByzantineRole[], stream: Stream): readonly ByzantineRole[] {
  const validators = [...new Set(roles.map(({ validator }) => validator))].filter(() => stream.chance(STRATEGY_CHANCE));
  return [
    ...roles,
    ...validators.map((validator) => ({ validator, strategy: stream.pick(FAST_STRATEGIES), chance: stream.pick([1, 0.5]) })),
  ];
}
