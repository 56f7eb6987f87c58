/** The benchmarks of rollups in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "rollups",
    about: "a rollup of 65,536 steps: its batches on the chain, their replay, and the refutation of a false claim",
    relativeTo: "hash64Us",
    run: async () => (await import("./rollups_bench.ts")).benchRollups(),
  },
];
