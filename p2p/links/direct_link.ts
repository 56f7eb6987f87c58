/** The direct link with one peer: one long-lived consensus stream per direction, over one connection. Outbound frames wait in a bounded
 *  queue and are written together while the stream accepts them. Inbound bytes are split into frames as they arrive. Between validators,
 *  transaction batches use a separate stream (D7). Status, ping and pong are handled here; everything else goes to the owner. */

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
  CONTROL_RUNS,
  CONTROL_STATUS,
  CONTROL_WHOLE_REQUEST,
  controlFrame,
  type LinkStatus,
  linkStatusCodec,
  tokenBytes,
  tokenOf,
} from "../wire.ts";
import { type BatchQueue, createBatchQueue } from "./batch_queue.ts";
import { createFrameParser, type FrameFailure, type FrameParser } from "./frame_parser.ts";
import { createFrameQueue, type FrameKind, type FrameQueue } from "./frame_queue.ts";
import type { TurnEnd } from "./turn_end.ts";

export interface LinkBreak {
  /** True if one of our streams ended or was reset; false if the peer stopped reading or sending. */
  readonly isStreamOver: boolean;
  readonly detail: string;
}

export interface DirectLinkOwner {
  /** May the peer send this frame now? If not, it is dropped, even if it is a control frame. */
  isAllowed(body: Uint8Array): boolean;
  /** A frame of `types/message.ts`: type byte and encoding. */
  onFrame(body: Uint8Array): void;
  /** An encoded batch of transactions (types/transactions/batch.ts). */
  onBatch(batch: Uint8Array): void;
  /** SP6: either control frame of runs_frame.ts. */
  onRuns(body: Uint8Array): void;
  onStatus(status: LinkStatus): void;
  /** The peer reports that another process with our key tried to connect from `address`. */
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
  /** The send time of the last ping that was answered. */
  readonly answeredMs: number;
  /** Frames dropped from the queue since the last call. */
  takeDropped(): number;
  /** `frame` is length-prefixed. */
  queueFrame(kind: FrameKind, frame: Uint8Array): void;
  /** Queues a frame that is not worth its own write (V3). It is sent with the next frame, or at the next `check`. */
  queueAlong(kind: FrameKind, frame: Uint8Array): void;
  /** Queues a length-prefixed batch, if `batches` is open. */
  queueBatch(frame: Uint8Array, priority?: "urgent"): void;
  queueStatus(status: LinkStatus): void;
  queuePing(): void;
  queueDuplicateNotice(address: string): void;
  attachOutbound(stream: Stream): void;
  attachInbound(stream: Stream): void;
  /** The peer's stream of batches. */
  attachInboundBatches(stream: Stream): void;
  /** Detects stuck writes and silence. */
  check(nowMs: number): void;
  /** Writes the queued frames to the stream now. */
  flush(): void;
  /** The owner gets no callbacks after this. */
  close(): void;
  /** Resets both streams of a closed link whose connection stays open. */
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
    else if (type === CONTROL_RUNS || type === CONTROL_WHOLE_REQUEST) owner.onRuns(body);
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
    // The token is our own clock, truncated to 32 bits. An implausible one is ignored.
    if (type === CONTROL_PONG) {
      roundTripMs = Math.min(limits.linkSilenceMs, (Math.trunc(nowMs()) - token) >>> 0);
      answeredMs = nowMs() - roundTripMs;
    }
    return true;
  }

  /** Splits a stream's incoming bytes into frames. */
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
    takeDropped() {
      const count = dropped;
      dropped = 0;
      return count;
    },
    queueFrame,
    queueAlong,
    queueBatch(frame, priority) {
      if (!isClosed) dropped += link.batches.push(frame, priority);
    },
    queueStatus: (status) => queueFrame("status", controlFrame(CONTROL_STATUS, linkStatusCodec.encode(status))),
    queuePing: () => queueFrame("ping", controlFrame(CONTROL_PING, tokenBytes(Math.trunc(nowMs())))),
    queueDuplicateNotice: (address) => queueFrame("rival", controlFrame(CONTROL_DUPLICATE, addressBytes(address))),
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

/** A stream that closed gracefully has no error. */
const closedMessage = (way: "inbound" | "outbound", error: unknown): string =>
  `${way} stream closed${error === undefined ? "" : `: ${describeError(error)}`}`;
