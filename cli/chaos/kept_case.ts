/** DB5 Keeps the files of a chaos scenario that fails. Its networks end before the verdict is known, so their directories wait for it. */

import { mkdtempSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { keepRun, type RunFiles, SCENARIO_FILE } from "../../chaos/kept/kept_runs.ts";
import { shrinkCommand } from "../../chaos/modules/choice_options.ts";
import { writeScenario } from "../../chaos/scenario/write.ts";
import { failureOf, messageOf } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import { registryPath } from "../../command/testnet_registry.ts";
import { simulatedFilesOf, withCounterexample } from "../../simulator/kept_files.ts";
import { networkFilesOf } from "../../testnet/network/kept_files.ts";
import type { Case } from "./cases.ts";
import type { ChaosRunOptions } from "./options.ts";
import type { CaseRun, ScenarioResult } from "./run_case.ts";

export type OnEnded = (network: string, cluster: number) => void;

export interface KeptCase {
  readonly each: Case;
  readonly options: ChaosRunOptions;
  readonly output: Output;
  /** A run that the user ends has not failed. */
  readonly signal: AbortSignal;
}

interface Waiting {
  readonly path: string;
  readonly cluster: number;
}

/** `run` runs the scenario and prints its result. */
export async function withKeptFiles(kept: KeptCase, run: (onEnded: OnEnded) => Promise<CaseRun>): Promise<CaseRun> {
  const waiting: Waiting[] = [];
  const lost: string[] = [];
  let folder: string | undefined;
  const onEnded: OnEnded = (network, cluster) => {
    try {
      // The registry may be a file system of its own. No testnet can have this name.
      folder ??= mkdtempSync(join(registryPath(), "ended."));
      const path = join(folder, String(waiting.length));
      renameSync(network, path);
      waiting.push({ path, cluster });
    } catch (error) {
      lost.push(`the network of cluster ${cluster}: ${messageOf(error)}`);
    }
  };
  let result: ScenarioResult | undefined;
  let history: string | undefined;
  let isFailed = false;
  let isViolated = false;
  try {
    const ran = await run(onEnded);
    ({ result, history } = ran);
    isFailed = !result.ok;
    isViolated = result.verdict.outcome === "violated";
    return ran;
  } catch (error) {
    const { code } = failureOf(error);
    isFailed = !kept.signal.aborted && code !== "usage";
    isViolated = code === "safety";
    throw error;
  } finally {
    if (isFailed || (kept.options.keep === true && (result ?? folder) !== undefined))
      keep(kept, { result, history, isFailed, isViolated, waiting, lost });
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

interface Ending {
  /** Undefined if the run came to no verdict. */
  readonly result: ScenarioResult | undefined;
  readonly history: string | undefined;
  readonly isFailed: boolean;
  readonly isViolated: boolean;
  readonly waiting: readonly Waiting[];
  readonly lost: readonly string[];
}

function keep(kept: KeptCase, ending: Ending): void {
  const { each, options, output } = kept;
  const { name, replayCommand } = each;
  // The simulator cannot run a user's clients.
  const canShrink =
    ending.isViolated && options.suite === undefined && (options.driver === "simulated" || options.applicationFile !== undefined);
  output.say(`  replay: ${replayCommand}`);
  const shrinkCommandOf = canShrink
    ? (directory: string | undefined) => shrinkCommand(options, scenarioToShrink(kept, directory))
    : undefined;
  const files = (): RunFiles => filesOf(kept, ending);
  const { isFailed, result } = ending;
  keepRun({ name, replayCommand, isFailed, verdict: result?.verdict, keep: options.keep === true, files, shrinkCommandOf }, output);
}

function filesOf({ each, options }: KeptCase, { result, history, waiting, lost }: Ending): RunFiles {
  if (each.type === "scenario" && options.driver === "simulated")
    return simulatedFilesOf(each.scenario, { modules: options.modules, awaitsSuspended: true });
  // With `expectSpeed` a cluster runs twice, first without the attack.
  const sources = waiting.map(({ path, cluster }, at) => {
    const kind = waiting.findLastIndex((other) => other.cluster === cluster) === at ? "network" : "baseline";
    return { path, name: cluster === 0 ? kind : `${kind}.${cluster}` };
  });
  const networks = networkFilesOf(sources, result?.violations.flatMap(({ validators }) => validators) ?? []);
  const files = { ...networks, leftOut: [...lost, ...(networks.leftOut ?? [])] };
  if (each.type === "story") return files;
  const scenario = withCounterexample(each.scenario, result?.violations.find(({ counterexample }) => counterexample !== undefined) ?? {});
  return { ...files, texts: { [SCENARIO_FILE]: writeScenario(scenario), ...(history !== undefined && { "history.edn": history }) } };
}

/** The kept scenario has all that the options changed. A script or a soak test has no other form that the simulator can run. */
function scenarioToShrink({ each, options }: KeptCase, directory: string | undefined): string | undefined {
  const named = options.soak === undefined ? each.name : undefined;
  return each.type === "story" ? undefined : directory === undefined ? named : join(directory, SCENARIO_FILE);
}
