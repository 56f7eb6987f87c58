/** The faults of a run, as they began and ended, and how soon finality resumed after each. */

import type { FaultAction } from "../../scenario/manifest.ts";
import { describeAction, labelOfAction, validatorsTouched } from "../describe_fault.ts";
import { nameOf } from "../words.ts";
import type { Recorded, RecordedFault } from "./record.ts";
import { createRecovery } from "./recovery.ts";

export type FaultWords = Pick<RecordedFault, "label" | "text" | "validators">;

export interface FaultLog {
  /** `key` identifies the fault when it ends. A fault that is already active begins again. */
  begin(key: string, words: FaultWords, atMs: number): void;
  end(key: string, atMs: number): void;
  /** Call at the end of the fault phase. */
  heal(atMs: number): void;
  observe(finalHeight: number, atMs: number): void;
  readonly inForce: readonly FaultWords[];
  /** Faults that are still active end at `endMs`. */
  finish(endMs: number): Pick<Recorded, "faults" | "recoveryMs">;
}

/** The log is the only source of recovery times, so that the terminal, the JSON and the page show the same ones. */
export function createFaultLog(): FaultLog {
  const open = new Map<string, FaultWords & { readonly fromMs: number }>();
  const over: RecordedFault[] = [];
  const recovery = createRecovery();
  /** Sets the recovery of the fault that ended last, if it is still awaited. */
  function settle(outcome: RecordedFault["recovery"]): void {
    const last = over.at(-1);
    if (last?.recovery === "never") over[over.length - 1] = { ...last, recovery: outcome };
  }
  function end(key: string, toMs: number): void {
    const fault = open.get(key);
    if (fault === undefined) return;
    open.delete(key);
    recovery.end(toMs);
    over.push({ ...fault, toMs: Math.max(fault.fromMs, toMs), recovery: open.size === 0 ? "never" : "covered" });
  }
  return {
    begin(key, words, atMs) {
      end(key, atMs);
      settle("covered");
      recovery.begin(atMs);
      open.set(key, { ...words, fromMs: atMs });
    },
    end,
    heal: recovery.require,
    observe(finalHeight, atMs) {
      const ms = recovery.observe(finalHeight, atMs);
      if (ms !== undefined) settle(ms);
    },
    get inForce() {
      return [...open.values()];
    },
    finish(endMs) {
      const rest = [...open.values()].map(
        (fault): RecordedFault => ({ ...fault, toMs: Math.max(fault.fromMs, endMs), recovery: "active" }),
      );
      return {
        faults: [...over, ...rest].sort((left, right) => left.fromMs - right.fromMs),
        recoveryMs: over.length + rest.length === 0 ? undefined : recovery.longestMs,
      };
    },
  };
}

export function wordsOfAction(action: FaultAction, validators: number): FaultWords {
  const label = "validator" in action ? `${labelOfAction(action)} ${nameOf(action.validator)}` : labelOfAction(action);
  return { label, text: describeAction(action), validators: validatorsTouched(action, validators) };
}
