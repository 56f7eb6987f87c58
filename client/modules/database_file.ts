/** Reads an application's SQL database from a node, as of one height (QL12). It believes the node. */

import type { Height } from "../../types/ids.ts";
import { PAGE_BYTES, pageCountOf } from "../../types/modules/database.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { databaseRouteOf, PART_HEAD_BYTES, PART_PAGES } from "../../types/rpc/database_route.ts";
import { type Answer, malformed } from "../http.ts";
import type { CallRoute } from "../route_caller.ts";

export interface DatabaseRequest {
  readonly api: Pick<ModuleApi, "name">;
  readonly minHeight: number;
  /** How long to ask again for one part while the node is busy or behind. */
  readonly patienceMs: number;
  /** Gets the file's parts in order, with the size of the whole. It returns false to stop. */
  readonly onPart: (pages: Uint8Array, fileBytes: number) => boolean;
}

const RETRY_MS = 200;

export async function readDatabase(call: CallRoute, request: DatabaseRequest): Promise<Answer<{ height: number; bytes: number }>> {
  let [height, pageCount] = [request.minHeight, 1];
  for (let from = 0; from < pageCount; from += PART_PAGES) {
    const answer = await readPart(call, request, { from, height: height as Height });
    if (!answer.ok) return answer;
    const { pages } = answer.value;
    if (from === 0) [height, pageCount] = [answer.value.height, pageCountOf(pages)];
    if (answer.value.height !== height || pages.length !== Math.min(PART_PAGES, pageCount - from) * PAGE_BYTES)
      return malformed("a part of the database does not fit the first one");
    if (!request.onPart(pages, pageCount * PAGE_BYTES)) break;
  }
  return { ok: true, value: { height, bytes: pageCount * PAGE_BYTES } };
}

async function readPart(call: CallRoute, { api, patienceMs }: DatabaseRequest, part: { readonly from: number; readonly height: Height }) {
  const read = (body: unknown) =>
    body instanceof Uint8Array && body.length >= PART_HEAD_BYTES + PAGE_BYTES
      ? { height: Number(new DataView(body.buffer, body.byteOffset).getBigUint64(0, true)), pages: body.subarray(PART_HEAD_BYTES) }
      : undefined;
  for (const endMs = performance.now() + patienceMs; ;) {
    const answer = await call(databaseRouteOf(api), part, { read, bytesMax: PART_HEAD_BYTES + PART_PAGES * PAGE_BYTES });
    if (answer.ok || answer.failure.type !== "refused" || !answer.failure.canRetry || performance.now() >= endMs) return answer;
    const waitMs = Math.min(RETRY_MS, answer.failure.retryAfterMs ?? RETRY_MS);
    await new Promise((resolve) => setTimeout(resolve, waitMs));
  }
}
