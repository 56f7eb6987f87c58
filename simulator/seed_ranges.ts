/** The seeds of `--seeds`, which may be given several times. Each runs once, in rising order. `--minutes` goes on behind the last range,
 *  so only `seedCountOf` knows its end (SIM12). */

export interface SeedRange {
  readonly first: number;
  readonly last: number;
}

/** Sorts ranges, and joins those that overlap or touch. The other functions take its result. */
export function mergeRanges(ranges: readonly SeedRange[]): readonly SeedRange[] {
  const merged: SeedRange[] = [];
  for (const range of ranges.toSorted((left, right) => left.first - right.first)) {
    const before = merged.at(-1);
    if (before === undefined || range.first > before.last + 1) merged.push(range);
    else merged[merged.length - 1] = { first: before.first, last: Math.max(before.last, range.last) };
  }
  return merged;
}

export const seedCountOf = (ranges: readonly SeedRange[]): number => ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0);

/** `offset` counts from 0. */
export function seedAt(ranges: readonly SeedRange[], offset: number): number {
  let seed = offset;
  let next = 0;
  for (const { first, last } of ranges) {
    if (seed >= next) seed += first - next;
    next = last + 1;
  }
  return seed;
}

export function seedAfter(ranges: readonly SeedRange[], seed: number): number {
  return Math.max(seed + 1, ranges.find(({ last }) => last > seed)?.first ?? 0);
}

/** The seeds up to `end`, as in "1 to 5, 100 to 200". */
export function describeSeeds(ranges: readonly SeedRange[], end: number): string {
  const texts = ranges.map(({ first, last }, at) => `${first} to ${at === ranges.length - 1 ? end : Math.min(last, end)}`);
  return texts.slice(0, 1 + ranges.findLastIndex(({ first }) => first <= end)).join(", ");
}
