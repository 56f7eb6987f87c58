/** Rate-limits new connections and links per builder account. Otherwise a process that reconnects in a loop would cost every validator a
 *  registration each time. Pure; the least recently seen accounts are forgotten. */

import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { AccountId } from "../../types/ids.ts";
import { createRateLimiter, type RateLimiter } from "../rate_limiter.ts";

export interface AccountPace {
  /** May the account connect now? If so, the attempt is counted. */
  take(account: AccountId): boolean;
}

export function createAccountPace(options: {
  readonly perSecond: number;
  readonly burst: number;
  readonly accountsMax: number;
  readonly nowMs: () => number;
}): AccountPace {
  const { perSecond, burst, accountsMax, nowMs } = options;
  const limiters = createBoundedMap<AccountId, RateLimiter>(accountsMax);

  return {
    take(account) {
      const atMs = nowMs();
      const limiter = limiters.get(account) ?? createRateLimiter({ perSecond, burst, nowMs: atMs });
      limiters.set(account, limiter);
      return limiter.take(1, atMs);
    },
  };
}
