/** DB2 Runs a counterexample in a fresh process, as its replay command does. Responds with the finding, if there is one. */

import { loadApplication } from "../../node/modules/application_file.ts";
import { assert } from "../../types/assert.ts";
import type { Counterexample } from "../modules/counterexample.ts";
import { wrapHostFunctions } from "../modules/host_reads.ts";
import { examineCounterexample } from "../modules/probe.ts";
import { respondAsFreshProcess } from "./fresh_process.ts";

export interface CounterexampleRequest {
  readonly file: string;
  readonly counterexample: Counterexample;
}

await respondAsFreshProcess(async ({ file, counterexample }: CounterexampleRequest) => {
  wrapHostFunctions();
  const loaded = [await loadApplication(file), await loadApplication(file, { copy: 1 })];
  const [original, copy] = loaded.map(({ versions }) => versions.find(({ api }) => api.version === counterexample.version));
  assert(original?.application !== undefined && copy?.application !== undefined, "the command has loaded this version");
  const handlers = { original: original.application.handlers, copy: copy.application.handlers };
  return examineCounterexample({ ...(await original.state()), file, handlers }, counterexample).finding;
});
