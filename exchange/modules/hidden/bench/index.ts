/** The benchmarks of hidden in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "hidden",
    about: "proving and verifying the withdrawal, band and order of a hidden account",
    relativeTo: "hash64Us",
    run: async () => (await import("./hidden_bench.ts")).benchHidden(),
  },
];
