/** Which tests each gate runs. The quick one has eight minutes on two cores, and both together have 55. Together they run every file on
 *  Node. On Deno they run a file of each folder, and those that depend most on the runtime; `npm run test:deno` runs all. */

import { dirname } from "node:path";
import type { RuntimeName } from "../../node/command/runtimes.ts";
import { LONG_TESTS } from "./long_tests.ts";

export type Gate = "quick" | "long";

/** Prefixes of the files that the long gate runs on Deno: disk, sockets, processes, native addons, WebAssembly, and results that must be
 *  equal on both runtimes. */
export const ON_DENO: readonly string[] = [
  "modules/programs/test/hostile.test.ts",
  "modules/programs/test/specification.test.ts",
  "modules/programs/test/vm.test.ts",
  "test/conformance/",
  "test/crypto/",
  "test/ledger/state_root.test.ts",
  "test/node/command/",
  "test/node/ingress/",
  "test/node/machine/",
  "test/node/operator/validator_process.test.ts",
  "test/node/rpc/events.test.ts",
  "test/p2p/mixed.test.ts",
  "test/p2p/network.test.ts",
  "test/p2p/two_nodes.test.ts",
  "test/p2p/web_sockets.test.ts",
  "test/released/store.test.ts",
  "test/simulator/modules/determinism.test.ts",
  "test/simulator/mutants/mutants.test.ts",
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
  if (gate === "quick") return all.filter((file) => quick.has(file));
  return all.filter((file) => !quick.has(file) && (runtime === "node" || ON_DENO.some((prefix) => file.startsWith(prefix))));
}
