/** The benchmarks of programs in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

export const benches: readonly ComponentBench[] = [
  {
    name: "vm",
    about: "programs: metered against plain code, hostile loops, and compile bombs",
    relativeTo: "hash64Us",
    run: async () => (await import("./vm_bench.ts")).benchVm(),
  },
  {
    name: "programs",
    about: "programs on the ledger: a call of the vault, and the time of a unit of fuel in host calls",
    relativeTo: "hash64Us",
    run: async () => (await import("./programs_bench.ts")).benchPrograms(),
  },
];
