/** UP14: why a plan was dropped, as one line for operators. The text is in no root. */

import type { ModuleFailure } from "../../types/modules/event.ts";

export const DROP_REPORTER = { module: "kernel", name: "activate" } as const;
/** What the kernel reports after a module has reported its own failure. */
export const MODULE_FAILED = "a module failed to start";
const REASON_LENGTH_MAX = 1_000;

export const dropMessageOf = (planName: string, error: string): string => `the upgrade plan "${planName}" was dropped: ${error}`;

/** From the failures of the block at the plan's height. Undefined if they report no dropped plan. */
export function dropReasonOf(failures: readonly ModuleFailure[]): string | undefined {
  const at = failures.findIndex(({ droppedPlan }) => droppedPlan !== undefined);
  if (at < 0) return undefined;
  const cause = failures[at - 1];
  const reason = failures[at]?.droppedPlan?.error ?? (cause === undefined ? MODULE_FAILED : describeCause(cause));
  return reason.slice(0, REASON_LENGTH_MAX);
}

/** One line that begins with the module's name. */
function describeCause({ module, message, abort }: ModuleFailure): string {
  if (abort?.part === "hook") return `${module}: its parameters are refused with ${abort.result}`;
  const line = (message.split("\n")[0] ?? "").replace(/^\w*Error: /, "");
  return line.startsWith(module) ? line : `${module}: ${line}`;
}
