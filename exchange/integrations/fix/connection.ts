/** The bytes of one TCP connection: it cuts them into messages, and bounds what waits in either direction (FX8). */

import type { Socket } from "node:net";
import { BODY_BYTES_MAX, nextFrame } from "./message.ts";

/** Reports wait in the store while the socket is full, so only a client that asks without reading gets here. */
const UNSENT_BYTES_MAX = 2 ** 20;
/** How long a peer has to read a Logout. */
const LINGER_MS = 2_000;

export class Connection {
  readonly address: string;
  /** Why it was closed; undefined while it is open. */
  closedBecause: string | undefined;
  readonly #socket: Socket;
  readonly #onClose: (reason: string) => void;
  #unread = "";
  #isFirst = true;

  constructor(socket: Socket, onClose: (reason: string) => void) {
    this.address = `${socket.remoteAddress}:${socket.remotePort}`;
    this.#socket = socket.setNoDelay().setEncoding("latin1");
    this.#onClose = onClose;
    socket.on("error", (error) => this.close(error.message)).on("close", () => this.close("the client closed the connection"));
  }

  get isFull(): boolean {
    return this.#socket.writableNeedDrain;
  }

  /** The messages that `chunk` completes. Garbled bytes are skipped, as FIX demands, and the gap in the numbers brings them again. */
  *framesOf(chunk: string): Generator<string> {
    if (this.closedBecause === undefined) this.#unread += chunk;
    while (this.closedBecause === undefined) {
      const frame = nextFrame(this.#unread);
      if (frame.type === "tooLong") this.close(`a message is longer than ${BODY_BYTES_MAX} bytes`);
      // FX10: a web page can make a browser post messages to loopback, but only behind HTTP's headers.
      if (frame.type === "garbled" && this.#isFirst) this.close("its first bytes are no FIX 4.4 message");
      if (!("length" in frame)) return;
      const text = this.#unread.slice(0, frame.length);
      this.#unread = this.#unread.slice(frame.length);
      this.#isFirst = false;
      if (frame.type === "message") yield text;
    }
  }

  write(text: string): void {
    if (this.closedBecause !== undefined || text === "") return;
    this.#socket.write(text, "latin1");
    if (this.#socket.writableLength > UNSENT_BYTES_MAX) this.close("the client does not read");
  }

  /** `isOrderly` lets the peer read what was written. */
  close(reason: string, { isOrderly } = { isOrderly: false }): void {
    if (this.closedBecause !== undefined) return;
    this.closedBecause = reason;
    if (isOrderly) {
      const timer = setTimeout(() => this.#socket.destroy(), LINGER_MS);
      this.#socket.end().once("close", () => clearTimeout(timer));
    } else this.#socket.destroy();
    // Later, since the caller may be within a transaction of the store.
    queueMicrotask(() => this.#onClose(reason));
  }
}
