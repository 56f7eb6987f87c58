/** The benchmarks of margin in `npm run bench`. */

import type { ComponentBench } from "../../../../scripts/bench/components.ts";

const MARGIN_ACCOUNTS = 100_000;

export const benches: readonly ComponentBench[] = [
  {
    name: "margin",
    about: `perpetuals: a fill beside a spot fill; new marks for ${MARGIN_ACCOUNTS} accounts in calm, in a crash, and with deleveraging`,
    relativeTo: "hash64Us",
    run: async () => (await import("./margin_bench.ts")).benchMargin({ accounts: MARGIN_ACCOUNTS }),
  },
  {
    name: "margin-migration",
    about: `the plan that raises margin to version 2 at ${MARGIN_ACCOUNTS} positions, and the blocks that then move rows`,
    relativeTo: "hash64Us",
    run: async () => (await import("./migration_bench.ts")).benchMigration({ positions: MARGIN_ACCOUNTS }),
  },
];
