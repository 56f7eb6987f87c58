/** Reads the bodies of requests for every HTTP listener of this thread, within one bound on their memory (Z11). */

import type { IncomingMessage } from "node:http";
import { OWN_RUNTIME } from "../../../command/paths.ts";
import { addressOfHost } from "../../../types/collections/address_shares.ts";
import {
  type BodyFailure,
  SMALL_BODY_BYTES_MAX,
  UNFINISHED_BYTES_MAX,
  UnfinishedBodies,
} from "../../../types/collections/unfinished_bodies.ts";

export const unfinishedBodies = new UnfinishedBodies(UNFINISHED_BYTES_MAX);

/** Never rejects. It resolves as soon as the body fails, and discards the rest. */
export function readIncoming(incoming: IncomingMessage, bytesMax: number): Promise<Uint8Array | BodyFailure> {
  return new Promise((onEnd) => {
    if (incoming.destroyed) return onEnd("broken");
    const declared = Number(incoming.headers["content-length"] ?? bytesMax);
    const address = addressOfHost(incoming.socket.remoteAddress ?? "");
    // The server enforces a declared length, so the body needs no more space.
    const body = unfinishedBodies.begin({ address, lengthMax: Math.min(declared, bytesMax), onEnd });
    const onBroken = (): void => body.end("broken");
    incoming.on("data", body.add).on("data", free);
    incoming.on("end", () => body.end());
    incoming.on("error", onBroken).on("close", onBroken);
    if (declared > bytesMax) body.end("tooLarge");
  });
}

/** Like `readIncoming`, but waits for the end of a body that has failed. A client that is still sending may not see the response. */
export async function readIncomingToEnd(incoming: IncomingMessage, bytesMax: number): Promise<Uint8Array | BodyFailure> {
  const body = await readIncoming(incoming, bytesMax);
  if (typeof body === "string" && !incoming.readableEnded && !incoming.destroyed)
    await new Promise((resolve) => incoming.once("end", resolve).once("close", resolve));
  return body;
}

/** Discards a body that no route reads. */
export function discardIncoming(incoming: IncomingMessage): void {
  incoming.on("data", free);
  // Unless reading has begun when the response ends, node:http drops the parts itself, as garbage.
  while (incoming.read() !== null);
}

/** Deno allocates a buffer for each part, collects hundreds of MiB of them only late, and then keeps that memory. Detaching a part frees
 *  it at once, so nothing may use it afterwards. */
function free({ buffer, length }: Uint8Array): void {
  if (OWN_RUNTIME === "deno" && length > SMALL_BODY_BYTES_MAX && length === buffer.byteLength) (buffer as ArrayBuffer).transfer(0);
}
