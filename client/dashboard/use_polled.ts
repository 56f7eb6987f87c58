/** Hooks for data that is pushed or polled. Pages keep showing the last value while the node is lost, and say so. */

import { useEffect, useRef, useState } from "preact/hooks";
import { isNotFound, nodeLacks, refusalOf, request } from "../http.ts";
import { type Watched, watch } from "./watch.ts";

export interface Polled<Value> {
  /** Undefined before the first response, and null if the node has no such item. */
  readonly value: Value | null | undefined;
  /** Set while the node does not respond: the time of its last response, or of the first request. */
  readonly staleSinceMs?: number;
}

/** Resolves with null if the node has no such item, and with undefined if it gives no usable response. */
export interface Load<Value> {
  (signal: AbortSignal): Promise<Value | null | undefined>;
  /** How the feed gives the same value. */
  readonly pushed?: { readonly topics: readonly string[]; read(values: readonly unknown[]): Value | null | undefined };
  /** Replaces the default schedule. `shown` gives the last value. Returns a function that ends it. */
  schedule?(poll: Watched["poll"], shown: () => Value | null | undefined): () => void;
}

const DEADLINE_MS = 5_000;
/** One failure may be a busy node. */
const FAILURES_TOLERATED = 1;

type IsAbsent = typeof isNotFound;

async function fetchJson(url: string, signal: AbortSignal, isAbsent: IsAbsent): Promise<unknown> {
  const response = await request((to, init) => fetch(to, init), { url, body: undefined, deadlineMs: DEADLINE_MS, signal });
  if (!response.ok) return undefined;
  if (response.value.httpStatus < 300) return response.value.json;
  return isAbsent({ ok: false, failure: refusalOf(response.value) }) ? null : undefined;
}

/** CL51: `read` gets null for each item that the node names as absent. Any other 404 is no usable response. */
export function loadAll<Value>(
  urls: readonly string[],
  read: (values: readonly unknown[]) => Value | null | undefined,
  isAbsent: IsAbsent = isNotFound,
): Load<Value> {
  const load = async (signal: AbortSignal) => {
    const values = await Promise.all(urls.map((url) => fetchJson(url, signal, isAbsent)));
    return values.includes(undefined) ? undefined : read(values);
  };
  return Object.assign(load, { pushed: { topics: urls.map((url) => url.slice(url.lastIndexOf("/v1/"))), read } });
}

/** `read` may return null too. */
export const loadJson = <Value>(url: string, read: (json: unknown) => Value | null | undefined, isAbsent?: IsAbsent): Load<Value> =>
  loadAll([url], ([json]) => (json === null ? null : read(json)), isAbsent);

/** For what only a node with a history has. Null means that this node does not keep it, and says nothing about the chain. */
export const loadHistory = <Value>(url: string, read: (json: unknown) => Value | undefined): Load<Value> => loadJson(url, read, nodeLacks);

/** The same request on another schedule, and without its topics. */
export const loadOn = <Value>(load: Load<Value>, schedule: NonNullable<Load<Value>["schedule"]>): Load<Value> =>
  Object.assign((signal: AbortSignal) => load(signal), { schedule });

/** `key` names what is loaded, and undefined loads nothing. The value stays while only `load` changes, as on failover to another node.
 *  Nothing is loaded after a value that `isFinal`. */
export function usePolled<Value>(
  key: string | undefined,
  load: Load<Value>,
  everyMs: number,
  isFinal?: (value: Value) => boolean,
): Polled<Value> {
  const [known, setKnown] = useState<Polled<Value> & { readonly key?: string }>({ value: undefined });
  const latest = useRef(load);
  latest.current = load;
  const topics = load.pushed?.topics ?? [];
  useEffect(() => {
    if (key === undefined) return undefined;
    // Undefined while it is pushed: it is fresh then, however long ago it has changed.
    let respondedMs: number | undefined;
    let failures = 0;
    let shown: Value | null | undefined;
    const show = (value: Value | null | undefined, atMs: number | undefined): boolean => {
      if (value === undefined) return false;
      respondedMs = atMs;
      failures = 0;
      shown = value;
      setKnown({ value, key });
      if (value !== null && isFinal?.(value)) end();
      return true;
    };
    const poll = async (signal: AbortSignal): Promise<boolean> => {
      respondedMs ??= Date.now();
      const staleSinceMs = respondedMs;
      const value = await latest.current(signal);
      if (signal.aborted || show(value, Date.now())) return true;
      if (++failures > FAILURES_TOLERATED) setKnown((last) => ({ value: last.key === key ? last.value : undefined, staleSinceMs, key }));
      return false;
    };
    const onPushed = (values: readonly unknown[]): boolean => {
      const { pushed } = latest.current;
      // Effects run a frame after rendering, so `load` may be that of other topics already.
      return pushed?.topics.join() !== topics.join() || show(pushed.read(values), undefined);
    };
    const end = load.schedule?.(poll, () => shown) ?? watch({ topics, onPushed, poll, everyMs });
    return end;
  }, [key, topics.join()]);
  return key !== undefined && known.key === key ? known : { value: undefined };
}
