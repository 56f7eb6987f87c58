/** Keep-alive HTTP to validators, with a deadline on every call. node:http, because it costs half the CPU of fetch on Node and
 *  the same on Deno (measured), and the load generator shares the cores with the validators. */

import { Agent, request } from "node:http";
import { afterRunning } from "../processes/running_time.ts";

export interface RpcResponse {
  readonly status: number;
  readonly text: string;
}

export interface RpcClient {
  get(base: string, path: string, deadlineMs: number): Promise<RpcResponse>;
  post(base: string, path: string, body: Uint8Array, deadlineMs: number): Promise<RpcResponse>;
  close(): void;
}

/** There was no response: the connection was refused or reset, or the deadline passed. */
export class RpcUnreachable extends Error {
  override readonly name = "RpcUnreachable";
}

/** Connections to one validator. SP18: submissions have their own, so that a read never waits behind them. They suffice for the open
 *  requests of two loads. */
const CONNECTIONS = { reads: 8, submissions: 32 } as const;

export function createRpcClient(): RpcClient {
  const agentOf = (sockets: number): Agent => new Agent({ keepAlive: true, maxSockets: sockets, maxFreeSockets: sockets });
  const reads = agentOf(CONNECTIONS.reads);
  const submissions = agentOf(CONNECTIONS.submissions);

  function call(url: URL, method: string, body: Uint8Array | undefined, deadlineMs: number): Promise<RpcResponse> {
    return new Promise((resolve, reject) => {
      const unreachable = (cause: Error): void => reject(new RpcUnreachable(`${method} ${url.href}: ${cause.message}`, { cause }));
      const headers = body === undefined ? {} : { "content-type": "application/octet-stream", "content-length": String(body.length) };
      const agent = body === undefined ? reads : submissions;
      const outgoing = request(url, { method, agent, headers }, (incoming) => {
        const chunks: Buffer[] = [];
        incoming.on("data", (chunk: Buffer) => chunks.push(chunk));
        incoming.on("end", () => resolve({ status: incoming.statusCode ?? 0, text: Buffer.concat(chunks).toString("utf8") }));
        incoming.on("error", unreachable);
      });
      // A timeout signal would stay alive until it expires, for each of hundreds of requests a second.
      const giveUp = (): void => {
        unreachable(new Error(`no answer within ${deadlineMs} ms`));
        outgoing.destroy();
      };
      const deadline = afterRunning(deadlineMs, giveUp, { isBackground: true });
      outgoing.on("close", deadline.cancel);
      outgoing.on("error", unreachable);
      outgoing.end(body);
    });
  }

  return {
    get: (base, path, deadlineMs) => call(new URL(path, base), "GET", undefined, deadlineMs),
    post: (base, path, body, deadlineMs) => call(new URL(path, base), "POST", body, deadlineMs),
    close() {
      reads.destroy();
      submissions.destroy();
    },
  };
}
