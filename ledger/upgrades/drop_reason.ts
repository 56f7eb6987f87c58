/** UP14: why a plan was dropped, as one line for operators. The text is in no root. */

import type { ModuleFailure } from "../../types/modules/event.ts";

export const DROP_REPORTER = { module: "kernel", name: "activate" } as const;
/** What the kernel reports after a module has reported its own failure. */
export const MODULE_FAILED = "a module failed to start";
const DROPPED = '" was dropped: ';
const REASON_LENGTH_MAX = 1_000;

export const dropMessageOf = (planName: string, error: string): string => `the upgrade plan "${planName}${DROPPED}${error}`;

/** From the failures of the block at the plan's height. Undefined if they report no dropped plan. */
export function dropReasonOf(failures: readonly ModuleFailure[]): string | undefined {
  const at = failures.findIndex(({ module, handler }) => module === DROP_REPORTER.module && handler === DROP_REPORTER.name);
  const message = failures[at]?.message;
  if (message === undefined) return undefined;
  const error = message.slice(message.lastIndexOf(DROPPED) + DROPPED.length);
  const cause = error === MODULE_FAILED ? failures[at - 1] : undefined;
  if (cause === undefined) return error.slice(0, REASON_LENGTH_MAX);
  const line = (cause.message.split("\n")[0] ?? "")
    .replace(/^\w*Error: /, "")
    .replace(/^the hook was aborted with/, "its parameters are refused with");
  return (line.startsWith(cause.module) ? line : `${cause.module}: ${line}`).slice(0, REASON_LENGTH_MAX);
}
