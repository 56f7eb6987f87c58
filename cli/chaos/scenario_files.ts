/** Refuses a scenario that cannot be read. It loads neither modules nor drivers, so a mistake in a file is reported at once. */

import { isScenarioPath } from "../../chaos/scenario/library.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { readScenarioFile, type ScenarioFileResult } from "../../chaos/scenario/read_file.ts";
import { CommandFailure } from "../../command/failure.ts";

/** Throws CommandFailure "usage" with the mistakes. */
export function requireScenario(name: string, read: ScenarioFileResult): Scenario {
  if (!read.ok) throw new CommandFailure("usage", [`${name} is no scenario:`, ...read.mistakes].join("\n  "));
  return read.scenario;
}

/** Skips the names of built-in scenarios, which only the modules can resolve. */
export function requireScenarioFiles(namesOrFiles: readonly string[]): void {
  for (const file of namesOrFiles.filter(isScenarioPath)) requireScenario(file, readScenarioFile(file));
}
