/** One scenario's own listeners and expectations, in addition to the common checks. */

import { offenceOf } from "../../types/votes/evidence.ts";
import type { Violation } from "../checks/checker.ts";
import type { Fact } from "../trace/facts.ts";
import type { EpochScenario, Stage } from "./scenario.ts";

export interface Watch extends Pick<Stage, "onFact" | "expect"> {
  observe(fact: Fact): void;
  unmet(atUs: number): Violation | undefined;
}

export function createWatch(): Watch {
  const listeners: ((fact: Fact) => void)[] = [];
  const expected = new Map<string, () => boolean>();
  return {
    onFact: (listener) => void listeners.push(listener),
    expect: (what, isTrue) => void expected.set(what, isTrue),
    observe(fact) {
      for (const listener of listeners) listener(fact);
    },
    unmet(atUs) {
      const unmet = [...expected].find(([, isTrue]) => !isTrue());
      return unmet && { invariant: "validity", kind: "safety", atUs, validators: [], detail: `Not true: ${unmet[0]}` };
    },
  };
}

export function isLiarBlamed({ liars = [] }: EpochScenario, fact: Fact): boolean {
  if (fact.type === "evidence") {
    // In the first epoch, validator indices equal node numbers.
    const { epoch, validator } = offenceOf(fact.evidence);
    return epoch === 0 && liars.includes(validator);
  }
  if (fact.type !== "penalized") return false;
  const blamed = fact.sender.type === "validator" ? fact.sender.validator : fact.relay;
  return blamed !== undefined && liars.includes(blamed);
}
