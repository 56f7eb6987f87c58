/** E16: the file next to a genesis that holds its initial state. It has a format line, then the candidates, the manifest and each page, each
 *  prefixed by its length in 4 bytes little-endian. It needs no checksum, because the ledger verifies all of it against the root in
 *  genesis. */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import type { Inheritance } from "../../ledger/modules/hooks.ts";
import { asciiBytes, bytesEqual } from "../../types/bytes.ts";
import { STATE_FILE_BYTES_MAX, sizeText } from "../../types/file_limits.ts";
import { membersCodec } from "../../types/members/members.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";

const FORMAT = asciiBytes("sealstone state 1\n");
const LENGTH_BYTES = 4;
/** Larger than any manifest. */
const PART_BYTES_MAX = 256 * 1024 * 1024;

export const stateFileOf = (genesisFile: string): string => `${genesisFile}.state`;

export async function writeStateFile(path: string, { candidates = membersCodec.encode([]), manifest, chunks }: Inheritance): Promise<void> {
  const framed = [candidates, manifest, ...chunks.map(bytesOfChunk)].flatMap((part) => [
    new Uint8Array(Uint32Array.of(part.length).buffer),
    part,
  ]);
  try {
    await writeFile(path, [FORMAT, ...framed]);
  } catch (cause) {
    throw new CommandFailure("environment", `state ${path} cannot be written (${messageOf(cause)})`, { cause });
  }
}

/** Throws CommandFailure "usage". */
export function readStateFile(path: string, bytesMax = STATE_FILE_BYTES_MAX): Inheritance {
  let file: number | undefined;
  try {
    file = openSync(path, "r");
    requireWithin(fstatSync(file).size, bytesMax);
    if (!bytesEqual(take(file, FORMAT.length), FORMAT)) throw new Error("it is no state of format 1");
    const [candidates, manifest, ...chunks] = partsOf(file, bytesMax);
    if (manifest === undefined) throw new Error("it ends too early");
    return { candidates, manifest, chunks };
  } catch (cause) {
    throw stateFailure(path, cause);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

export function stateFailure(path: string, cause: unknown): CommandFailure {
  const advice = "this chain begins with the state of another one: copy the file that `genesis --from-store` wrote beside its genesis";
  return new CommandFailure("usage", `state ${path} cannot be used (${messageOf(cause)}); ${advice}`, { cause });
}

function requireWithin(bytes: number, bytesMax: number): void {
  if (bytes > bytesMax) throw new Error(`it is larger than ${sizeText(bytesMax)}`);
}

/** It counts the bytes, since a pipe has no size. */
function* partsOf(file: number, bytesMax: number): Generator<Uint8Array> {
  let bytes = FORMAT.length;
  for (let head = take(file, LENGTH_BYTES); head.length > 0; head = take(file, LENGTH_BYTES)) {
    const length = new DataView(head.buffer).getUint32(0, true);
    const part = take(file, Math.min(length, PART_BYTES_MAX));
    if (length === 0 || part.length !== length) throw new Error("it is damaged, or ends too early");
    bytes += LENGTH_BYTES + length;
    requireWithin(bytes, bytesMax);
    yield part;
  }
}

/** Reads `count` bytes, or fewer at the end of the file. */
function take(file: number, count: number): Uint8Array {
  const bytes = new Uint8Array(count);
  return bytes.subarray(0, readSync(file, bytes, 0, count, null));
}
