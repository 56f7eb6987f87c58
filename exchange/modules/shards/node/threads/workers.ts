/** SH3: runs shards on worker threads. SH23: a worker that fails, exits or stays silent is never replaced, since it held the only copy of
 *  its shards' state. Every later call throws, and the node stops. */

import { Worker } from "node:worker_threads";
import { messageOf } from "../../../../../command/failure.ts";
import type { ShardWorkers } from "../../../../../node/modules/interface.ts";
import { assert } from "../../../../../types/assert.ts";
import type { ShardPort } from "../../../../../types/markets/shard_port.ts";
import { ChannelEnd, createChannelMemory, type Message } from "./channel.ts";
import { closeTagOf, ENDS, FAILURE_TAG, requestTagOf } from "./protocol.ts";

export interface WorkerOptions {
  /** The thread's entry file. */
  readonly file: URL;
  readonly ringBytes: number;
  /** How long a worker may make no progress while the main thread waits for it. */
  readonly silentMsMax: number;
}

export const WORKER_OPTIONS: WorkerOptions = {
  file: new URL("./worker.ts", import.meta.url),
  // The queue of a full block fits, so the hub does not wait for the shard while it routes.
  ringBytes: 2 ** 24,
  silentMsMax: 60_000,
};

class ShardWorkerError extends Error {
  override readonly name = "ShardWorkerError";
  readonly code = "shardWorkerDied";
}

const START_MS_MAX = 60_000;
const NO_BYTES = new Uint8Array(0);

/** Shard 1 runs on the first worker, and the others follow in turn. Resolves when all are ready. Throws ShardWorkerError. */
export async function startShardWorkers(count: number, options = WORKER_OPTIONS): Promise<ShardWorkers> {
  assert(count > 0, "without workers the shards run inline");
  const died = Promise.withResolvers<Error>();
  const threads = Array.from({ length: count }, (_, index) => new ShardThread(index + 1, options, died.resolve));
  const stop = async (): Promise<void> => void (await Promise.all(threads.map((thread) => thread.stop())));
  const late = setTimeout(() => died.resolve(new ShardWorkerError("a shard's worker did not start in time")), START_MS_MAX);
  const error = await Promise.race([died.promise, Promise.all(threads.map(({ ready }) => ready))]);
  clearTimeout(late);
  if (!(error instanceof Error)) return { open: (shard) => threads[(shard - 1) % count]?.open(), died: died.promise, stop };
  await stop();
  throw error;
}

class ShardThread {
  readonly ready: Promise<unknown>;
  readonly #number: number;
  readonly #worker: Worker;
  readonly #channel: ChannelEnd;
  readonly #onDeath: (error: Error) => void;
  /** By open server: the replies that were read while another server's was awaited. */
  readonly #replies = new Map<number, Uint8Array[]>();
  #servers = 0;
  #ended: Error | undefined;

  constructor(number: number, { file, ringBytes, silentMsMax }: WorkerOptions, onDeath: (error: Error) => void) {
    const memory = createChannelMemory(ringBytes);
    this.#number = number;
    this.#onDeath = onDeath;
    this.#channel = new ChannelEnd(memory, ENDS.main, (silentMs) => {
      if (silentMs >= silentMsMax) throw this.#die(`it has not responded for ${silentMsMax} ms, and may have run out of memory`);
    });
    this.#worker = new Worker(file, { workerData: memory });
    this.ready = new Promise((resolve) => this.#worker.once("message", resolve));
    this.#worker.on("error", (error) => this.#die(messageOf(error))).on("exit", (code) => this.#die(`it exited with code ${code}`));
  }

  open(): ShardPort {
    const server = ++this.#servers;
    const replies: Uint8Array[] = [];
    this.#replies.set(server, replies);
    return {
      post: (bytes) => this.#send({ tag: requestTagOf(server), bytes }),
      take: () => {
        while (replies.length === 0) this.#receive();
        return replies.shift() as Uint8Array;
      },
      close: () => {
        if (this.#replies.delete(server) && this.#ended === undefined) this.#send({ tag: closeTagOf(server), bytes: NO_BYTES });
      },
    };
  }

  async stop(): Promise<void> {
    this.#ended ??= new ShardWorkerError(`shard worker ${this.#number} was stopped`);
    await this.#worker.terminate();
  }

  #send(message: Message): void {
    if (this.#ended !== undefined) throw this.#ended;
    this.#channel.send(message);
  }

  #receive(): void {
    if (this.#ended !== undefined) throw this.#ended;
    const { tag, bytes } = this.#channel.receive();
    if (tag === FAILURE_TAG) throw this.#die(new TextDecoder().decode(bytes));
    this.#replies.get(tag)?.push(bytes);
  }

  #die(reason: string): Error {
    if (this.#ended !== undefined) return this.#ended;
    this.#ended = new ShardWorkerError(`shard worker ${this.#number} has died; start the node again, and it replays its store: ${reason}`);
    this.#onDeath(this.#ended);
    return this.#ended;
  }
}
