/** HC3 Runs checkers on a history, and turns their results into checks of the verdict. Each is required, and none holds by default. */

import { escapeControls, messageOf } from "../../command/failure.ts";
import { type Check, checkOf } from "../verdict/verdict.ts";
import { type Call, describeCall, describeSpan, describeValue, type History } from "./history.ts";

export interface CheckerResult {
  /** How many things it has looked at. With 0 the check is unchecked, and the run inconclusive. */
  readonly checked: number;
  /** What those are, in the plural. Defaults to "calls". */
  readonly unit?: string | undefined;
  /** What is wrong, in a sentence. Left out if nothing is. */
  readonly violation?: string | undefined;
  /** The calls that show the violation. The report draws them. */
  readonly calls?: History | undefined;
  /** Why the checker could not finish. */
  readonly incomplete?: string | undefined;
}

export type Checker<Input = unknown, Output = unknown> = (history: History<Input, Output>) => CheckerResult | Promise<CheckerResult>;

/** The calls that violate a check. */
export interface Anomaly {
  readonly check: string;
  /** Those that ended last, in the order of invocation. */
  readonly calls: History;
  /** How many more there are. */
  readonly earlier: number;
}

const CALLS_SHOWN_MAX = 12;
const MESSAGE_LENGTH_MAX = 2_000;
const DEADLINE_MS = 300_000;

export async function checkHistory(
  history: History,
  checkers: Readonly<Record<string, Checker>>,
  deadlineMs = DEADLINE_MS,
): Promise<{ readonly checks: readonly Check[]; readonly anomalies: readonly Anomaly[] }> {
  const checks: Check[] = [];
  const anomalies: Anomaly[] = [];
  const hasResult = history.some(({ outcome }) => outcome !== "unknown");
  const byInvocation = new Map(history.map((call) => [call.invoked, call]));
  for (const [name, checker] of Object.entries(checkers)) {
    const { checked, unit = "calls", violation, calls = [], incomplete } = await resultOf(checker, history, deadlineMs);
    const all = calls.flatMap((call) => byInvocation.get(call?.invoked) ?? []).sort((left, right) => left.ended - right.ended);
    const shown = all.slice(-CALLS_SHOWN_MAX).sort((left, right) => left.invoked - right.invoked);
    const anomaly = { check: name, calls: shown, earlier: all.length - shown.length };
    if (violation !== undefined && shown.length > 0) anomalies.push(anomaly);
    checks.push(
      checkOf({
        name,
        count: checked,
        unit,
        isRequired: true,
        incomplete: incomplete ?? (hasResult ? undefined : "no call had a result"),
        violation: violation === undefined ? undefined : { kind: "safety", detail: describeViolation(violation, anomaly) },
      }),
    );
  }
  return { checks, anomalies };
}

async function resultOf(checker: Checker, history: History, deadlineMs: number): Promise<CheckerResult> {
  const late = Promise.withResolvers<CheckerResult>();
  const timer = setTimeout(late.resolve, deadlineMs, { checked: 0, incomplete: `the checker did not end within ${deadlineMs} ms` });
  try {
    // A checker may sort its array.
    const result: unknown = await Promise.race([checker([...history]), late.promise]);
    if (isResult(result)) return result;
    const advice = 'It must return { checked: COUNT }, with violation: "TEXT" if something is wrong.';
    return { checked: 0, violation: `The checker returned ${describeValue(result)}. ${advice}` };
  } catch (error) {
    return { checked: 0, violation: `The checker threw: ${messageOf(error)}` };
  } finally {
    clearTimeout(timer);
  }
}

/** An unknown key is refused, since a misspelt `violation` would pass. */
function isResult(result: unknown): result is CheckerResult {
  const { checked, unit = "", violation = "", incomplete = "", calls = [], ...others } = Object(result) as Record<string, unknown>;
  const areTexts = [unit, violation, incomplete].every((text) => typeof text === "string");
  return Number.isSafeInteger(checked) && Number(checked) >= 0 && areTexts && Array.isArray(calls) && Object.keys(others).length === 0;
}

function describeViolation(violation: string, { calls, earlier }: Anomaly): string {
  const lineOf = (call: Call): string => `client ${call.client}, ${describeSpan(call)}: ${describeCall(call)}`;
  const lines = [...(earlier === 0 ? [] : [`(${earlier} earlier calls)`]), ...calls.map(lineOf)];
  return [escapeControls(violation.slice(0, MESSAGE_LENGTH_MAX)), ...lines].join("\n    ");
}
