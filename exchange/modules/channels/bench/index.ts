/** The benchmarks of channels in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "channels",
    about: "payments and trades in state channels, over WebSockets and synced on both sides",
    relativeTo: "hash64Us",
    run: async () => (await import("./channels_bench.ts")).benchChannels(),
  },
];
