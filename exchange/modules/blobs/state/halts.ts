/** DA14: keeps the dispute time, and a row for each halt that delays a stored blob. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import { disputeTimeAfter } from "../../../../types/modules/dispute_time.ts";
import type { blobs } from "../api.ts";
import { lagMsOf } from "../wire/delay.ts";

type Tables = ModuleContext<typeof blobs>["tables"];

/** Call at the start of each block. `lastBlob` is the number of the newest blob. */
export function advanceClock(tables: Tables, { timeMs, lastBlob }: Readonly<Record<"timeMs" | "lastBlob", number>>): void {
  const last = tables.clock.get({}) ?? { disputeMs: 0, timeMs };
  const next = { disputeMs: disputeTimeAfter(last, timeMs), timeMs };
  tables.clock.put({}, next);
  const isAfterHalt = lagMsOf(next) > lagMsOf(last);
  if (isAfterHalt && tables.records.count > 0 && !tables.halts.has({ lastBlob })) tables.halts.put({ lastBlob }, { lagMs: lagMsOf(last) });
}
