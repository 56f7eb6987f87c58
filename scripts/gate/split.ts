/** Which tests the quick gate runs. It has eight minutes on two cores; the long gate runs all others, so together they run every file once on each runtime. */

import { dirname } from "node:path";
import type { RuntimeName } from "../../node/command/runtimes.ts";
import { LONG_TESTS } from "./long_tests.ts";

export type Gate = "quick" | "long";

/** The files of one gate on one runtime. On Node the quick gate has all that are not listed as long. On Deno it has the first of those in each folder:
 *  the code is the same, and starting a process for each file would take most of its time. */
export function filesOf(gate: Gate, runtime: RuntimeName, all: readonly string[]): readonly string[] {
  const short = all.filter((file) => !LONG_TESTS.includes(file));
  const quick = new Set(
    runtime === "node" ? short : [...Map.groupBy(short, (file) => dirname(file)).values()].flatMap((files) => files.slice(0, 1)),
  );
  return all.filter((file) => quick.has(file) === (gate === "quick"));
}
