/** Scenarios that can be run by name: the corpus, and the chaos scenarios in `library/`, which are named after their fault and also run on
 *  real processes. */

import path from "node:path";
import { decodeText, readBytesSync } from "../../node/config/text_file.ts";
import { meantHint } from "../../types/near.ts";
import { listScenarioFiles, type ScenarioHooks } from "./corpus.ts";
import { readScenarioFile, type ScenarioFileResult } from "./read_file.ts";

export interface LibraryEntry {
  readonly name: string;
  readonly file: string;
  /** The file's leading comment, on one line. */
  readonly purpose: string;
}

/** Chaos scenarios first, then the corpus; each in code unit order. */
export function listLibrary(modules: readonly ScenarioHooks[]): readonly LibraryEntry[] {
  return filesOf(modules).map(({ name, file }) => ({ name, file, purpose: purposeOf(file) }));
}

const filesOf = (modules: readonly ScenarioHooks[]) => [...listScenarioFiles("library", modules), ...listScenarioFiles("corpus", modules)];

const isNamed = (name: string, typed: string): boolean => name === typed || name === typed.replaceAll("-", "_");

export const isScenarioPath = (nameOrFile: string): boolean => path.extname(nameOrFile) !== "" || nameOrFile.includes("/");

/** A scenario by its name here, or by its file. */
export function findScenario(nameOrFile: string, modules: readonly ScenarioHooks[]): ScenarioFileResult {
  const library = filesOf(modules);
  const known = library.find(({ name }) => isNamed(name, nameOrFile));
  if (known !== undefined) return readScenarioFile(known.file);
  if (isScenarioPath(nameOrFile)) return readScenarioFile(nameOrFile);
  const hint = meantHint(
    nameOrFile,
    library.map(({ name }) => name),
  );
  return {
    ok: false,
    mistakes: [
      `(name): there is no scenario of that name${hint}; "sealstone chaos --list --all" names them, and files end in .yaml, .yml or .json`,
    ],
  };
}

/** What the scenario is for, by its name or file; empty where its file does not say. */
export function purposeIn(nameOrFile: string, modules: readonly ScenarioHooks[]): string {
  return purposeOf(filesOf(modules).find(({ name }) => isNamed(name, nameOrFile))?.file ?? nameOrFile);
}

/** Comment lines that are for editors and maintainers: the schema, and the rules of the specifications that a scenario tests. */
const NOT_PURPOSE = /^#\s*(yaml-language-server|Covers):/;

function purposeOf(file: string): string {
  const decoded = decodeText(readBytesSync(file, "the scenario"));
  const lines = (decoded.ok ? decoded.text : "").split(/\r\n?|\n/).map((line) => line.trim());
  const end = lines.findIndex((line) => line !== "" && !line.startsWith("#"));
  return lines
    .slice(0, end < 0 ? lines.length : end)
    .filter((line) => !NOT_PURPOSE.test(line))
    .map((line) => line.slice(1).trim())
    .filter((line) => line !== "")
    .join(" ");
}
