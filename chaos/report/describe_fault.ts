/** RP4 Faults in plain words, for people who did not write the scenario: a sentence for a list, and a label of a few words for a picture. */

import { unreachable } from "../../types/assert.ts";
import { faultOf, type NamedAction } from "../faults/index.ts";
import type { Fault, FaultAction, Trigger } from "../scenario/manifest.ts";
import { namedActionOf } from "../scenario/targets.ts";
import { counted, nameOf } from "./words.ts";

/** "V2 is paused for 700 ms (from 1000 ms on)". */
export function describeFault(fault: Fault): string {
  const { when, forMs, repeat, isPermanent } = fault;
  const length = isPermanent ? " forever" : forMs === undefined ? "" : ` for ${forMs} ms`;
  const repeats =
    repeat === undefined ? "" : `, ${repeat.times === undefined ? "" : `${counted(repeat.times, "time")}, `}every ${repeat.everyMs} ms`;
  return `${describeAction(namedActionOf(fault))}${length} (${describeTrigger(when)}${repeats})`;
}

/** Describes the action without its timing. */
export const describeAction = (action: NamedAction): string => faultOf(action).describe(action);

/** A few words for a shaded area. */
export const labelOfAction = (action: FaultAction): string => faultOf(action).label(action);

/** The lanes that a fault shades, out of `count` validators. */
export function validatorsTouched(action: FaultAction, count: number): readonly number[] {
  const named = faultOf(action).shades?.(action, count) ?? ("validator" in action ? [action.validator] : "to" in action ? action.to : []);
  // A builder's lane lies beyond `count`, and only the builder's own faults shade it.
  return "from" in action ? [...Array(count).keys()].filter((validator) => named.includes(validator)) : named;
}

function describeTrigger(when: Trigger): string {
  const by = (validator: number | undefined): string => (validator === undefined ? "any validator" : nameOf(validator));
  switch (when.on) {
    case "time":
      return `from ${when.atMs} ms on`;
    case "height":
      return `once ${by(when.validator)} has height ${when.height}`;
    case "view":
      return `once ${by(when.validator)} is in view ${when.view}`;
    case "closing":
      return `when the ${ordinal(when.nth)} closing block is proposed`;
    case "leader":
      return `when ${nameOf(when.validator)} leads for the ${ordinal(when.nth)} time`;
    case "save":
      return `${when.edge === "before" ? "before" : "right after"} the ${ordinal(when.nth)} write of ${nameOf(when.validator)} that holds a ${when.content}`;
    default:
      return unreachable(when);
  }
}

function ordinal(nth: number): string {
  const tail = nth % 100 >= 11 && nth % 100 <= 13 ? 0 : nth % 10;
  return `${nth}${["th", "st", "nd", "rd"][tail] ?? "th"}`;
}
