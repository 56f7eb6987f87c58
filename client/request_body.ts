/** Reads the bodies of requests for the SDK's `fetch` handlers, within one bound on their memory (Z11). */

import { addressOfHost } from "../types/collections/address_shares.ts";
import { type BodyFailure, UNFINISHED_BYTES_MAX, UnfinishedBodies } from "../types/collections/unfinished_bodies.ts";

export type RequestBodyReader = (request: Request, clientIp?: string) => Promise<Uint8Array | BodyFailure>;

/** `lengthMax` is the limit of each body. The reader never rejects. */
export function createRequestBodyReader(lengthMax: number): RequestBodyReader {
  const bodies = new UnfinishedBodies(UNFINISHED_BYTES_MAX);
  return ({ body: stream }, clientIp = "") =>
    new Promise((onEnd) => {
      if (stream === null) return onEnd(new Uint8Array(0));
      const body = bodies.begin({ address: addressOfHost(clientIp), lengthMax, onEnd });
      const receive = async (): Promise<void> => {
        const reader = stream.getReader();
        while (!body.isEnded) {
          const { done, value } = await reader.read();
          if (done) return body.end();
          body.add(value);
        }
        await reader.cancel();
      };
      receive().catch(() => body.end("broken"));
    });
}
