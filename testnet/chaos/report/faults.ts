/** The faults of a run, as they began and ended. */

import { describeAction, labelOfAction, validatorsTouched } from "../../../simulator/report/describe_fault.ts";
import { nameOf } from "../../../simulator/report/words.ts";
import type { FaultAction } from "../../../simulator/scenario/manifest.ts";
import type { RecordedFault } from "./record.ts";

export type FaultWords = Pick<RecordedFault, "label" | "text" | "validators">;

export interface FaultLog {
  /** `key` identifies the fault when it ends. A fault that is already active begins again. */
  begin(key: string, words: FaultWords, atMs: number): void;
  end(key: string, atMs: number): void;
  readonly inForce: readonly FaultWords[];
  /** Faults that are still active end at `endMs`. */
  all(endMs: number): readonly RecordedFault[];
}

export function createFaultLog(): FaultLog {
  const open = new Map<string, FaultWords & { readonly fromMs: number }>();
  const over: RecordedFault[] = [];
  const end = (key: string, toMs: number): void => {
    const fault = open.get(key);
    if (fault !== undefined) over.push({ ...fault, toMs: Math.max(fault.fromMs, toMs) });
    open.delete(key);
  };
  return {
    begin(key, words, atMs) {
      end(key, atMs);
      open.set(key, { ...words, fromMs: atMs });
    },
    end,
    get inForce() {
      return [...open.values()];
    },
    all(endMs) {
      const rest = [...open.values()].map((fault) => ({ ...fault, toMs: Math.max(fault.fromMs, endMs) }));
      return [...over, ...rest].sort((left, right) => left.fromMs - right.fromMs);
    },
  };
}

export function wordsOfAction(action: FaultAction, validators: number): FaultWords {
  const label = "validator" in action ? `${labelOfAction(action)} ${nameOf(action.validator)}` : labelOfAction(action);
  return { label, text: describeAction(action), validators: validatorsTouched(action, validators) };
}
