/** The text of a file that the customer has picked. Editors on Windows may have saved it as UTF-16. */

import { LARGE_FILE_BYTES_MAX, sizeText } from "../../../../types/file_limits.ts";

export async function textOfFile(file: Blob): Promise<string> {
  if (file.size > LARGE_FILE_BYTES_MAX) throw new RangeError(`This file is larger than ${sizeText(LARGE_FILE_BYTES_MAX)}.`);
  const bytes = new Uint8Array(await file.arrayBuffer());
  if (bytes[0] === 0xfe || bytes[0] === 0) return new TextDecoder("utf-16be").decode(bytes);
  return new TextDecoder(bytes[0] === 0xff || bytes[1] === 0 ? "utf-16le" : "utf-8").decode(bytes);
}
