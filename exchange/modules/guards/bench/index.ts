/** The benchmarks of guards in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "guards",
    about: "a spot fill and a perpetual's fill, with the guards and without",
    relativeTo: "hash64Us",
    run: async () => (await import("./guards_bench.ts")).benchGuards(),
  },
];
