/** SP16: a load with a fixed number of open requests. Each client submits a batch, waits until its last transaction is final, and submits
 *  the next. So the cluster sets the rate, and spends no time on refusals. */

import { setTimeout } from "node:timers/promises";
import type { LoadTarget } from "../../testnet/load/load.ts";
import { createRpcClient, type RpcClient } from "../../testnet/monitor/rpc_client.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { type ResponseOf, urlOf } from "../../types/rpc/route.ts";
import { submitBatchRoute, transactionRoute, WAIT_MS_MAX } from "../../types/rpc/transactions.ts";

export interface ClosedLoopOptions {
  readonly targets: readonly LoadTarget[];
  /** Clients of each validator. */
  readonly clients: number;
  /** The least time between two batches of one client; 0 for none. */
  readonly intervalMs: number;
  /** `spare` is the client's last batch, which may be overwritten. */
  readonly batch: (validator: number, spare: Uint8Array | undefined) => Uint8Array;
  /** Takes the place of `batch` and its requests. It resolves with the height at which its batch was final. */
  readonly send?: ((validator: number) => Promise<number>) | undefined;
  /** Ends all clients at once. */
  readonly signal: AbortSignal;
}

/** A final block, and a validator that has it. */
export interface FinalBlock {
  readonly height: number;
  readonly rpc: string;
}

export interface ClosedLoop {
  /** For each batch so far, the time from its submission to the response that it is final. */
  readonly latenciesMs: readonly number[];
  /** Batches that were sent again after a temporary refusal. */
  readonly retried: number;
  /** The greatest height at which a batch was final. */
  readonly height: number;
  /** Like the next two, it rejects as soon as a client has failed or the signal is aborted. */
  pause(ms: number): Promise<void>;
  /** Resolves when a client first sees a greater height than all before. */
  nextBlock(): Promise<FinalBlock>;
  /** Submits nothing more, and resolves when all that was submitted is final. */
  stop(): Promise<void>;
}

const DEADLINE_MS = WAIT_MS_MAX + 5_000;
const RETRY_PAUSE_MS = 50;

export function startClosedLoop(options: ClosedLoopOptions): ClosedLoop {
  const { targets, clients, intervalMs } = options;
  const failed = new AbortController();
  const signal = AbortSignal.any([options.signal, failed.signal]);
  const aborted = Promise.withResolvers<void>();
  const count = targets.length * clients;
  // Each client has its own connections, because its request for the status stays open.
  const connections = Array.from({ length: count }, createRpcClient);
  const state = { latenciesMs: [] as number[], retried: 0, height: 0 };
  let block = Promise.withResolvers<FinalBlock>();
  let isStopping = false;

  async function runClient(client: RpcClient, index: number): Promise<void> {
    const { validator, rpc } = targets[index % targets.length] as LoadTarget;
    let dueMs = performance.now() + (intervalMs * index) / count;
    const post = async (bytes: Uint8Array): Promise<number> =>
      finalHeightOf(client, rpc, await submit(client, { rpc, bytes, signal, onRetry: () => state.retried++ }));
    let bytes: Uint8Array | undefined;
    for (;;) {
      if (dueMs > performance.now()) await setTimeout(dueMs - performance.now());
      if (isStopping || signal.aborted) return;
      if (options.send === undefined) bytes = options.batch(validator, bytes);
      const sentMs = performance.now();
      const height = await (options.send?.(validator) ?? post(bytes as Uint8Array));
      state.latenciesMs.push(performance.now() - sentMs);
      dueMs = Math.max(dueMs + intervalMs, sentMs);
      if (height <= state.height) continue;
      state.height = height;
      block.resolve({ height, rpc });
      block = Promise.withResolvers();
    }
  }

  function close(): void {
    for (const client of connections) client.close();
    aborted.resolve();
  }

  async function unlessAborted<Value>(promise: Promise<Value>): Promise<Value> {
    if (!signal.aborted) await Promise.race([promise, aborted.promise]);
    signal.throwIfAborted();
    return promise;
  }

  signal.addEventListener("abort", close);
  const ended = Promise.all(connections.map((client, index) => runClient(client, index).catch((error: unknown) => failed.abort(error))));
  return Object.assign(state, {
    pause: (ms: number) => unlessAborted(setTimeout(ms, undefined, { ref: false })),
    nextBlock: () => unlessAborted(block.promise),
    async stop() {
      isStopping = true;
      await unlessAborted(ended);
      close();
    },
  });
}

interface Submission {
  readonly rpc: string;
  readonly bytes: Uint8Array;
  readonly signal: AbortSignal;
  readonly onRetry: () => void;
}

/** Resolves with the hash of the last transaction, once the validator has all of them. */
async function submit(client: RpcClient, { rpc, bytes, signal, onRetry }: Submission): Promise<TransactionHash> {
  const untilMs = performance.now() + DEADLINE_MS;
  const accepted = new Set<number>();
  for (;;) {
    const { status, text } = await client.post(rpc, submitBatchRoute.path, bytes, DEADLINE_MS);
    if (status !== 200) throw new Error(`${rpc} refused a batch with status ${status}: ${text.slice(0, 200)}`);
    const { results } = JSON.parse(text) as ResponseOf<typeof submitBatchRoute>;
    for (const [index, result] of results.entries()) {
      if (result.status === "accepted" || accepted.has(index)) accepted.add(index);
      else if (!result.canRetry || performance.now() > untilMs) throw new Error(`${rpc} refused a transaction: ${result.code}`);
    }
    if (accepted.size === results.length) return results.at(-1)?.hash as TransactionHash;
    onRetry();
    await setTimeout(RETRY_PAUSE_MS);
    signal.throwIfAborted();
  }
}

async function finalHeightOf(client: RpcClient, rpc: string, hash: TransactionHash): Promise<number> {
  const { status, text } = await client.get(rpc, urlOf(transactionRoute, { hash, waitMs: WAIT_MS_MAX }), DEADLINE_MS);
  const response = status === 200 ? (JSON.parse(text) as ResponseOf<typeof transactionRoute>) : undefined;
  if (response?.status === "final") return response.height;
  throw new Error(`${rpc} accepted a transaction that did not become final: ${text.slice(0, 200)}`);
}
