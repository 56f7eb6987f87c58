/** Rate limits in both directions: what a peer may send us, and what we may send without being refused. Pure. */

/** A token bucket: `perSecond` units a second, up to `burst` at once. */
export interface RateLimiter {
  /** Takes `units` if they are available. */
  take(units: number, nowMs: number): boolean;
}

export function createRateLimiter(rate: { readonly perSecond: number; readonly burst: number; readonly nowMs: number }): RateLimiter {
  let available = rate.burst;
  let atMs = rate.nowMs;
  return {
    take(units, nowMs) {
      available = Math.min(rate.burst, available + (Math.max(0, nowMs - atMs) * rate.perSecond) / 1_000);
      atMs = nowMs;
      if (units > available) return false;
      available -= units;
      return true;
    },
  };
}

/** A budget of `perSecond` units a second, with a burst of one second's worth by default. Work may start while any budget is left, and is
 *  charged in full afterwards. */
export interface Budget {
  /** Time until some budget is available; 0 if it is now. */
  waitMs(nowMs: number): number;
  spend(units: number, nowMs: number): void;
}

export function createBudget(rate: { readonly perSecond: number; readonly burst?: number; readonly nowMs: number }): Budget {
  const { perSecond, burst = perSecond, nowMs } = rate;
  let left = burst;
  let atMs = nowMs;

  function refill(toMs: number): void {
    left = Math.min(burst, left + (Math.max(0, toMs - atMs) * perSecond) / 1_000);
    atMs = toMs;
  }

  return {
    waitMs(toMs) {
      refill(toMs);
      return left > 0 ? 0 : 1 + Math.ceil((-left * 1_000) / perSecond);
    },
    spend(units, toMs) {
      refill(toMs);
      left -= units;
    },
  };
}
