/** A WebSocket of `ws` that is safe against its peer (Z2). The links over `/ws` and the RPC's event sockets both use it. */

import { WebSocket } from "ws";

/** Options for both ends of a `GuardedSocket`. A peer that ignores our close frame loses its socket after `closeTimeout` ms. */
export const GUARDED_OPTIONS = {
  autoPong: false,
  perMessageDeflate: false,
  closeTimeout: 2_000,
  // Each piece of an unfinished message costs some hundred bytes, however short it is. The largest message may still come in pieces of
  // 256 bytes (Z11).
  maxFragments: 1_024,
  maxBufferedChunks: 1_024,
} as const;

/** RFC 6455, 7.4.1: this code reports a connection that broke, and must not be sent. libp2p closes with it to abort a connection. */
const ABNORMAL_CLOSURE = 1006;

/** Pings and pongs between the fragments of one message. A fragment pins all that was read with it, so they would inflate the message. */
const INTERLEAVED_MAX = 64;

export class GuardedSocket extends WebSocket {
  /** `ws` does not document it. `_fragmented` is not 0 within a fragmented message. */
  declare readonly _receiver?: { readonly _fragmented: number };
  #interleaved = 0;
  #isPongPending = false;
  #unansweredPing: Buffer | undefined;

  /** A server passes null for `address`. */
  constructor(address: string | URL | null, protocols?: unknown, options?: object) {
    super(address as string, protocols as string[] | undefined, options);
    // An `error` without a listener ends the process. `ws` closes the socket after each one, and the owner acts on `close`.
    this.on("error", () => undefined);
    this.on("ping", (data) => this.#answerPing(data));
    for (const type of ["ping", "pong"]) this.on(type, () => this.#countInterleaved());
    this.on("message", () => {
      this.#interleaved = 0;
    });
  }

  override close(code?: number, data?: string | Buffer): void {
    if (code === ABNORMAL_CLOSURE) this.terminate();
    else super.close(code, data);
  }

  #countInterleaved(): void {
    if ((this._receiver?._fragmented ?? 0) !== 0 && ++this.#interleaved > INTERLEAVED_MAX) this.terminate();
  }

  /** Only the newest ping waits for a response (RFC 6455, 5.5.3), so a peer that pings and never reads cannot fill our memory. */
  #answerPing(data: Buffer): void {
    this.#unansweredPing = this.#isPongPending ? data : undefined;
    if (this.#isPongPending || this.readyState !== WebSocket.OPEN) return;
    this.#isPongPending = true;
    this.pong(data, undefined, () => {
      this.#isPongPending = false;
      if (this.#unansweredPing !== undefined) this.#answerPing(this.#unansweredPing);
    });
  }
}
