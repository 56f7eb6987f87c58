/** Parses durations as users type them: `200ms`, `1.5s`. */

import { CommandFailure } from "../../node/command/failure.ts";

const MS_MAX = 600_000;

/** Throws CommandFailure "usage". */
export function millisecondsOf(text: string, example: string): number {
  const [, digits, unit] = /^(\d{1,6}(?:\.\d{1,3})?)(ms|s)?$/.exec(text) ?? [];
  const ms = digits === undefined ? Number.NaN : Number(digits) * (unit === "s" ? 1_000 : 1);
  if (ms <= MS_MAX) return ms;
  throw new CommandFailure("usage", `${JSON.stringify(text)} is no time: up to 600s, as in ${example}`);
}
