/** The messages between a mutation run and its child process: one order as the argument, and one JSON line per event on standard output. */

import type { CaseName, Finding } from "../../chaos/modules/mutation_hooks.ts";
import type { Mutant } from "./mutant.ts";

export interface MutationOrder {
  /** The module whose cases are run. If undefined, the corpus and plain seeds are run. */
  readonly source: string | undefined;
  /** Undefined for a control run without a bug. */
  readonly mutant: Mutant | undefined;
  /** Index of the first case, or how the name of its scenario begins. */
  readonly from: number | string;
  /** Cases to run at most. */
  readonly count: number;
  /** No new case starts after this much CPU time. Counting CPU time keeps a busy machine from ending a search early. */
  readonly seconds: number;
}

export type MutationEvent =
  | { readonly type: "case"; readonly case: CaseName }
  | { readonly type: "found"; readonly case: CaseName; readonly finding: Finding; readonly cases: number; readonly seconds: number }
  /** Time or cases ran out without a violation. */
  | { readonly type: "nothing"; readonly cases: number; readonly seconds: number };

/** Parses an event; returns undefined for any other line. */
export function parseMutationEvent(line: string): MutationEvent | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    const value: unknown = JSON.parse(line);
    const isEvent = typeof value === "object" && value !== null && "type" in value && TYPES.includes(String(value.type));
    return isEvent ? (value as MutationEvent) : undefined;
  } catch {
    // Other output is ignored.
    return undefined;
  }
}

const TYPES: readonly string[] = ["case", "found", "nothing"] satisfies readonly MutationEvent["type"][];
