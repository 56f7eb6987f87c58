/** The benchmarks of options in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "options",
    about: "new marks for 500 series and 1,000 portfolios, and a block without transactions beside them",
    relativeTo: "hash64Us",
    run: async () => (await import("./options_bench.ts")).benchOptions({ series: 500, portfolios: 1_000 }),
  },
];
