/** Turns the move of a validator between groups into a partition command. */

export type Groups = readonly (readonly number[])[];

/** A `to` beyond the last group creates a new group. */
export function movedTo(groups: Groups, validator: number, to: number): Groups {
  const rest = groups.map((group) => group.filter((each) => each !== validator));
  const moved = [...rest, ...(to >= rest.length ? [[]] : [])].map((group, index) =>
    index === Math.min(to, rest.length) ? [...group, validator].sort(byNumber) : group,
  );
  return moved.filter((group) => group.length > 0);
}

/** A single group gives the command that heals the partition. */
export const partitionCommand = (groups: Groups): string => `partition ${groups.map((group) => group.join()).join("/")}`;

const byNumber = (left: number, right: number): number => left - right;
