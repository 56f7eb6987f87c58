/** What the supervisor and a hunting process say to each other: one order as the argument, one JSON line per event on standard output. */

/** What looks for the bug: simulated clusters, or the ledger's markets beside their model. */
export type CaseSource = "clusters" | "markets";

export interface MutationOrder {
  readonly source: CaseSource;
  /** Undefined: nothing is planted. So a case is judged without the bug. */
  readonly mutant: string | undefined;
  /** Index of the first case, or how the name of its scenario begins. */
  readonly from: number | string;
  /** Cases to run at most. */
  readonly count: number;
  /** No further case is begun after so much processor time of its own, so that a busy machine does not end a hunt early. */
  readonly seconds: number;
}

export interface CaseName {
  readonly index: number;
  /** "seed 7", or the name of a corpus scenario. */
  readonly name: string;
  /** The script that runs the same, and its arguments. */
  readonly replay: readonly string[];
}

/** What gave the bug away. */
export interface Finding {
  readonly invariant: string;
  readonly kind: string;
  readonly detail: string;
}

export type MutationEvent =
  | { readonly type: "case"; readonly case: CaseName }
  | { readonly type: "found"; readonly case: CaseName; readonly finding: Finding; readonly cases: number; readonly seconds: number }
  /** Time or cases are over and no invariant was violated. */
  | { readonly type: "nothing"; readonly cases: number; readonly seconds: number };

/** An event, or undefined for a line that is none. */
export function parseMutationEvent(line: string): MutationEvent | undefined {
  if (!line.startsWith("{")) return undefined;
  try {
    const value: unknown = JSON.parse(line);
    const isEvent = typeof value === "object" && value !== null && "type" in value && TYPES.includes(String(value.type));
    return isEvent ? (value as MutationEvent) : undefined;
  } catch {
    // Whatever else is printed is not for us.
    return undefined;
  }
}

const TYPES: readonly string[] = ["case", "found", "nothing"] satisfies readonly MutationEvent["type"][];
