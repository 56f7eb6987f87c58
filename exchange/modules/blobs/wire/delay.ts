/** DA14: a blob's periods count dispute time. Its record keeps the block times at which they end without a halt, and this file knows by
 *  how much halts have delayed them. The ledger and the node's store of chunks both ask it. */

import type { DisputeClock, DisputeClockReader } from "../../../../types/modules/dispute_time.ts";

/** Before version 3 both tables are empty. */
export interface HaltTables {
  readonly clock: DisputeClockReader;
  readonly halts: {
    readonly count: number;
    list(range: { readonly from: { readonly lastBlob: number }; readonly limit: number }): {
      readonly entries: readonly { readonly value: { readonly lagMs: number } }[];
    };
  };
}

/** The block time that has not counted as dispute time since this blob was announced. It never falls. */
export function delayMsOf({ clock, halts }: HaltTables, number: number): number {
  if (halts.count === 0) return 0;
  const [first] = halts.list({ from: { lastBlob: number }, limit: 1 }).entries;
  return first === undefined ? 0 : lagMsOf(clock.get({}) as DisputeClock) - first.value.lagMs;
}

export const lagMsOf = (clock: DisputeClock): number => clock.timeMs - clock.disputeMs;
