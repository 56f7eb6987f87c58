/** What `runScenario` and `simulate` share: they read their options as their commands read flags, and take a scenario as an object. */

import process from "node:process";
import { fileURLToPath } from "node:url";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { mistakesText } from "../chaos/scenario/read.ts";
import { withFilesIn } from "../chaos/scenario/read_file.ts";
import { parseScenario } from "../chaos/scenario/schema.ts";
import { usageFailure } from "../command/failure.ts";
import { meantHint } from "../types/near.ts";

/** Throws CommandFailure "usage". */
export function requireKnownKeys(given: unknown, { caller, keys }: { readonly caller: string; readonly keys: readonly string[] }): void {
  const unknown = Object.keys(Object(given)).find((key) => !keys.includes(key));
  if (unknown !== undefined)
    throw usageFailure(`${caller} has no option "${unknown}"${meantHint(unknown, keys)}; it takes ${keys.join(", ")}`);
}

/** The command's arguments for the options that are among `values` or `switches`. Throws CommandFailure "usage". */
export function argumentsOf(given: object, { values, switches }: Readonly<Record<"values" | "switches", readonly string[]>>): string[] {
  return Object.entries(given).flatMap(([name, value]: [string, unknown]) => {
    const isSwitch = switches.includes(name);
    if ((!isSwitch && !values.includes(name)) || value === undefined) return [];
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (isSwitch && typeof value === "boolean") return value ? [flag] : [];
    if (!isSwitch && (typeof value === "string" || typeof value === "number" || value instanceof URL)) return [`${flag}=${textOf(value)}`];
    throw usageFailure(
      `${name} must be ${isSwitch ? "true or false" : "a text, a number or a file URL; validators load files themselves"}`,
    );
  });
}

export const textOf = (value: string | number | URL): string => (`${value}`.startsWith("file:") ? fileURLToPath(`${value}`) : `${value}`);

/** Its paths start at the working directory. Throws CommandFailure "usage". */
export function scenarioOfObject(source: unknown): Scenario {
  const parsed = parseScenario(source);
  if (!parsed.ok) throw usageFailure(`the object is no scenario:\n${mistakesText(parsed.mistakes)}`.replaceAll("\n", "\n  "));
  return withFilesIn(process.cwd(), parsed.scenario);
}
