/** One peer's queue of transaction batches (D7). They use a separate stream, so votes never wait behind them. At the byte limit the
 *  oldest are dropped; a peer that lacks a transaction of a block requests it by hash. Each event-loop turn writes a bounded amount, and
 *  nothing while the stream is full. */

import type { Stream } from "@libp2p/interface";
import type { NetworkLimits } from "../limits.ts";
import type { TurnEnd } from "./turn_end.ts";

export interface BatchQueue {
  /** Whether the stream of batches is open. A link with a builder has none. */
  readonly isOpen: boolean;
  readonly bytes: number;
  attach(stream: Stream): void;
  /** `frame` is length-prefixed. Returns how many older frames were dropped. FE6: priority frames are written first and dropped last. */
  push(frame: Uint8Array, priority?: "urgent"): number;
}

export function createBatchQueue(options: {
  readonly limits: Pick<NetworkLimits, "batchQueueBytesMax" | "writeBytesMax" | "streamBufferBytesMax">;
  readonly turnEnd: TurnEnd;
}): BatchQueue {
  const { limits, turnEnd } = options;
  let stream: Stream | undefined;
  let waiting: Uint8Array[] = [];
  /** So many frames at the front of `waiting` have priority. */
  let priorityCount = 0;
  let bytes = 0;
  let isFlushDue = false;

  function schedule(): void {
    if (isFlushDue) return;
    isFlushDue = true;
    turnEnd.flush(flush);
  }

  /** A stream that has been closed for writing stays "open" until the peer has closed its side too. */
  const isOpen = (): boolean => stream?.status === "open" && stream.writeStatus === "writable";

  function flush(): void {
    isFlushDue = false;
    try {
      if (stream !== undefined && isOpen()) handOn(stream);
    } catch (error) {
      // The underlying connection has closed. This runs at the end of a turn, where no caller could catch the error.
      stream?.abort(error instanceof Error ? error : new Error(String(error)));
    }
    if (stream === undefined || isOpen()) return;
    waiting = [];
    priorityCount = 0;
    bytes = 0;
  }

  function handOn(stream: Stream): void {
    let count = 0;
    for (let sent = 0; count < waiting.length && sent < limits.writeBytesMax && !stream.writableNeedsDrain; count++) {
      const frame = waiting[count] as Uint8Array;
      sent += frame.length;
      bytes -= frame.length;
      stream.send(frame);
    }
    waiting = count === waiting.length ? [] : waiting.slice(count);
    priorityCount = Math.max(0, priorityCount - count);
    // The rest is written in the next turn, or when the stream drains.
    if (waiting.length > 0 && !stream.writableNeedsDrain) schedule();
  }

  return {
    get isOpen() {
      return isOpen();
    },
    get bytes() {
      return bytes;
    },
    attach(opened) {
      stream = opened;
      stream.maxWriteBufferLength = limits.streamBufferBytesMax;
      // libp2p empties its own buffer in a microtask that is queued already; more must not be added before that.
      stream.addEventListener("drain", () => queueMicrotask(schedule));
    },
    push(frame, priority) {
      if (priority === "urgent") waiting.splice(priorityCount++, 0, frame);
      else waiting.push(frame);
      bytes += frame.length;
      let dropped = 0;
      while (bytes > limits.batchQueueBytesMax && waiting.length > 1) {
        const [oldest] = waiting.splice(priorityCount < waiting.length ? priorityCount : 0, 1);
        priorityCount = Math.min(priorityCount, waiting.length);
        bytes -= (oldest as Uint8Array).length;
        dropped++;
      }
      schedule();
      return dropped;
    },
  };
}
