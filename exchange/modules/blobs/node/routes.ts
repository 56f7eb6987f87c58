/** DA10: the routes that put, get and sample blobs, and their limits. */

import type { Context } from "hono";
import type { ModuleView } from "../../../../node/modules/interface.ts";
import { readBody, refusalOf } from "../../../../node/rpc/http/body.ts";
import { badRequest, busy, failureResponse, notFound } from "../../../../node/rpc/http/errors.ts";
import { type ServedRoute, serve } from "../../../../node/rpc/http/serve.ts";
import { createBudget } from "../../../../p2p/rate_limiter.ts";
import { wholeTreeOf } from "../crypto/chunk_tree.ts";
import { encodeRuns } from "../crypto/runs.ts";
import { chunkBytesOf, DATA_CHUNKS } from "../wire/layout.ts";
import { getRoute, putRoute, sampleRoute } from "../wire/routes.ts";
import { type Blob, hasLapsed } from "./chain.ts";
import { disperse } from "./dispersal.ts";
import { type Peers, peersOf } from "./peers.ts";
import { gather, type Retrieved, sample } from "./retrieval.ts";
import type { BlobService } from "./service.ts";

/** For each route. The bytes are those that a request may make this node hash, at about 3 ms a MiB. */
export const REQUESTS_MAX = 8;
const BYTES_PER_SECOND = 32 * 2 ** 20;
/** Fetching and checking the chunks of a sample costs about as much as hashing this. */
const SAMPLE_BYTES = 512 * 1_024;

interface Call {
  readonly blob: Blob;
  readonly service: BlobService;
  readonly peers: Peers;
}

export function blobRoutes(view: ModuleView<BlobService>): readonly ServedRoute[] {
  const limitedPut = limited(view, ({ pieces, size }) => pieces * chunkBytesOf(size));
  const limitedGet = limited(view, ({ size }) => DATA_CHUNKS * chunkBytesOf(size));
  const limitedSample = limited(view, () => SAMPLE_BYTES);
  return [
    serve(putRoute, async ({ number }, context) => {
      await view.service?.untilAnnounced(number);
      const found = findBlob(view, number);
      // A request takes its place and its bytes of the budget only once its body is here.
      const body = found instanceof Response ? found : await chunksIn(context, found);
      return body instanceof Response ? body : await limitedPut(number, (call) => put(call, body));
    }),
    serve(getRoute, ({ number }) =>
      limitedGet(number, async ({ blob, peers }) => responseOf(blob, await gather(blob, peers.holders(blob)))),
    ),
    serve(sampleRoute, ({ number, indices: text }) =>
      limitedSample(number, async ({ blob, peers, service: { rebuilder } }) => {
        const indices = text.split(",").map(Number);
        if (indices.some((index) => index >= blob.pieces))
          return failureResponse(badRequest(`blob ${number} has ${blob.pieces} pieces`, "draw indices below that"));
        return responseOf(blob, await sample(blob, indices, { holders: peers.holders(blob), rebuilder }));
      }),
    ),
  ];
}

function findBlob({ service }: ModuleView<BlobService>, number: number): Omit<Call, "peers"> | Response {
  const blob = service?.chain.blobOf(number);
  if (service !== undefined && blob !== undefined) return { blob, service };
  const isOver = number <= (service?.chain.announced() ?? 0);
  if (isOver) return failureResponse(notFound(`the time of blob ${number} is over`, "validators no longer keep its pieces"));
  return failureResponse(notFound(`this node knows no blob ${number}`, "announce it first, or ask a node that has caught up"));
}

/** Returns a function that finds the blob, and runs the handler if the route has room for it. */
function limited(view: ModuleView<BlobService>, bytesOf: (blob: Blob) => number) {
  const budget = createBudget({ perSecond: BYTES_PER_SECOND, nowMs: performance.now() });
  let running = 0;
  return async <T>(number: number, handle: (call: Call) => Promise<T>): Promise<T | Response> => {
    const found = findBlob(view, number);
    if (found instanceof Response) return found;
    const { blob, service } = found;
    const retryAfterMs = budget.waitMs(performance.now());
    if (retryAfterMs > 0 || running >= REQUESTS_MAX)
      return failureResponse({ ...busy("this node is handling too many blobs"), retryAfterMs: Math.max(100, retryAfterMs) });
    budget.spend(bytesOf(blob), performance.now());
    running++;
    return await handle({ blob, service, peers: peersOf(view.core, service) }).finally(() => running--);
  };
}

const adviceOf = ({ pieces, size }: Blob): string => `send all ${pieces} pieces of ${chunkBytesOf(size)} bytes, as the SDK encodes them`;
const wrongPieces = (blob: Blob): Response =>
  refusal(422, "wrongPieces", `these are not the pieces of blob ${blob.number}`, adviceOf(blob));
const tooLate = ({ number }: Blob): Response =>
  refusal(422, "tooLate", `the time to certify blob ${number} has passed`, "announce it again");

/** The request's body, if it has the length of all chunks. */
async function chunksIn(context: Context, { blob, service }: Omit<Call, "peers">): Promise<Uint8Array | Response> {
  if (hasLapsed(blob, service.chain)) return tooLate(blob);
  const bytes = blob.pieces * chunkBytesOf(blob.size);
  const body = await readBody(context, bytes);
  if (body === "tooLarge") return refusal(413, "tooLarge", `the body exceeds ${bytes} bytes`, adviceOf(blob));
  if (body === "dropped" || body === "broken") return refusalOf(body, bytes);
  return body !== "empty" && body.length === bytes ? body : wrongPieces(blob);
}

async function put({ blob, service: { chain, bls }, peers }: Call, body: Uint8Array): Promise<Response | { certificate: Uint8Array }> {
  const tree = wholeTreeOf(blob, body);
  if (tree?.root !== blob.root) return wrongPieces(blob);
  if (hasLapsed(blob, chain)) return tooLate(blob);
  const set = chain.setOf(blob.epoch);
  if (set === undefined) return failureResponse(busy(`this node does not know the validators of epoch ${blob.epoch} yet`));
  const result = await disperse({ chainId: chain.chainId, blob, tree, set, bls, peers });
  if (result instanceof Uint8Array) return { certificate: result };
  return refusal(
    503,
    "noQuorum",
    `too few validators signed (${result.refusals.join(", ")})`,
    "send the pieces again, perhaps to another node",
  );
}

function responseOf({ number }: Blob, result: Retrieved): Response {
  if (result === "busy") return failureResponse(busy(`the pieces of blob ${number} cannot be fetched or rebuilt now`));
  if (result === "void") return refusal(422, "void", `blob ${number} is badly encoded`, "get it to verify that");
  if (result === "unavailable")
    return refusal(
      503,
      "unavailable",
      `fewer than ${DATA_CHUNKS} pieces of blob ${number} can be had`,
      "ask again later, or ask a validator",
    );
  return new Response(encodeRuns(result) as Uint8Array<ArrayBuffer>, { headers: { "content-type": "application/octet-stream" } });
}

const refusal = (status: 413 | 422 | 503, code: string, message: string, advice: string): Response =>
  failureResponse({ status, code, message, advice, canRetry: status === 503 });
