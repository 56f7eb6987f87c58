/** DB2 Runs a counterexample in a fresh process, as its replay command does. Responds with the finding, if there is one. */

import { loadChoice } from "../modules/choice.ts";
import type { Counterexample } from "../modules/counterexample.ts";
import { type DeclaredModule, findChosen } from "../modules/declared.ts";
import { examineCounterexample } from "../modules/probe.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { respondAsFreshProcess } from "./fresh_process.ts";

export interface CounterexampleRequest {
  readonly file: string;
  readonly protocol: Scenario["protocol"];
  readonly counterexample: Counterexample;
}

await respondAsFreshProcess(async ({ file, protocol, counterexample }: CounterexampleRequest) => {
  const { modules } = await loadChoice([], { applicationFile: file });
  return examineCounterexample({ application: findChosen(modules, counterexample) as DeclaredModule, protocol }, counterexample).finding;
});
