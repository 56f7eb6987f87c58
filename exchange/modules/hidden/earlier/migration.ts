/** What an upgrade from version 1 moves. */

import type { TableReader } from "../../../../ledger/modules/interface.ts";
import { type HiddenContext, NO_FEED, NOT_HELD } from "../state/context.ts";
import { POOLS_LIVE_MAX } from "../wire/terms.ts";

/** HO26: the table of live pools has more fields in version 2, so it starts empty. */
export function keepLivePools({ tables }: HiddenContext, previous: TableReader | undefined): void {
  for (const { key, value } of previous?.list({ limit: POOLS_LIVE_MAX }).entries ?? [])
    tables.live.put({ pool: Number(key.pool) }, { market: Number(value.market), ...NO_FEED, ...NOT_HELD });
}
