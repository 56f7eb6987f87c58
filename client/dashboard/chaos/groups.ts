/** Converts between a testnet's partition fault and groups of validators that can reach each other. */

export type Groups = readonly (readonly number[])[];

/** Validators that the partition does not name are in the first group. */
export function groupsIn(faults: readonly { readonly fault: string }[], validators: number): Groups {
  const all = Array.from({ length: validators }, (_, index) => index);
  const text = faults.map(({ fault }) => /^partition ([\d,/]+)$/.exec(fault)?.[1]).find((groups) => groups !== undefined);
  if (text === undefined) return [all];
  const [first = [], ...others] = text.split("/").map((group) => group.split(",").map(Number));
  const named = new Set([...first, ...others.flat()]);
  return [[...first, ...all.filter((index) => !named.has(index))].sort(byNumber), ...others];
}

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
