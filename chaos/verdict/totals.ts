/** Adds up the verdicts of many seeds. Their faults differ, so only the effects of each unit are kept. */

import { type FaultEffects, mergeChecks, type Verdict } from "./verdict.ts";

type Parts = Omit<Verdict, "outcome">;

/** The path of effects that were added up. */
export const SEEDS_PATH = "seeds";

export function addUp(left: Parts, right: Parts): Parts {
  const byUnit = Map.groupBy([...left.faults, ...right.faults], ({ unit }) => unit);
  const faults = [...byUnit].map(([unit, all]): FaultEffects => {
    return { path: SEEDS_PATH, fault: "all seeds", unit, count: all.reduce((sum, { count }) => sum + count, 0), isOptional: true };
  });
  return { checks: mergeChecks([...left.checks, ...right.checks]), faults };
}
