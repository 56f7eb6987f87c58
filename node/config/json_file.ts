/** Reads JSON files that operators write and checks them against a schema, so that every mistake is named by its path in the
 *  file together with what is allowed there. */

import type { z } from "zod";
import { CommandFailure } from "../../command/failure.ts";
import { FILE_BYTES_MAX } from "../../types/file_limits.ts";
import { readJson } from "./json_text.ts";
import { readTextFile } from "./text_file.ts";

/** The number of mistakes listed in one message; the rest are only counted. */
const ISSUES_SHOWN_MAX = 8;

/** Receives a message, without a line end, about a problem that should be fixed but does not stop the program. */
export type Warn = (message: string) => void;

/** Reads `path` as JSON of `schema`. `what` names the file's role in messages ("configuration", "genesis"). */
export async function readJsonFile<T>(path: string, what: string, schema: z.ZodType<T>, warn?: Warn): Promise<T> {
  return jsonOf(await readTextFile(path, what), { where: `${what} ${path}`, schema, warn });
}

/** Like `readJsonFile`, for a file that may list a chain's accounts, such as a genesis. */
export async function readLargeJsonFile<T>(path: string, what: string, schema: z.ZodType<T>, warn?: Warn): Promise<T> {
  return jsonOf(await readTextFile(path, what, FILE_BYTES_MAX), { where: `${what} ${path}`, schema, warn });
}

function jsonOf<T>(text: string, { where, schema, warn }: { where: string; schema: z.ZodType<T>; warn: Warn | undefined }): T {
  const json = readJson(text);
  if (!json.ok) throw new CommandFailure("usage", `${where} is not JSON: ${json.message}`);
  for (const summary of json.repeated) warn?.(`${where}: ${summary}`);
  return checkJson(json.value, where, schema);
}

/** Throws CommandFailure "usage" with every mistake. `where` names the value's source in that message. */
export function checkJson<T>(value: unknown, where: string, schema: z.ZodType<T>): T {
  const result = schema.safeParse(value);
  if (!result.success) throw new CommandFailure("usage", `${where} has mistakes:\n${describeIssues(result.error).join("\n")}`);
  return result.data;
}

/** One line for each mistake: `  rpc.port: must be a whole number from 0 to 65535`. */
export function describeIssues(error: {
  readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
}): string[] {
  const lines = error.issues.slice(0, ISSUES_SHOWN_MAX).map((issue) => `  ${pathText(issue.path)}: ${issue.message}`);
  const hidden = error.issues.length - lines.length;
  return hidden > 0 ? [...lines, `  and ${hidden} more`] : lines;
}

/** `peers[2].addresses[0]`; the whole document is called "(file)". */
export function pathText(path: readonly PropertyKey[]): string {
  let text = "";
  for (const part of path) text += typeof part === "number" ? `[${part}]` : `${text === "" ? "" : "."}${String(part)}`;
  return text === "" ? "(file)" : text;
}
