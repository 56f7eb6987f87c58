/** CL89: the nodes of a log of raw bytes. It stays with one node until that fails, and sends nothing to a node of another chain. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { ChainId, Height } from "../../types/ids.ts";
import { createChainKnowledge } from "../chain_knowledge.ts";
import { pause } from "../events.ts";
import { type Fetch, type RpcFailure, retryAfterMsOf } from "../http.ts";
import { awaitHead, createNodeLightClient, type NodeLightClient } from "../light_client.ts";
import { withoutCredentials } from "../node_address.ts";
import { createRpc, type Rpc } from "../rpc.ts";
import { RawLogError } from "./interface.ts";

/** Concurrent calls of `head`, and calls of `block` for a recent height, share one proof. */
export interface LogNode extends Pick<NodeLightClient, "head" | "block" | "header"> {
  readonly ok: true;
  readonly rpc: Rpc;
  readonly chainId: ChainId;
}

export interface Refusal {
  readonly ok: false;
  readonly reason: string;
  readonly failure?: RpcFailure;
  /** How long the node asks the caller to wait, if `failure` does not say. */
  readonly pauseMs?: number | undefined;
}

type Outcome = { readonly ok: true } | Refusal;
type Success<Result> = Extract<Result, { readonly ok: true }>;

/** `signal` is aborted when nobody waits for the result any longer. */
type Work<Result> = (node: LogNode, signal: AbortSignal) => Promise<Result>;

export interface Limits {
  /** By `performance.now()`. */
  readonly untilMs: number;
  readonly signal?: AbortSignal | undefined;
}

export interface LogNodes {
  /** Tries the nodes in turn until one succeeds. Throws RawLogError at the limits, or once every node has a lasting reason. */
  ask<Result extends Outcome>(work: Work<Result>, limits: Limits): Promise<Success<Result>>;
  /** The next call begins with another node. */
  leave(): void;
}

export interface LogSettings {
  readonly urls: readonly string[];
  readonly chainId: ChainId | undefined;
  readonly deadlineMs: number;
  readonly requestDeadlineMs: number;
  readonly fetch: Fetch | undefined;
}

/** A node decides how many requests a proof takes, so it gets at most so many request deadlines for one piece of work. */
const ATTEMPT_DEADLINES = 3;
/** After all nodes have failed, the pause doubles between these bounds. No node can ask for a longer one. */
const PAUSE_MS = { min: 25, max: 1_000 } as const;
const PROVEN_BLOCKS_MAX = 16;

export const LATE: Refusal = { ok: false, reason: "deadline" };
export const unanswered = ({ failure }: { readonly failure: RpcFailure }): Refusal => ({ ok: false, reason: "unanswered", failure });

export function createLogNodes(settings: LogSettings): LogNodes {
  const { urls, requestDeadlineMs } = settings;
  const connect = createConnector(settings);
  let preferred = 0;

  async function ask<Result extends Outcome>(work: Work<Result>, { untilMs, signal }: Limits): Promise<Success<Result>> {
    const refusals = new Map<string, Refusal>();
    let pauseMs: number = PAUSE_MS.min;
    for (let index = preferred, tried = 1; performance.now() < untilMs && signal?.aborted !== true; tried++) {
      const url = urls[index] as string;
      const withinMs = Math.min(ATTEMPT_DEADLINES * requestDeadlineMs, untilMs - performance.now());
      const result = await within<Outcome>(withinMs, signal, async (ending) => {
        const node = await connect(url);
        return node.ok ? work(node, ending) : node;
      });
      if (result.ok) return result as Success<Result>;
      // An attempt that the deadline has cut short says less than the one before.
      if (performance.now() < untilMs || !refusals.has(url)) refusals.set(url, result);
      if (urls.every((each) => lastingReasonOf(refusals.get(each)) !== undefined)) break;
      const next = (index + 1) % urls.length;
      if (preferred === index) preferred = next;
      index = next;
      if (tried % urls.length > 0) continue;
      const askedMs = result.failure === undefined ? (result.pauseMs ?? 0) : retryAfterMsOf(result.failure);
      await pause(Math.max(0, Math.min(Math.max(pauseMs, askedMs), PAUSE_MS.max, untilMs - performance.now())), signal);
      pauseMs *= 2;
    }
    throw errorOf(urls, refusals);
  }

  return {
    ask,
    leave() {
      preferred = (preferred + 1) % urls.length;
    },
  };
}

/** Returns a function that checks a node's chain once. */
function createConnector(settings: LogSettings): (url: string) => Promise<LogNode | Refusal> {
  const knowledge = createChainKnowledge();
  let { chainId } = settings;
  return shared(settings.urls.length, async (baseUrl: string): Promise<LogNode | Refusal> => {
    const rpc = createRpc({ baseUrl, deadlineMs: settings.requestDeadlineMs, fetch: settings.fetch });
    const answer = await rpc.genesis();
    if (!answer.ok) return unanswered(answer);
    if (answer.value.genesis.application !== "null") return { ok: false, reason: "hasLedger" };
    chainId ??= answer.value.chainId;
    if (answer.value.chainId !== chainId) return { ok: false, reason: "otherChain" };
    // An old head only makes a pack expire (CL87), so the local clock need not be right.
    const light = createNodeLightClient({ rpc, chainId, ageMsMax: Number.POSITIVE_INFINITY }, knowledge);
    let asking: ReturnType<LogNode["head"]> | undefined;
    function head(): ReturnType<LogNode["head"]> {
      asking ??= light.head().finally(() => {
        asking = undefined;
      });
      return asking;
    }
    const block = shared(PROVEN_BLOCKS_MAX, (height: Height) => awaitHead(() => light.block(height)));
    return { ok: true, rpc, chainId, head, block, header: (height) => awaitHead(() => light.header(height)) };
  });
}

/** Calls with the same key share one request, and keep its result if that is a success. */
function shared<Key extends string | number, Result extends { readonly ok: boolean }>(
  countMax: number,
  request: (key: Key) => Promise<Result>,
): (key: Key) => Promise<Result> {
  const results = createBoundedMap<Key, Promise<Result>>(countMax);
  return async (key) => {
    const asked = results.get(key) ?? request(key);
    results.set(key, asked);
    const result = await asked;
    if (!result.ok && results.peek(key) === asked) results.delete(key);
    return result;
  };
}

async function within<Result>(
  ms: number,
  signal: AbortSignal | undefined,
  work: (ending: AbortSignal) => Promise<Result>,
): Promise<Result | Refusal> {
  const ending = new AbortController();
  const late = Promise.withResolvers<Refusal>();
  function end(): void {
    late.resolve(LATE);
    ending.abort();
  }
  const timer = setTimeout(end, ms);
  signal?.addEventListener("abort", end);
  try {
    return await Promise.race([late.promise, work(ending.signal)]);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", end);
  }
}

function lastingReasonOf(refusal: Refusal | undefined): "otherChain" | "pruned" | undefined {
  if (refusal?.reason === "otherChain" || refusal?.reason === "hasLedger") return "otherChain";
  return refusal?.failure?.type === "refused" && refusal.failure.code === "pruned" ? "pruned" : undefined;
}

const SUMMARIES = {
  unavailable: "No node gave a valid response in time",
  otherChain: "No node has this chain of raw bytes. Check `url` and `chainId`",
  pruned: "No node has the blocks any longer. Add an archive to `url`",
} as const;

function errorOf(urls: readonly string[], refusals: ReadonlyMap<string, Refusal>): RawLogError {
  const lasting = urls.map((url) => lastingReasonOf(refusals.get(url)));
  const reason = lasting.includes(undefined) ? "unavailable" : lasting.includes("pruned") ? "pruned" : "otherChain";
  const details = [...refusals].map(([url, { reason, failure }]) => {
    const text = failure === undefined ? reason : "message" in failure ? failure.message : failure.type;
    return ` (${withoutCredentials(url)}: ${text})`;
  });
  return new RawLogError(reason, `${SUMMARIES[reason]}${details.join("")}.`);
}
