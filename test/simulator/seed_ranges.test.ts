/** A repeated `--seeds`, as `npm run simulate -- --seeds 1000` gives it in a project of `sealstone init`. */

import t from "tap";
import { parseSimulateOptions } from "../../simulator/options.ts";
import { describeSeeds, seedAfter, seedAt, seedCountOf } from "../../simulator/seed_ranges.ts";

const optionsOf = (ranges: string, ...more: string[]) =>
  parseSimulateOptions([...ranges.split(" ").flatMap((range) => ["--seeds", range]), ...more]).options;

t.test("SIM12: a repeated --seeds runs every seed of its ranges once, in rising order", async (t) => {
  const cases = [
    ["3", [1, 2, 3], "1 to 3"],
    ["2 4", [1, 2, 3, 4], "1 to 4"],
    ["4 2", [1, 2, 3, 4], "1 to 4"],
    ["2 3..4", [1, 2, 3, 4], "1 to 4"],
    ["20..21 2 9..10 10..11", [1, 2, 9, 10, 11, 20, 21], "1 to 2, 9 to 11, 20 to 21"],
  ];
  for (const [ranges, seeds, text] of cases) {
    const { seedRanges, first, last } = optionsOf(ranges);
    const numbered = Array.from({ length: seedCountOf(seedRanges) }, (_, offset) => seedAt(seedRanges, offset));
    const following = seeds.map((seed) => seedAfter(seedRanges, seed));
    t.same([numbered, [first, ...following], describeSeeds(seedRanges, last)], [seeds, [...seeds, last + 1], text], ranges);
  }
});

t.test("SIM12: --minutes goes on behind the last range, and each range is validated", async (t) => {
  const { seedRanges } = optionsOf("2 9..10", "--minutes", "1");
  t.same([seedAt(seedRanges, 5), describeSeeds(seedRanges, 12), describeSeeds(seedRanges, 8)], [12, "1 to 2, 9 to 12", "1 to 2"]);
  t.throws(() => optionsOf("9..5 3"), /is empty/);
  t.throws(() => optionsOf("1000001 3", "--clients"), /up to 1000000/);
});
