/** DA8: what nodes ask each other. A request is its type (1), the blob's number (8) and a body. A response is 0 and a body, or the number
 *  of a refusal. */

import { concatBytes } from "../../../../types/bytes.ts";
import { t } from "../../../../types/schema/index.ts";
import { RUNS_BYTES_MAX } from "../crypto/runs.ts";
import { SAMPLES_MAX } from "../wire/layout.ts";
import { REFUSALS, type Refusal } from "./holder.ts";

export const PROTOCOL = "/sealstone/blobs/1";
const HEAD_BYTES = 9;
export const MESSAGE_BYTES_MAX = HEAD_BYTES + RUNS_BYTES_MAX;

export type Request = { readonly number: number } /** The response is a signature. */ & (
  | { readonly type: "store"; readonly run: Uint8Array }
  /** The response is runs: those of the indices that the peer holds, and without indices all that it holds. */
  | { readonly type: "fetch"; readonly indices: readonly number[] }
);

export type Response = Uint8Array | Refusal;

export function encodeRequest(request: Request): Uint8Array {
  const head = new Uint8Array(HEAD_BYTES);
  head[0] = request.type === "store" ? 1 : 2;
  t.u64.encode(request.number, head, 1);
  return concatBytes([
    head,
    request.type === "store" ? request.run : Uint8Array.from(request.indices.flatMap((index) => [index, index >> 8])),
  ]);
}

export function decodeRequest(bytes: Uint8Array): Request | undefined {
  const [number, body] = [t.u64.decode(bytes, 1), bytes.subarray(HEAD_BYTES)];
  if (number === undefined) return undefined;
  if (bytes[0] === 1) return { type: "store", number, run: body };
  if (bytes[0] !== 2 || body.length % 2 !== 0 || body.length > 2 * SAMPLES_MAX) return undefined;
  return { type: "fetch", number, indices: Array.from({ length: body.length / 2 }, (_, at) => t.u16.decode(body, 2 * at) as number) };
}

export const encodeResponse = (response: Response): Uint8Array =>
  typeof response === "string" ? Uint8Array.of(REFUSALS.indexOf(response) + 1) : concatBytes([Uint8Array.of(0), response]);

export const decodeResponse = (bytes: Uint8Array): Response | undefined =>
  bytes[0] === 0 ? bytes.subarray(1) : REFUSALS[(bytes[0] ?? 0) - 1];
