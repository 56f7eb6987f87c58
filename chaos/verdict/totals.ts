/** Adds up the verdicts of many seeds. */

import { type FaultEffects, mergeChecks, type Verdict } from "./verdict.ts";

type Parts = Omit<Verdict, "outcome">;

/** The path of effects that were added up. */
export const SEEDS_PATH = "seeds";

/** For drawn seeds. Their faults differ, so only the effects of each unit are kept. */
export function addUp(left: Parts, right: Parts): Parts {
  const byUnit = Map.groupBy([...left.faults, ...right.faults], ({ unit }) => unit);
  const faults = [...byUnit].map(([unit, all]): FaultEffects => {
    return { path: SEEDS_PATH, fault: "all seeds", unit, count: all.reduce((sum, { count }) => sum + count, 0), isOptional: true };
  });
  return { checks: mergeChecks([...left.checks, ...right.checks]), faults };
}

/** VD2: for two seeds of one written scenario. A fault or a check is tested if one of them has tested it. The strategies of a
 *  list share a path, and differ in `fault`. */
export function addUpWritten(left: Parts, right: Parts): Parts {
  const all = [...left.checks, ...right.checks];
  const held = new Set(all.filter(({ outcome }) => outcome === "held").map(({ name }) => name));
  const checks = mergeChecks(all.filter(({ name, outcome }) => outcome !== "unchecked" || !held.has(name)));
  const faults = [...Map.groupBy([...left.faults, ...right.faults], ({ path, fault }) => `${path} ${fault}`).values()].map(
    (same): FaultEffects => {
      const tested = same.find(({ count, detail }) => count > 0 && detail === undefined);
      return { ...(tested ?? (same[0] as FaultEffects)), count: same.reduce((sum, { count }) => sum + count, 0) };
    },
  );
  return { checks, faults };
}
