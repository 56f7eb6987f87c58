/** The text of a file that the customer has picked. Editors on Windows may have saved it as UTF-16. */

import { LARGE_FILE_BYTES_MAX, sizeText } from "../../../../types/file_limits.ts";

export async function textOfFile(file: Blob): Promise<string> {
  if (file.size > LARGE_FILE_BYTES_MAX) throw new RangeError(`This file is larger than ${sizeText(LARGE_FILE_BYTES_MAX)}.`);
  // Unlike `file.text()`, a FileReader follows the byte-order mark.
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result as string);
    reader.onerror = () => reject(reader.error);
    reader.readAsText(file);
  });
}
