/** Which tests each gate runs. The quick one has eight minutes on two cores, and both together have 55. Together they run every file on
 *  Node, and on Deno all but the long ones that depend little on the runtime. `npm run test:deno` runs those too. */

import { dirname } from "node:path";
import type { RuntimeName } from "../../node/command/runtimes.ts";
import { LONG_TESTS } from "./long_tests.ts";

export type Gate = "quick" | "long";

/** Long tests with these prefixes also run on Deno: files, sockets, processes, native addons, WebAssembly, and results that must be equal
 *  on both runtimes. */
export const LONG_ON_DENO: readonly string[] = [
  "modules/programs/test/hostile.test.ts",
  "modules/programs/test/specification.test.ts",
  "modules/channels/test/kills.test.ts",
  "modules/margin/test/model_comparison.test.ts",
  "modules/fees/test/forecast.test.ts",
  "modules/rent/test/rules.test.ts",
  "test/applications/",
  "test/client/honest_nodes.test.ts",
  "test/client/light_client.test.ts",
  "test/crypto/",
  "test/ledger/state_root.test.ts",
  "test/node/",
  "test/p2p/",
  "test/released/store.test.ts",
  "test/simulator/modules/determinism.test.ts",
  "test/simulator/mutants/",
  "test/simulator/run.test.ts",
  "test/storage/",
  "test/testnet/end_to_end.test.ts",
  "test/types/",
];

/** The files of one gate on one runtime. On Node the quick gate has all that are not listed as long. On Deno it has the first of those in each folder:
 *  the code is the same, and starting a process for each file would take most of its time. */
export function filesOf(gate: Gate, runtime: RuntimeName, all: readonly string[]): readonly string[] {
  const short = all.filter((file) => !LONG_TESTS.includes(file));
  const quick = new Set(
    runtime === "node" ? short : [...Map.groupBy(short, (file) => dirname(file)).values()].flatMap((files) => files.slice(0, 1)),
  );
  return all.filter((file) => quick.has(file) === (gate === "quick") && (runtime === "node" || !isOnlyOnNode(file)));
}

function isOnlyOnNode(file: string): boolean {
  return LONG_TESTS.includes(file) && !LONG_ON_DENO.some((prefix) => file.startsWith(prefix));
}
