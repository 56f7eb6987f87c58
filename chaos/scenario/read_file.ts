/** Scenario files on disk: `.yaml`, `.yml` or `.json`. Paths inside a file are relative to it. */

import path from "node:path";
import { type DecodedText, decodeText } from "../../node/config/text_file.ts";
import { FileTooLargeError, readWithinSync } from "../../storage/files/read_within.ts";
import { SETTINGS_BYTES_MAX, sizeText } from "../../types/file_limits.ts";
import { mapClusters } from "./clusters.ts";
import { isStrategyFile, type Scenario } from "./manifest.ts";
import { formatOf, mistakesText, readScenario } from "./read.ts";

/** `mistakes`: one line each, `path: message`. */
export type ScenarioFileResult =
  { readonly ok: true; readonly scenario: Scenario } | { readonly ok: false; readonly mistakes: readonly string[] };

export function readScenarioFile(file: string): ScenarioFileResult {
  const format = formatOf(file);
  if (format === undefined) return refuse("must end in .yaml, .yml or .json");
  const decoded = readText(file);
  if (decoded === undefined) return refuse("cannot be read; check the path");
  if (!decoded.ok) return refuse(decoded.message);
  const matrixErrors: string[] = [];
  const readMatrix = (name: string): string | undefined => {
    const matrix = readText(path.resolve(path.dirname(file), name));
    if (matrix?.ok === false) matrixErrors.push(`(file): ${name} ${matrix.message}`);
    return matrix?.ok === true ? matrix.text : undefined;
  };
  const read = readScenario(decoded.text, { format, readText: readMatrix });
  if (!read.ok) return { ok: false, mistakes: [...matrixErrors, ...mistakesText(read.mistakes).split("\n")] };
  return { ok: true, scenario: withFilesIn(path.dirname(file), read.scenario) };
}

/** Makes the paths of builders and strategies absolute. */
export function withFilesIn(directory: string, scenario: Scenario): Scenario {
  const resolved = <File extends string>(file: File): File => path.resolve(directory, file) as File;
  return mapClusters(scenario, (plan) => {
    const builders = plan.builders?.map((each) => (each.file === undefined ? each : { ...each, file: resolved(each.file) }));
    const byzantine = plan.byzantine.map((role) => (isStrategyFile(role.strategy) ? { ...role, strategy: resolved(role.strategy) } : role));
    return { ...plan, byzantine, ...(builders && { builders }) };
  });
}

function readText(file: string): DecodedText | undefined {
  try {
    return decodeText(readWithinSync(file, SETTINGS_BYTES_MAX));
  } catch (error) {
    if (error instanceof FileTooLargeError) return { ok: false, message: `is larger than ${sizeText(SETTINGS_BYTES_MAX)}` };
    // Whatever the other reason, the caller names the file and says what to do.
    return undefined;
  }
}

const refuse = (message: string): ScenarioFileResult => ({ ok: false, mistakes: [`(file): ${message}`] });
