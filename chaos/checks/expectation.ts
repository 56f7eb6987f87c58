/** Derives a run's verdict from its violations and the scenario's expectation. */

import type { Scenario } from "../scenario/manifest.ts";
import type { Invariant, Violation } from "./checker.ts";

/** Byzantine validators may break agreement, but never these invariants about an honest validator's own behaviour. */
export const NEVER_EVEN_IN_A_BREAK: readonly Invariant[] = [
  "attribution",
  "noHonestAccused",
  "noCrash",
  "signedOnce",
  "recordBeforeSignature",
];

export const isNeverExpected = ({ invariant }: Violation): boolean => NEVER_EVEN_IN_A_BREAK.some((each) => each === invariant);

/** These say that something did not happen, which a smaller scenario would show just as well. */
export const isUnmetExpectation = ({ invariant }: Pick<Violation, "invariant">): boolean =>
  invariant === "expectedBreak" || invariant === "expectedStall";

/** Returns the violation that fails the run; undefined if the run meets its expectation. */
export function decisiveOf(
  violations: readonly Violation[],
  { expect, atUs }: { readonly expect: Scenario["expect"]; readonly atUs: number },
): Violation | undefined {
  if (expect !== "break") return violations[0];
  const unexpected = violations.find(isNeverExpected);
  if (unexpected !== undefined) return unexpected;
  if (violations.some(({ isConflict }) => isConflict === true)) return undefined;
  const detail = "The Byzantine validators were to break agreement, and no checker saw two different final blocks.";
  return { invariant: "expectedBreak", kind: "liveness", atUs, validators: [], detail };
}
