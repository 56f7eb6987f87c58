/** The steps of putting and reading a blob, at a node of the caller's choice and without failover. Unlike the SDK they also send badly
 *  encoded chunks, and say what each single node responds. */

import { randomInt } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Client } from "../../../../../client/modules/client.ts";
import { urlOf } from "../../../../../types/rpc/route.ts";
import { blobs } from "../../api.ts";
import type { ChunkTree } from "../../crypto/chunk_tree.ts";
import { type ErasureCode, rebuildBlob } from "../../crypto/coding.ts";
import { decodeRuns, isSampleOf, provenRunsOf } from "../../crypto/runs.ts";
import { type Commitment, sampleCountOf } from "../../wire/layout.ts";
import { getRoute, putRoute, sampleRoute } from "../../wire/routes.ts";

export type NumberedBlob = Commitment & { readonly number: number };

const OPEN = { urgent: true, prove: false } as const;
const DEADLINE_MS = 15_000;
const [BUSY_TRIES_MAX, BUSY_PAUSE_MS] = [20, 100];

/** Undefined if the node does not tell the number. Throws ClientError. */
export async function announceBlob(
  client: Client,
  { tree, ...given }: { readonly name: string; readonly size: number; readonly epoch: number; readonly tree: ChunkTree },
): Promise<NumberedBlob | undefined> {
  const raw = client.use(blobs).blobs;
  const signal = AbortSignal.timeout(DEADLINE_MS);
  const { hash, height } = await client.send([raw.operations.announce({ ...given, root: tree.root })], { ...OPEN, signal });
  const page = await raw.events.announced({ where: { sender: client.account ?? "" }, count: 32 }, { minHeight: height, signal });
  const number = page.ok ? page.value.events.find(({ transaction }) => transaction === hash)?.fields.number : undefined;
  return number === undefined ? undefined : { number, root: tree.root, size: given.size, pieces: tree.count };
}

/** Returns "certified", or the code of the node's error. Throws ClientError. */
export async function certifyBlob(client: Client, url: string, { number }: NumberedBlob, tree: ChunkTree): Promise<string> {
  const headers = { "content-type": "application/octet-stream" };
  const bytes = await ask(url + urlOf(putRoute, { number }), { method: "POST", headers, body: tree.data as Uint8Array<ArrayBuffer> });
  if (typeof bytes === "string") return bytes;
  const response = putRoute.response.read(JSON.parse(new TextDecoder().decode(bytes)));
  if (response === undefined) return "malformed";
  await client.send([client.use(blobs).blobs.operations.certify(response)], { ...OPEN, signal: AbortSignal.timeout(DEADLINE_MS) });
  return "certified";
}

/** The data, "void", or the code of an error. */
export async function readBlob(code: ErasureCode, url: string, blob: NumberedBlob): Promise<Uint8Array | string> {
  const bytes = await ask(url + urlOf(getRoute, blob));
  if (typeof bytes === "string") return bytes;
  const rebuilt = rebuildBlob(code, blob, provenRunsOf(blob, bytes) ?? []);
  return rebuilt.type === "blob" ? rebuilt.data : rebuilt.type;
}

/** Returns "passed", or the code of an error. */
export async function sampleBlob(url: string, blob: NumberedBlob): Promise<string> {
  const indices = Array.from({ length: sampleCountOf(blob.pieces) }, () => randomInt(blob.pieces));
  const bytes = await ask(url + urlOf(sampleRoute, { number: blob.number, indices: indices.join() }));
  if (typeof bytes === "string") return bytes;
  const runs = decodeRuns(blob, bytes) ?? [];
  return indices.every((index, at) => isSampleOf(blob, index, runs[at])) ? "passed" : "wrongPieces";
}

/** The body of a success, the code of an error, or "silent". It asks again while the node is busy. */
async function ask(url: string, init: RequestInit = {}): Promise<Uint8Array | string> {
  for (let tries = 1; ; tries++) {
    const result = await fetch(url, { ...init, signal: AbortSignal.timeout(DEADLINE_MS) })
      .then(async (response) =>
        response.ok ? await response.bytes() : ((await response.json()) as { error: { code: string } }).error.code,
      )
      .catch(() => "silent");
    if (result !== "busy" || tries === BUSY_TRIES_MAX) return result;
    await pause(BUSY_PAUSE_MS);
  }
}
