/** An order link that sends signed transactions and counts their results. It decodes as little as it can, since it shares the cores. */

import { Buffer } from "node:buffer";
import { once } from "node:events";
import { toHex } from "../../../../types/bytes.ts";
import type { ChainId } from "../../../../types/ids.ts";
import {
  getLong,
  HELLO,
  NUMBER_BYTES,
  RECORD_HEAD_BYTES,
  RECORD_TYPES,
  RESULT,
  recordsIn,
  transactionsMessageOf,
} from "../../../../types/rpc/order_link.ts";
import type { Cluster } from "./cluster.ts";

export interface Tally {
  /** One for each executed transaction. */
  readonly latenciesMs: number[];
  /** Executed with an error, or refused for good. */
  failed: number;
  retried: number;
  height: number;
  /** How often each error and refusal came. */
  readonly reasons: Record<string, number>;
}

export const createTally = (): Tally => ({ latenciesMs: [], failed: 0, retried: 0, height: 0, reasons: {} });

interface Sent {
  readonly bytes: Uint8Array;
  readonly atMs: number;
}

const RETRY_MS = 50;

export class Link {
  /** Resolves when the link is open. */
  readonly chainId: Promise<ChainId>;
  /** Called after each message of the node. */
  onMessage: (() => void) | undefined;
  readonly #socket: WebSocket;
  readonly #tally: Tally;
  readonly #sent = new Map<number, Sent>();
  readonly #refused: Sent[] = [];
  #nextNumber = 0;

  constructor(url: string, tally: Tally, { signal, fail }: Pick<Cluster, "signal" | "fail">) {
    this.#tally = tally;
    this.#socket = new WebSocket(url.replace(/^http/, "ws"));
    this.#socket.binaryType = "arraybuffer";
    this.#socket.addEventListener("close", ({ code }) => fail(new Error(`a link was closed with code ${code}`)));
    this.#socket.addEventListener("message", ({ data }) => this.#receive(Buffer.from(data as ArrayBuffer)));
    const hello = once(this.#socket, "message", { signal });
    this.chainId = hello.then(([{ data }]) => toHex(new Uint8Array(data as ArrayBuffer, RECORD_HEAD_BYTES, HELLO.height)));
  }

  get openCount(): number {
    return this.#sent.size + this.#refused.length;
  }

  send(transactions: readonly Uint8Array[]): void {
    const atMs = performance.now();
    this.#write(transactions.map((bytes) => ({ bytes, atMs })));
  }

  #write(transactions: readonly Sent[]): void {
    for (const sent of transactions) this.#sent.set(this.#nextNumber++, sent);
    if (transactions.length > 0) this.#socket.send(transactionsMessageOf(transactions.map(({ bytes }) => bytes)));
  }

  #noteError({ code, canRetry }: { readonly code: string; readonly canRetry: boolean }, sent: Sent): void {
    const { reasons } = this.#tally;
    reasons[code] = (reasons[code] ?? 0) + 1;
    this.#tally[canRetry ? "retried" : "failed"] += 1;
    if (canRetry && this.#refused.push(sent) === 1) setTimeout(() => this.#write(this.#refused.splice(0)), RETRY_MS);
  }

  #receive(message: Buffer): void {
    const view = new DataView(message.buffer, message.byteOffset, message.length);
    const nowMs = performance.now();
    const tally = this.#tally;
    for (const { type, start, end } of recordsIn(view, Number.POSITIVE_INFINITY) ?? []) {
      if (type !== RECORD_TYPES.result && type !== RECORD_TYPES.refused && type !== RECORD_TYPES.dropped) continue;
      const number = view.getUint32(start, true);
      const sent = this.#sent.get(number) as Sent;
      this.#sent.delete(number);
      if (type === RECORD_TYPES.result) {
        tally.latenciesMs.push(nowMs - sent.atMs);
        tally.height = Math.max(tally.height, getLong(view, start + RESULT.height));
        const code = message[start + RESULT.code];
        if (code !== 0) this.#noteError({ code: `result ${code}/${message[start + RESULT.operationCodes]}`, canRetry: false }, sent);
      } else this.#noteError(JSON.parse(message.toString("utf8", start + NUMBER_BYTES, end)), sent);
    }
    this.onMessage?.();
  }
}
