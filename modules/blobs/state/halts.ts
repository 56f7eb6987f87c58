/** DA14: a blob's periods count dispute time. Its record keeps the block times at which they end without a halt, and this file knows by
 *  how much halts have delayed them. */

import type { ModuleContext } from "../../../ledger/modules/interface.ts";
import { type DisputeClock, type DisputeClockReader, disputeTimeAfter } from "../../../types/modules/dispute_time.ts";
import type { blobs } from "../api.ts";

type Tables = ModuleContext<typeof blobs>["tables"];

/** Before version 3 both tables are empty. */
export interface HaltTables {
  readonly clock: DisputeClockReader;
  readonly halts: Pick<Tables["halts"], "count" | "list">;
}

/** The block time that has not counted as dispute time since this blob was announced. It never falls. */
export function delayMsOf({ clock, halts }: HaltTables, number: number): number {
  if (halts.count === 0) return 0;
  const [first] = halts.list({ from: { lastBlob: number }, limit: 1 }).entries;
  return first === undefined ? 0 : lagMsOf(clock.get({}) as DisputeClock) - first.value.lagMs;
}

/** Call at the start of each block. `lastBlob` is the number of the newest blob. */
export function advanceClock(tables: Tables, { timeMs, lastBlob }: Readonly<Record<"timeMs" | "lastBlob", number>>): void {
  const last = tables.clock.get({}) ?? { disputeMs: 0, timeMs };
  const next = { disputeMs: disputeTimeAfter(last, timeMs), timeMs };
  tables.clock.put({}, next);
  const isAfterHalt = lagMsOf(next) > lagMsOf(last);
  if (isAfterHalt && tables.records.count > 0 && !tables.halts.has({ lastBlob })) tables.halts.put({ lastBlob }, { lagMs: lagMsOf(last) });
}

const lagMsOf = (clock: DisputeClock): number => clock.timeMs - clock.disputeMs;
