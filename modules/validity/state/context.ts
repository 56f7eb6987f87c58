/** What the handlers of validity share. */

import type { ModuleContext, ValuesOf } from "../../../ledger/modules/interface.ts";
import type { VenueService } from "../../venue/state/service.ts";
import type { validity } from "../api.ts";

export type Context = ModuleContext<typeof validity> & { readonly venue: VenueService };
export type Input<Name extends keyof typeof validity.operations> = ValuesOf<(typeof validity.operations)[Name]>;
