/** TH4: code cannot be sent to a thread, so the thread imports the release's modules and the operator's application again. */

import { join } from "node:path";
import { CommandFailure, usageFailure } from "../../command/failure.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { FILE_BYTES_MAX } from "../../types/file_limits.ts";
import { readBytesSync } from "../config/text_file.ts";
import { isDeferred, type ListedEntry, loadEntries } from "../modules/entry.ts";

export interface ModuleListData {
  readonly labels: readonly string[];
  /** NM2: the labels of the entries that are not imported yet. The thread imports the others at once. */
  readonly deferred: readonly string[];
  readonly applicationFile: string | undefined;
}

const labelOf = ({ api }: ListedEntry): string => `${api.name} (id ${api.id}, version ${api.version})`;

export const describeModules = (modules: readonly ListedEntry[]): ModuleListData => ({
  labels: modules.map(labelOf),
  deferred: modules.filter(isDeferred).map(labelOf),
  applicationFile: modules.find(({ file }) => file !== undefined)?.file,
});

/** By path, as the first thread of this process found them. */
const firstTexts = new Map<string, string>();

/** A node that starts again within its process keeps the main thread's code, and a new thread would import what is on disk now. Throws
 *  CommandFailure "environment" if the package or the application was replaced. */
export function requireSameCode({ applicationFile }: ModuleListData): void {
  for (const file of [join(PROJECT_ROOT, "package.json"), applicationFile ?? []].flat()) {
    const text = new TextDecoder().decode(readBytesSync(file, "the file", FILE_BYTES_MAX));
    if (text !== (firstTexts.get(file) ?? text))
      throw new CommandFailure(
        "environment",
        `${file} has changed since this process began; start the node again, and it uses the new code`,
      );
    firstTexts.set(file, text);
  }
}

/** Throws CommandFailure "usage" for a module that exists only in the main thread's memory. */
export async function reloadModules(data: ModuleListData, builtIn: readonly ListedEntry[]): Promise<readonly ListedEntry[]> {
  const file = data.applicationFile;
  const known = file === undefined ? builtIn : await (await import("../modules/application_file.ts")).withApplication(builtIn, file);
  const entries = data.labels.map(async (label) => {
    const entry = known.find((each) => labelOf(each) === label);
    if (entry !== undefined) return data.deferred.includes(label) ? [entry] : loadEntries([entry]);
    throw usageFailure(`a thread cannot load the module ${label}; name its file with --application, or set "threads" to 0`);
  });
  return (await Promise.all(entries)).flat();
}
