/** Request and response on `/sealstone/sync/1` and `/sealstone/chain/1`: one length-prefixed request and response per stream, in
 *  `it-pipe` pipelines.
 *
 *  Limits: requests in flight, shared and per peer, in both directions (excess is refused, but see VC1); a deadline on everything,
 *  which is extended while a response progresses at `responseBytesPerSecondMin` or faster; the size of a response; and for full nodes,
 *  requests and bytes per second. A full node paces itself to that rate. A peer that exceeds it is refused and may retry; only a flood of
 *  refused requests is penalized. So is a response that has the wrong type, has more than was requested, is too large, or is malformed. */

import { setTimeout } from "node:timers";
import type { Connection, Stream } from "@libp2p/interface";
import { decode } from "it-length-prefixed";
import { pipe } from "it-pipe";
import { Uint8ArrayList } from "uint8arraylist";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { Height, ValidatorIndex } from "../../types/ids.ts";
import { PAGE_HEADERS_MAX } from "../../types/limits.ts";
import type { PeerKey, PenaltyReason } from "../../types/sender.ts";
import { answerBytesMax, CHAIN_REQUESTS, decodeResponseInPlace, encodeResponseInPlace, type SyncResponse } from "../../types/sync/sync.ts";
import { type SyncRequest, syncRequestCodec } from "../../types/sync/sync_request.ts";
import { describeError, NetworkError } from "../errors.ts";
import type { NetworkLimits } from "../limits.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import { widenWindow } from "../transport/internals.ts";
import { CHAIN_PROTOCOL, SYNC_PROTOCOL } from "../wire.ts";
import { createPartTurns, rateWhenBusy } from "./part_turns.ts";
import { createRequestSlots, type Slot } from "./request_slots.ts";
import { createDeadline, type Deadline, endStream, isOversizeError, orAborted, writeMessage } from "./stream_io.ts";
import { createGarbageCount } from "./young_garbage.ts";

export interface Requests {
  request(
    peer: PeerKey,
    request: SyncRequest,
    options: { readonly deadlineMs: number; readonly signal: AbortSignal },
  ): Promise<SyncResponse>;
  /** libp2p's handler of inbound streams. Never rejects. */
  serve(stream: Stream, connection: Connection): Promise<void>;
  /** Aborts all requests in flight. */
  stop(): void;
}

const END_MS = 1_000;
/** As many bytes may be in flight as the connection has carried within this time, so nothing queues behind them for longer. */
const CARRIED_MS = 1_000;
/** VC2: what a validator may need before it can sign again. */
const SERVED_WHILE_THROTTLED: ReadonlySet<SyncRequest["type"]> = new Set([
  "block",
  "transactions",
  "timeoutCertificates",
  "headers",
  "blocks",
  "boundaries",
]);

/** A peer's request that we have admitted. */
interface Admitted {
  readonly slot: Slot;
  readonly isThrottled: boolean;
  responseBytes: number;
}

export function createRequests(options: {
  /** Undefined for a full node. */
  readonly self: ValidatorIndex | undefined;
  readonly limits: NetworkLimits;
  readonly peers: PeerTable;
  readonly nowMs: () => number;
  readonly busyShare: () => number;
  readonly isPoor: (peer: PeerKey) => boolean;
  readonly penalize: (peer: Peer, reason: PenaltyReason) => void;
  readonly onRequest: (peer: Peer, request: SyncRequest) => Promise<SyncResponse>;
  /** A request could not be answered; for the log. */
  readonly onUnanswered: (peer: Peer, detail: string) => void;
}): Requests {
  const { self, limits, peers, penalize } = options;
  const underWay = new Set<Deadline>();
  /** Measured on the peer's last response with pages; 0 if that was slow. */
  const carriedBytes = new WeakMap<Peer, number>();
  const slotsOut = createRequestSlots({ sharedMax: limits.requestsOutMax, queuedMax: limits.requestsOutPerPeerMax });
  const slotsIn = createRequestSlots({ sharedMax: limits.requestsInMax, queuedMax: limits.requestsInPerPeerMax });
  const noteMoved = createGarbageCount();
  const awaitTurn = createPartTurns({
    bytesPerSecond: () =>
      self === undefined ? limits.fullNodePartBytesPerSecond : rateWhenBusy(limits.validatorPartBytesPerSecond, options.busyShare()),
    nowMs: options.nowMs,
    sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  });

  async function request(
    key: PeerKey,
    wanted: SyncRequest,
    bounds: { readonly deadlineMs: number; readonly signal: AbortSignal },
  ): Promise<SyncResponse> {
    const peer = peers.get(key);
    if (peer === undefined) throw new NetworkError({ code: "gone", detail: `${key} is not connected`, cause: undefined });
    const slot = peer.requestsOut < limits.requestsOutPerPeerMax ? slotsOut.take(peer.identity.validator) : undefined;
    if (slot === undefined) {
      throw new NetworkError({ code: "busy", detail: "too many requests are under way", cause: undefined });
    }
    if (wanted.type !== "parts" && !mayAsk(peer)) {
      slot.release();
      throw new NetworkError({ code: "busy", detail: "a full node may not ask more often", cause: undefined });
    }
    const deadline = createDeadline(bounds.deadlineMs, `${wanted.type} request`);
    const onAbort = () => deadline.cancel(new NetworkError({ code: "aborted", detail: "caller gave up", cause: bounds.signal.reason }));
    if (bounds.signal.aborted) onAbort();
    bounds.signal.addEventListener("abort", onAbort, { once: true });
    underWay.add(deadline);
    peer.requestsOut++;
    let receivedBytes = 0;
    const onReceived = (bytes: number) => {
      receivedBytes += bytes;
      deadline.extend(earnedMs(bytes));
    };
    try {
      if (slot.turn !== undefined) await orAborted(slot.turn, deadline.signal);
      const startMs = options.nowMs();
      const answer = await exchange(peer, wanted, { signal: deadline.signal, onReceived });
      if (wanted.type === "parts") carriedBytes.set(peer, options.nowMs() - startMs <= CARRIED_MS ? answer.length : 0);
      noteMoved(answer.length);
      return validateResponse(peer, wanted, answer);
    } catch (error) {
      carriedBytes.delete(peer);
      throw toNetworkError(error, { signal: deadline.signal, connection: peer.connection, receivedBytes });
    } finally {
      slot.release();
      peer.requestsOut--;
      underWay.delete(deadline);
      bounds.signal.removeEventListener("abort", onAbort);
      deadline.clear();
    }
  }

  function mayAsk(peer: Peer): boolean {
    if (self !== undefined || peer.identity.validator === undefined) return true;
    return (peer.link === undefined ? peer.askLimiter : peer.linkedAskLimiter).take(1, options.nowMs());
  }

  /** The time allowed for transferring this many bytes. */
  const earnedMs = (bytes: number): number => (bytes * 1_000) / limits.responseBytesPerSecondMin;

  async function exchange(
    peer: Peer,
    wanted: SyncRequest,
    { signal, onReceived }: { readonly signal: AbortSignal; readonly onReceived: (bytes: number) => void },
  ): Promise<Uint8Array> {
    signal.throwIfAborted();
    const protocol = CHAIN_REQUESTS.has(wanted.type) ? CHAIN_PROTOCOL : SYNC_PROTOCOL;
    const stream = await peer.connection.newStream(protocol, { signal, maxOutboundStreams: limits.requestsOutPerPeerMax + 1 });
    try {
      // Doubled, or a window update would be needed in the middle of the response.
      if (wanted.type === "parts") widenWindow(stream, Math.min(2 * (carriedBytes.get(peer) ?? 0), limits.streamWindowBytesMax));
      const count = (source: AsyncIterable<Uint8Array | Uint8ArrayList>) => counted(source, onReceived);
      const maxDataLength = Math.min(limits.responseBytesMax, answerBytesMax(wanted.type));
      const answer = pipe(stream, count, (source) => decode(source, { maxDataLength }), firstMessage);
      const written = writeMessage(stream, syncRequestCodec.encode(wanted), { signal }).then(() => stream.close({ signal }));
      const [bytes] = await orAborted(Promise.all([answer, written]), signal);
      if (bytes === undefined) throw new NetworkError({ code: "refused", detail: "peer closed the stream unanswered", cause: undefined });
      return bytes;
    } catch (error) {
      stream.abort(error instanceof Error ? error : new Error(String(error)));
      if (isOversizeError(error)) {
        penalize(peer, "wrongResponse");
        throw new NetworkError({ code: "invalid", detail: "answer is larger than allowed", cause: error });
      }
      throw error;
    } finally {
      // Not awaited: it never rejects and ends within its deadline.
      void endStream(stream, END_MS);
    }
  }

  function validateResponse(peer: Peer, wanted: SyncRequest, bytes: Uint8Array): SyncResponse {
    const decoded = decodeResponseInPlace(bytes);
    if (!decoded.ok) {
      penalize(peer, "malformedMessage");
      throw new NetworkError({ code: "invalid", detail: `answer does not decode: ${decoded.reason}`, cause: undefined });
    }
    if (!isResponseTo(wanted, decoded.value)) {
      penalize(peer, "wrongResponse");
      throw new NetworkError({ code: "invalid", detail: `answer is not one to a ${wanted.type} request`, cause: undefined });
    }
    return decoded.value;
  }

  function admit(peer: Peer): Admitted | undefined {
    if (peer.requestsIn >= limits.requestsInPerPeerMax) return undefined;
    const { validator } = peer.identity;
    const isThrottled = validator !== undefined && options.isPoor(peer.key);
    const slot = isThrottled ? slotsIn.takeOwn(validator) : slotsIn.take(validator);
    if (slot === undefined) return undefined;
    if (validator !== undefined || requestLimiterOf(peer).take(1, options.nowMs())) return { slot, isThrottled, responseBytes: 0 };
    slot.release();
    if (!peer.refusalLimiter.take(1, options.nowMs())) penalize(peer, "flood");
    return undefined;
  }

  /** VC2: a throttled validator's slot stays taken for as long as the request costs at a stranger's rates. */
  function release({ slot, isThrottled, responseBytes }: Admitted): void {
    if (!isThrottled) return slot.release();
    const seconds = Math.max(1 / limits.strangerRequestsPerSecond, responseBytes / limits.strangerBytesPerSecond);
    setTimeout(() => slot.release(), 1_000 * seconds).unref();
  }

  async function serve(stream: Stream, connection: Connection): Promise<void> {
    const peer = peers.get(connection.remotePeer.toString() as PeerKey);
    const admitted = peer && admit(peer);
    if (peer === undefined || admitted === undefined) {
      stream.abort(new Error("request refused"));
      return;
    }
    const deadline = createDeadline(limits.serveDeadlineMs, "answering a request");
    underWay.add(deadline);
    peer.requestsIn++;
    try {
      await answer(peer, stream, deadline, admitted);
    } catch (error) {
      stream.abort(error instanceof Error ? error : new Error(String(error)));
      options.onUnanswered(peer, describeError(error));
    } finally {
      release(admitted);
      peer.requestsIn--;
      underWay.delete(deadline);
      deadline.clear();
    }
  }

  async function answer(peer: Peer, stream: Stream, deadline: Deadline, admitted: Admitted): Promise<void> {
    const { signal } = deadline;
    const question = pipe(stream, (source) => decode(source, { maxDataLength: syncRequestCodec.bytesMax }), firstMessage);
    const bytes = await orAborted(question, signal);
    // The connection closed after the stream was opened but before the request arrived, as at a restart.
    if (bytes === undefined) throw new NetworkError({ code: "gone", detail: "nothing was asked", cause: undefined });
    if (admitted.slot.turn !== undefined) await orAborted(admitted.slot.turn, signal);
    if (stream.status === "reset") throw new NetworkError({ code: "gone", detail: "the peer no longer waits", cause: undefined });
    const decoded = syncRequestCodec.decode(bytes);
    if (!decoded.ok) {
      penalize(peer, "malformedMessage");
      throw new NetworkError({ code: "invalid", detail: "request does not decode", cause: undefined });
    }
    let wanted = decoded.value;
    if (admitted.isThrottled && !SERVED_WHILE_THROTTLED.has(wanted.type)) return stream.abort(new Error("request refused"));
    if (wanted.type === "parts") {
      wanted = { ...wanted, names: wanted.names.slice(0, await orAborted(awaitTurn(peer.key, wanted.names.length), signal)) };
      // The shared rate replaces the peer's own limit, so this request is refunded (E29).
      requestLimiterOf(peer).take(-1, options.nowMs());
    }
    const response = await orAborted(options.onRequest(peer, wanted), signal);
    if (!isResponseTo(wanted, response)) {
      throw new NetworkError({ code: "invalid", detail: `our own answer is not one to a ${wanted.type} request`, cause: undefined });
    }
    const encoded = new Uint8ArrayList(...encodeResponseInPlace(response));
    admitted.responseBytes = encoded.length;
    if (response.type !== "parts") await checkSize(peer, encoded.length);
    await writeMessage(stream, encoded, { signal, onProgress: (bytes) => deadline.extend(earnedMs(bytes)) });
    noteMoved(encoded.length);
    // Waits for the connection's buffered data, which on a slow connection takes longer than closing a stream normally may.
    await stream.close({ signal });
    await endStream(stream, END_MS);
  }

  /** Full nodes get smaller responses, and a limited number of bytes per second. */
  async function checkSize(peer: Peer, bytes: number): Promise<void> {
    if (peer.identity.validator !== undefined) return;
    if (bytes > limits.strangerResponseBytesMax || !peer.byteLimiter.take(bytes, options.nowMs())) {
      throw new NetworkError({ code: "refused", detail: `${bytes} bytes are too many for a full node now`, cause: undefined });
    }
  }

  return {
    request,
    serve,
    stop() {
      const reason = new NetworkError({ code: "stopped", detail: "the network is stopping", cause: undefined });
      for (const deadline of underWay) deadline.cancel(reason);
    },
  };
}

const requestLimiterOf = (peer: Peer) => (peer.link === undefined ? peer.requestLimiter : peer.builderRequestLimiter);

/** Passes the source through and reports how many bytes arrived. */
async function* counted<Piece extends { readonly byteLength: number }>(
  source: AsyncIterable<Piece>,
  onReceived: (bytes: number) => void,
): AsyncGenerator<Piece> {
  for await (const piece of source) {
    onReceived(piece.byteLength);
    yield piece;
  }
}

async function firstMessage(source: AsyncIterable<Uint8ArrayList>): Promise<Uint8Array | undefined> {
  for await (const message of source) return message.subarray();
  return undefined;
}

/** What the caller sees: the reason of an abort if there was one; a refusal when only the stream broke; a lost peer otherwise. */
function toNetworkError(
  error: unknown,
  context: { readonly signal: AbortSignal; readonly connection: Connection; readonly receivedBytes: number },
): NetworkError {
  const { signal, connection, receivedBytes } = context;
  const known = error instanceof NetworkError ? error : signal.reason;
  if (known instanceof NetworkError)
    return new NetworkError({ code: known.code, detail: known.message, cause: known.cause, receivedBytes });
  const isUnknown = error instanceof Error && error.name === "UnsupportedProtocolError";
  const code = isUnknown ? "unsupported" : connection.status === "open" ? "refused" : "gone";
  return new NetworkError({ code, detail: describeError(error), cause: error, receivedBytes });
}

/** Does the response have the requested type, and no more than was requested? The replica validates its content. */
export function isResponseTo(request: SyncRequest, response: SyncResponse): boolean {
  switch (request.type) {
    case "status":
      return response.type === "status";
    case "block":
      return response.type === "block";
    case "headers":
      return (
        response.type === "headers" && response.headers.length <= PAGE_HEADERS_MAX && response.headers.every(isFrom(request.fromHeight))
      );
    case "blocks":
      return response.type === "blocks" && response.blocks.length <= request.hashes.length;
    case "boundaries":
      return response.type === "boundaries" && response.proofs.every(({ closing }, index) => closing.epoch === request.fromEpoch + index);
    case "timeoutCertificates": {
      if (response.type !== "timeoutCertificates") return false;
      return response.certificates.every(
        ({ ballot }) => ballot.kind === "timeout" && ballot.view >= request.fromView && ballot.view <= request.toView,
      );
    }
    case "transactions":
      return response.type === "transactions" && response.transactions.length <= request.hashes.length;
    case "snapshot":
      return response.type === "snapshot" && response.headers.length <= PAGE_HEADERS_MAX;
    case "parts":
      return response.type === "parts" && response.parts.length <= request.names.length;
    case "keygen":
      return response.type === "keygen";
  }
}

const isFrom =
  (fromHeight: Height) =>
  ({ height }: BlockHeader): boolean =>
    height >= fromHeight;
