/** SC16 Roles in place of validator indices. Pure: the caller supplies the leader and the random order. */

import { assert } from "../../types/assert.ts";
import type { NamedAction } from "../faults/index.ts";
import type { Fault, FaultAction, Role, Scenario, Target, Targets } from "./manifest.ts";

export interface Cast {
  readonly leader: number;
  /** The validators that `random` and `minority` take, first to last. */
  readonly order: readonly number[];
}

export type Weighted = Pick<Scenario, "weights" | "members">;

export const namedActionOf = ({ action, targets }: Pick<Fault, "action" | "targets">): NamedAction =>
  ({ ...action, ...targets }) as NamedAction;

export const namesRole = ({ targets }: Pick<Fault, "targets">, role: Role): boolean =>
  targets !== undefined && listed(targets).includes(role);

/** The inverse of `namedActionOf`. In the action, validator 0 stands in for each role. */
export function splitTargets(named: NamedAction): Pick<Fault, "action" | "targets"> {
  const { validator, from, to, groups } = named as Targets;
  const fields = Object.entries({ validator, from, to, groups }).filter(([, value]) => [value].flat(2).some(isRole));
  if (fields.length === 0) return { action: named as FaultAction };
  const targets: Targets = Object.fromEntries(fields);
  return { action: filled(named as FaultAction, targets, () => [0])[0] as FaultAction, targets };
}

/** The validators that are active at genesis. */
export const candidatesOf = ({ weights, members }: Weighted): readonly number[] => [...weights.keys()].slice(0, members?.seats);

/** The fault with indices for its roles: one fault, or one for each member if `validator` is a minority. */
export function aimFault({ targets, ...fault }: Fault, scenario: Weighted, { leader, order }: Cast): readonly Fault[] {
  if (targets === undefined) return [fault];
  const names = listed(targets);
  const { action } = fault;
  const fixedEnds = "from" in action ? [...(targets.from ? [] : action.from), ...(targets.to ? [] : action.to)] : [];
  const taken = new Set([...names.filter((name) => typeof name === "number"), ...(names.includes("leader") ? [leader] : [])]);
  // `from: random, to: 2` avoids 2, while `to: all` leaves nobody to prefer.
  const preferred = (): readonly number[] => {
    const free = order.filter((validator) => !taken.has(validator));
    return [...free.filter((validator) => !fixedEnds.includes(validator)), ...free.filter((validator) => fixedEnds.includes(validator))];
  };
  const random = names.includes("random") ? [preferred()[0] ?? leader] : [];
  for (const validator of random) taken.add(validator);
  const minority = names.includes("minority") ? minorityOf(preferred(), scenario) : [];
  for (const validator of [...minority, ...fixedEnds]) taken.add(validator);
  const others = [...scenario.weights.keys()].filter((validator) => !taken.has(validator));
  const cast = { leader: [leader], random, minority, others };
  return filled(action, targets, (role) => cast[role]).map((each) => ({ ...fault, action: each }));
}

/** Takes each validator in turn with which the set stays below a third of the weight. */
export function minorityOf(order: readonly number[], scenario: Weighted): readonly number[] {
  const weightOf = (validator: number): number => scenario.weights[validator] as number;
  const total = candidatesOf(scenario).reduce((sum, validator) => sum + weightOf(validator), 0);
  const members: number[] = [];
  let weight = 0;
  for (const validator of order) {
    if (3 * (weight + weightOf(validator)) >= total) continue;
    members.push(validator);
    weight += weightOf(validator);
  }
  return members;
}

const isRole = (target: unknown): target is Role => typeof target === "string";

const listed = (targets: Targets): readonly Target[] => Object.values(targets).flat(2);

function filled(action: FaultAction, targets: Targets, cast: (role: Role) => readonly number[]): readonly FaultAction[] {
  const indicesOf = (list: readonly Target[]): readonly number[] =>
    [...new Set(list.flatMap((target) => (isRole(target) ? cast(target) : target)))].sort((left, right) => left - right);
  const { validator, from, to, groups } = targets;
  if ("validator" in action) {
    assert(validator !== undefined, "a fault of one validator has no other target");
    return indicesOf([validator]).map((index) => ({ ...action, validator: index }));
  }
  return [
    {
      ...action,
      ...(from && { from: indicesOf(from) }),
      ...(to && { to: indicesOf(to) }),
      ...(groups && { groups: groups.map(indicesOf) }),
    },
  ];
}
