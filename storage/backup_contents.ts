/** E32: lists the files of a backup, each with its size and a checksum of its end. A live store treats a short journal as a crash, so
 *  only this list distinguishes a complete backup from a truncated transfer. Record checksums detect damage before the end of a file.
 *  SQLite has none, so a database is listed with a checksum of all its bytes too. */

import { crc32 } from "node:zlib";
import { StoreError } from "./errors.ts";
import type { Files, OpenFile } from "./files/files.ts";
import type { ListedFile, StoredIdentity } from "./files/identity_file.ts";

/** `name` is relative to the directory. */
export function describeFile(
  files: Files,
  { directory, name, isDatabase }: { readonly directory: string; readonly name: string; readonly isDatabase: boolean },
): ListedFile {
  const file = files.open(`${directory}/${name}`);
  try {
    return { name, size: file.size, endCrc: endCrcOf(file), ...(isDatabase ? { wholeCrc: wholeCrcOf(file) } : {}) };
  } finally {
    file.close();
  }
}

/** Throws StoreError "corrupt" for the first listed file that is missing or has changed. Backups of earlier releases have no list. */
export function checkContents(files: Files, directory: string, identity: StoredIdentity): void {
  for (const listed of listedIn(files, directory, identity)) {
    const change = findChange(files, directory, listed);
    if (change !== undefined) throw incompleteError(change);
  }
}

/** The listed databases that are missing or have changed. Nothing would notice their wrong rows later. */
export function damagedDatabases(files: Files, directory: string, identity: StoredIdentity): readonly string[] {
  return listedIn(files, directory, identity)
    .filter((listed) => listed.wholeCrc !== undefined && findChange(files, directory, listed) !== undefined)
    .map(({ name }) => name);
}

/** An earlier release that opens a backup in place creates a counter, and leaves the now outdated list unchanged. */
function listedIn(files: Files, directory: string, { contents = [] }: StoredIdentity): readonly ListedFile[] {
  return files.exists(`${directory}/counter`) ? [] : contents;
}

function findChange(files: Files, directory: string, { name, size, endCrc, wholeCrc }: ListedFile): string | undefined {
  if (!files.exists(`${directory}/${name}`)) return `${name} is missing`;
  const found = describeFile(files, { directory, name, isDatabase: wholeCrc !== undefined });
  if (found.size !== size) return `${name} has ${found.size} bytes and had ${size} when the backup was made`;
  if (found.endCrc !== endCrc) return `the end of ${name} has changed since the backup was made`;
  return found.wholeCrc === wholeCrc ? undefined : `${name} has changed since the backup was made`;
}

/** A transfer may preallocate a file, and so leave zeros after the point where it broke off. */
const END_BYTES = 64 * 1024;

const endCrcOf = (file: OpenFile): number => crc32(file.read(Math.max(0, file.size - END_BYTES), END_BYTES));

const READ_BYTES = 1024 * 1024;

function wholeCrcOf(file: OpenFile): number {
  let crc = 0;
  for (let position = 0; position < file.size; position += READ_BYTES) crc = crc32(file.read(position, READ_BYTES), crc);
  return crc;
}

function incompleteError(what: string): StoreError {
  const message =
    `The backup is incomplete: ${what}. It is the operator's move: transfer it again, or use another backup. ` +
    "`sealstone store restore --accept-damage` restores what is left, if that can be opened.";
  return new StoreError({ code: "corrupt", message });
}
