/** An order link as a program in another language sees it: by the offsets of the manual, without the SDK. */

import { once } from "node:events";
import { WebSocket } from "ws";
import { transactionsMessageOf } from "../../types/rpc/order_link.ts";

export type Seen = { readonly type: string } & Record<string, unknown>;

const NAMES = ["", "transaction", "hello", "accepted", "refused", "dropped", "result", "event", "height"];

function seenOf(type: string, body: Buffer): Seen {
  const long = (at: number): number => Number(body.readBigUInt64LE(at));
  const json = (at: number): object => (at === body.length ? {} : JSON.parse(body.toString("utf8", at)));
  if (type === "hello") return { type, chainId: body.toString("hex", 0, 32), height: long(32), openMax: body.readUInt32LE(40) };
  if (type === "height") return { type, height: long(0) };
  if (type === "event") {
    const owners = [84, 120]
      .filter((at) => at < body.length)
      .map((at) => `${body.toString("hex", at, at + 2)}/${body.readUInt32LE(at + 32)}`);
    return { type, height: long(0), index: body.readUInt32LE(16), owners };
  }
  const number = body.readUInt32LE(0);
  if (type !== "result") return { type, number, ...json(4) };
  const end = 20 + body.readUInt16LE(18);
  const place = { height: long(4), position: body.readUInt32LE(12), lane: body[16] };
  return { type, number, ...place, code: body[17], codes: [...body.subarray(20, end)], ...json(end) };
}

/** Rejects with the HTTP status if the upgrade is refused. */
export async function openLink(url: string, headers: Record<string, string> = {}) {
  const socket = new WebSocket(url.replace(/^http/, "ws"), { headers });
  const seen: Seen[] = [];
  const closed = new Promise<number>((resolve) => socket.once("close", resolve));
  socket.on("message", (message: Buffer) => {
    for (let at = 0; at < message.length; at += 4 + message.readUIntLE(at + 1, 3))
      seen.push(seenOf(NAMES[message[at] as number] as string, message.subarray(at + 4, at + 4 + message.readUIntLE(at + 1, 3))));
  });
  socket.on("error", () => undefined);
  async function take(count: number): Promise<Seen[]> {
    while (seen.length < count) await once(socket, "message");
    return seen.splice(0, count);
  }
  const [hello] = await take(1);
  return { socket, hello, seen, closed, take, send: (...transactions: Uint8Array[]) => socket.send(transactionsMessageOf(transactions)) };
}
