/** Finds what `defineChaos` has returned for an application: the export `chaos` of its file, or of `NAME.chaos.ts` beside it. Only the
 *  commands that test load this, and never a validator. */

import { pathToFileURL } from "node:url";
import { CommandFailure } from "../../../command/failure.ts";
import type { DefinedChaos } from "../../../ledger/modules/chaos_definition.ts";
import type { LoadedApplication } from "../../../node/modules/application_file.ts";
import { allObserved, observed } from "../../../node/modules/observed_handlers.ts";
import { describeLoadError, importFile, isFile } from "../../../node/modules/user_file.ts";
import { isRecord } from "../../../types/modules/declaration_check.ts";
import { WATCHDOG } from "../watchdog.ts";
import type { MonitoredApplication } from "./monitor.ts";

const EXPECTED = "write: export const chaos = defineChaos(application, { … })";

/** One entry for each version, oldest first. None for a file that exports `states`. Throws CommandFailure "usage". */
export async function loadMonitored(loaded: LoadedApplication): Promise<readonly MonitoredApplication[]> {
  if (loaded.application === undefined) {
    const beside = besideOf(loaded.file);
    if (!isFile(beside)) return [];
    throw new CommandFailure("usage", `${beside}: it needs defineApplication, and ${loaded.file} exports states; remove or rename it`);
  }
  const chaos = observedChaos(await loadChaos(loaded));
  return loaded.versions.map(({ api }) => ({ api, chaos: api.version === chaos?.application.version ? chaos : undefined }));
}

async function loadChaos({ file, api, exports }: LoadedApplication): Promise<DefinedChaos | undefined> {
  const beside = besideOf(file);
  const source = isFile(beside) ? beside : file;
  const fail = (message: string, cause?: unknown) => new CommandFailure("usage", `${source}: ${message}`, { cause });
  const own = Object.keys(exports).filter((name) => isChaos(exports[name]));
  if (source === beside && own.length > 0) throw fail(`${file} exports ${own[0]} too; keep one of them`);
  if (own.some((name) => name !== "chaos")) throw fail(`what defineChaos returns must be the export chaos alone; ${EXPECTED}`);
  if (source === file && exports.chaos === undefined) return undefined;
  const { chaos } = await importFile(pathToFileURL(source).href).catch((error: unknown) => {
    throw fail(describeLoadError(error), error);
  });
  if (!isChaos(chaos)) throw fail(`its export chaos is missing, or is not from defineChaos; ${EXPECTED}`);
  const { name, version } = chaos.application;
  if (name !== api.name || version !== api.version)
    throw fail(`chaos is defined for version ${version} of "${name}", and not for version ${api.version} of "${api.name}"`);
  return chaos;
}

/** DM13: these functions may loop too. */
function observedChaos(chaos: DefinedChaos | undefined): DefinedChaos | undefined {
  if (chaos === undefined) return undefined;
  const { name } = chaos.application;
  const observe = WATCHDOG.observer();
  return {
    ...chaos,
    workload: observed(`the workload of ${name}`, chaos.workload, observe),
    properties: allObserved(`the property ${name}`, chaos.properties, observe),
    sometimes: allObserved(`the function ${name}.sometimes`, chaos.sometimes, observe),
  };
}

const besideOf = (file: string): string => file.replace(/\.m?[tj]s$/, ".chaos$&");

/** By its shape, since it may come from another copy of this package. */
const isChaos = (value: unknown): value is DefinedChaos =>
  isRecord(value) && isRecord(value.application) && Object.keys(value.application).join() === "name,version";
