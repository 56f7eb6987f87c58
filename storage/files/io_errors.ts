/** Recognizes the errors of a failing device (EIO), and turns those of the store's reads into errors that name the file (V14). */

import { constants } from "node:os";
import { readError } from "../errors.ts";
import { isSqliteIoError } from "../indexes/sqlite.ts";
import type { Files, OpenFile } from "./files.ts";

/** Searches the chain of causes. Some calls of Deno give the number only in the message. */
export function isIoError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const isOwn = ("code" in error && error.code === "EIO") || error.message.includes(`(os error ${constants.errno.EIO})`);
  return isOwn || isSqliteIoError(error) || isIoError(error.cause);
}

/** Wraps `files` so that a read that fails with EIO throws StoreError "readFailed". */
export function withReadErrors(files: Files): Files {
  return {
    ...files,
    open: (path) => fileWithReadErrors(reading(path, () => files.open(path))),
    create: (path) => fileWithReadErrors(files.create(path)),
    exists: (path) => reading(path, () => files.exists(path)),
    list: (path) => reading(path, () => files.list(path)),
    readAll: (path) => reading(path, () => files.readAll(path)),
    readRange: (path, range) => reading(path, () => files.readRange(path, range)),
    readRangeLater: (path, range) => files.readRangeLater(path, range).catch((error: unknown) => fail(path, error)),
  };
}

const fileWithReadErrors = (file: OpenFile): OpenFile => ({
  path: file.path,
  get size() {
    return file.size;
  },
  append: (parts) => file.append(parts),
  writeAt: (bytes, position) => file.writeAt(bytes, position),
  read: (position, length) => reading(file.path, () => file.read(position, length)),
  truncate: (length) => file.truncate(length),
  sync: () => file.sync(),
  close: () => file.close(),
});

function reading<Result>(path: string, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    return fail(path, error);
  }
}

function fail(path: string, error: unknown): never {
  throw isIoError(error) ? readError(path, error) : error;
}
