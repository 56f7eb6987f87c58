/** Turns the command line into the scenarios to run, in order. */

import { randomInt } from "node:crypto";
import { resolve } from "node:path";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { withChosen } from "../../chaos/modules/choice.ts";
import { moduleArguments, quoted } from "../../chaos/modules/choice_options.ts";
import { mapClusters } from "../../chaos/scenario/clusters.ts";
import { DEFAULT_NAME } from "../../chaos/scenario/defaults.ts";
import { withFastFinality } from "../../chaos/scenario/finality.ts";
import { findScenario, purposeIn } from "../../chaos/scenario/library.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { soakScenario } from "../../chaos/scenario/soak/soak_scenario.ts";
import { formatDuration } from "../../command/duration.ts";
import { CommandFailure } from "../../command/failure.ts";
import { runnable } from "../../command/runnable.ts";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import { findRefusal } from "../../simulator/unsimulated.ts";
import { IPV6_VARIABLE, usesIpv6 } from "../../testnet/network/loopback.ts";
import { requireValidators } from "../../testnet/options/regions.ts";
import { CHECKOUT_REVISION_MIN, latestRevisionOf } from "../../testnet/processes/checkout.ts";
import { inRegions } from "../../testnet/scenarios/in_regions.ts";
import { type PlanResult, planProcesses } from "../../testnet/scenarios/plan.ts";
import { PROCESS_SCENARIOS } from "../../testnet/scenarios/process_scenarios/all.ts";
import { loadedBy } from "../../testnet/scenarios/process_scenarios/loading.ts";
import type { ProcessScenario } from "../../testnet/scenarios/process_scenarios/scenario.ts";
import type { ChaosRunOptions } from "./options.ts";
import { requireScenario } from "./scenario_files.ts";
import { findSoakMistakes } from "./soak_mistakes.ts";

interface CaseWords {
  readonly name: string;
  /** What the scenario demonstrates. */
  readonly purpose: string;
  readonly replayCommand: string;
}

export type ScenarioCase = CaseWords & { readonly type: "scenario"; readonly scenario: Scenario; readonly plan: PlanResult };
export type ProcessScenarioCase = CaseWords & {
  readonly type: "story";
  readonly scripted: ProcessScenario;
  readonly checkout: string | undefined;
};
export type Case = ScenarioCase | ProcessScenarioCase;

const SEEDS = 2 ** 32;

/** Throws CommandFailure "usage" if a scenario cannot be read, or the driver cannot run it. */
export function readCases(options: ChaosRunOptions, processScenarios = PROCESS_SCENARIOS): readonly Case[] {
  const cases =
    options.soak === undefined
      ? options.scenarios.map((name) => scriptedCase(name, options, processScenarios) ?? readCase(name, options))
      : [soakCase(options, options.soak, processScenarios)];
  if (options.checkout !== undefined && !cases.some((each) => each.type === "story" && each.scripted.takesCheckout)) {
    throw new CommandFailure(
      "usage",
      `--from goes with ${processScenarios
        .filter(({ takesCheckout }) => takesCheckout)
        .map(({ name }) => name)
        .join(", ")}`,
    );
  }
  const [first] = cases;
  const hasOneHistory = cases.length === 1 && first?.type === "scenario" && first.scenario.workload.consistency !== undefined;
  if (options.historyFile !== undefined && !hasOneHistory)
    throw new CommandFailure("usage", "--history goes with one scenario that has workload.consistency, such as --scenario consistency");
  if (options.driver === "process") requirePlans(cases.filter((each) => each.type === "scenario"));
  return cases;
}

export const scenariosIn = (cases: readonly Case[]): readonly Scenario[] =>
  cases.flatMap((each) => (each.type === "story" ? [] : each.scenario));

export function readScenario(name: string, modules: readonly SimulatedModule[]): Scenario {
  return requireScenario(name, findScenario(name, modules));
}

const findScripted = (name: string, known: readonly ProcessScenario[]): ProcessScenario | undefined =>
  known.find((each) => each.name === name.replaceAll("-", "_"));

/** Undefined if no process scenario has this name. */
function scriptedCase(name: string, options: ChaosRunOptions, known: readonly ProcessScenario[]): Case | undefined {
  const found = findScripted(name, known);
  if (found === undefined) return undefined;
  const { mixesRuntimes: _, ...unmixed } = found;
  const scripted: ProcessScenario = options.namesRuntime === true ? unmixed : found;
  const { driver } = options;
  const checkout = scripted.takesCheckout ? options.checkout : undefined;
  if (driver === "simulated" && scripted.simulatedAs !== undefined) return { ...readCase(scripted.simulatedAs, options), name };
  if (driver === "simulated") throw new CommandFailure("usage", `${name} is about real processes: leave out --driver simulated`);
  if (options.builderFile !== undefined)
    throw new CommandFailure("usage", `${name} is a script, and --builder runs only in scenario files`);
  if (options.isKernel === true) throw new CommandFailure("usage", `${name} is a script, and --kernel runs only scenario files`);
  requireValidators(options.regions ?? [], scripted.validators);
  if (scripted.takesCheckout && checkout === undefined) {
    throw new CommandFailure("usage", `${name} needs a checkout of the older release, with its packages installed: --from DIR`);
  }
  if (checkout !== undefined) requireCheckout(checkout, options);
  loadedBy(scripted, options);
  const words = [`--scenario ${name}`, ...(checkout === undefined ? [] : [`--from ${quoted(checkout)}`])];
  const own = { name, purpose: scripted.purpose, replayCommand: commandOf(words, options.seed, options) };
  return { type: "story", ...own, scripted, checkout: checkout === undefined ? undefined : resolve(checkout) };
}

function requireCheckout(checkout: string, { revision = 0 }: ChaosRunOptions): void {
  const latest = latestRevisionOf(checkout);
  if (latest < CHECKOUT_REVISION_MIN)
    throw new CommandFailure("usage", `--from ${checkout} is no checkout of this project at release 0.7.0 or later`);
  if (revision > latest)
    throw new CommandFailure("usage", `the release in ${checkout} has no revision ${revision}; its latest is ${latest}`);
}

function readCase(name: string, options: ChaosRunOptions): ScenarioCase {
  return scenarioCaseOf({ name, scenario: readScenario(name, options.modules), purpose: purposeIn(name, options.modules) }, options);
}

/** Applies the options to a scenario that has been read, and plans it. */
export function scenarioCaseOf(given: Pick<ScenarioCase, "name" | "purpose" | "scenario">, options: ChaosRunOptions): ScenarioCase {
  const { name, purpose } = given;
  const read = withOptions(given.scenario, options);
  const scenario = options.seed === undefined ? read : { ...read, seed: options.seed };
  const unsimulated = options.driver === "simulated" ? findRefusal(scenario, options.modules) : undefined;
  if (unsimulated !== undefined) throw new CommandFailure("usage", `${name} cannot be simulated:\n  ${unsimulated}`);
  const replayCommand = commandOf([`--scenario ${quoted(name)}`], options.seed, options);
  return {
    type: "scenario",
    name,
    purpose,
    scenario,
    plan: planProcesses(scenario, options.modules, options),
    replayCommand,
  };
}

function soakCase(
  options: ChaosRunOptions,
  { lastsMs, validators }: NonNullable<ChaosRunOptions["soak"]>,
  known: readonly ProcessScenario[],
): ScenarioCase {
  const scripted = options.scenarios.find((name) => findScripted(name, known) !== undefined);
  if (scripted !== undefined) throw new CommandFailure("usage", `${scripted} is a script, which a soak cannot repeat: leave out --soak`);
  const seed = options.seed ?? randomInt(SEEDS);
  const scenarios = options.scenarios.map((name) => {
    const read = readScenario(name, options.modules);
    return read.name === DEFAULT_NAME ? { ...read, name } : read;
  });
  const mistakes = findSoakMistakes({ scenarios, lastsMs });
  if (mistakes.length > 0) throw new CommandFailure("usage", ["this soak cannot run:", ...mistakes].join("\n  "));
  if (options.driver === "process") requirePlans(options.scenarios.map((name) => readCase(name, options)));
  const scenario = withOptions(soakScenario({ lastsMs, seed, validators, scenarios }), options);
  const words = [`--soak --minutes ${formatDuration(lastsMs)}`, ...options.scenarios.map((name) => `--scenario ${quoted(name)}`)];
  if (scenarios.length === 0) words.push(`--validators ${validators}`);
  return {
    type: "scenario",
    name: scenario.name,
    purpose: `${scenario.faults.length} faults in ${formatDuration(lastsMs)} on one cluster: the chain recovers from each.`,
    scenario,
    plan: planProcesses(scenario, options.modules, options),
    replayCommand: commandOf(words, seed, options),
  };
}

function withOptions(given: Scenario, options: ChaosRunOptions): Scenario {
  const { revision } = options;
  const scenario = inRegions(given, options);
  const chosen = withChosen(revision === undefined ? scenario : mapClusters(scenario, (plan) => ({ ...plan, revision })), options);
  return options.finality === "fast" ? withFastFinality(chosen) : chosen;
}

export function requirePlans(cases: readonly ScenarioCase[]): void {
  const texts = cases.flatMap(({ name, plan }) =>
    plan.ok ? [] : [[`${name} cannot run on real processes:`, ...plan.obstacles].join("\n  ")],
  );
  if (texts.length === 0) return;
  throw new CommandFailure(
    "usage",
    [...texts, "Nothing was started. --driver simulated runs all faults but deadName and custom."].join("\n"),
  );
}

/** The command that repeats a run. Simulated runs repeat exactly; real ones get the same faults at the same times. */
function commandOf(words: readonly string[], seed: number | undefined, options: ChaosRunOptions): string {
  const { driver, runtime } = options;
  const own =
    driver === "simulated"
      ? ["--driver simulated"]
      : runtime === OWN_RUNTIME && options.namesRuntime !== true
        ? []
        : [`--runtime ${runtime}`];
  if (options.isKernel === true) own.push("--kernel");
  if (options.finality === "fast") own.push("--finality fast");
  if (options.revision !== undefined) own.push(`--revision ${options.revision}`);
  if (options.regions !== undefined) own.push(`--regions ${options.regions.join(",")}`);
  return [
    ...(driver === "process" && usesIpv6() ? [`${IPV6_VARIABLE}=1`] : []),
    runnable("npm run chaos --"),
    ...words,
    ...moduleArguments(options),
    ...own,
    ...(seed === undefined ? [] : [`--seed ${seed}`]),
  ].join(" ");
}
