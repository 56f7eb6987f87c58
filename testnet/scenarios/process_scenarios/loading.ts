/** TN10, TV9 A scripted scenario runs the module that `--application` or `--module` names, or is refused before anything starts. */

import { resolve } from "node:path";
import type { LoadedChoice } from "../../../chaos/modules/choice.ts";
import type { ModuleOptions } from "../../../chaos/modules/choice_options.ts";
import { usageFailure } from "../../../command/failure.ts";
import type { ProcessScenario } from "./scenario.ts";

/** Whether it runs on the testnet's own chain and load, and not with the clients of a scenario file. */
export const hasOwnLoad = ({ takesCheckout, loadedModule, traffic }: ProcessScenario): boolean =>
  takesCheckout || loadedModule !== undefined || traffic !== undefined;

/** What the testnet of a scenario with its own load gets of the two options. Throws CommandFailure "usage". */
export function loadedBy(scripted: ProcessScenario, { applicationFile, moduleName, modules }: ModuleOptions & LoadedChoice): ModuleOptions {
  if (!hasOwnLoad(scripted) || (applicationFile ?? moduleName) === undefined) return {};
  const refuse = (option: string, why: string): never => {
    throw usageFailure(`${option} does not go with ${scripted.name}: ${why}. Nothing was started.`);
  };
  const given = applicationFile === undefined ? "--module" : "--application";
  const { takesCheckout, load, loadedModule } = scripted;
  if (takesCheckout) refuse(given, "the older release cannot run it");
  if (load === 0) refuse(given, "its accounts have no money for a load");
  if (moduleName !== undefined && (loadedModule ?? moduleName) !== moduleName) refuse("--module", `its load is that of ${loadedModule}`);
  const file = applicationFile && resolve(applicationFile);
  if (file !== undefined && (modules.findLast((module) => module.file === file)?.state?.api.parameters.bytes ?? 0) > 0)
    refuse("--application", "its genesis cannot set an application's parameters");
  return { applicationFile: file, moduleName };
}
