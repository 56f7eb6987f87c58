/** PF5: decides when to read the health of an account that the page cannot value itself. */

import { pageFeed, type Watched } from "../../../../../client/dashboard/watch.ts";
import { watchAudited } from "../../../../../client/dashboard/watch_account.ts";
import { objectOf } from "../../../../../client/json.ts";
import { parseJson } from "../../../../../types/feed/messages.ts";
import type { Health } from "./own.ts";

interface WatchedHealth {
  readonly account: string;
  readonly everyMs: number;
  readonly shown: () => Pick<Health, "equity" | "maintenance"> | null | undefined;
}

const MOVE_MIN = 0.001;
/** Below this multiple of the maintenance margin the account is polled. */
const SAFE_EQUITY = 2;
/** Positions follow marks, and collateral follows indices. Each query has a list of its own name. */
const PRICES = [
  { module: "margin", query: "contracts", field: "mark" },
  { module: "oracles", query: "feeds", field: "price" },
] as const;

/** Returns a function that ends it. */
export function watchHealth(poll: Watched["poll"], { account, everyMs, shown }: WatchedHealth): () => void {
  // NaN stands for prices that are not pushed. It is near no price, so the account is then polled.
  const pushed = PRICES.map(() => [Number.NaN]);
  let atLastRead: readonly number[] = [];
  const unfollows = PRICES.map(({ module, query, field }, at) =>
    pageFeed.current?.follow(`/v1/modules/${module}/queries/${query}`, (text) => {
      const list = objectOf(objectOf(parseJson(text))?.output)?.[query];
      pushed[at] = Array.isArray(list) ? list.map((each) => Number(objectOf(each)?.[field])) : [Number.NaN];
    }),
  );
  function isDue(): boolean {
    const health = shown();
    const arePricesNear = pushed.flat().every((price, at) => Math.abs(price - (atLastRead[at] ?? 0)) <= MOVE_MIN * price);
    return !arePricesNear || !health || health.equity < SAFE_EQUITY * health.maintenance;
  }
  function read(signal: AbortSignal): Promise<boolean> {
    atLastRead = pushed.flat();
    return poll(signal);
  }
  const end = watchAudited(read, { account, everyMs, isDue });
  return () => {
    for (const unfollow of unfollows) unfollow?.();
    end();
  };
}
