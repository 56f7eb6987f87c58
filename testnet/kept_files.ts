/** DB5 The files that a run of real processes keeps: the directories of its networks, with keys, logs, stores and trace. */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Source } from "../simulator/kept/copy_within.ts";
import type { RunFiles } from "../simulator/kept/kept_runs.ts";
import { lacksBeginning } from "./trace/trace_files.ts";

/** The nodes must have ended. */
export function networkFilesOf(sources: readonly Source[]): RunFiles {
  const leftOut = sources.flatMap(({ path, name }) =>
    (existsSync(path) ? readdirSync(path) : [])
      .filter((node) => lacksBeginning(join(path, node, "facts")))
      .map((node) => `the beginning of the trace in ${join(name, node, "facts")}`),
  );
  return { sources, leftOut };
}
