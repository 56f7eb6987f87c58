/** OR20: the file of a sequencer or verifier: a list of records, each on the device before the call that wrote it returns. */

import { CommandFailure } from "../../../../../command/failure.ts";
import { type Files, type OpenFile, replaceNow } from "../../../../../storage/files/files.ts";
import {
  CHECKSUM_BYTES,
  containsFrame,
  decodeFrame,
  FRAME_HEADER_BYTES,
  FRAME_TYPES,
  frameHead,
  frameHeader,
} from "../../../../../storage/logs/frame.ts";
import { bytesEqual, concatBytes } from "../../../../../types/bytes.ts";

export interface Folder {
  readonly files: Files;
  readonly directory: string;
}

export class RecordFile {
  readonly #folder: Folder;
  readonly #name: string;
  readonly #header: Uint8Array;
  #file: OpenFile;

  private constructor(folder: Folder, name: string, header: Uint8Array) {
    this.#header = header;
    this.#folder = folder;
    this.#name = name;
    this.#file = folder.files.open(`${folder.directory}/${name}`);
  }

  /** A missing file is created with `header` as its first record, and the others are returned. A torn last record is cut off. Throws
   *  CommandFailure for damage before it, and for another header. */
  static open(folder: Folder, name: string, header: Uint8Array): { readonly file: RecordFile; readonly records: readonly Uint8Array[] } {
    const { files, directory } = folder;
    const path = `${directory}/${name}`;
    if (!files.exists(path)) replaceNow(files, { directory, name, bytes: encodeRecords([header]) });
    const bytes = files.readAll(path) as Uint8Array;
    const { records, end } = decodeRecords(bytes);
    if (records[0] === undefined || containsFrame(bytes.subarray(end)))
      throw new CommandFailure("environment", `${path} is damaged at byte ${end}; move it away, and start again`);
    if (!bytesEqual(records[0], header)) throw new CommandFailure("usage", `${path} belongs to another rollup or chain`);
    const file = new RecordFile(folder, name, header);
    if (end < bytes.length) file.#file.truncate(end);
    // A killed process may have left what it wrote in the page cache alone.
    file.#file.sync();
    files.syncDirectory(directory);
    return { file, records: records.slice(1) };
  }

  get size(): number {
    return this.#file.size;
  }

  append(record: Uint8Array): void {
    this.#file.append(frameOf(record));
    this.#file.sync();
  }

  /** A crash leaves all the old records or all the new ones. */
  replace(records: readonly Uint8Array[]): void {
    const { files, directory } = this.#folder;
    replaceNow(files, { directory, name: this.#name, bytes: encodeRecords([this.#header, ...records]) });
    this.#file.close();
    this.#file = files.open(this.#file.path);
  }

  close(): void {
    this.#file.close();
  }
}

export const encodeRecords = (records: readonly Uint8Array[]): Uint8Array => concatBytes(records.flatMap(frameOf));

/** The records up to the first that is incomplete or damaged, and the position at which they end. */
export function decodeRecords(bytes: Uint8Array): { readonly records: readonly Uint8Array[]; readonly end: number } {
  const records: Uint8Array[] = [];
  for (let end = 0; ;) {
    const head = frameHead(bytes.subarray(end, end + FRAME_HEADER_BYTES));
    const frame = head && decodeFrame(bytes.subarray(end, end + FRAME_HEADER_BYTES + head.payloadLength));
    if (typeof frame !== "object") return { records, end };
    records.push(frame.payload);
    end += frame.bytes.length;
  }
}

/** Records carry their own numbers, so the frames form no chain. */
function frameOf(record: Uint8Array): readonly Uint8Array[] {
  return [frameHeader({ type: FRAME_TYPES.operation, previous: new Uint8Array(CHECKSUM_BYTES), parts: [record] }), record];
}
