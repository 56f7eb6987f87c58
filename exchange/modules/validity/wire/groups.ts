/** ZK20: ids form fixed groups, and a batch that pays an account names all of its group. */

import { hidesPayees } from "../versions.ts";
import { type Circuit, ID_MAX, SHAPES, type Shape } from "./shapes.ts";

/** From 0. */
export const groupOf = ({ groupSize }: Shape, id: number): number => Math.floor((id - 1) / groupSize);

export const idsOfGroup = ({ groupSize }: Shape, group: number): readonly number[] =>
  Array.from({ length: groupSize }, (_, at) => group * groupSize + at + 1).filter((id) => id <= ID_MAX);

/** Rising, and each once. */
export const groupsOf = (shape: Shape, ids: Iterable<number>): readonly number[] =>
  [...new Set(Array.from(ids, (id) => groupOf(shape, id)))].sort((left, right) => left - right);

/** The ids that a batch needs places for, to carry a transfer batch of this payer. Some may have no account. */
export function placesFor(circuit: Circuit, payer: number, transfers: readonly { readonly payee: number }[]): ReadonlySet<number> {
  const [shape, payees] = [SHAPES[circuit.shape], transfers.map(({ payee }) => payee)];
  return new Set([
    payer,
    ...(hidesPayees(circuit.version) ? groupsOf(shape, payees).flatMap((group) => idsOfGroup(shape, group)) : payees),
  ]);
}

/** How many payments one proof carries if no two of them share a payer or a group. */
export const unrelatedPaymentsOf = (circuit: Circuit): number =>
  Math.floor(SHAPES[circuit.shape].places / (1 + (hidesPayees(circuit.version) ? SHAPES[circuit.shape].groupSize : 1)));
