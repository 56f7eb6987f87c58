/** Optimisations that touch fields which libp2p does not document. Package versions are pinned and a test watches each
 *  of these; where a field is not what it is expected to be, the optimisation is left out and the connection works as libp2p made it.
 *
 *  - The socket behind a TCP connection is corked from its first write of a turn to the turn's end: noise writes each frame
 *    in two or more pieces, yamux adds its own, and one system call takes them all.
 *  - A window update on a closed connection ends the stream, not the process.
 *  - A stream begins with a window of 256 KiB, which takes several round trips to grow. That for a large response is widened at once.
 *  - noise counts its frames with 32 bits. The frames of each connection are counted, so that it is renewed in time.
 *  - noise finds the end of what has arrived by an exception, whose stack trace costs more than decrypting a vote. Its frames are cut here. */

import type { Connection, MessageStream, Stream, StreamMuxer, StreamMuxerFactory } from "@libp2p/interface";
import type { Uint8ArrayList } from "uint8arraylist";
import type { TurnEnd } from "../links/turn_end.ts";

interface CorkableSocket {
  write(...parameters: unknown[]): boolean;
  readonly writableLength?: number;
  readonly writableCorked: number;
  cork(): void;
  uncork(): void;
}

function isCorkable(value: unknown): value is CorkableSocket {
  if (typeof value !== "object" || value === null) return false;
  const socket = value as Partial<Record<keyof CorkableSocket, unknown>>;
  return typeof socket.write === "function" && typeof socket.cork === "function" && typeof socket.uncork === "function";
}

/** Returns false when the connection has no socket that can be corked (WebSockets). */
export function corkSocketPerTurn(connection: Connection, turnEnd: TurnEnd): boolean {
  const socket = (connection as { readonly maConn?: { readonly socket?: unknown } }).maConn?.socket;
  if (!isCorkable(socket)) return false;
  const write = socket.write;
  let isCorked = false;
  const release = () => {
    isCorked = false;
    socket.uncork();
  };
  socket.write = (...parameters) => {
    if (!isCorked) {
      isCorked = true;
      socket.cork();
      turnEnd.release(release);
    }
    if (write.apply(socket, parameters)) return true;
    // Corking may have filled the buffer, not a slow peer. A busy node has long turns and must write more than one buffer in each.
    // libp2p holds a cork of its own during a write, and the socket flushes only when the last one is removed.
    const corks = socket.writableCorked;
    for (let count = 0; count < corks; count++) socket.uncork();
    for (let count = 0; count < corks; count++) socket.cork();
    return socket.writableLength === 0;
  };
  return true;
}

/** Frames of one connection so far, by direction. */
export interface FrameCount {
  sent: number;
  received: number;
}

interface GuardableStream {
  recvWindow: number;
  sendWindowUpdate(): void;
  abort(error: Error): void;
}

interface GuardableMuxer {
  _newStream(...parameters: unknown[]): unknown;
}

/** Plain bytes in one noise frame: 65,535 less the tag. */
const NOISE_FRAME_BYTES = 65_519;

function isGuardable(value: unknown): value is GuardableStream {
  if (typeof value !== "object" || value === null) return false;
  const stream = value as Partial<Record<keyof GuardableStream, unknown>>;
  return typeof stream.recvWindow === "number" && typeof stream.sendWindowUpdate === "function" && typeof stream.abort === "function";
}

function guardWindowUpdates(stream: unknown): void {
  if (!isGuardable(stream)) return;
  const sendWindowUpdate = stream.sendWindowUpdate;
  stream.sendWindowUpdate = () => {
    try {
      sendWindowUpdate.call(stream);
    } catch (error) {
      // yamux opens a stream in a microtask of its own: on a connection that has just closed this throws where nobody can catch it.
      stream.abort(error instanceof Error ? error : new Error(String(error)));
    }
  };
}

/** Lets the peer send this many bytes without waiting for a window update. Returns false if the stream has no such window. */
export function widenWindow(stream: Stream, bytes: number): boolean {
  const found: unknown = stream;
  if (!isGuardable(found)) return false;
  if (bytes <= found.recvWindow) return true;
  found.recvWindow = bytes;
  found.sendWindowUpdate();
  return true;
}

const frameCounts = new WeakMap<object, FrameCount>();

/** Wraps a yamux factory so that its window updates never throw and its connections count their frames. */
export function leanMuxer(create: () => StreamMuxerFactory): () => StreamMuxerFactory {
  return () => {
    const factory = create();
    const createStreamMuxer = factory.createStreamMuxer.bind(factory);
    factory.createStreamMuxer = (connection) => {
      const count = countFrames(connection);
      cutFramesQuietly(connection);
      const muxer = createStreamMuxer(connection);
      frameCounts.set(muxer, count);
      guardStreams(muxer);
      guardAbort(muxer);
      return muxer;
    };
    return factory;
  };
}

interface NoiseDecoder {
  readonly buffer: Uint8ArrayList;
  decode(data: Uint8Array | Uint8ArrayList): Iterable<Uint8Array>;
}

const NOISE_LENGTH_BYTES = 2;
/** Extracting a frame takes time quadratic in its number of pieces, so the pieces of a frame that trickles in are joined periodically. */
const CHUNKS_MAX = 1_024;

/** Returns false when the connection has no such decoder. What waits in its buffer is less than a frame, whose length has 16 bits. */
export function cutFramesQuietly(connection: object): boolean {
  const { decoder } = connection as { readonly decoder?: Partial<NoiseDecoder> };
  const buffer = decoder?.buffer;
  if (typeof decoder?.decode !== "function" || typeof buffer?.subarray !== "function") return false;
  let pieces = 0;
  decoder.decode = function* (data) {
    buffer.append(data);
    if (++pieces > CHUNKS_MAX) {
      const joined = buffer.slice();
      buffer.consume(joined.length);
      buffer.append(joined);
      pieces = 0;
    }
    while (buffer.byteLength >= NOISE_LENGTH_BYTES) {
      const end = NOISE_LENGTH_BYTES + ((buffer.get(0) << 8) | buffer.get(1));
      if (buffer.byteLength < end) return;
      // noise decrypts a frame of one piece in place. It would join the pieces of another twice.
      const frame = buffer.subarray(NOISE_LENGTH_BYTES, end);
      buffer.consume(end);
      pieces = 0;
      if (frame.byteLength > 0) yield frame;
    }
  };
  return true;
}

function guardStreams(muxer: StreamMuxer): void {
  const guardable = muxer as unknown as Partial<GuardableMuxer>;
  const newStream = guardable._newStream;
  if (typeof newStream !== "function") return;
  guardable._newStream = (...parameters) => {
    const stream = newStream.apply(muxer, parameters);
    guardWindowUpdates(stream);
    return stream;
  };
}

/** yamux sends a GoAway frame when it is aborted, which throws if the connection is no longer writable. */
function guardAbort(muxer: StreamMuxer): void {
  const abort = muxer.abort.bind(muxer);
  muxer.abort = (reason) => {
    try {
      abort(reason);
    } catch (error) {
      if (!(error instanceof Error) || error.name !== "StreamStateError") throw error;
    }
  };
}

/** The muxer writes to and listens on the encrypted connection: each write is at least one noise frame, each message is one. */
function countFrames(connection: MessageStream): FrameCount {
  const count: FrameCount = { sent: 0, received: 0 };
  const send = connection.send.bind(connection);
  connection.send = (data) => {
    count.sent += Math.max(1, Math.ceil(data.byteLength / NOISE_FRAME_BYTES));
    return send(data);
  };
  connection.addEventListener("message", () => {
    count.received++;
  });
  return count;
}

/** Undefined when the connection's muxer was not made by `leanMuxer`. */
export function frameCountOf(connection: Connection): FrameCount | undefined {
  const muxer = (connection as { readonly muxer?: object }).muxer;
  return muxer === undefined ? undefined : frameCounts.get(muxer);
}
