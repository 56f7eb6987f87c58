/** For what the feed has no topic for, such as a proof: it is loaded when an account changes, and polled only without a feed. */

import { useEffect, useRef } from "preact/hooks";
import { AUDIT_MS, changesTopicOf, parseJson } from "../../types/feed/messages.ts";
import { integerOf, objectOf } from "../json.ts";
import { after, whileSeen } from "./attention.ts";
import type { Verdict } from "./proof/questions.ts";
import { type Load, loadOn, type Polled, usePolled } from "./use_polled.ts";
import { pageFeed, type Watched } from "./watch.ts";

/** A certified state and the histories are a little behind execution, so each change is read twice. */
const LOADS_PER_CHANGE = 2;

/** Like `usePolled` with the account as its key. */
export function useOnAccount<Value>(account: string, load: Load<Value>, everyMs: number): Polled<Value> {
  const schedule = (poll: Watched["poll"]) => watchAccounts([account], poll, everyMs);
  return usePolled(account, loadOn(load, schedule), everyMs);
}

/** PF9: proves until the certified state has the account's last change, and again after AUDIT_MS. */
export function useAccountProof<Value>(account: string, prove: () => Promise<Verdict<Value>>, everyMs: number): Verdict<Value> | undefined {
  const changedHeight = useRef<number | undefined>(undefined);
  const last = useRef<{ readonly account: string; readonly verdict: Verdict<Value>; readonly atMs: number } | undefined>(undefined);
  useEffect(
    () =>
      pageFeed.current?.follow(changesTopicOf(account), (text) => {
        changedHeight.current = integerOf(objectOf(parseJson(text))?.changedHeight);
      }),
    [account],
  );
  async function load(): Promise<Verdict<Value>> {
    const kept =
      last.current?.account === account && Math.abs(Date.now() - last.current.atMs) < AUDIT_MS ? last.current.verdict : undefined;
    if (kept?.ok && kept.header.executedHeight >= (changedHeight.current ?? Number.POSITIVE_INFINITY)) return kept;
    last.current = { account, verdict: await prove(), atMs: Date.now() };
    return last.current.verdict;
  }
  return usePolled(account, load, everyMs).value ?? undefined;
}

interface Audited {
  readonly account: string;
  readonly everyMs: number;
  /** True asks for a load although the account has not changed. */
  readonly isDue?: () => boolean;
}

/** PF5: like `watchAccounts`, and also loads after AUDIT_MS. */
export function watchAudited(poll: Watched["poll"], { account, everyMs, isDue }: Audited): () => void {
  let loadedMs = 0;
  const load = (signal: AbortSignal): Promise<boolean> => {
    loadedMs = Date.now();
    return poll(signal);
  };
  return watchAccounts([account], load, everyMs, () => Math.abs(Date.now() - loadedMs) >= AUDIT_MS || isDue?.() === true);
}

/** `load` runs at once, and then at most every `everyMs`. It returns false if it has failed. Returns a function that ends it. */
export function watchAccounts(accounts: readonly string[], load: Watched["poll"], everyMs: number, isDue?: () => boolean): () => void {
  const ending = new AbortController();
  const pushed = new Set<string>();
  let loadsDue = 1;
  let callOff: (() => void) | undefined;
  async function repeat(): Promise<void> {
    if (pushed.size < accounts.length || loadsDue > 0 || isDue?.()) {
      loadsDue = Math.max(0, loadsDue - 1);
      if (!(await load(ending.signal))) loadsDue ||= 1;
    }
    if (!ending.signal.aborted) callOff = after(whileSeen(everyMs), () => void repeat());
  }
  const unfollows = accounts.map((account) =>
    pageFeed.current?.follow(changesTopicOf(account), (value) => {
      loadsDue = Math.max(loadsDue, pushed.has(account) ? LOADS_PER_CHANGE : 1);
      if (value === undefined) pushed.delete(account);
      else pushed.add(account);
    }),
  );
  void repeat();
  return () => {
    for (const unfollow of unfollows) unfollow?.();
    callOff?.();
    ending.abort();
  };
}
