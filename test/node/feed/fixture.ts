/** A fan-out with pages in memory. */

import { TopicReads } from "../../../node/feed/topic_reads.ts";
import { FanOut, FEED_LIMITS } from "../../../types/feed/fan_out.ts";

export const BOOK = "/v1/markets/1/book?depth=100";
export const idOf = (index: number): string => index.toString(16).padStart(64, "0");
export const balanceOf = (index: number): string => `/v1/accounts/${idOf(index)}?asset=0`;
export const bookAt = (best: number): string =>
  JSON.stringify({ height: best, bids: Array.from({ length: 100 }, (_, at) => ({ price: best - at, size: (best - at) % 7 })) });

export function createFanOut(limits = {}, open = () => () => undefined) {
  const encoded = [];
  const encode = (text) => encoded[encoded.push(text) - 1];
  const fanOut = new FanOut({ limits: { ...FEED_LIMITS, ...limits }, encode, open, onDue: () => undefined });
  function join(topics, address = "proxy") {
    const page = { messages: [], isClosed: false, unsentBytes: 0 };
    const socket = {
      unsentBytes: () => page.unsentBytes,
      send: (text) => page.messages.push(JSON.parse(text)),
      close: () => Object.assign(page, { isClosed: true }),
    };
    const ends = fanOut.add(socket, address);
    const say = (command) => ends.onMessage(JSON.stringify(command));
    for (const follow of topics) say({ follow });
    return Object.assign(page, ends, { say });
  }
  const flush = () => fanOut.flush(Number.POSITIVE_INFINITY);
  function publish(topic, value) {
    fanOut.publish(topic, value);
    flush();
  }
  return { fanOut, encoded, join, flush, publish };
}

export function createNode(respond) {
  const asked = [];
  const parts = createFanOut({}, (topic, kind) => reads.open(topic, kind));
  const reads = new TopicReads({ fanOut: parts.fanOut, height: () => 1, read: async (topic) => asked.push(topic) && respond(topic) });
  /** Resolves with what was read. */
  async function rounds(count, readsMax = Number.POSITIVE_INFINITY) {
    for (let round = 0; round < count; round++) {
      reads.beginRound();
      while (reads.hasWork && asked.length < readsMax) {
        reads.startReads(() => asked.length < readsMax);
        await Promise.resolve();
        reads.publishArrived();
      }
      parts.flush();
    }
    return asked.splice(0);
  }
  return { ...parts, reads, rounds };
}
