/** Which validators hear each other: read from the partition that is in force, and written as the command that makes another one. */

export type Groups = readonly (readonly number[])[];

/** Whoever the partition does not name is in the first group. */
export function groupsIn(faults: readonly { readonly fault: string }[], validators: number): Groups {
  const all = Array.from({ length: validators }, (_, index) => index);
  const text = faults.map(({ fault }) => /^partition ([\d,/]+)$/.exec(fault)?.[1]).find((groups) => groups !== undefined);
  if (text === undefined) return [all];
  const [first = [], ...others] = text.split("/").map((group) => group.split(",").map(Number));
  const named = new Set([...first, ...others.flat()]);
  return [[...first, ...all.filter((index) => !named.has(index))].sort(byNumber), ...others];
}

/** `to` beyond the last group: a new one. */
export function movedTo(groups: Groups, validator: number, to: number): Groups {
  const rest = groups.map((group) => group.filter((each) => each !== validator));
  const moved = [...rest, ...(to >= rest.length ? [[]] : [])].map((group, index) =>
    index === Math.min(to, rest.length) ? [...group, validator].sort(byNumber) : group,
  );
  return moved.filter((group) => group.length > 0);
}

/** All in one group: the partition is over. */
export const partitionCommand = (groups: Groups): string => `partition ${groups.map((group) => group.join()).join("/")}`;

const byNumber = (left: number, right: number): number => left - right;
