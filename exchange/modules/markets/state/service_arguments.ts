/** X83: checks of the arguments that a module passes to the service. Each returns its argument, or throws TypeError. */

import type { DeclaredModules } from "../../../../ledger/modules/callbacks.ts";
import type { KernelState } from "../../../../ledger/modules/kernel_state.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import type { MarketsState } from "./markets_state.ts";
import type { ShardsService } from "./service.ts";

const REASONS: readonly number[] = Object.values(GONE_REASONS);

export function reasonOf(reason: number): number {
  if (!REASONS.includes(reason)) throw new TypeError(`${reason} is not one of GONE_REASONS`);
  return reason;
}

export function grainsOf(grains: number): number {
  if (!Number.isSafeInteger(grains) || grains < 0) throw new TypeError(`grains: expected a whole number from 0, not ${grains}`);
  return grains;
}

export interface ServiceParts {
  readonly ledger: KernelState;
  readonly state: MarketsState;
  readonly reader: MarketsReader;
  readonly declared: DeclaredModules;
  readonly shards: ShardsService;
  /** Drops what the markets have cached for the running transaction. */
  readonly forget: () => void;
  readonly executeAsVenue: (words: Uint32Array) => number;
}
