/** The direct link with one peer: one long-lived consensus stream per direction over one connection.
 *  Frames wait in a bounded queue and leave together in one write, as long as the stream takes them; received bytes are cut
 *  into frames as they come. Between validators batches of transactions have a stream of their own beside it (D7). Status, ping and pong are handled here; everything else goes to the owner. */

import type { Stream, StreamMessageEvent } from "@libp2p/interface";
import { describeError } from "../errors.ts";
import type { NetworkLimits } from "../limits.ts";
import {
  addressBytes,
  addressOf,
  batchBytesMax,
  CONTROL_DUPLICATE,
  CONTROL_PING,
  CONTROL_PONG,
  CONTROL_STATUS,
  controlFrame,
  type LinkStatus,
  linkStatusCodec,
  TELLING_PROTOCOL,
  tokenBytes,
  tokenOf,
} from "../wire.ts";
import { type BatchQueue, createBatchQueue } from "./batch_queue.ts";
import { createFrameParser, type FrameFailure, type FrameParser } from "./frame_parser.ts";
import { createFrameQueue, type FrameKind, type FrameQueue } from "./frame_queue.ts";
import type { TurnEnd } from "./turn_end.ts";

export interface LinkBreak {
  /** A stream of ours ended or was reset; otherwise the peer does not take or send anything. */
  readonly isStreamOver: boolean;
  readonly detail: string;
}

export interface DirectLinkOwner {
  /** May the peer send this frame now? One that may not is dropped, control frames like others. */
  isAllowed(body: Uint8Array): boolean;
  /** A frame of `types/message.ts`: type byte and encoding. */
  onFrame(body: Uint8Array): void;
  /** An encoded batch of transactions (types/transactions/batch.ts). */
  onBatch(batch: Uint8Array): void;
  onStatus(status: LinkStatus): void;
  /** The peer was asked to let somebody else with our key in, who came from `address`. */
  onDuplicate(address: string): void;
  /** Both directions are open. */
  onUp(): void;
  /** The bytes cannot be trusted any more; the owner penalizes and closes the connection. */
  onMalformed(failure: FrameFailure | "control"): void;
  /** A stream ended or is stuck; the owner closes the connection, or this link. */
  onBroken(failure: LinkBreak): void;
}

export interface DirectLink {
  readonly isUp: boolean;
  readonly queue: FrameQueue;
  readonly batches: BatchQueue;
  readonly roundTripMs: number | undefined;
  readonly lastSeenMs: number;
  /** When the last ping that was answered had been sent. */
  readonly answeredMs: number;
  /** May we send what TELLING_PROTOCOL has, and will the peer? */
  readonly isReportedTo: boolean;
  readonly speaksBatchProtocol: boolean;
  /** Frames dropped from the queue since the last call. */
  takeDropped(): number;
  /** `frame` has its length before it. */
  queueFrame(kind: FrameKind, frame: Uint8Array): void;
  /** V3: the same for a frame that is worth no write of its own. It leaves with the next one, or at the next `check`. */
  queueAlong(kind: FrameKind, frame: Uint8Array): void;
  /** The same for a batch, where `batches` is open. */
  queueBatch(frame: Uint8Array): void;
  queueStatus(status: LinkStatus): void;
  queuePing(): void;
  /** Nothing where the peer does not know it. */
  queueDuplicateNotice(address: string): void;
  attachOutbound(stream: Stream): void;
  attachInbound(stream: Stream): void;
  /** The peer's stream of batches. */
  attachInboundBatches(stream: Stream): void;
  /** Judges stuck writes and silence. */
  check(nowMs: number): void;
  /** Hands what waits to the stream now. */
  flush(): void;
  /** No call reaches the owner afterwards. */
  close(): void;
  /** Resets both streams: of a closed link whose connection stays. */
  abort(error: Error): void;
}

export interface DirectLinkOptions {
  readonly limits: NetworkLimits;
  readonly turnEnd: TurnEnd;
  readonly nowMs: () => number;
  readonly owner: DirectLinkOwner;
}

export function createDirectLink({ limits, turnEnd, nowMs, owner }: DirectLinkOptions): DirectLink {
  const queue = createFrameQueue({ bytesMax: limits.queueBytesMax, framesMax: limits.queueFramesMax });
  let outbound: Stream | undefined;
  let inbound: Stream | undefined;
  let isClosed = false;
  let isFlushDue = false;
  let stuckSinceMs: number | undefined;
  let lastSeenMs = nowMs();
  let roundTripMs: number | undefined;
  let answeredMs = Number.NEGATIVE_INFINITY;
  let dropped = 0;

  function over(detail: string): void {
    if (!isClosed) owner.onBroken({ isStreamOver: true, detail });
  }

  function flush(): void {
    isFlushDue = false;
    if (isClosed || outbound === undefined || outbound.status !== "open") return;
    try {
      while (!outbound.writableNeedsDrain) {
        const batch = queue.take(limits.writeBytesMax);
        if (batch === undefined) return;
        outbound.send(batch);
      }
      stuckSinceMs ??= nowMs();
    } catch (error) {
      over(`write failed: ${describeError(error)}`);
    }
  }

  function queueAlong(kind: FrameKind, frame: Uint8Array): void {
    if (!isClosed) dropped += queue.push(kind, frame);
  }

  function queueFrame(kind: FrameKind, frame: Uint8Array): void {
    queueAlong(kind, frame);
    if (isClosed || isFlushDue) return;
    isFlushDue = true;
    turnEnd.flush(flush);
  }

  function onBody(body: Uint8Array): void {
    if (!owner.isAllowed(body) || isClosed) return;
    const type = body[0] as number;
    if (type < CONTROL_STATUS) owner.onFrame(body);
    else if (!handleControl(type, body) && !isClosed) owner.onMalformed("control");
  }

  function handleControl(type: number, body: Uint8Array): boolean {
    if (type === CONTROL_STATUS) {
      const decoded = linkStatusCodec.decode(body.subarray(1));
      if (decoded.ok) owner.onStatus(decoded.value);
      return decoded.ok;
    }
    if (type === CONTROL_DUPLICATE) {
      const address = addressOf(body.subarray(1));
      if (address !== undefined) owner.onDuplicate(address);
      return address !== undefined;
    }
    const token = tokenOf(body);
    if (token === undefined) return false;
    if (type === CONTROL_PING) queueFrame("pong", controlFrame(CONTROL_PONG, tokenBytes(token)));
    // The token is our own clock, cut to 32 bits; a wild one says nothing.
    if (type === CONTROL_PONG) {
      roundTripMs = Math.min(limits.linkSilenceMs, (Math.trunc(nowMs()) - token) >>> 0);
      answeredMs = nowMs() - roundTripMs;
    }
    return true;
  }

  /** Cuts what comes on a stream into frames. */
  function listen(stream: Stream, parser: FrameParser, onFrame: (body: Uint8Array) => void): void {
    stream.addEventListener("message", (event: StreamMessageEvent) => {
      lastSeenMs = nowMs();
      const chunks = event.data instanceof Uint8Array ? [event.data] : event.data;
      for (const chunk of chunks) {
        const failure = parser.push(chunk, (body) => {
          if (!isClosed) onFrame(body);
        });
        if (failure !== undefined && !isClosed) owner.onMalformed(failure);
        if (isClosed) return;
      }
    });
  }

  function announceUp(): void {
    if (link.isUp) owner.onUp();
  }

  const link: DirectLink = {
    get isUp() {
      return !isClosed && outbound?.status === "open" && inbound?.status === "open";
    },
    queue,
    batches: createBatchQueue({ limits, turnEnd }),
    get roundTripMs() {
      return roundTripMs;
    },
    get lastSeenMs() {
      return lastSeenMs;
    },
    get answeredMs() {
      return answeredMs;
    },
    get isReportedTo() {
      return outbound?.protocol === TELLING_PROTOCOL;
    },
    get speaksBatchProtocol() {
      return inbound?.protocol === TELLING_PROTOCOL;
    },
    takeDropped() {
      const count = dropped;
      dropped = 0;
      return count;
    },
    queueFrame,
    queueAlong,
    queueBatch(frame) {
      if (!isClosed) dropped += link.batches.push(frame);
    },
    queueStatus: (status) => queueFrame("status", controlFrame(CONTROL_STATUS, linkStatusCodec.encode(status))),
    queuePing: () => queueFrame("ping", controlFrame(CONTROL_PING, tokenBytes(Math.trunc(nowMs())))),
    queueDuplicateNotice(address) {
      if (link.isReportedTo) queueFrame("rival", controlFrame(CONTROL_DUPLICATE, addressBytes(address)));
    },
    attachOutbound(stream) {
      outbound = stream;
      stream.maxWriteBufferLength = limits.streamBufferBytesMax;
      stream.addEventListener("drain", () => {
        stuckSinceMs = undefined;
        // libp2p empties its own buffer in a microtask that is queued already; more must not be added before that.
        queueMicrotask(flush);
      });
      stream.addEventListener("close", (event) => over(closedMessage("outbound", event.error)));
      flush();
      announceUp();
    },
    attachInbound(stream) {
      inbound = stream;
      listen(stream, createFrameParser(), onBody);
      stream.addEventListener("remoteCloseWrite", () => over("peer ended its stream"));
      stream.addEventListener("close", (event) => over(closedMessage("inbound", event.error)));
      announceUp();
    },
    attachInboundBatches(stream) {
      listen(stream, createFrameParser(batchBytesMax), (batch) => owner.onBatch(batch));
    },
    check(checkedMs) {
      if (queue.count > 0) flush();
      if (isClosed) return;
      if (stuckSinceMs !== undefined && checkedMs - stuckSinceMs > limits.stuckMs)
        owner.onBroken({ isStreamOver: false, detail: "peer takes no frames" });
      else if (checkedMs - lastSeenMs > limits.linkSilenceMs) owner.onBroken({ isStreamOver: false, detail: "peer is silent" });
    },
    flush,
    close() {
      isClosed = true;
    },
    abort(error) {
      outbound?.abort(error);
      inbound?.abort(error);
    },
  };
  return link;
}

/** A stream that was closed in order has no error. */
const closedMessage = (way: "inbound" | "outbound", error: unknown): string =>
  `${way} stream closed${error === undefined ? "" : `: ${describeError(error)}`}`;
