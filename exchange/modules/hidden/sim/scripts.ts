/** CM6: the venue opens a midpoint pool. It also opens a pool for the second perpetual, and retires it.
 *  The owners who have joined it then leave. */

import { type Script, type ScriptContext, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { contractOf } from "../../margin/sim/scripts.ts";
import { asVenue } from "../../venue/sim/scripts.ts";
import { hidden } from "../api.ts";
import { MIDPOINT } from "./workload.ts";

export function* openMidpoint(context: ScriptContext): Script {
  yield* waitFor((ledger) => rowsOf(ledger, hidden, "pools").length > 0);
  yield* asVenue(context, announcementOf(hidden, "openMidpoint", MIDPOINT));
}

export function* openAndRetire(context: ScriptContext): Script {
  const market = yield* waitFor((ledger) => rowsOf(ledger, hidden, "pools").length > 0 && contractOf(ledger, 2));
  yield* asVenue(context, announcementOf(hidden, "openPool", { market, lots: 10, feePpm: 0, collectMs: 0 }));
  const { pool } = yield* waitFor((ledger) => rowsOf(ledger, hidden, "pools").find((row) => row.market === market && row.accounts !== 0));
  yield* asVenue(context, announcementOf(hidden, "retirePool", { pool: pool as number }));
}
