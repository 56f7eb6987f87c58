/** X83: checks of the arguments that a module passes to the service. Each returns its argument, or throws TypeError. */

import { GONE_REASONS } from "../../../types/markets/market_event.ts";

const REASONS: readonly number[] = Object.values(GONE_REASONS);

export function reasonOf(reason: number): number {
  if (!REASONS.includes(reason)) throw new TypeError(`${reason} is not one of GONE_REASONS`);
  return reason;
}

export function grainsOf(grains: number): number {
  if (!Number.isSafeInteger(grains) || grains < 0) throw new TypeError(`grains: expected a whole number from 0, not ${grains}`);
  return grains;
}
