/** What the kernel and the earlier modules give the options module. */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { MarginService, Store } from "../../margin/state/service.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { OracleService } from "../../oracles/state/service.ts";
import type { VenueService } from "../../venue/state/service.ts";
import type { options } from "../api.ts";
import type { OptionsLimits } from "../limits.ts";

export type OptionsContext = ModuleContext<typeof options> & {
  readonly markets: MarketsService;
  readonly venue: VenueService;
  readonly oracles: OracleService;
  readonly margin: MarginService;
};

export interface Parts {
  readonly context: OptionsContext;
  /** Margin's store. Its `context.markets` opens and closes the markets of series, since margin clears them. */
  readonly store: Store;
  readonly limits: OptionsLimits;
}

export type OptionsError = keyof typeof options.errors;
export type Outcome = "ok" | OptionsError;
export type Input<K extends keyof typeof options.operations> = ValuesOf<(typeof options.operations)[K]>;
export type ExpiryKey = ValuesOf<typeof options.tables.surfaces.key>;
export type ExpiryRecord = ValuesOf<typeof options.tables.surfaces.value>;
