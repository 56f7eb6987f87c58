/** EL1: the requests and replies as they cross between threads. A block is packed. A snapshot leaves its chunks behind, and the other side
 *  fetches those that it needs, so the state is never in memory twice (TH8). */

import type { ExecutedReply, ExecuteRequest, LedgerReply, LedgerRequest } from "../../engine/replica/ledger/messages.ts";
import {
  type PackedBlock,
  type PackedRequest,
  packBlock,
  packRequest,
  unpackBlock,
  unpackRequest,
} from "../../engine/replica/ledger/packed_block.ts";
import type { ChunkSource } from "../../storage/interface.ts";
import type { StateSnapshot } from "../../types/application.ts";
import type { ApplicationFormat } from "../../types/application_view.ts";
import { assert } from "../../types/assert.ts";

type Sent<Request> = Request extends { readonly block: unknown }
  ? Omit<Request, "block"> & { readonly block: PackedBlock }
  : Request extends { readonly snapshot: infer Snapshot }
    ? Omit<Request, "snapshot"> & { readonly snapshot: Listed<Snapshot> }
    : Request;
/** With the length of each chunk in its place. */
type Listed<Snapshot> = Omit<Snapshot, "chunks"> & { readonly chunks: readonly number[] };

export type SentRequest = PackedRequest | Sent<Exclude<LedgerRequest, ExecuteRequest>>;
export type SentReply =
  | Exclude<LedgerReply, ExecutedReply>
  | (Omit<ExecutedReply, "snapshot"> & {
      readonly snapshot: { readonly state: Listed<StateSnapshot>; readonly candidates: Uint8Array } | undefined;
    });

const listed = <Snapshot extends StateSnapshot>(snapshot: Snapshot): Listed<Snapshot> => ({
  ...snapshot,
  chunks: snapshot.chunks.map(({ length }) => length),
});

export function sentRequestOf(request: LedgerRequest): SentRequest {
  if (request.type === "execute") return packRequest(request);
  if (request.type === "restore") return { ...request, snapshot: listed(request.snapshot) };
  return "block" in request ? { ...request, block: packBlock(request.block) } : request;
}

/** The prechecks that one task asks for go in one message, and so do their replies. Any other request goes at once and alone, behind them. */
export function createRequestSender(send: (requests: readonly SentRequest[]) => void): (request: LedgerRequest) => undefined {
  const prechecks: SentRequest[] = [];
  function flush(): void {
    if (prechecks.length > 0) send(prechecks.splice(0));
  }
  return (request) => {
    if (request.type !== "precheck") {
      flush();
      send([sentRequestOf(request)]);
    } else if (prechecks.push(request) === 1) queueMicrotask(flush);
  };
}

export function requestOf(sent: SentRequest, format: ApplicationFormat, chunkAt: (index: number) => Uint8Array): LedgerRequest {
  if (sent.type === "execute") return unpackRequest(sent, format);
  if (sent.type !== "restore") return "block" in sent ? { ...sent, block: unpackBlock(sent.block, format) } : sent;
  const chunks = sent.snapshot.chunks.map((length, index) => ({ length, copyTo: (target: Uint8Array) => target.set(chunkAt(index)) }));
  return { ...sent, snapshot: { ...sent.snapshot, chunks } };
}

export function sentReplyOf(reply: LedgerReply): SentReply {
  if (reply.type !== "executed") return reply;
  const { snapshot } = reply;
  return { ...reply, snapshot: snapshot && { ...snapshot, state: listed(snapshot.state) } };
}

export function replyOf(sent: SentReply, sourceOf: (height: number) => ChunkSource): LedgerReply {
  if (sent.type !== "executed") return sent;
  const { snapshot } = sent;
  if (snapshot === undefined) return { ...sent, snapshot };
  const copyTo = (): void => assert(false, "TH8: these chunks are read from their source");
  const state = {
    ...snapshot.state,
    chunks: snapshot.state.chunks.map((length) => ({ length, copyTo })),
    source: sourceOf(snapshot.state.height),
  };
  return { ...sent, snapshot: { ...snapshot, state } };
}
