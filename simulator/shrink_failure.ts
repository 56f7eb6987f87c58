/** `simulate --shrink`: shrinks the operations of an application (DB2), or else the scenario. */

import { operationsOf } from "../chaos/modules/counterexample.ts";
import { counted } from "../chaos/report/words.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { type ShrinkOptions, shrink } from "./shrink.ts";
import { shrinkOperations } from "./shrink_operations.ts";
import type { SweepFailure } from "./sweep.ts";

export interface ShrunkFailure {
  /** The smallest scenario that was found to fail in the same way. */
  readonly scenario: Scenario;
  readonly lines: readonly string[];
}

const SHRINK_MS_MAX = 60_000;
/** A scenario file with a longer name is refused. */
const NAME_LENGTH_MAX = 200;

/** Shrinks an application's operations if they alone repeat the violation, and otherwise the scenario. */
export function shrinkFailure(failure: SweepFailure, options: Omit<ShrinkOptions, "invariant" | "isTimeOver">): ShrunkFailure {
  const { violation, case: failed } = failure;
  const name = [...`shrunk from ${failed.name}`].slice(0, NAME_LENGTH_MAX).join("");
  const startedMs = performance.now();
  const isTimeOver = (): boolean => performance.now() - startedMs > SHRINK_MS_MAX;
  const effortOf = ({ runs, isMinimal }: { readonly runs: number; readonly isMinimal: boolean }): string =>
    `in ${((performance.now() - startedMs) / 1_000).toFixed(1)} s and ${runs} runs${isMinimal ? "" : " (time over, may shrink further)"}`;
  const few = shrinkOperations(violation, { modules: options.modules, isTimeOver });
  if (few !== undefined) {
    const head = `shrunk to ${counted(operationsOf(few.counterexample).length, "operation")} ${effortOf(few)}`;
    return { scenario: { ...few.scenario, name }, lines: [head, ...few.lines.map((line) => `  ${line}`)] };
  }
  const shrunk = shrink(failed.scenario, { ...options, invariant: violation.invariant, isTimeOver });
  const why = violation.counterexample === undefined ? [] : ["the application's operations alone did not repeat it"];
  const head = `shrunk to ${shrunk.actions} actions on ${shrunk.scenario.weights.length} validators ${effortOf(shrunk)}`;
  return { scenario: { ...shrunk.scenario, name }, lines: [...why, head] };
}
