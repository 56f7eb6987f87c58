/** The benchmarks of statements in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "reconcile",
    about: "a statement of 10,000 entries and one of 100,000: read, compared and reported",
    relativeTo: "hash64Us",
    run: async () => (await import("./reconcile_bench.ts")).benchReconcile(),
  },
];
