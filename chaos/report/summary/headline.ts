/** The verdict on a failed run in one sentence. */

import { namesOf } from "../words.ts";
import { whatBroke } from "./invariants.ts";
import { laneParts } from "./lanes.ts";
import type { RecordedViolation, RunRecord } from "./record.ts";

/** The text follows a colon and has no full stop. If the invariant alone is too vague, the end of the run supplies the detail. */
export function headlineOf({ invariant, atMs }: RecordedViolation, run: RunRecord): string {
  if (run.expect === "break" && atMs === undefined) return "the scenario expects a safety violation, and the checkers found none";
  const isAfterFaults = atMs === undefined || atMs >= (run.healedMs ?? Number.POSITIVE_INFINITY);
  const text = (invariant === "progress" && isAfterFaults ? lackOfProgress(run) : undefined) ?? whatBroke(invariant);
  return /^V\d/.test(text) ? text : text.slice(0, 1).toLowerCase() + text.slice(1);
}

function lackOfProgress(run: RunRecord): string | undefined {
  const last = laneParts(run).map((parts) => parts.at(-1)?.state);
  if (last.includes("still")) return "Finality did not resume in time after the faults ended";
  const late = last.flatMap((state, validator) => (state === "behind" ? [validator] : []));
  return late.length === 0 ? undefined : `${namesOf(late)} did not catch up in time`;
}
