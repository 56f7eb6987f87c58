/** Serves state sync (E26 to E29): the available snapshot, its proof, and its parts. */

import type { Store, StoredSnapshot } from "../../storage/interface.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { fromHex } from "../../types/bytes.ts";
import { Height } from "../../types/ids.ts";
import { PAGE_HEADERS_MAX } from "../../types/limits.ts";
import { CHUNK_BYTES, chunksOf } from "../../types/sync/chunks.ts";
import { isCommon } from "../../types/sync/common_heights.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { Certificate } from "../../types/votes/vote.ts";

export interface SnapshotServerOptions {
  readonly store: Pick<Store, "finalHeight" | "finality" | "blockAt" | "snapshots">;
  readonly commonHeightsApart: number;
}

/** A response computed in slices. It yields where the event loop may run, and returns the response. */
export type SlicedResponse = Generator<undefined, SyncResponse, undefined>;

type Asked = Extract<SyncRequest, { readonly type: "snapshot" | "parts" | "keygen" }>;

const NONE: SyncResponse = { type: "snapshot", headers: [], certificate: undefined, manifest: [] };

/** Serves a request for pages asynchronously, so that disk reads stay off the main thread. */
export async function servePages({ snapshots }: Pick<Store, "snapshots">, names: readonly string[]): Promise<SyncResponse> {
  const parts = await snapshots.parts(names);
  const end = parts.findIndex((part) => !isPage(part));
  return { type: "parts", parts: end < 0 ? parts : parts.slice(0, end) };
}

/** E29: the rate limit charged each requested name as one page, so larger parts are not served as pages. */
const isPage = (part: Uint8Array): boolean => part.length <= CHUNK_BYTES;

/** A response yields after each page, since each may need a disk read. */
export function createSnapshotServer({ store, commonHeightsApart }: SnapshotServerOptions): (request: Asked) => SlicedResponse {
  const headerAt = (height: number): BlockHeader | undefined => store.blockAt(Height.of(height))?.header;

  /** The first header whose executed height is at least `executed`. Executed heights never decrease along the chain. */
  function firstNaming(executed: Height): BlockHeader | undefined {
    let [low, high]: [number, number] = [executed + 1, store.finalHeight + 1];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((headerAt(middle)?.executedHeight ?? 0) >= executed) high = middle;
      else low = middle + 1;
    }
    return headerAt(low);
  }

  /** The first certificate from `height` on that is for a final block. No chain of headers leads to the certificate of a tail block (E5). */
  function proofFrom(height: Height): Certificate | undefined {
    for (let at = height; at < height + PAGE_HEADERS_MAX; at = Height.next(at)) {
      const certificate = store.finality(at)?.certificate;
      if (certificate === undefined) return undefined;
      const { height: certified, blockHash } = certificate.ballot;
      if (store.finality(certified)?.blockHash === blockHash) return certificate;
    }
    return undefined;
  }

  /** Undefined if no header names the snapshot's height, or no certificate is near enough to that header. */
  function offerOf({ height, manifest, keygenName }: StoredSnapshot): SyncResponse | undefined {
    const naming = firstNaming(height);
    const certificate = naming?.executedHeight === height ? proofFrom(naming.height) : undefined;
    if (naming === undefined || certificate === undefined || certificate.ballot.height >= naming.height + PAGE_HEADERS_MAX)
      return undefined;
    const headers: BlockHeader[] = [];
    for (let at: number = naming.height; at <= certificate.ballot.height; at++) {
      const header = headerAt(at);
      if (header === undefined) return undefined;
      headers.push(header);
    }
    return { type: "snapshot", headers, certificate, manifest: [fromHex(keygenName), ...chunksOf(manifest)] };
  }

  return function* (request) {
    if (request.type === "keygen") return { type: "keygen", pieces: chunksOf(store.snapshots.part(request.name) ?? new Uint8Array(0)) };
    if (request.type === "parts") {
      const parts: Uint8Array[] = [];
      for (const name of request.names) {
        const part = store.snapshots.part(name);
        if (part === undefined || !isPage(part)) break;
        parts.push(part);
        yield;
      }
      return { type: "parts", parts };
    }
    for (const height of store.snapshots.heights.toReversed()) {
      if (height < request.fromHeight) break;
      const snapshot = isCommon(height, commonHeightsApart) ? store.snapshots.at(height) : undefined;
      const offer = snapshot && offerOf(snapshot);
      if (offer !== undefined) return offer;
    }
    return NONE;
  };
}
