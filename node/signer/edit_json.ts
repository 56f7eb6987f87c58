/** Changes keys of a configuration file that an operator wrote. */

import { chmodSync, realpathSync, statSync } from "node:fs";
import { usageFailure } from "../../command/failure.ts";
import type { Files } from "../../storage/files/files.ts";
import type { Warn } from "../config/json_file.ts";
import { readJson } from "../config/json_text.ts";
import { readTextFile } from "../config/text_file.ts";
import { writeFileNow } from "./folder.ts";

type Json = Readonly<Record<string, unknown>>;

/** Atomic. A key whose new value is undefined is removed. Comments cannot be carried over, so a file that has any is kept beside it. */
export async function editJsonFile(
  { files, warn }: { readonly files: Files; readonly warn: Warn },
  file: string,
  changesOf: (json: Json) => Json,
): Promise<void> {
  const path = realpathSync(file);
  const before = await readTextFile(path, "configuration");
  const json = readJson(before);
  if (!json.ok) throw usageFailure(`configuration ${file} is not JSON: ${json.message}`);
  if (before.replace(/"(?:[^"\\]|\\.)*"/g, "").includes("/")) {
    writeFileNow(files, `${path}.old`, before);
    warn(`${file} is written without its comments; ${path}.old has them`);
  }
  const { mode } = statSync(path);
  const changed = { ...(json.value as Json), ...changesOf(json.value as Json) };
  // Every key that takes an integer beyond 2^53 takes it as a string too.
  writeFileNow(files, path, `${JSON.stringify(changed, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value), 2)}\n`);
  chmodSync(path, mode & 0o777);
}
