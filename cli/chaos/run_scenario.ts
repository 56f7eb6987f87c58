/** CF22 `runScenario`: `sealstone chaos` for one scenario, inside another program and around its clients. It prints nothing, handles no
 *  signal and never ends the process. */

import type { Checker } from "../../chaos/history/checker.ts";
import { KEYWORD } from "../../chaos/history/edn.ts";
import { loadChoice, withChosen } from "../../chaos/modules/choice.ts";
import { clustersOf } from "../../chaos/scenario/clusters.ts";
import { purposeIn } from "../../chaos/scenario/library.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { CommandFailure, usageFailure } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import { MODULES } from "../../modules/index.ts";
import { findFaultMistake } from "../../testnet/faults/definition.ts";
import { loadTestnetModules } from "../../testnet/modules/module_testnet.ts";
import { releaseRunningClock } from "../../testnet/processes/running_time.ts";
import type { CustomFaults } from "../../testnet/scenarios/custom_faults.ts";
import { CLIENTS_MAX, type ClientSuite } from "../../testnet/scenarios/recorded/suite.ts";
import { assert } from "../../types/assert.ts";
import { argumentsOf, requireKnownKeys, scenarioOfObject, textOf } from "../call_options.ts";
import { readScenario, requirePlans, type ScenarioCase, scenarioCaseOf } from "./cases.ts";
import { describeResult, runCases } from "./command.ts";
import { type ChaosOptions, type ChaosRunOptions, parseChaosOptions } from "./options.ts";
import { ScenarioFailure, type ScenarioOptions, type ScenarioRun } from "./scenario_options.ts";

/** The options that the command has too. */
const FLAGS = {
  values: ["application", "builder", "module", "seed", "runtime", "finality", "report", "junit", "history"],
  switches: ["allowInconclusive", "keep"],
};
const CLIENT_KEYS = ["checkers", "setUp", "pauseMsMax", "callDeadlineMs", "history"] as const;
const KEYS = [...new Set(["scenario", "clients", "faults", ...CLIENT_KEYS, ...FLAGS.values, ...FLAGS.switches, "onProgress", "signal"])];
const TIME_MS_MAX = 3_600_000;

export async function runOwnScenario(given: ScenarioOptions): Promise<ScenarioRun> {
  const { each, options } = await prepareScenario(given);
  const { signal = new AbortController().signal, onProgress } = given;
  signal.throwIfAborted();
  let keptDirectory: string | undefined;
  const output: Output = {
    say: (text) => onProgress?.(text),
    live: () => undefined,
    event(event) {
      if (event.type === "keptRun") keptDirectory = String(event.directory);
    },
  };
  const context = { output, warn: output.say, signal, healNow: new AbortController().signal };
  const [ran] = await runCases([each], options, context).finally(releaseRunningClock);
  assert(ran !== undefined, "each scenario has a result");
  const run = { verdict: ran.result.verdict, text: describeResult(ran.result), history: ran.calls ?? [], keptDirectory };
  if (!ran.result.ok) throw new ScenarioFailure(run);
  return run;
}

/** Starts nothing. Throws CommandFailure "usage". */
export async function prepareScenario(given: ScenarioOptions): Promise<{ readonly each: ScenarioCase; readonly options: ChaosRunOptions }> {
  requireKnownKeys(given, { caller: "runScenario", keys: KEYS });
  if (typeof given?.scenario !== "string" && (typeof given?.scenario !== "object" || given.scenario === null))
    throw usageFailure('runScenario needs a scenario: a name, a file or an object, as in runScenario({ scenario: "halves" })');
  const suite = suiteOf(given);
  const customFaults = customFaultsOf(given);
  const flags = flagsOf(given);
  const options = {
    ...flags,
    ...(await loadChoice(MODULES, flags)),
    suite,
    customFaults,
    loadTestnetModules: () => loadTestnetModules(MODULES),
  };
  const { name, purpose, scenario } = sourceOf(given.scenario, options);
  const planned = scenarioCaseOf({ name, purpose, scenario: suite === undefined ? scenario : withClients(scenario, options) }, options);
  requirePlans([planned]);
  const scheduled = clustersOf(scenario).flatMap(({ faults }) =>
    faults.flatMap(({ action }) => (action.type === "custom" ? action.name : [])),
  );
  const idle = Object.keys(customFaults).find((own) => !scheduled.includes(own));
  if (idle !== undefined)
    throw usageFailure(`the scenario never begins the fault ${idle}; add { type: "custom", name: "${idle}" } to its faults`);
  // No command has the clients, or a scenario that is an object.
  return { each: { ...planned, replayCommand: `the same call of runScenario, with seed: ${planned.scenario.seed}` }, options };
}

function customFaultsOf({ faults = {} }: ScenarioOptions): CustomFaults {
  if (typeof faults !== "object" || faults === null || Array.isArray(faults))
    throw usageFailure(
      "faults must have a result of defineFault for each name, as in { dropDatabase }; the scenario says when each begins",
    );
  for (const [name, fault] of Object.entries(faults)) {
    const mistake = findFaultMistake(fault);
    if (mistake !== undefined) throw usageFailure(`faults.${name}: ${mistake}`);
  }
  return faults;
}

function suiteOf(given: ScenarioOptions): ClientSuite | undefined {
  const { clients, checkers = {}, setUp, pauseMsMax = 100, callDeadlineMs = 30_000 } = given;
  if (clients === undefined) {
    const needless = CLIENT_KEYS.find((key) => given[key] !== undefined);
    if (needless !== undefined) throw usageFailure(`${needless} goes with clients`);
    return undefined;
  }
  const isFunction = (value: unknown): boolean => typeof value === "function";
  if (!Array.isArray(clients) || clients.length === 0 || clients.length > CLIENTS_MAX || !Array.from(clients).every(isFunction))
    throw usageFailure(`clients must be a list of 1 to ${CLIENTS_MAX} functions`);
  const named = Object.entries(Object(checkers) as Readonly<Record<string, Checker>>);
  if (isFunction(checkers) || !named.every(([name, checker]) => KEYWORD.test(name) && isFunction(checker)))
    throw usageFailure("checkers must have a function for each name of one word, as in { register: linearizable(model) }");
  if (setUp !== undefined && !isFunction(setUp)) throw usageFailure("setUp must be a function");
  for (const [name, ms, min] of [["pauseMsMax", pauseMsMax, 0] as const, ["callDeadlineMs", callDeadlineMs, 1] as const])
    if (!Number.isInteger(ms) || ms < min || ms > TIME_MS_MAX)
      throw usageFailure(`${name} must be a whole number from ${min} to ${TIME_MS_MAX}`);
  // The prefix keeps a user's check from merging with one of ours.
  const prefixed = Object.fromEntries(named.map(([name, checker]) => [`history.${name}`, checker]));
  return { clients, checkers: prefixed, setUp, pauseMsMax, callDeadlineMs };
}

/** Reads them as the command does. */
function flagsOf(given: ScenarioOptions): ChaosOptions {
  const args = argumentsOf(given, FLAGS);
  try {
    const parsed = parseChaosOptions(["--scenario=given", ...args], OWN_RUNTIME);
    assert(parsed.type === "run", "these flags ask for a run");
    return parsed.options;
  } catch (error) {
    throw error instanceof CommandFailure ? usageFailure(error.message.replace(/^--/, "")) : error;
  }
}

function sourceOf(source: ScenarioOptions["scenario"], { modules }: ChaosRunOptions): Pick<ScenarioCase, "name" | "purpose" | "scenario"> {
  if (typeof source === "string" || source instanceof URL) {
    const name = textOf(source);
    return { name, scenario: readScenario(name, modules), purpose: purposeIn(name, modules) };
  }
  const scenario = scenarioOfObject(source);
  return { name: scenario.name, purpose: "", scenario };
}

/** Random operations would change the state behind the history's back, so there are none. */
function withClients(given: Scenario, options: ChaosRunOptions): Scenario {
  const workload = { ...given.workload, hasOutsideClients: true } as const;
  const { modules, ...scenario } = withChosen({ ...given, workload }, { ...options, builderFile: undefined });
  const obstacles = [
    scenario.workload.consistency !== undefined && "workload.consistency, which has clients of its own",
    scenario.expectSpeed !== undefined && "expectSpeed, which runs the scenario twice",
    scenario.expect === "break" && "expect: break, which promises them nothing",
  ];
  const obstacle = obstacles.find((each) => each !== false);
  if (obstacle !== undefined) throw usageFailure(`clients do not go with ${obstacle}`);
  return { ...scenario, ...(modules && { modules: { ...modules, perSecond: 0 } }) };
}
