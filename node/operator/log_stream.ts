/** Writes log lines to standard error. A full disk, or a reader that stalls or disappears, loses lines but never stops the node: writes
 *  do not block, the buffer is bounded, and the number of lost lines is logged once writing works again. */

import fs from "node:fs";
import { Socket } from "node:net";

export interface LogStream {
  /** Writes one line, including its line end. Never throws, never blocks. */
  write(line: string): void;
  /** Resolves when nothing waits any more, or after `withinMs`. */
  flush(withinMs: number): Promise<void>;
}

export interface LogStreamOptions {
  readonly descriptor: number;
  /** Bytes that may wait for a reader. */
  readonly waitingBytesMax: number;
  /** Called with the number of lost lines when writing works again. The callback may write. */
  readonly onResumed: (lostLines: number) => void;
}

/** The outcome of writing one line. */
type Attempt = "written" | "lost";

export function createLogStream(options: LogStreamOptions): LogStream {
  const { descriptor, onResumed } = options;
  const { tryWrite, flush } = isReadByProcess(descriptor) ? toReader(options) : toFile(descriptor);
  let lostLines = 0;

  return {
    write(line) {
      if (tryWrite(line) === "lost") {
        lostLines += 1;
        return;
      }
      const lost = lostLines;
      lostLines = 0;
      if (lost > 0) onResumed(lost);
    },
    flush,
  };
}

interface Target {
  readonly tryWrite: (line: string) => Attempt;
  readonly flush: LogStream["flush"];
}

function isReadByProcess(descriptor: number): boolean {
  const stat = fs.fstatSync(descriptor);
  return stat.isFIFO() || stat.isSocket();
}

/** For a pipe or socket. The runtime writes when the reader is ready, so a stalled reader never blocks us. */
function toReader({ descriptor, waitingBytesMax }: LogStreamOptions): Target {
  const socket = new Socket({ fd: descriptor, readable: false, writable: true });
  // The reader is gone: the node goes on without a log.
  socket.on("error", () => socket.destroy());
  socket.unref();
  return {
    tryWrite(line) {
      if (socket.destroyed || socket.writableLength + line.length > waitingBytesMax) return "lost";
      socket.write(line);
      return "written";
    },
    flush: (withinMs) =>
      new Promise((resolve) => {
        if (socket.destroyed || socket.writableLength === 0) return resolve();
        const timer = setTimeout(resolve, withinMs);
        socket.write("", () => {
          clearTimeout(timer);
          resolve();
        });
      }),
  };
}

/** For a file or terminal, which accepts or rejects a line synchronously. So the last line before a crash is not lost. */
function toFile(descriptor: number): Target {
  const target = withoutWaiting(descriptor);
  let isTorn = false;
  return {
    tryWrite(line) {
      const bytes = Buffer.from(isTorn ? `\n${line}` : line);
      let written = 0;
      try {
        while (written < bytes.length) written += fs.writeSync(target, bytes, written);
        isTorn = false;
        return "written";
      } catch {
        // The disk is full, or the terminal is stopped. The caller counts the lost line.
        isTorn ||= written > 0;
        return "lost";
      }
    },
    flush: async () => undefined,
  };
}

/** Reopens a terminal as non-blocking, so that writes fail while it is stopped. A file keeps its descriptor, and so its offset. */
function withoutWaiting(descriptor: number): number {
  if (!fs.fstatSync(descriptor).isCharacterDevice()) return descriptor;
  try {
    return fs.openSync(`/proc/self/fd/${descriptor}`, fs.constants.O_WRONLY | fs.constants.O_NONBLOCK);
  } catch {
    // This is not Linux, or we may not open the terminal. The original descriptor is used.
    return descriptor;
  }
}
