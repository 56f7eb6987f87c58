/** What the handlers of validity share. */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { VenueService } from "../../venue/state/service.ts";
import type { validity } from "../api.ts";
import { ROLLUP_NUMBER_MAX } from "../api.ts";
import { circuitVersionOf, type Version } from "../wire/shapes.ts";

/** Version 1 has the same context, without what later versions have added. */
export type Context = ModuleContext<typeof validity> & { readonly venue: VenueService };
export type Input<Name extends keyof typeof validity.operations> = ValuesOf<(typeof validity.operations)[Name]>;

export const versionOf = ({ api }: Context): Version => circuitVersionOf(api.version);

export const rollupsOf = ({ tables }: Context) =>
  tables.rollups.list({ limit: ROLLUP_NUMBER_MAX }).entries.map(({ key, value }) => ({ ...key, ...value }));
