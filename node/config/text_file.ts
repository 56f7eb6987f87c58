/** Reads text files: UTF-8, or UTF-16 with its byte-order mark. Bytes of another encoding cause an error, and are never read as other
 *  characters. Every text file is decoded here. */

import { getHeapStatistics } from "node:v8";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { CommandFailure, messageOf, systemCodeOf } from "../../command/failure.ts";
import { FileTooLargeError, readWithin, readWithinSync } from "../../storage/files/read_within.ts";
import { FILE_BYTES_MAX, SETTINGS_BYTES_MAX } from "../../types/file_limits.ts";

export type DecodedText =
  | { readonly ok: true; readonly text: string }
  /** `message` follows the file's name: "is not in UTF-8 …". */
  | { readonly ok: false; readonly message: string };

const NOT_UTF_8 = { ok: false, message: "is not in UTF-8; save it as UTF-8" } as const;

/** The text of a whole file, without its byte-order mark. */
export function decodeText(bytes: Uint8Array, encoding: string = getBOMEncoding(bytes) ?? "utf-8"): DecodedText {
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return text.includes("\0") ? NOT_UTF_8 : { ok: true, text };
  } catch {
    // The decoder's error says no more than this.
    return NOT_UTF_8;
  }
}

/** Reads a text file. Throws CommandFailure; a missing, oversized or undecodable file is a usage error. `what` names the file's role. */
export async function readTextFile(path: string, what: string, bytesMax = SETTINGS_BYTES_MAX): Promise<string> {
  return textOf(await readBytes(path, what, bytesMax), `${what} ${path}`);
}

/** Like `readTextFile`, but blocks. */
export const readTextFileSync = (path: string, what: string, bytesMax = SETTINGS_BYTES_MAX): string =>
  textOf(readBytesSync(path, what, bytesMax), `${what} ${path}`);

/** Like `readTextFile`, but returns the raw bytes. */
export async function readBytes(path: string, what: string, bytesMax = SETTINGS_BYTES_MAX): Promise<Uint8Array> {
  try {
    return await readWithin(path, bytesMax);
  } catch (cause) {
    throw readFailure(cause, { path, what });
  }
}

/** Like `readBytes`, but blocks. */
export function readBytesSync(path: string, what: string, bytesMax = SETTINGS_BYTES_MAX): Uint8Array {
  try {
    return readWithinSync(path, bytesMax);
  } catch (cause) {
    throw readFailure(cause, { path, what });
  }
}

/** The rows of a table take up to this many bytes of heap for each byte of its file. */
const HEAP_PER_TABLE_BYTE = 64;

/** The limit for a file that is parsed into rows: `bytesMax`, or the whole MiB that this process's heap can hold. */
export const tableBytesMax = (bytesMax = FILE_BYTES_MAX): number =>
  Math.min(bytesMax, Math.ceil(getHeapStatistics().heap_size_limit / HEAP_PER_TABLE_BYTE / 2 ** 20) * 2 ** 20);

function textOf(bytes: Uint8Array, name: string): string {
  const decoded = decodeText(bytes);
  if (!decoded.ok) throw new CommandFailure("usage", `${name} ${decoded.message}`);
  return decoded.text;
}

function readFailure(cause: unknown, { path, what }: { readonly path: string; readonly what: string }): CommandFailure {
  if (cause instanceof FileTooLargeError) return new CommandFailure("usage", `${what} ${cause.message}; is it the right file?`, { cause });
  const code = systemCodeOf(cause);
  if (code === "ENOENT") return new CommandFailure("usage", `${what} ${path} does not exist; check the path or create the file`, { cause });
  if (code === "EISDIR") return new CommandFailure("usage", `${what} ${path} is a directory; name the file inside it`, { cause });
  return new CommandFailure("environment", `${what} ${path} cannot be read (${messageOf(cause)}); check its permissions`, { cause });
}
