/** The file `record/journal`: a checkpoint, the entries of later syncs, and zeros for more. Writing over zeros changes no metadata, so a
 *  sync costs one write to the device. When the zeros are used up, an epoch begins or the signer starts, a new file replaces it.
 *
 *  frame = "SLS1" ‖ length of the payload (4) ‖ sequence (8) ‖ payload ‖ the first 16 bytes of the SHA-256 of all that */

import { createHash } from "node:crypto";
import type { SignerChange } from "../../engine/signer/interface.ts";
import { applyChange, epochOf } from "../../engine/signer/state.ts";
import { type Files, type OpenFile, replaceNow } from "../../storage/files/files.ts";
import { asciiBytes, bytesEqual, concatBytes } from "../../types/bytes.ts";
import { changesFormat, checkpointFormat, type SignerRecord } from "./record_format.ts";

export const JOURNAL_FILE = "journal";

const MAGIC = asciiBytes("SLS1");
const HEADER_BYTES = 16;
const CHECKSUM_BYTES = 16;
/** About 3,000 votes. */
const SPARE_BYTES = 2 ** 20;

/** `sequence` counts the syncs since the record was made. */
export interface JournalContent {
  readonly record: SignerRecord;
  readonly sequence: number;
}

/** A last entry that a crash has torn is left out. Its answer never left (RS3), or else a counter file shows that it is missing. */
export function readJournal(files: Files, directory: string): JournalContent | "missing" | "damaged" | "otherFormat" {
  const bytes = files.readAll(`${directory}/${JOURNAL_FILE}`);
  if (bytes === undefined) return "missing";
  let frame = frameAt(bytes, 0);
  if (frame === undefined) return "damaged";
  const record = checkpointFormat.decode(frame.payload);
  if (record === undefined) return "otherFormat";
  let { state } = record;
  const format = changesFormat(state.position);
  for (let next = frameAt(bytes, frame.end); next !== undefined; next = frameAt(bytes, frame.end)) {
    const changes = format.decode(next.payload);
    if (changes === undefined || next.sequence !== frame.sequence + 1) return "damaged";
    state = changes.reduce(applyChange, state);
    frame = next;
  }
  for (let at = bytes.indexOf(MAGIC[0] as number, frame.end); at >= 0; at = bytes.indexOf(MAGIC[0] as number, at + 1)) {
    if (frameAt(bytes, at) !== undefined) return "damaged";
  }
  return { record: { ...record, state }, sequence: frame.sequence };
}

/** Every method returns when its change is synced, and throws the system's error otherwise. */
export class Journal {
  readonly #files: Files;
  readonly #directory: string;
  #content: JournalContent;
  #file: OpenFile | undefined;
  #end = 0;

  /** Writes nothing yet. The first change makes a new file, which leaves a torn entry behind. */
  constructor(files: Files, directory: string, content: JournalContent) {
    this.#files = files;
    this.#directory = directory;
    this.#content = content;
  }

  get content(): JournalContent {
    return this.#content;
  }

  append(changes: readonly SignerChange[]): void {
    const { record: before, sequence } = this.#content;
    const record = { ...before, state: changes.reduce(applyChange, before.state) };
    const frame = frameOf(changesFormat(before.state.position).encode(changes), sequence + 1);
    if (this.#file === undefined || this.#end + frame.length > this.#file.size || epochOf(record.state) !== epochOf(before.state)) {
      this.replace(record);
      return;
    }
    this.#file.writeAt(frame, this.#end);
    this.#file.sync();
    this.#end += frame.length;
    this.#content = { record, sequence: sequence + 1 };
  }

  /** Atomic. */
  replace(record: SignerRecord): void {
    const sequence = this.#content.sequence + 1;
    const frame = frameOf(checkpointFormat.encode(record), sequence);
    this.close();
    replaceNow(this.#files, { directory: this.#directory, name: JOURNAL_FILE, bytes: concatBytes([frame, new Uint8Array(SPARE_BYTES)]) });
    this.#file = this.#files.open(`${this.#directory}/${JOURNAL_FILE}`);
    this.#end = frame.length;
    this.#content = { record, sequence };
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }
}

const checksumOf = (bytes: Uint8Array): Uint8Array => createHash("sha256").update(bytes).digest().subarray(0, CHECKSUM_BYTES);

function frameOf(payload: Uint8Array, sequence: number): Uint8Array {
  const numbers = new DataView(new ArrayBuffer(HEADER_BYTES - MAGIC.length));
  numbers.setUint32(0, payload.length, true);
  numbers.setBigUint64(4, BigInt(sequence), true);
  const body = concatBytes([MAGIC, new Uint8Array(numbers.buffer), payload]);
  return concatBytes([body, checksumOf(body)]);
}

function frameAt(
  bytes: Uint8Array,
  at: number,
): { readonly payload: Uint8Array; readonly sequence: number; readonly end: number } | undefined {
  if (at + HEADER_BYTES > bytes.length || !bytesEqual(bytes.subarray(at, at + MAGIC.length), MAGIC)) return undefined;
  const numbers = new DataView(bytes.buffer, bytes.byteOffset + at + MAGIC.length);
  const bodyEnd = at + HEADER_BYTES + numbers.getUint32(0, true);
  const end = bodyEnd + CHECKSUM_BYTES;
  if (end > bytes.length || !bytesEqual(checksumOf(bytes.subarray(at, bodyEnd)), bytes.subarray(bodyEnd, end))) return undefined;
  return { payload: bytes.subarray(at + HEADER_BYTES, bodyEnd), sequence: Number(numbers.getBigUint64(4, true)), end };
}
