/** What the kernel and the earlier modules give the margin module. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { OracleService } from "../../oracles/state/service.ts";
import type { VenueService } from "../../venue/state/service.ts";
import type { margin } from "../api.ts";

export type MarginContext = ModuleContext<typeof margin> & {
  readonly markets: MarketsService;
  readonly venue: VenueService;
  readonly oracles: OracleService;
};

export type MarginError = keyof typeof margin.errors;
export type Outcome = "ok" | MarginError;
