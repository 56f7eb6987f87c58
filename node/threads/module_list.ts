/** TH4: code cannot be sent to a thread, so the thread imports the release's modules and the operator's application again. */

import { usageFailure } from "../command/failure.ts";
import type { NodeModuleEntry } from "../modules/entry.ts";

export interface ModuleListData {
  readonly labels: readonly string[];
  readonly applicationFile: string | undefined;
}

const labelOf = ({ api }: NodeModuleEntry): string => `${api.name} (id ${api.id}, version ${api.version})`;

export const describeModules = (modules: readonly NodeModuleEntry[]): ModuleListData => ({
  labels: modules.map(labelOf),
  applicationFile: modules.find(({ file }) => file !== undefined)?.file,
});

/** Throws CommandFailure "usage" for a module that exists only in the main thread's memory. */
export async function reloadModules(data: ModuleListData, builtIn: readonly NodeModuleEntry[]): Promise<readonly NodeModuleEntry[]> {
  const file = data.applicationFile;
  const known = file === undefined ? builtIn : await (await import("../modules/application_file.ts")).withApplication(builtIn, file);
  return data.labels.map((label) => {
    const entry = known.find((each) => labelOf(each) === label);
    if (entry !== undefined) return entry;
    throw usageFailure(`a thread cannot load the module ${label}; name its file with --application, or set "threads" to 0`);
  });
}
