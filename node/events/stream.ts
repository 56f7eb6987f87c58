/** Followers over server-sent events. An `id` is a height, or a height and the index of a module's event. Reconnecting with `Last-Event-ID` resumes
 *  after it. */

import type { Connection, Following, Format } from "./followers.ts";

const encoder = new TextEncoder();

/** Apart from the events of modules, only the last event of a height has an id. A follower that reconnects within a height gets all of it again. */
export const STREAM_FORMAT: Format = {
  name: "stream",
  encode(events, upTo) {
    const texts = events.map(({ type, height, json, id = type === "block" ? height : undefined }) => {
      return `${id === undefined ? "" : `id: ${id}\n`}event: ${type}\ndata: ${json}\n\n`;
    });
    return encoder.encode(`${texts.join("")}${upTo === undefined ? "" : `id: ${upTo}\n\n`}`);
  },
};

/** A streaming response body that stays open until the client leaves. It accepts a write once the previous one has been read. */
export function openStream(join: (connection: Connection) => Following): ReadableStream<Uint8Array> {
  let isReady = false;
  let following: Following | undefined;
  return new ReadableStream<Uint8Array>(
    {
      start(controller) {
        const write = (bytes: Uint8Array): void => {
          isReady = false;
          controller.enqueue(bytes);
        };
        following = join({
          get isReady() {
            return isReady;
          },
          write,
          keepAlive: (upTo) => write(encoder.encode(`: still here\nid: ${upTo}\n\n`)),
          end: () => controller.close(),
        });
      },
      pull() {
        isReady = true;
        following?.wake();
      },
      cancel: () => following?.leave(),
    },
    { highWaterMark: 0 },
  );
}
