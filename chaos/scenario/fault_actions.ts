/** Turns faults as users write them into the actions that drivers perform. SC8: all spellings of a fault give the same action. */

import type { Direction } from "../faults/fields.ts";
import { type FaultAction, faultNamed, type ReadFault } from "../faults/index.ts";
import type { ReadByzantine } from "./fault_schema.ts";
import type { ByzantineRole } from "./manifest.ts";

type LinksFault = Extract<ReadFault, { readonly bothWays: boolean }>;

/** One action, or one for each direction. `validators` is the number that "all" stands for. */
export function actionsOf(fault: ReadFault, validators: number): readonly FaultAction[] {
  const { type, bothWays: _, ...values } = { bothWays: false, ...fault };
  const { toAction = (own) => ({ type, ...own }) as FaultAction } = faultNamed(type);
  if (!("bothWays" in fault)) return [toAction(values)];
  return directionsOf(fault, validators).map((direction) => toAction({ ...values, ...direction }));
}

export function directionsOf(fault: LinksFault, validators: number): readonly Direction[] {
  const listOf = (end: LinksFault["from"]): readonly number[] => (end === "all" ? [...Array(validators).keys()] : end);
  const forward = { from: listOf(fault.from), to: listOf(fault.to) };
  const isSymmetric = forward.from.join() === forward.to.join();
  return fault.bothWays && !isSymmetric ? [forward, { from: forward.to, to: forward.from }] : [forward];
}

export const rolesOf = ({ validator, strategy: strategies, chance, views, schedule }: ReadByzantine): readonly ByzantineRole[] =>
  [...new Set(strategies)].map((strategy) => ({
    validator,
    strategy,
    chance,
    ...(views === undefined ? {} : { views }),
    ...(strategy === "scheduled" && schedule && { schedule }),
  }));
