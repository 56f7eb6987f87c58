/** Text files as people's editors save them: UTF-8, with or without a byte-order mark, and UTF-16. Bytes of another encoding are refused by their line,
 *  never read as other characters. Everything that reads a text file decodes it here. */

import { readFile, stat } from "node:fs/promises";
import { CommandFailure, messageOf, systemCodeOf } from "../command/failure.ts";

export type DecodedText =
  | { readonly ok: true; readonly text: string }
  /** `message` follows the file's name: "is not in UTF-8 …". */
  | { readonly ok: false; readonly message: string };

/** Above the largest genesis: 65,536 balances take 12 MB. */
const FILE_BYTES_MAX = 64 * 1024 * 1024;

/** The text of a whole file, without its byte-order mark. */
export function decodeText(bytes: Uint8Array): DecodedText {
  const encoding = encodingOf(bytes);
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    // What the bytes might have meant, nobody can tell; the first one that does not fit becomes U+FFFD here.
    const [before = ""] = new TextDecoder(encoding).decode(bytes).split("\uFFFD");
    return { ok: false, message: `is not in UTF-8: line ${before.split(/\r\n?|\n/).length} holds other bytes; save it as UTF-8` };
  }
  if (text.includes("\0")) return { ok: false, message: "is no text, or in an encoding that is not read here; save it as UTF-8" };
  return { ok: true, text };
}

/** Files of ours begin with a character below U+0080, which shows UTF-16 without a mark, too. */
function encodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === undefined || second === undefined) return "utf-8";
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return "utf-8";
}

/** Reads a text file. Throws CommandFailure: one that is missing or no text is the operator's mistake. `what` names the file's role. */
export async function readTextFile(path: string, what: string): Promise<string> {
  const decoded = decodeText(await readBytes(path, what));
  if (!decoded.ok) throw new CommandFailure("usage", `${what} ${path} ${decoded.message}`);
  return decoded.text;
}

/** The same for what is not read as text alone. */
export async function readBytes(path: string, what: string): Promise<Uint8Array> {
  try {
    if ((await stat(path)).size <= FILE_BYTES_MAX) return await readFile(path);
  } catch (cause) {
    const code = systemCodeOf(cause);
    if (code === "ENOENT")
      throw new CommandFailure("usage", `${what} ${path} does not exist; check the path or create the file`, { cause });
    if (code === "EISDIR") throw new CommandFailure("usage", `${what} ${path} is a directory; name the file inside it`, { cause });
    throw new CommandFailure("environment", `${what} ${path} cannot be read (${messageOf(cause)}); check its permissions`, { cause });
  }
  throw new CommandFailure("usage", `${what} ${path} is larger than ${FILE_BYTES_MAX / 1024 / 1024} MiB; is it the right file?`);
}
