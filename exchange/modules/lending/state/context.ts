/** What the kernel and the earlier modules give the lending module, and what it keeps in memory. */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { Market } from "../../../../types/markets/terms.ts";
import type { CollateralPrice, MarginService, Store } from "../../margin/state/service.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { OracleService } from "../../oracles/state/service.ts";
import type { VenueService } from "../../venue/state/service.ts";
import type { lending } from "../api.ts";
import type { LendingLimits } from "../limits.ts";

export type LendingContext = ModuleContext<typeof lending> & {
  readonly markets: MarketsService;
  readonly venue: VenueService;
  readonly oracles: OracleService;
  readonly margin: MarginService;
};

export type ListingRecord = ValuesOf<typeof lending.tables.listings.value>;
export type PoolRecord = ValuesOf<typeof lending.tables.reserves.value>;

/** An entry of `listings`. Accounts refer to this object, so it stays the same for as long as the entry exists. */
export interface Listing extends CollateralPrice {
  readonly spot: Market;
  record: ListingRecord;
  lotValue: number;
  watched: number;
  isLive: boolean;
}

export interface Parts {
  readonly context: LendingContext;
  /** Margin's store. Its `context.bank` holds the cash of the pools. */
  readonly store: Store;
  readonly limits: LendingLimits;
  /** By market. Their order is not state. */
  readonly listings: Map<number, Listing>;
  /** Whether a rollback has taken back a change of a listing. */
  readonly undone: { hasListing: boolean; undo(): void };
}

export type LendingError = keyof typeof lending.errors;
export type Outcome = "ok" | LendingError;
export type Input<K extends keyof typeof lending.operations> = ValuesOf<(typeof lending.operations)[K]>;

export const secondOf = ({ context }: Parts): number => Math.floor(context.block.timeMs / 1_000);
