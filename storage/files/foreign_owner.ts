/** Explains a failure of access by a file's owner, as after a restore by root. SQLite's errors name no file. */

import { readdirSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { isSqliteDenied } from "../indexes/sqlite.ts";

const WRITABLE_BY_OTHERS = 0o022;

/** Undefined unless access was denied, and only another user may write the directory or one of its files. */
export function foreignOwnerHint(error: unknown, directory: string, user = process.getuid?.()): string | undefined {
  const isDenied = error instanceof Error && "code" in error && (error.code === "EACCES" || error.code === "EPERM");
  if (user === undefined || !(isDenied || isSqliteDenied(error))) return undefined;
  const names = orNone(() => readdirSync(directory)) ?? [];
  for (const path of [directory, ...names.filter((name) => name !== "lost+found").map((name) => join(directory, name))]) {
    const found: Stats | undefined = orNone(() => statSync(path));
    if (found === undefined || found.uid === user || (found.mode & WRITABLE_BY_OTHERS) !== 0) continue;
    return `${path} belongs to user ${found.uid}, and this process runs as user ${user}. As root, run: chown -R ${user} ${directory}`;
  }
  return undefined;
}

/** What cannot be read has no owner to name. */
function orNone<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
