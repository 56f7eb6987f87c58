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

/** The body of an answer that goes on until its reader has enough. It takes a write when it has been read up to there. */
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
