/** The simulator's entry points, bound to the modules of this release. */

import { loadModules } from "../../chaos/module_sim.ts";
import * as corpus from "../../chaos/scenario/corpus.ts";
import * as library from "../../chaos/scenario/library.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { Observer } from "../../chaos/trace/events.ts";
import { gapsOf } from "../../chaos/verdict/verdict.ts";
import * as fixture from "../../simulator/cluster/fixture.ts";
import * as epochs from "../../simulator/epochs/run_scenario.ts";
import type { EpochScenario } from "../../simulator/epochs/scenario.ts";
import * as run from "../../simulator/run.ts";
import { MODULES } from "./modules.ts";

export const modules = await loadModules(MODULES);

export const runScenario = (scenario: Scenario, options: Omit<run.RunOptions, "modules"> = {}) =>
  run.runScenario(scenario, { ...options, modules });
/** VD2: one sentence for each written fault or strategy that had no effect. */
export const missedFaults = ({ faults }: run.RunResult) => gapsOf({ checks: [], faults });
export const createFixture = (scenario: Scenario, tier: fixture.SignatureTier, change?: fixture.FixtureOptions["change"]) =>
  fixture.createFixture(scenario, { modules, tier, change });
export const playEpochScenario = (scenario: EpochScenario, observers?: readonly Observer[]) =>
  epochs.playEpochScenario(scenario, modules, observers);

export const listCorpus = () => corpus.listCorpus(modules);
export const readCorpus = () => corpus.readCorpus(modules);
export const readCorpusScenario = (name: string) => corpus.readCorpusScenario(name, modules);
export const listLibrary = () => library.listLibrary(modules);
export const findScenario = (nameOrFile: string) => library.findScenario(nameOrFile, modules);
