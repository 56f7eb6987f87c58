/** SP6: the two control frames by which a proposal travels as runs (integers little-endian):
 *
 *    CONTROL_RUNS 1 | serial 4 | runs 2 | for each run: gap 4, batch id 32, first 2, count 2 | the proposal's frame without the runs' hashes
 *    CONTROL_WHOLE_REQUEST 1 | serial 4
 *
 *  `gap` counts the bytes of the rest that stand between this run and the one before. Putting the hashes back gives the proposal's own
 *  frame, byte for byte, which is then decoded and checked like any other. */

import { concatBytes, toHex, writeHex } from "../../types/bytes.ts";
import { HASH_BYTES } from "../../types/codec.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { BatchId } from "../../types/ids.ts";
import { BLOCK_TRANSACTIONS_MAX, FRAME_BYTES_MAX } from "../../types/limits.ts";
import { isProposalFrame } from "../../types/message.ts";
import { CONTROL_RUNS, CONTROL_WHOLE_REQUEST, tokenBytes } from "../wire.ts";
import type { Run } from "./batch_directory.ts";

export interface RunsFrame {
  readonly serial: number;
  readonly runs: readonly (Omit<Run, "position"> & { readonly gap: number })[];
  readonly rest: Uint8Array;
  /** The size of the proposal's frame. */
  readonly wholeBytes: number;
}

const HEAD_BYTES = 7;
const RUN_BYTES = 40;

/** `whole` is a proposal's frame whose column of hashes begins at `columnAt`. */
export function encodeRuns(parts: {
  readonly serial: number;
  readonly whole: Uint8Array;
  readonly columnAt: number;
  readonly runs: readonly Run[];
}): Uint8Array {
  const { serial, whole, columnAt, runs } = parts;
  const head = new Uint8Array(HEAD_BYTES + RUN_BYTES * runs.length);
  const view = new DataView(head.buffer);
  view.setUint8(0, CONTROL_RUNS);
  view.setUint32(1, serial, true);
  view.setUint16(5, runs.length, true);
  const rest: Uint8Array[] = [];
  let from = 0;
  for (const [index, { position, batch, first, count }] of runs.entries()) {
    const at = HEAD_BYTES + RUN_BYTES * index;
    const start = columnAt + HASH_BYTES * position;
    view.setUint32(at, start - from, true);
    writeHex(batch, head, at + 4);
    view.setUint16(at + 36, first, true);
    view.setUint16(at + 38, count, true);
    rest.push(whole.subarray(from, start));
    from = start + HASH_BYTES * count;
  }
  return concatBytes([head, ...rest, whole.subarray(from)]);
}

/** Undefined unless the frame can become a proposal's within all limits. Never throws, and keeps no view of `body`. */
export function decodeRuns(body: Uint8Array): RunsFrame | undefined {
  if (body.length < HEAD_BYTES) return undefined;
  const view = new DataView(body.buffer, body.byteOffset, body.length);
  const restAt = HEAD_BYTES + RUN_BYTES * view.getUint16(5, true);
  if (restAt === HEAD_BYTES || !isProposalFrame(body.subarray(restAt))) return undefined;
  const runs: RunsFrame["runs"][number][] = [];
  let [gaps, hashes] = [0, 0];
  for (let at = HEAD_BYTES; at < restAt; at += RUN_BYTES) {
    const [gap, first, count] = [view.getUint32(at, true), view.getUint16(at + 36, true), view.getUint16(at + 38, true)];
    gaps += gap;
    hashes += count;
    // No run stands in place of the frame's type.
    if (gaps === 0 || count === 0 || hashes > BLOCK_TRANSACTIONS_MAX) return undefined;
    runs.push({ gap, batch: toHex<BatchId>(body.subarray(at + 4, at + 36)), first, count });
  }
  const wholeBytes = body.length - restAt + HASH_BYTES * hashes;
  if (gaps > body.length - restAt || wholeBytes > FRAME_BYTES_MAX) return undefined;
  return { serial: view.getUint32(1, true), runs, rest: new Uint8Array(body.subarray(restAt)), wholeBytes };
}

/** The proposal's frame. Undefined if a run does not lie within a batch that `find` knows. */
export function expandRuns({ runs, rest, wholeBytes }: RunsFrame, find: (id: BatchId) => HashColumn | undefined): Uint8Array | undefined {
  const whole = new Uint8Array(wholeBytes);
  let [from, to] = [0, 0];
  for (const { gap, batch, first, count } of runs) {
    const hashes = find(batch);
    if (hashes === undefined || first + count > hashes.length) return undefined;
    whole.set(rest.subarray(from, from + gap), to);
    whole.set(hashes.part(first, first + count).bytes, to + gap);
    from += gap;
    to += gap + HASH_BYTES * count;
  }
  whole.set(rest.subarray(from), to);
  return whole;
}

export const encodeWholeRequest = (serial: number): Uint8Array => concatBytes([Uint8Array.of(CONTROL_WHOLE_REQUEST), tokenBytes(serial)]);
