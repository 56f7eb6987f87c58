/** Which file a scenario's builder runs (BF7). */

import { fileURLToPath } from "node:url";
import { moduleFile } from "../../command/module_file.ts";
import { DEFAULT_BUILDER } from "./defaults.ts";
import type { BuilderPlan, Scenario } from "./manifest.ts";

const FAILING_FILE = fileURLToPath(new URL(moduleFile("../byzantine/failing_builder.ts"), import.meta.url));

/** Undefined for a built-in strategy. */
export const builderFileOf = ({ file, fails }: BuilderPlan): string | undefined => (fails === true ? FAILING_FILE : file);

/** The scenario with this file as its first builder. */
export function withBuilderFile(scenario: Scenario, file: string | undefined): Scenario {
  if (file === undefined) return scenario;
  const [{ bond, bundlesPerSecond, buildMs } = DEFAULT_BUILDER, ...others] = scenario.builders ?? [];
  return { ...scenario, application: "ledger", builders: [{ ...DEFAULT_BUILDER, bond, bundlesPerSecond, buildMs, file }, ...others] };
}
