/** Reads a CSV file of prices, which may be compressed with gzip. */

import { gunzipSync } from "node:zlib";
import { usageFailure } from "../../command/failure.ts";
import { InputError } from "../../types/assets/units.ts";
import { sizeText } from "../../types/file_limits.ts";
import { type PriceTable, parsePriceTable } from "./price_table.ts";
import { decodeText, readBytes, tableBytesMax } from "./text_file.ts";

/** It and `series` of its result throw CommandFailure, which names the file. */
export async function readPriceFile(path: string, what = "the price file"): Promise<PriceTable> {
  return decodePriceFile(await readBytes(path, what, tableBytesMax()), path, what);
}

/** `readPriceFile` for the bytes of the file at `path`. */
export function decodePriceFile(bytes: Uint8Array, path: string, what = "the price file", noun?: "count"): PriceTable {
  const text = csvTextOf(bytes, `${what} ${path}`);
  const explained = <T>(read: () => T): T => {
    try {
      return read();
    } catch (error) {
      throw error instanceof InputError ? usageFailure(`${what} ${path}: ${error.message}`) : error;
    }
  };
  const table = explained(() => parsePriceTable(text, noun));
  return { ...table, series: (column, options) => explained(() => table.series(column, options)) };
}

/** The text of a file in any common encoding, which may be compressed. Throws CommandFailure, which begins with `name`. */
export function csvTextOf(bytes: Uint8Array, name: string): string {
  const decoded = decodeText(unpacked(bytes, name));
  if (!decoded.ok) throw usageFailure(`${name} ${decoded.message}`);
  return decoded.text;
}

function unpacked(bytes: Uint8Array, name: string): Uint8Array {
  if (bytes[0] === 0x50 && bytes[1] === 0x4b && bytes[2] === 3) throw usageFailure(`${name} is a workbook or a zip file; save it as CSV`);
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: tableBytesMax() });
  } catch {
    throw usageFailure(`${name} is a damaged gzip file, or holds more than ${sizeText(tableBytesMax())}`);
  }
}
