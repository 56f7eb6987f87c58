/** Shrinks a failing scenario to its cause. Random outcomes are first turned into explicit data (realise.ts). Then delta debugging
 *  (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002) removes actions, then validators, then time, as
 *  long as the same invariant is still violated. The result is an ordinary scenario. */

import type { Violation } from "../chaos/checks/checker.ts";
import type { SimulatedModule } from "../chaos/module_sim.ts";
import { scenarioMistakes } from "../chaos/scenario/check.ts";
import { clusterMistakes, clustersOf, mapClusters } from "../chaos/scenario/clusters.ts";
import { withStandardFinality } from "../chaos/scenario/finality.ts";
import type { ClusterPlan, Fault, Scenario } from "../chaos/scenario/manifest.ts";
import type { SignatureTier } from "../chaos/workload/fixture.ts";
import { realise } from "./realise.ts";
import { type RunOptions, type RunResult, runScenario } from "./run.ts";
import { minimizeList } from "./shrink_list.ts";
import { withoutValidator } from "./shrink_validators.ts";

export interface Shrunk {
  readonly scenario: Scenario;
  /** The number of remaining faults and Byzantine actions. */
  readonly actions: number;
  readonly runs: number;
  /** False if time ran out before the scenario was minimal. */
  readonly isMinimal: boolean;
}

export interface ShrinkOptions extends Pick<RunOptions, "awaitsSuspended"> {
  readonly invariant: Violation["invariant"];
  readonly modules: readonly SimulatedModule[];
  readonly signatures: SignatureTier;
  /** Called before each run. */
  readonly isTimeOver: () => boolean;
  /** Replaceable by tests. */
  readonly run?: (scenario: Scenario) => Pick<RunResult, "violation">;
}

/** One thing that a scenario does to a cluster. */
type Action = { readonly cluster: number } & (
  | { readonly type: "fault"; readonly fault: Fault }
  | { readonly type: "act"; readonly byzantineValidator: number; readonly view: number | undefined }
);

export function shrink(given: Scenario, options: ShrinkOptions): Shrunk {
  const search = createSearch(given, options);
  // Another failure needs neither the baseline nor the time to measure.
  const { expectSpeed, ...unmeasured } = given;
  const scenario = expectSpeed === undefined || options.invariant === "speed" ? given : search.keepIfFailing(given, unmeasured);
  // Without its faults nobody uses state sync, so that expectation would pass for the failure that is sought.
  const unexpecting = mapClusters(scenario, ({ expectStateSync: _, ...plan }) => plan);
  const expectsStateSync = clustersOf(scenario).some(({ expectStateSync }) => expectStateSync !== undefined);
  const plain = search.minimize(expectsStateSync ? search.keepIfFailing(scenario, unexpecting) : scenario);
  const data = search.keepIfFailing(plain, realise(plain, options));
  // One bad link can expand to hundreds of explicit messages, so the explicit form wins only if few of them matter.
  const realised = data === plain ? plain : search.minimize(data);
  let smallest = countActions(realised) <= countActions(plain) ? realised : plain;
  for (const simpler of simplifications) smallest = search.keepIfFailing(smallest, simpler(smallest));
  smallest = search.dropValidators(smallest);
  smallest = search.shorten(smallest);
  smallest = search.minimize(smallest);
  return { scenario: smallest, actions: actionsOf(smallest).length, runs: search.runs, isMinimal: !options.isTimeOver() };
}

/** Counts a scenario's faults and Byzantine actions. */
export function countActions(scenario: Scenario): number {
  return actionsOf(scenario).length;
}

interface Search {
  readonly runs: number;
  /** `candidate` if it still fails, else `current`. */
  keepIfFailing(current: Scenario, candidate: Scenario): Scenario;
  minimize(scenario: Scenario): Scenario;
  dropValidators(scenario: Scenario): Scenario;
  shorten(scenario: Scenario): Scenario;
}

/** Counts what the reader of a scenario file would refuse. */
const countMistakes = (scenario: Scenario): number =>
  clustersOf(scenario).flatMap(scenarioMistakes).length + clusterMistakes(scenario).length;

function createSearch(given: Scenario, options: ShrinkOptions): Search {
  // No reader has checked a drawn seed.
  const mistakesMax = countMistakes(given);
  const run = options.run ?? ((scenario) => runScenario(scenario, options));
  let runs = 0;

  function isFailing(scenario: Scenario): boolean {
    if (options.isTimeOver() || countMistakes(scenario) > mistakesMax) return false;
    runs++;
    try {
      return run(scenario).violation?.invariant === options.invariant;
    } catch {
      // An invalid candidate, such as one without a quorum, does not count as a smaller failure.
      return false;
    }
  }

  function keepIfFailing(current: Scenario, candidate: Scenario): Scenario {
    return candidate !== current && isFailing(candidate) ? candidate : current;
  }

  function minimize(scenario: Scenario): Scenario {
    const fails = (actions: readonly Action[]): boolean => isFailing(withActions(scenario, actions));
    return withActions(scenario, minimizeList(actionsOf(scenario), fails, options.isTimeOver));
  }

  function dropValidators(scenario: Scenario): Scenario {
    let smallest = scenario;
    for (let index = scenario.weights.length - 1; index >= 0; index--) {
      const candidate = withoutValidator(smallest, index);
      if (candidate !== undefined) smallest = keepIfFailing(smallest, candidate);
    }
    return smallest;
  }

  function shorten(scenario: Scenario): Scenario {
    let smallest = scenario;
    for (const share of [0.1, 0.25, 0.5, 0.75, 0.9]) {
      const faultsMs = Math.max(100, Math.round(scenario.phases.faultsMs * share));
      const candidate = mapClusters({ ...smallest, phases: { ...smallest.phases, faultsMs } }, (plan) => ({
        ...plan,
        faults: plan.faults.filter((fault) => beginsBefore(fault, faultsMs)),
      }));
      const changes = clustersOf(candidate).flatMap(({ members }) => members?.changes ?? []);
      const isAllAsked = changes.every(({ atMs }) => atMs < faultsMs);
      if (faultsMs < smallest.phases.faultsMs && isAllAsked) smallest = keepIfFailing(smallest, candidate);
    }
    return smallest;
  }

  return {
    get runs() {
      return runs;
    },
    keepIfFailing,
    minimize,
    dropValidators,
    shorten,
  };
}

const beginsBefore = ({ when }: Fault, atMs: number): boolean => when.on !== "time" || when.atMs < atMs;

/** Simplifications that usually preserve a failure. */
const simplifications: readonly ((scenario: Scenario) => Scenario)[] = [
  (scenario) => ({ ...scenario, workload: { ...scenario.workload, clients: 0, perSecond: 0 } }),
  withStandardFinality,
  (scenario) => ({ ...scenario, ties: "fifo" }),
  (scenario) => ({ ...scenario, topology: { type: "uniform", delayMs: [2, 2] } }),
  (scenario) => ({ ...scenario, weights: scenario.weights.map(() => 1) }),
];

function actionsOf(scenario: Scenario): readonly Action[] {
  return [scenario, ...(scenario.clusters ?? [])].flatMap(({ byzantine, faults }, cluster) => [
    ...byzantine.flatMap(({ views = [undefined] }, byzantineValidator) =>
      views.map((view): Action => ({ type: "act", cluster, byzantineValidator, view })),
    ),
    ...faults.map((fault): Action => ({ type: "fault", cluster, fault })),
  ]);
}

function withActions(scenario: Scenario, actions: readonly Action[]): Scenario {
  return mapClusters(scenario, (plan, cluster) =>
    withOwnActions(
      plan,
      actions.filter((action) => action.cluster === cluster),
    ),
  );
}

function withOwnActions(scenario: ClusterPlan, actions: readonly Action[]): ClusterPlan {
  const byzantine = scenario.byzantine.flatMap((byzantineValidator, index) => {
    const mine = actions.filter((action) => action.type === "act" && action.byzantineValidator === index);
    if (mine.length === 0) return [];
    if (byzantineValidator.views === undefined) return [byzantineValidator];
    return [
      { ...byzantineValidator, views: mine.flatMap((action) => (action.type === "act" && action.view !== undefined ? [action.view] : [])) },
    ];
  });
  return { ...scenario, byzantine, faults: actions.flatMap((action) => (action.type === "fault" ? [action.fault] : [])) };
}
