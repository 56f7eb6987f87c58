/** Whole messages over libp2p streams: `it-pipe` pipelines with varint lengths (`it-length-prefixed`), deadlines, back-pressure.
 *  For streams that carry a few messages; the direct consensus streams have their own parser and queue. */

import type { Stream } from "@libp2p/interface";
import { decode, encode } from "it-length-prefixed";
import { pipe } from "it-pipe";
import type { Uint8ArrayList } from "uint8arraylist";
import { NetworkError } from "../errors.ts";

/** Aborts when the time is up, or when `cancel` is called with a reason; `clear` must be called when the work is done. */
export interface Deadline {
  readonly signal: AbortSignal;
  /** Extends the deadline, because the work is making progress. */
  extend(byMs: number): void;
  cancel(reason: NetworkError): void;
  clear(): void;
}

export function createDeadline(afterMs: number, what: string): Deadline {
  const controller = new AbortController();
  let totalMs = afterMs;
  let earnedMs = 0;
  let timer = setTimeout(onTime, afterMs);

  function onTime(): void {
    if (earnedMs < 1) {
      const detail = `${what}: no result within ${Math.round(totalMs)} ms`;
      return controller.abort(new NetworkError({ code: "deadline", detail, cause: undefined }));
    }
    totalMs += earnedMs;
    timer = setTimeout(onTime, earnedMs);
    earnedMs = 0;
  }

  return {
    signal: controller.signal,
    extend(byMs) {
      earnedMs += byMs;
    },
    cancel: (reason) => controller.abort(reason),
    clear: () => clearTimeout(timer),
  };
}

/** Rejects with the signal's reason as soon as it aborts. The work itself must end by its own means. */
export async function orAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return await new Promise<T>((resolve, reject) => {
    const onAbort = () => reject(signal.reason);
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort, { once: true });
    // The handlers are attached even after an abort, since an unhandled rejection ends the process.
    work.then(resolve, reject).finally(() => signal.removeEventListener("abort", onAbort));
  });
}

/** The messages of a stream one by one, none larger than `bytesMax`. */
export interface MessageReader {
  /** The next message; undefined when the peer has closed its side. Rejects on a broken stream, an oversize message, an abort. */
  next(signal: AbortSignal): Promise<Uint8Array | undefined>;
}

export function createMessageReader(stream: Stream, bytesMax: number): MessageReader {
  const messages: AsyncGenerator<Uint8ArrayList> = pipe(stream, (source) => decode(source, { maxDataLength: bytesMax }));
  return {
    async next(signal) {
      const result = await orAborted(messages.next(), signal);
      return result.done === true ? undefined : result.value.subarray();
    },
  };
}

/** Is this what the reader throws for a length beyond its bound? */
export function isOversizeError(error: unknown): boolean {
  return error instanceof Error && (error.name === "InvalidDataLengthError" || error.name === "InvalidDataLengthLengthError");
}

/** Plus yamux's 12-byte header, this fills one noise frame. A larger piece would be encrypted as two or three. */
const WRITE_CHUNK_BYTES = 65_519 - 12;

/** Writes one message in pieces, each after the previous one has left the stream's buffer, so a slow reader costs at most one piece.
 *  `onProgress` is called with the bytes written. */
export async function writeMessage(
  stream: Stream,
  message: Uint8Array | Uint8ArrayList,
  { signal, onProgress }: { readonly signal: AbortSignal; readonly onProgress?: (bytes: number) => void },
): Promise<void> {
  const encoded = encode.single(message, { maxDataLength: message.length });
  for (let offset = 0; offset < encoded.byteLength; offset += WRITE_CHUNK_BYTES) {
    signal.throwIfAborted();
    const piece = encoded.sublist(offset, Math.min(offset + WRITE_CHUNK_BYTES, encoded.byteLength));
    stream.send(piece);
    await handedOn(stream, signal);
    onProgress?.(piece.length);
  }
}

/** Resolves when the stream's own buffer is empty. libp2p's `onDrain` waits once in a stream's life only, and ends before the buffer has left. */
async function handedOn(stream: Stream, signal: AbortSignal): Promise<void> {
  if (stream.writeBufferLength === 0) return;
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const onClose = () => reject(new Error("the stream closed before everything was sent"));
  stream.addEventListener("idle", () => resolve(), { once: true });
  stream.addEventListener("close", onClose, { once: true });
  try {
    await orAborted(promise, signal);
  } finally {
    stream.removeEventListener("close", onClose);
  }
}

/** Ends a stream that has served its purpose: gracefully if the peer does its part in time, by reset otherwise. Never rejects. */
export async function endStream(stream: Stream, withinMs: number): Promise<void> {
  if (stream.status !== "open") return;
  const deadline = createDeadline(withinMs, "closing a stream");
  try {
    await stream.close({ signal: deadline.signal });
    if (stream.remoteWriteStatus === "writable") {
      await new Promise<void>((resolve) => {
        stream.addEventListener("close", () => resolve(), { once: true });
        stream.addEventListener("remoteCloseWrite", () => resolve(), { once: true });
        deadline.signal.addEventListener("abort", () => resolve(), { once: true });
      });
    }
    if (stream.status === "open" && stream.remoteWriteStatus === "writable") stream.abort(new Error("peer did not close its side"));
  } catch (error) {
    stream.abort(error instanceof Error ? error : new Error(String(error)));
  } finally {
    deadline.clear();
  }
}
