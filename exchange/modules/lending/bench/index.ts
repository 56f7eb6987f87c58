/** The benchmarks of lending in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "lending",
    about: "new values for 8,192 debtors, a charge of interest, and a sale of their collateral",
    relativeTo: "hash64Us",
    run: async () => (await import("./lending_bench.ts")).benchLending({ debtors: 8_192 }),
  },
];
