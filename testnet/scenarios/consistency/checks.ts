/** CF13 The checkers of the consistency workload, which see only what its clients were told. */

import type { Checker, CheckerResult } from "../../../chaos/history/checker.ts";
import type { FieldsOf } from "../../../chaos/history/edn.ts";
import type { Call, History } from "../../../chaos/history/history.ts";
import { linearizable } from "../../../chaos/history/linearizable.ts";

export interface Reading {
  /** What a read has proven. */
  readonly value?: number;
  /** The block of a write, or the one after which the value was read. */
  readonly height: number;
}

/** The input of "cas" is the value that it expects. It fails with "higher" or "lower" if the register had another. */
type RegisterCall = Call<number, Reading>;

const checkRegister = linearizable<number, number, Reading>({
  init: () => 0,
  step(state, { name, input, output, error }) {
    // A read may be stale, and the register has had every lower value.
    if (name === "read") return Number(output?.value) >= 0 && Number(output?.value) <= state ? { state, output } : undefined;
    if (error === "higher" || error === "lower")
      return (error === "higher" ? state > input : state < input) ? { state, output } : undefined;
    return state === input ? { state: state + 1, output } : undefined;
  },
  // The longest soak needs more than the default.
  stepsMax: 60_000_000,
});

export const CONSISTENCY_CHECKERS = {
  linearizableWrites: checkWrites,
  readYourWrites: (history: History<number, Reading>) => checkReadsAfter("cas", history),
  monotonicReads: (history: History<number, Reading>) => checkReadsAfter("read", history),
} as Readonly<Record<string, Checker>>;

/** The released keys of this history, which has `[old new]` as the value of a write (CF14). */
export const registerFieldsOf: FieldsOf = (call, edge) => {
  const { name, input } = call as RegisterCall;
  const { output, error }: Partial<RegisterCall> = edge === "ended" ? (call as RegisterCall) : {};
  return {
    value: name === "cas" ? `[${input} ${input + 1}]` : (output?.value ?? "nil"),
    height: output?.height,
    // A node chooses the code of its refusal.
    error: error && `:${error.replaceAll(/^\d|\W/g, "_")}`,
  };
};

const hasResult = ({ outcome, error }: RegisterCall): boolean => outcome === "ok" || error === "higher" || error === "lower";

/** Only calls after the heal can show all that the faults have undone. */
function incompleteOf(name: "cas" | "read", history: History<number, Reading>): string | undefined {
  if (history.some((call) => call.name === name && call.isAfterHeal && hasResult(call))) return undefined;
  return `no ${name === "cas" ? "write" : name} after the heal had a result`;
}

function checkWrites(history: History<number, Reading>): CheckerResult {
  const successful = history.filter(({ name, outcome }) => name === "cas" && outcome === "ok");
  const taken = new Set(successful.map(({ input }) => input));
  const calls = history.flatMap((call): RegisterCall[] => {
    // A write that found another value has observed the register.
    if (hasResult(call)) return [{ ...call, outcome: "ok" }];
    // Each value is raised once, so a write of unknown outcome can matter only where no other is known to have won.
    return call.name === "cas" && !taken.has(call.input) ? [call] : [];
  });
  const result = checkRegister(calls);
  return {
    ...result,
    checked: successful.length,
    unit: "successful writes",
    incomplete: result.incomplete ?? incompleteOf("cas", history),
  };
}

/** The register had at least this value when the call ended. */
function leastAfter({ name, input, outcome, output, error }: RegisterCall): number {
  if (name === "read") return output?.value ?? 0;
  return outcome === "ok" || error === "higher" ? input + 1 : 0;
}

/** A client's read has at least the value and the block of each of its earlier calls of this name. */
function checkReadsAfter(name: "cas" | "read", history: History<number, Reading>): CheckerResult {
  const seen = new Map<number, { readonly value: number; readonly height: number; readonly call: RegisterCall }>();
  const noun = name === "cas" ? "write" : name;
  const unit = `reads after an own ${noun}`;
  let checked = 0;
  for (const call of history) {
    if (call.output === undefined) continue;
    const { height } = call.output;
    const value = leastAfter(call);
    const before = seen.get(call.client);
    if (call.name === "read" && before !== undefined) {
      checked++;
      if (value < before.value || height < before.height) {
        const read = `Client ${call.client} (history index ${call.ended}) read ${value} at height ${height}.`;
        const violation = `${read} Its ${noun}s had reached ${before.value} and height ${before.height}.`;
        return { checked, unit, violation, calls: [before.call, call] };
      }
    }
    if (call.name === name)
      seen.set(call.client, { value: Math.max(value, before?.value ?? 0), height: Math.max(height, before?.height ?? 0), call });
  }
  return { checked, unit, incomplete: incompleteOf("read", history) };
}
