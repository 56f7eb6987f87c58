/** PF10: a gateway follows each topic once, at one node, and sends it to all of its pages. The pages verify, and it does not. */

import { addressOfHost } from "../../types/collections/address_shares.ts";
import { FanOut, FEED_LIMITS, PAGE_TOPICS_MAX } from "../../types/feed/fan_out.ts";
import { HEAD_TOPIC, KEEP_ALIVE_MS, parseJson } from "../../types/feed/messages.ts";
import { request } from "../http.ts";
import { integerOf, objectOf } from "../json.ts";
import type { ClientSocket } from "../links/gateway.ts";
import { runtimeFetch } from "../loopback.ts";
import { FeedClient } from "./feed_client.ts";

export interface PageSocket extends Omit<ClientSocket, "send"> {
  send(data: string): void;
}

/** Long enough to change to another node before the pages are told to poll. */
const PATIENCE_MS = 5_000;
const FLUSH = { afterMs: 5, connections: 1_000 } as const;
/** After so many intervals without a block, it looks for a node that is ahead by so many blocks. */
const STALL = { intervals: 3, blocks: 3 } as const;
const OPEN = 1;

/** Returns the function that takes a page's open socket. Without pages it holds no connection and no timer. */
export function createFeedRelay(nodes: readonly string[], deadlineMs: number): (page: PageSocket, clientIp?: string) => void {
  const upstream = new FeedClient({ patienceMs: PATIENCE_MS });
  let isFlushPlanned = false;
  let stop: (() => void) | undefined;
  const fanOut: FanOut<string> = new FanOut({
    limits: { ...FEED_LIMITS, topicsMax: PAGE_TOPICS_MAX },
    encode: (text) => text,
    open: (topic) => upstream.follow(topic, (value) => (value === undefined ? fanOut.drop(topic) : fanOut.publish(topic, value))),
    onDue: planFlush,
  });

  function planFlush(): void {
    if (isFlushPlanned) return;
    isFlushPlanned = true;
    setTimeout(() => {
      isFlushPlanned = false;
      if (fanOut.flush(FLUSH.connections)) planFlush();
    }, FLUSH.afterMs);
  }

  function start(): () => void {
    const disconnect = connectToLiveNode(upstream, nodes, deadlineMs);
    const interval = setInterval(() => fanOut.keepAlive(), KEEP_ALIVE_MS);
    return () => {
      stop = undefined;
      clearInterval(interval);
      disconnect();
    };
  }

  return (page, clientIp = "") => {
    stop ??= start();
    const socket = {
      unsentBytes: () => page.bufferedAmount ?? 0,
      send: (text: string) => (page.readyState === OPEN ? page.send(text) : undefined),
      close() {
        if (page.readyState <= OPEN) page.close();
        if (fanOut.size.connections === 0) stop?.();
      },
    };
    const { onMessage, onClose } = fanOut.add(socket, addressOfHost(clientIp));
    page.addEventListener("message", ({ data }) => onMessage(data));
    page.addEventListener("close", onClose);
    page.addEventListener("error", onClose);
  };
}

/** Starts at a random node, and leaves one that stands still while another goes on. Returns a function that disconnects. */
function connectToLiveNode(upstream: FeedClient, nodes: readonly string[], deadlineMs: number): () => void {
  const ending = new AbortController();
  const startAt = (first: number): void => upstream.useNodes([...nodes.slice(first), ...nodes.slice(0, first)]);
  let height = 0;
  let stillIntervals = 0;
  startAt(Math.floor(Math.random() * nodes.length));
  const unfollow = upstream.follow(HEAD_TOPIC, (value) => {
    const next = integerOf(objectOf(parseJson(value))?.height) ?? 0;
    if (next !== height) stillIntervals = 0;
    height = next;
  });
  async function changeIfAhead(node: string, index: number): Promise<void> {
    const url = `${node.replace(/\/+$/, "")}/v1/status`;
    const status = await request(runtimeFetch, { url, body: undefined, deadlineMs, signal: ending.signal });
    const isAhead = status.ok && (integerOf(objectOf(status.value.json)?.executedHeight) ?? 0) >= height + STALL.blocks;
    if (!isAhead || stillIntervals < STALL.intervals || ending.signal.aborted) return;
    stillIntervals = 0;
    startAt(index);
  }
  const interval = setInterval(() => {
    if (height > 0 && ++stillIntervals % STALL.intervals === 0) void Promise.all(nodes.map(changeIfAhead));
  }, KEEP_ALIVE_MS);
  return () => {
    ending.abort();
    clearInterval(interval);
    upstream.useNodes([]);
    unfollow();
  };
}
