/** SH3: a thread that runs shards. It posts one message when it is ready, and from then on uses only the shared memory. */

import { randomBytes } from "node:crypto";
import { parentPort, workerData } from "node:worker_threads";
import { useHashPairs } from "../../../../../crypto/hashes.ts";
import { loadPairHasher } from "../../../../../node/machine/pair_hasher.ts";
import { assert } from "../../../../../types/assert.ts";
import type { ShardServer } from "../../../../../types/markets/shard_port.ts";
import { createShardServer } from "../../../markets/state/shards/server.ts";
import { ChannelEnd } from "./channel.ts";
import { closeTagOf, ENDS, FAILURE_TAG } from "./protocol.ts";

const memory: unknown = workerData;
assert(memory instanceof SharedArrayBuffer, "the main thread hands over the channel's memory");
assert(parentPort !== null, "this file runs as a worker");

// The main thread has warned already if the native hasher does not load.
const hasher = await loadPairHasher({ warn: () => undefined });
useHashPairs(hasher.hashPairs);
const channel = new ChannelEnd(memory, ENDS.worker, () => undefined);
const servers = new Map<number, ShardServer>();

function serveNext(): void {
  const { tag, bytes } = channel.receive();
  const number = tag >>> 1;
  if (tag === closeTagOf(number)) return void servers.delete(number);
  const server = servers.get(number) ?? createShardServer({ hasher, indexSeed: randomBytes(32) });
  servers.set(number, server);
  const reply = server(bytes);
  if (reply !== undefined) channel.send({ tag: number, bytes: reply });
}

parentPort.postMessage("ready");
try {
  for (;;) serveNext();
} catch (error) {
  // The main thread may be blocked in the channel, where no event reaches it.
  channel.send({
    tag: FAILURE_TAG,
    bytes: new TextEncoder().encode(error instanceof Error ? (error.stack ?? error.message) : String(error)),
  });
  throw error;
}
