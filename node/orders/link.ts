/** One order link's socket: it splits the client's messages, gathers our records into messages, and bounds both directions (OL7). It
 *  knows no transaction and no block. */

import { Buffer } from "node:buffer";
import type { RawData, WebSocket } from "ws";
import { createSlabs } from "../../types/collections/slab.ts";
import {
  LINK_CLOSE_CODES,
  LINK_MESSAGE_RECORDS_MAX,
  RECORD_HEAD_BYTES,
  RECORD_TYPES,
  recordHeadOf,
  recordsIn,
} from "../../types/rpc/order_link.ts";
import type { OrderLinkLimits } from "./limits.ts";

/** client: it closed the link, or broke the WebSocket protocol. slow: it did not read. behind: its next events are no longer held.
 *  replaced: another address got its place at the limit. */
export const END_REASONS = ["client", "malformed", "slow", "silent", "behind", "replaced"] as const;
export type EndReason = (typeof END_REASONS)[number];

export interface LinkOwner {
  readonly limits: OrderLinkLimits;
  /** Of all links. */
  unsentBytes: number;
  onTransactions(link: Link, transactions: readonly Uint8Array[]): void;
  /** The link has records that wait for `flush`. */
  onWritten(link: Link): void;
  /** The link has no backlog any more. */
  onDrained(): void;
  onEnd(link: Link, reason: EndReason): void;
}

const BUFFER_BYTES_MIN = 2_048;
/** A message is sent when it has reached this size. */
const MESSAGE_BYTES = 32 * 1024;
const CLOSE_MESSAGES: Partial<Record<EndReason, readonly [code: number, text: string]>> = {
  malformed: [LINK_CLOSE_CODES.malformed, `send binary messages of 1 to ${LINK_MESSAGE_RECORDS_MAX} transaction records`],
  replaced: [LINK_CLOSE_CODES.tryAgainLater, "this node is full, and your address has the most links: use fewer, or another node"],
  behind: [LINK_CLOSE_CODES.tryAgainLater, "the events of the next height are no longer held: ask another node"],
};

/** Y3: a pooled transaction must not keep its whole message in memory. */
const allocate = createSlabs();

export class Link {
  /** The message that is being written. `begin` may replace both. */
  bytes = new Uint8Array(BUFFER_BYTES_MIN);
  view = new DataView(this.bytes.buffer);
  isEnded = false;
  readonly #socket: WebSocket;
  readonly #owner: LinkOwner;
  #length = 0;
  #unsentBytes = 0;
  #uncheckedBytes = 0;
  #isPaused = false;
  #aliveAtMs = performance.now();

  constructor(socket: WebSocket, owner: LinkOwner) {
    this.#socket = socket;
    this.#owner = owner;
    socket.on("message", (data, isBinary) => this.#read(data, { isBinary }));
    socket.on("pong", () => {
      this.#aliveAtMs = performance.now();
    });
    socket.on("close", () => this.end("client"));
    socket.on("error", () => this.end("client"));
  }

  get hasBacklog(): boolean {
    return this.#unsentBytes > this.#owner.limits.backlogBytes;
  }

  /** Appends a record's head, and returns the offset at which the caller writes the whole body. */
  begin(type: number, bodyBytes: number): number {
    if (this.#length >= MESSAGE_BYTES) this.flush();
    if (this.#length === 0) this.#owner.onWritten(this);
    const start = this.#length + RECORD_HEAD_BYTES;
    this.#length = start + bodyBytes;
    if (this.#length > this.bytes.length) {
      const larger = new Uint8Array(2 * this.#length);
      larger.set(this.bytes);
      this.bytes = larger;
      this.view = new DataView(larger.buffer);
    }
    this.view.setUint32(start - RECORD_HEAD_BYTES, recordHeadOf(type, bodyBytes), true);
    return start;
  }

  flush(): void {
    const length = this.#length;
    this.#length = 0;
    if (length === 0 || this.isEnded) return;
    const { limits, unsentBytes: ofAll } = this.#owner;
    if (this.#unsentBytes > limits.unsentBytesMax || (this.hasBacklog && ofAll > limits.allUnsentBytesMax)) return this.end("slow");
    this.#noteUnsent(length);
    this.#socket.send(Buffer.from(this.bytes.subarray(0, length)), { binary: true }, () => this.#noteUnsent(-length));
  }

  /** Call with the size of transactions that have got their validation results. */
  noteChecked(bytes: number): void {
    this.#uncheckedBytes -= bytes;
    this.#regulate();
  }

  ping(nowMs: number): void {
    if (nowMs - this.#aliveAtMs > this.#owner.limits.silenceMsMax) this.end("silent");
    else this.#socket.ping();
  }

  end(reason: EndReason): void {
    if (this.isEnded) return;
    this.isEnded = true;
    this.#owner.unsentBytes -= this.#unsentBytes;
    const message = CLOSE_MESSAGES[reason];
    if (message !== undefined) this.#socket.close(...message);
    // After an error, `ws` sends the close frame that names it.
    else if (reason !== "client") this.#socket.terminate();
    this.#owner.onEnd(this, reason);
  }

  #read(data: RawData, { isBinary }: { readonly isBinary: boolean }): void {
    if (this.isEnded) return;
    const message = data as Buffer;
    const view = new DataView(message.buffer, message.byteOffset, message.length);
    const records = (isBinary ? recordsIn(view, LINK_MESSAGE_RECORDS_MAX) : undefined) ?? [];
    if (records.length === 0 || records.some(({ type }) => type !== RECORD_TYPES.transaction)) return this.end("malformed");
    const transactions = records.map(({ start, end }) => {
      const bytes = allocate(end - start);
      message.copy(bytes, 0, start, end);
      return bytes;
    });
    this.#uncheckedBytes += sizeOf(transactions);
    this.#owner.onTransactions(this, transactions);
    this.#regulate();
  }

  #noteUnsent(change: number): void {
    if (this.isEnded) return;
    const hadBacklog = this.hasBacklog;
    this.#unsentBytes += change;
    this.#owner.unsentBytes += change;
    this.#regulate();
    if (hadBacklog && !this.hasBacklog) this.#owner.onDrained();
  }

  #regulate(): void {
    const mustPause = this.hasBacklog || this.#uncheckedBytes > this.#owner.limits.uncheckedBytesMax;
    if (mustPause === this.#isPaused || this.isEnded) return;
    this.#isPaused = mustPause;
    if (mustPause) this.#socket.pause();
    else this.#socket.resume();
  }
}

/** A transaction of no bytes costs something too, so each counts as at least 256. */
export const sizeOf = (transactions: readonly Uint8Array[]): number =>
  transactions.reduce((sum, { length }) => sum + Math.max(256, length), 0);
