/** DA5: the light client with `sample`. It stands apart from the light client, so that what does not sample does not load blobs. */

import { createChainKnowledge } from "../../../../client/chain_knowledge.ts";
import type { RpcFailure } from "../../../../client/http.ts";
import { createNodeLightClient, type LightClient, type LightClientOptions, type NodeLightClient } from "../../../../client/light_client.ts";
import type { FailureReason } from "../../../../client/modules/failures.ts";
import { verifyEntry } from "../../../../client/modules/table_proof.ts";
import type { CallRoute } from "../../../../client/route_caller.ts";
import type { BlockHeader } from "../../../../types/blocks/block.ts";
import { modulesRoute, tableRoutesOf } from "../../../../types/rpc/module_routes.ts";
import { blobs } from "../api.ts";
import type { Announcement } from "../wire/announcement.ts";
import { askSamples, drawIndices, type SampleOptions, type Sampling } from "./sampling.ts";

/** blobNotFound: the chain has no such blob, or its time is over. blobNotCertified: no quorum has signed it yet. wrongPiece: the node sent
 *  a chunk that does not verify. unavailable: the node cannot get the chunks. unanswered: there is no verdict; see `failure`. Other
 *  reasons say why the blob's record cannot be proven. */
export type SampleRefusal =
  | { readonly ok: false; readonly reason: "blobNotFound" | "blobNotCertified" | "wrongPiece" | "unavailable" | FailureReason }
  | { readonly ok: false; readonly reason: "unanswered"; readonly failure: RpcFailure };

export type ProvenBlob = { readonly ok: true; readonly value: Announcement; readonly header: BlockHeader } | SampleRefusal;
export type ProvenSampling = { readonly ok: true; readonly value: Sampling; readonly header: BlockHeader } | SampleRefusal;

/** A light client that also samples blobs. */
export interface SamplingLightClient extends LightClient {
  /** Proves the blob's record, and verifies chunks that it draws at random. A blob that cannot be rebuilt passes at most once in 2³⁰
   *  calls. It needs an `rpc` from `createRpc`. */
  sample(number: number, options?: SampleOptions): Promise<ProvenSampling>;
}

interface Source {
  readonly call: CallRoute;
  readonly light: Pick<NodeLightClient, "verifyStateRoot">;
}

/** Creates a light client, which verifies what an untrusted node returns. */
export function createSamplingLightClient(options: LightClientOptions): SamplingLightClient {
  const light = createNodeLightClient(options, createChainKnowledge());
  return {
    ...light,
    async sample(number, how = {}) {
      const { call } = options.rpc;
      if (call === undefined) throw new TypeError("`sample` needs an `rpc` from createRpc.");
      const proven = await proveBlob({ call, light }, number, how.signal);
      if (!proven.ok) return proven;
      const answer = await askSamples(call, { blob: proven.value, indices: drawIndices(proven.value) }, how);
      return answer.ok ? { ...proven, value: answer.value } : refusalOf(answer.failure);
    },
  };
}

/** The announcement of a certified blob, under a certified state root. */
export async function proveBlob({ call, light }: Source, number: number, signal?: AbortSignal): Promise<ProvenBlob> {
  if (!Number.isSafeInteger(number) || number < 1) return { ok: false, reason: "badInput" };
  const [table, key] = [blobs.tables.records, { number }];
  const answer = await call(tableRoutesOf(blobs, table).prove, { ...key, fast: 1 }, { signal });
  if (!answer.ok) return { ok: false, reason: "unanswered", failure: answer.failure };
  const proven = await verifyEntry({ api: blobs, table, key }, answer.value, light, () => call(modulesRoute, {}, { signal }));
  if (!proven.ok) return proven;
  if (proven.value === undefined) return { ok: false, reason: "blobNotFound" };
  if (proven.value.isCertified !== true) return { ok: false, reason: "blobNotCertified" };
  return { ok: true, value: announcementOf({ ...proven.value, number } as Announcement), header: proven.header };
}

/** Without the other fields of a record. */
export function announcementOf({ number, name, sender, root, size, pieces, epoch, validators }: Announcement): Announcement {
  return { number, name, sender, root, size, pieces, epoch, validators };
}

function refusalOf(failure: RpcFailure): SampleRefusal {
  if (failure.type === "malformed") return { ok: false, reason: "wrongPiece" };
  const isMissing = failure.type === "refused" && ["unavailable", "void"].includes(failure.code);
  return isMissing ? { ok: false, reason: "unavailable" } : { ok: false, reason: "unanswered", failure };
}
