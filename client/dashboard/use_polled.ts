/** Polling for pages that keep showing their last data while the node is lost, and say so. */

import { useEffect, useRef, useState } from "preact/hooks";
import { request } from "../http.ts";
import { after, whileSeen } from "./attention.ts";

export interface Polled<Value> {
  /** Undefined before the first response, and null if the node has no such item. */
  readonly value: Value | null | undefined;
  /** Set while the node does not respond: the time of its last response, or of the first request. */
  readonly staleSinceMs?: number;
}

/** Resolves with null if the node has no such item, and with undefined if it gives no usable response. */
export type Load<Value> = (signal: AbortSignal) => Promise<Value | null | undefined>;

const DEADLINE_MS = 5_000;
/** One failure may be a busy node. */
const FAILURES_TOLERATED = 1;

/** `read` may return null too. */
export const loadJson =
  <Value>(url: string, read: (json: unknown) => Value | null | undefined): Load<Value> =>
  async (signal) => {
    const response = await request((to, init) => fetch(to, init), { url, body: undefined, deadlineMs: DEADLINE_MS, signal });
    if (!response.ok) return undefined;
    const { httpStatus, json } = response.value;
    return httpStatus < 300 ? read(json) : httpStatus === 404 ? null : undefined;
  };

/** `key` names what is loaded, and undefined loads nothing. The value stays while only `load` changes, as on failover to another node. */
export function usePolled<Value>(key: string | undefined, load: Load<Value>, everyMs: number): Polled<Value> {
  const [known, setKnown] = useState<Polled<Value> & { readonly key?: string }>({ value: undefined });
  const latest = useRef(load);
  latest.current = load;
  useEffect(() => {
    if (key === undefined) return undefined;
    const ending = new AbortController();
    let callOff: (() => void) | undefined;
    let last: Polled<Value> = { value: undefined };
    let [respondedMs, failures] = [Date.now(), 0];
    const poll = async (): Promise<void> => {
      const value = await latest.current(ending.signal);
      if (ending.signal.aborted) return;
      if (value !== undefined) [last, respondedMs, failures] = [{ value }, Date.now(), 0];
      else if (++failures > FAILURES_TOLERATED) last = { value: last.value, staleSinceMs: respondedMs };
      setKnown({ ...last, key });
      callOff = after(whileSeen(everyMs), () => void poll());
    };
    void poll();
    return () => {
      callOff?.();
      ending.abort();
    };
  }, [key]);
  return key !== undefined && known.key === key ? known : { value: undefined };
}
