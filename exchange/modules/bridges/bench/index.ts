/** The benchmarks of bridges in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "bridges",
    about: "the blocks that send, relay and settle 1, 20 and 350 packets of a bridge",
    relativeTo: "hash64Us",
    run: async () => (await import("./bridges_bench.ts")).benchBridges(),
  },
];
