/** One scenario's own listeners and expectations, in addition to the common checks. */

import type { Violation } from "../../chaos/checks/checker.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { offenceOf } from "../../types/votes/evidence.ts";
import type { EpochScenario, Stage } from "./scenario.ts";

export interface Watch extends Pick<Stage, "onEvent" | "expect"> {
  observe(event: TraceEvent): void;
  unmet(atUs: number): Violation | undefined;
}

export function createWatch(): Watch {
  const listeners: ((event: TraceEvent) => void)[] = [];
  const expected = new Map<string, () => boolean>();
  return {
    onEvent: (listener) => void listeners.push(listener),
    expect: (what, isTrue) => void expected.set(what, isTrue),
    observe(event) {
      for (const listener of listeners) listener(event);
    },
    unmet(atUs) {
      const unmet = [...expected].find(([, isTrue]) => !isTrue());
      return unmet && { invariant: "validity", kind: "safety", atUs, validators: [], detail: `Not true: ${unmet[0]}` };
    },
  };
}

export function isLiarBlamed({ liars = [] }: EpochScenario, event: TraceEvent): boolean {
  if (event.type === "evidence") {
    // In the first epoch, validator indices equal node numbers.
    const { epoch, validator } = offenceOf(event.evidence);
    return epoch === 0 && liars.includes(validator);
  }
  if (event.type !== "penalized") return false;
  const blamed = event.sender.type === "validator" ? event.sender.validator : event.relay;
  return blamed !== undefined && liars.includes(blamed);
}
