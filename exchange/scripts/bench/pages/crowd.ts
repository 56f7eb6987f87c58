/** Simulated pages. All send what real ones do, but only every 25th decodes what it gets, so that one core can run thousands. */

import { once } from "node:events";
import { Agent, get } from "node:http";
import { WebSocket } from "ws";
import { FEED_PATH, REPORT_MESSAGES, type Update, VALUE_LENGTH_MAX } from "../../../../types/feed/messages.ts";
import { applyPatch } from "../../../../types/feed/patch.ts";
import type { Poll } from "./traffic.ts";

export interface Page {
  /** Resolves when the last of the topics has its first value. */
  follow(topics: readonly string[]): Promise<void>;
}

/** Only for HTTP, where it costs the node time. The full node of a testnet admits no WebSocket with one. */
const ORIGIN = "http://localhost:8000";
const DECODING_APART = 25;

export class Crowd implements Disposable {
  /** `agesMs`: how old a page's book was, by its block's time, just before the next one came. No update was older. */
  tally = { requests: 0, bytes: 0, failures: 0, agesMs: [] as number[] };
  readonly #url: string;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 256 });
  readonly #sockets: WebSocket[] = [];
  #hasEnded = false;

  constructor(url: string) {
    this.#url = url;
  }

  request(path: string): Promise<void> {
    return new Promise((resolve) => {
      const end = (hasFailed: boolean): void => {
        this.tally.requests++;
        this.tally.failures += Number(hasFailed);
        resolve();
      };
      get(this.#url + path, { agent: this.#agent, headers: { origin: ORIGIN } }, (response) => {
        response.on("data", ({ length }: Uint8Array) => {
          this.tally.bytes += length;
        });
        response.on("close", () => end(response.statusCode !== 200 && response.statusCode !== 404));
      }).on("error", () => end(true));
    });
  }

  /** Each begins at a random time within its interval. */
  poll(polls: readonly Poll[]): void {
    for (const [path, everyMs] of polls) {
      const repeat = (): unknown => this.#hasEnded || this.request(path).then(() => setTimeout(repeat, everyMs).unref());
      setTimeout(repeat, Math.random() * everyMs).unref();
    }
  }

  async openPage(book: string): Promise<Page> {
    const socket = new WebSocket(this.#url.replace(/^http/, "ws") + FEED_PATH, { skipUTF8Validation: true });
    const decode = this.#sockets.push(socket) % DECODING_APART === 0 ? this.#bookReader(book) : undefined;
    let read = 0;
    let awaited: { readonly topic: string; readonly resolve: () => void } | undefined;
    socket.on("message", (data: Buffer) => {
      this.tally.bytes += data.length;
      if (++read % REPORT_MESSAGES === 0) socket.send(JSON.stringify({ read }));
      decode?.(JSON.parse(data.toString()) as Update[]);
      if (awaited === undefined || !data.includes(awaited.topic)) return;
      awaited.resolve();
      awaited = undefined;
    });
    await once(socket, "open");
    for (const type of ["close", "error"]) socket.on(type, () => awaited?.resolve());
    return {
      follow: (topics) =>
        new Promise((resolve) => {
          if (socket.readyState !== WebSocket.OPEN) return resolve();
          awaited = { topic: JSON.stringify(topics.at(-1)), resolve };
          for (const follow of topics) socket.send(JSON.stringify({ follow }));
        }),
    };
  }

  [Symbol.dispose](): void {
    this.#hasEnded = true;
    this.#agent.destroy();
    for (const socket of this.#sockets) socket.terminate();
  }

  #bookReader(book: string): (updates: readonly Update[]) => void {
    let text = "";
    return (updates) => {
      const change = updates.find(([topic]) => topic === book)?.[1];
      if (change === undefined || change === null) return;
      if (text !== "") this.tally.agesMs.push(Date.now() - (JSON.parse(text) as { readonly timeMs: number }).timeMs);
      text = typeof change === "string" ? change : (applyPatch(text, change, VALUE_LENGTH_MAX) ?? "");
      this.tally.failures += Number(text === "");
    };
  }
}
