/** The checked-in scenarios, `corpus/<name>.yaml`: runs that must pass, stall or break, and failures known from other systems. */

import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { assert } from "../../types/assert.ts";
import type { Scenario } from "./manifest.ts";
import { readScenarioFile } from "./read_file.ts";

export interface CorpusScenario {
  /** The file's name without its ending, and the scenario's own name. */
  readonly name: string;
  readonly file: string;
  readonly scenario: Scenario;
}

export interface ScenarioHooks {
  /** The directory that holds the module's `corpus/` and `library/` folders. Either may be absent. */
  readonly directory?: string;
}

export interface ScenarioFile {
  readonly name: string;
  readonly file: string;
}

const ENDING = ".yaml";

/** The simulator's and the modules' scenario files in this folder, in code unit order of their names. */
export function listScenarioFiles(folder: "corpus" | "library", modules: readonly ScenarioHooks[]): readonly ScenarioFile[] {
  const roots = [import.meta.dirname, ...modules.flatMap(({ directory }) => directory ?? [])];
  const files = roots
    .map((root) => path.join(root, folder))
    .filter((directory) => existsSync(directory))
    .flatMap((directory) => readdirSync(directory).map((file) => path.join(directory, file)))
    .filter((file) => file.endsWith(ENDING));
  return files.map((file) => ({ name: path.basename(file, ENDING), file })).sort((left, right) => (left.name < right.name ? -1 : 1));
}

export const listCorpus = (modules: readonly ScenarioHooks[]): readonly string[] =>
  listScenarioFiles("corpus", modules).map(({ name }) => name);

export function readCorpusScenario(name: string, modules: readonly ScenarioHooks[]): CorpusScenario {
  const found = listScenarioFiles("corpus", modules).find((each) => each.name === name);
  assert(found !== undefined, `the corpus has a scenario ${name}`);
  return readCheckedIn(found);
}

export function readCorpus(modules: readonly ScenarioHooks[]): readonly CorpusScenario[] {
  return listScenarioFiles("corpus", modules).map(readCheckedIn);
}

/** A mistake in a checked-in file is our own bug, so it fails an assertion. */
function readCheckedIn({ name, file }: ScenarioFile): CorpusScenario {
  const read = readScenarioFile(file);
  assert(read.ok, `corpus scenario ${name}: ${read.ok ? "" : read.mistakes.join("; ")}`);
  return { name, file, scenario: read.scenario };
}
