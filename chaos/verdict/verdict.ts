/** The verdict of a run of `testnet`, `chaos` or `simulate`, as the text, the JSON, JUnit and the page all show it.
 *  VD1 A check is held, violated or unchecked. VD2 A run that did not test what it was asked to test is inconclusive. */

import { EXIT_CODES } from "../../command/failure.ts";

/** Decides the exit code: crash 127, liveness 128, safety 129. */
export type ViolationKind = "safety" | "liveness" | "crash";

/** How many things a check looked at, or a fault did. `unit` is a plural, such as "final blocks" or "messages dropped". */
export interface Counted {
  readonly count: number;
  readonly unit: string;
}

/** Two signatures of one validator that contradict each other. */
export interface Offence {
  readonly validator: number;
  readonly view: number;
  readonly what: string;
}

export type Check = Counted & { readonly name: string } /** `offenders`: of `expectedBreak`, the validators that broke agreement. */ & (
    | { readonly outcome: "held"; readonly offenders?: readonly Offence[] }
    | { readonly outcome: "violated"; readonly kind: ViolationKind; readonly detail: string }
    /** `isRequired`: without this check the run is inconclusive. */
    | { readonly outcome: "unchecked"; readonly isRequired: boolean; readonly detail: string }
  );

/** The effects of one fault or Byzantine strategy. */
export interface FaultEffects extends Counted {
  /** Its path in the scenario, such as `faults[2]` or `byzantine[0]`, or the option that asked for it. */
  readonly path: string;
  /** A description for people. */
  readonly fault: string;
  /** The scenario says so, or a seed has drawn the fault. */
  readonly isOptional: boolean;
  /** Why it, or one of its repeats, had no effect. Absent otherwise. */
  readonly detail?: string;
}

export interface Verdict {
  readonly outcome: "held" | "violated" | "inconclusive";
  /** Only those that apply to the run. */
  readonly checks: readonly Check[];
  readonly faults: readonly FaultEffects[];
}

/** `git bisect run` skips a commit that ends with this code. */
export const INCONCLUSIVE_EXIT_CODE = 125;

export const INCONCLUSIVE_OPTION = {
  "allow-inconclusive": { type: "boolean", about: `end an inconclusive run with exit code 0 instead of ${INCONCLUSIVE_EXIT_CODE}` },
} as const;

export interface InconclusiveChoice {
  readonly allowsInconclusive?: boolean | undefined;
}

/** What a check has seen. */
export interface Observation extends Counted {
  readonly name: string;
  readonly violation?: { readonly kind: ViolationKind; readonly detail: string } | undefined;
  /** Why the check could not be completed, even though it may have looked at something. */
  readonly incomplete?: string | undefined;
  readonly isRequired?: boolean | undefined;
}

/** VD1: a check that looked at nothing is never held. */
export function checkOf({ name, count, unit, violation, incomplete, isRequired = false }: Observation): Check {
  if (violation !== undefined) return { name, outcome: "violated", count, unit, kind: violation.kind, detail: violation.detail };
  if (count > 0 && incomplete === undefined) return { name, outcome: "held", count, unit };
  return { name, outcome: "unchecked", count, unit, isRequired, detail: incomplete ?? `the run had no ${unit}` };
}

/** Joins the checks of one name, as of several clusters or runs. A violation wins, then a required check that is unchecked. */
export function mergeChecks(checks: readonly Check[]): readonly Check[] {
  return [...Map.groupBy(checks, ({ name }) => name).values()].map((all) => {
    const rankOf = (check: Check): number => (check.outcome === "violated" ? 0 : check.outcome === "held" ? 2 : check.isRequired ? 1 : 3);
    const [decisive] = all.toSorted((left, right) => rankOf(left) - rankOf(right)) as [Check];
    const counted = all.filter(({ unit, outcome }) => unit === decisive.unit && (decisive.outcome !== "held" || outcome === "held"));
    return { ...decisive, count: counted.reduce((sum, { count }) => sum + count, 0) };
  });
}

/** The checks, with the first violation of each. A violation of a check that is not listed adds it. */
export function withViolations(
  checks: readonly Check[],
  violations: readonly { readonly invariant: string; readonly kind: ViolationKind; readonly detail: string }[],
): readonly Check[] {
  const violated = violations.map(({ invariant: name, ...violation }) =>
    checkOf({ name, count: 0, unit: checks.find((check) => check.name === name)?.unit ?? "violations", violation }),
  );
  return mergeChecks([...checks, ...violated.map((check) => (check.unit === "violations" ? { ...check, count: 1 } : check))]);
}

/** VD2: a seed draws its faults and its length, so what it missed is only reported. The replay for `determinism` is not drawn (DB4). */
export const asOptional = ({ checks, faults }: Omit<Verdict, "outcome">): Verdict =>
  verdictOf({
    checks: checks.map((check) =>
      check.outcome === "unchecked" && check.name !== "determinism" ? { ...check, isRequired: false } : check,
    ),
    faults: faults.map((fault) => ({ ...fault, isOptional: true })),
  });

export function verdictOf({ checks, faults }: Omit<Verdict, "outcome">): Verdict {
  if (checks.some(({ outcome }) => outcome === "violated")) return { outcome: "violated", checks: withDeterminismInDoubt(checks), faults };
  return { outcome: gapsOf({ checks, faults }).length === 0 ? "held" : "inconclusive", checks, faults };
}

/** DB4: a handler that no replay has caught may be why validators computed different results. */
function withDeterminismInDoubt(checks: readonly Check[]): readonly Check[] {
  const differing = checks.find(({ name, outcome }) => outcome === "violated" && (name === "stateRoots" || name === "outcomes"));
  if (differing === undefined) return checks;
  const incomplete = `no handler was caught, but one may have violated ${differing.name}`;
  return checks.map((check) => (check.name === "determinism" && check.outcome === "held" ? checkOf({ ...check, incomplete }) : check));
}

/** VD2: what the run was asked to test and did not, one sentence for each. */
export function gapsOf({ checks, faults }: Omit<Verdict, "outcome">): readonly string[] {
  return [
    ...faults
      .filter(({ count, detail, isOptional }) => (count === 0 || detail !== undefined) && !isOptional)
      .map(({ path, fault, unit, detail }) => `${path} (${fault}) had no effect: ${detail ?? `0 ${unit}`}`),
    ...checks.flatMap((check) => (check.outcome === "unchecked" && check.isRequired ? `${check.name} is unchecked: ${check.detail}` : [])),
  ];
}

export const isAccepted = ({ outcome }: Pick<Verdict, "outcome">, { allowsInconclusive }: InconclusiveChoice): boolean =>
  outcome === "held" || (outcome === "inconclusive" && allowsInconclusive === true);

/** The gravest outcome decides. */
export function exitCodeOfVerdicts(verdicts: readonly Verdict[], choice: InconclusiveChoice): number {
  const kinds = new Set(verdicts.flatMap(({ checks }) => checks.flatMap((check) => (check.outcome === "violated" ? check.kind : []))));
  const gravest = (["safety", "crash", "liveness"] as const).find((kind) => kinds.has(kind));
  if (gravest !== undefined) return EXIT_CODES[gravest];
  return verdicts.every((verdict) => isAccepted(verdict, choice)) ? EXIT_CODES.ok : INCONCLUSIVE_EXIT_CODE;
}
