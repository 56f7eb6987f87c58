/** Open-loop load: transactions are due by the clock, whatever the responses. The generator holds back only where a client must: when a
 *  validator is busy or has too many requests open, and when senders would leave their nonce windows.
 *
 *  After a temporary refusal, the same bytes are submitted again after the pause that the validator asks for. When a validator goes down,
 *  what it accepted recently is submitted to another one, which recognizes what is already final.
 *
 *  | queue                     | limit                      | when full                                     |
 *  |---------------------------|----------------------------|-----------------------------------------------|
 *  | open requests per lane    | LANE_REQUESTS_MAX          | the lane gets nothing new                     |
 *  | batches to submit again   | the two other bounds       | the lane gets nothing new while there are any |
 *  | batches remembered        | RECENT_MS, RECENT_BYTES_MAX| the oldest is forgotten                       |
 *  | buffers to use again      | SPARES_MAX                 | the garbage collector takes the next          |
 */

import { assert } from "../../types/assert.ts";
import { transactionBatchCodec } from "../../types/transactions/transaction_list.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import { batchCountMax, type TransactionSource } from "./transactions.ts";

export interface LoadTarget {
  readonly validator: number;
  readonly rpc: string;
}

export interface LoadCounters {
  /** Transactions sent to a validator, each counted once. */
  readonly submitted: number;
  /** Transactions that were refused permanently. */
  readonly refused: number;
  /** Temporary refusals. Those transactions were submitted again. */
  readonly retried: number;
  /** Transactions that were due but not created, because validators or nonce windows were full. */
  readonly heldBack: number;
  /** Permanent and temporary refusals, by code. */
  readonly refusals: ReadonlyMap<string, number>;
}

export interface Load {
  start(): void;
  /** Sets the rate, in transactions per second. */
  pace(rate: number): void;
  /** Stops creating transactions. Resolves when all requests are answered and none awaits resubmission, or when the signal aborts. */
  stop(signal: AbortSignal): Promise<void>;
  /** Resubmits what a failed validator accepted recently to the others, or to itself after its restart if there are no others. */
  resubmit(validator: number): void;
  /** Resubmits every remembered batch, as waiting clients would. */
  resubmitAll(): void;
  readonly counters: LoadCounters;
}

export interface LoadOptions {
  readonly source: TransactionSource;
  readonly client: RpcClient;
  /** Transactions per second. */
  readonly rate: number;
  /** One lane per validator; a lane's senders use that validator. */
  readonly lanes: number;
  /** Validators that serve now. */
  readonly targets: () => readonly LoadTarget[];
  /** The number of transactions known to be final. */
  readonly finalized: () => number;
  /** How long a batch is kept for resubmission. Defaults to a few seconds. */
  readonly rememberMs?: number | undefined;
}

/** Short enough to keep arrivals even, long enough that requests cost little. */
const TICK_MS = 10;
/** The generator catches up on at most this much of its own delay. */
const LATE_MS_MAX = 500;
const REQUEST_DEADLINE_MS = 10_000;
const LANE_REQUESTS_MAX = 16;
const BUSY_PAUSE_MS = 50;
/** Large enough to make requests cheap, and small enough to fit into a validator's queue beside others. */
const BATCH_BYTES = 64 * 1_024;
const RECENT_MS = 3_000;
const RECENT_BYTES_MAX = 16 * 1_024 * 1_024;
const SPARES_MAX = 256;
/** Codes that say that the same bytes are pending or final already. */
const KNOWN_CODES: ReadonlySet<string> = new Set(["duplicate", "alreadyFinal", "alreadyOrdered"]);

interface Batch {
  readonly bytes: Uint8Array;
  readonly count: number;
  /** A validator may have accepted it before, so a refusal is not counted. */
  readonly wasAccepted: boolean;
}

interface Lane {
  readonly index: number;
  openRequests: number;
  /** After a temporary refusal, the lane waits until this time. */
  pausedUntilMs: number;
  readonly again: Batch[];
  readonly recent: { readonly batch: Batch; readonly atMs: number }[];
  recentBytes: number;
}

interface MutableCounters {
  submitted: number;
  refused: number;
  retried: number;
  heldBack: number;
  readonly refusals: Map<string, number>;
}

interface BatchResult {
  readonly status: string;
  readonly code: string | undefined;
  readonly canRetry: boolean;
  readonly retryAfterMs?: number | undefined;
}

export function createLoad(options: LoadOptions): Load {
  const { source, client } = options;
  let { rate } = options;
  const counters: MutableCounters = { submitted: 0, refused: 0, retried: 0, heldBack: 0, refusals: new Map() };
  const lanes = Array.from({ length: options.lanes }, (_, index): Lane => {
    return { index, openRequests: 0, pausedUntilMs: 0, again: [], recent: [], recentBytes: 0 };
  });
  const batchMax = Math.min(batchCountMax(source.transactionBytes), Math.max(1, Math.floor(BATCH_BYTES / source.transactionBytes)));
  /** SP18: the buffers of full batches that are forgotten. */
  const spares: Uint8Array[] = [];
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  let dueSinceMs = 0;
  let due = 0;
  let turn = 0;

  function tick(): void {
    const nowMs = performance.now();
    due += (Math.min(nowMs - dueSinceMs, LATE_MS_MAX) * rate) / 1_000;
    dueSinceMs = nowMs;
    const targets = options.targets().filter((target) => target.validator < lanes.length);
    for (const target of targets) repeat(target, nowMs);
    submitDue(targets, nowMs);
  }

  /** Spreads due transactions over the validators in turn. It uses few requests, because one costs as much as many transactions. */
  function submitDue(targets: readonly LoadTarget[], nowMs: number): void {
    const roomInWindows = source.unfinishedMax - (counters.submitted - counters.refused - options.finalized());
    let count = Math.floor(due);
    due -= count;
    const open = targets.filter((target) => hasRoom(laneOf(target), nowMs));
    const allowed = open.length === 0 ? 0 : Math.max(0, Math.min(count, roomInWindows));
    counters.heldBack += count - allowed;
    count = allowed;
    for (let attempt = 0; count > 0 && attempt < 4 * open.length; attempt++) {
      const target = open[turn++ % open.length];
      if (target === undefined || !hasRoom(laneOf(target), nowMs)) continue;
      const size = Math.min(batchMax, count);
      count -= size;
      counters.submitted += size;
      const spare = size === batchMax ? spares.pop() : undefined;
      send(target, { bytes: source.batch(target.validator, size, spare), count: size, wasAccepted: false });
    }
    counters.heldBack += count;
  }

  function laneOf(target: LoadTarget): Lane {
    return lanes[target.validator] as Lane;
  }

  function hasRoom(lane: Lane, nowMs: number): boolean {
    return lane.openRequests < LANE_REQUESTS_MAX && lane.again.length === 0 && nowMs >= lane.pausedUntilMs;
  }

  function repeat(target: LoadTarget, nowMs: number): void {
    const lane = laneOf(target);
    if (nowMs < lane.pausedUntilMs || lane.openRequests >= LANE_REQUESTS_MAX) return;
    const batch = lane.again.shift();
    if (batch !== undefined) send(target, batch);
  }

  function send(target: LoadTarget, batch: Batch): void {
    const lane = laneOf(target);
    lane.openRequests++;
    client
      .post(target.rpc, "/v1/transactions/batch", batch.bytes, REQUEST_DEADLINE_MS)
      .then((response) => onResponse(lane, batch, response.status, response.text))
      .catch(() => onNoResponse(lane, batch, "noAnswer"))
      .finally(() => {
        lane.openRequests--;
        const serving = options.targets().find(({ validator }) => validator === lane.index);
        // The validator went down during this request, so its resubmission did not include this batch.
        if (serving === undefined) resubmit(lane.index);
        // SP18: one batch a tick would keep a lane closed to new transactions long after its pause.
        else if (!isStopped) repeat(serving, performance.now());
      });
  }

  function onResponse(lane: Lane, batch: Batch, status: number, text: string): void {
    const closed = status === 503 ? parseRefusal(text) : undefined;
    const results = status === 200 ? parseResults(text, batch.count) : closed && Array.from({ length: batch.count }, () => closed);
    if (results === undefined) return onNoResponse(lane, batch, `http${status}`);
    const retry: number[] = [];
    let pauseMs = 0;
    for (const [index, result] of results.entries()) {
      if (result.status !== "accepted" && onRefusal(result, batch.wasAccepted)) retry.push(index);
      pauseMs = Math.max(pauseMs, result.retryAfterMs ?? 0);
    }
    if (retry.length > 0) putBack(lane, retry.length === batch.count ? batch : pick(batch, retry), pauseMs);
    if (retry.length < batch.count) remember(lane, batch);
  }

  /** Counts a refusal; true when the transaction is to be submitted again. */
  function onRefusal(result: BatchResult, wasAccepted: boolean): boolean {
    const code = result.code ?? "unknown";
    if (KNOWN_CODES.has(code) || (wasAccepted && !result.canRetry)) return false;
    counters.refusals.set(code, (counters.refusals.get(code) ?? 0) + 1);
    if (result.canRetry) counters.retried++;
    else counters.refused++;
    return result.canRetry;
  }

  /** The outcome is unknown, so the same bytes are sent again. They cannot take effect twice. */
  function onNoResponse(lane: Lane, batch: Batch, code: string): void {
    counters.refusals.set(code, (counters.refusals.get(code) ?? 0) + batch.count);
    counters.retried += batch.count;
    putBack(lane, { ...batch, wasAccepted: true });
  }

  function putBack(lane: Lane, batch: Batch, pauseMs = 0): void {
    lane.again.push(batch);
    lane.pausedUntilMs = Math.max(lane.pausedUntilMs, performance.now() + (pauseMs === 0 ? BUSY_PAUSE_MS : pauseMs));
  }

  function remember(lane: Lane, batch: Batch): void {
    const atMs = performance.now();
    lane.recent.push({ batch, atMs });
    lane.recentBytes += batch.bytes.length;
    for (let oldest = lane.recent[0]; oldest !== undefined; oldest = lane.recent[0]) {
      if (atMs - oldest.atMs <= (options.rememberMs ?? RECENT_MS) && lane.recentBytes <= RECENT_BYTES_MAX) break;
      lane.recent.shift();
      lane.recentBytes -= oldest.batch.bytes.length;
      if (oldest.batch.count === batchMax && spares.length < SPARES_MAX) spares.push(oldest.batch.bytes);
    }
  }

  function resubmit(validator: number): void {
    const from = lanes[validator];
    if (from === undefined) return;
    const others = options.targets().filter((target) => target.validator !== validator && target.validator < lanes.length);
    const orphans = [...from.recent.splice(0).map(({ batch }) => ({ ...batch, wasAccepted: true })), ...from.again.splice(0)];
    from.recentBytes = 0;
    for (const [index, batch] of orphans.entries()) {
      const other = others[index % Math.max(1, others.length)];
      (other === undefined ? from : laneOf(other)).again.push(batch);
    }
  }

  return {
    start() {
      isStopped = false;
      dueSinceMs = performance.now();
      timer = setInterval(tick, TICK_MS);
    },
    pace(wanted) {
      rate = wanted;
    },
    async stop(signal) {
      clearInterval(timer);
      isStopped = true;
      due = 0;
      const isBusy = (): boolean => lanes.some((lane) => lane.openRequests > 0 || lane.again.length > 0);
      while (isBusy() && !signal.aborted) {
        for (const target of options.targets()) repeat(target, performance.now());
        await new Promise((resolve) => setTimeout(resolve, TICK_MS));
      }
    },
    resubmit,
    resubmitAll() {
      for (const { index } of lanes) resubmit(index);
    },
    counters,
  };
}

/** The transactions at `indices` as a batch of their own. */
function pick(batch: Batch, indices: readonly number[]): Batch {
  const all = transactionBatchCodec.decode(batch.bytes);
  assert(all.ok, "a source makes well-formed batches");
  const bytes = transactionBatchCodec.encode(indices.map((index) => all.value[index] as Uint8Array));
  return { bytes, count: indices.length, wasAccepted: batch.wasAccepted };
}

/** W2: parses the refusal of a whole request that was not read. Returns undefined for any other response. */
function parseRefusal(text: string): BatchResult | undefined {
  try {
    const { error } = JSON.parse(text) as { readonly error?: Partial<BatchResult> };
    if (error?.canRetry !== true) return undefined;
    return { status: "refused", code: error.code, canRetry: true, retryAfterMs: error.retryAfterMs };
  } catch {
    return undefined;
  }
}

/** Parses one result per transaction, in order. Returns undefined for any other response. */
function parseResults(text: string, count: number): BatchResult[] | undefined {
  try {
    const value = JSON.parse(text) as { readonly results?: unknown };
    return Array.isArray(value.results) && value.results.length === count ? (value.results as BatchResult[]) : undefined;
  } catch {
    // Not JSON: the caller treats it as no response.
    return undefined;
  }
}
