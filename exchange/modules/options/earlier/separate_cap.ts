/** X96 in revision 0: the series of a perpetual have a cap on open interest of their own, as large as the perpetual's. X152 replaces it. */

import type { Contract, Store } from "../../margin/state/service.ts";

/** What is left of the cap of this series and its siblings, in scaled base units. It is negative above the cap. */
export function separateCapLeftOf(store: Store, { perpetual, pool, listing }: Contract): number {
  let left = listing.capUnits * pool.unit;
  for (const other of store.series.all) if (other.longs !== 0 && other.perpetual === perpetual) left -= other.longs * other.notional;
  return left;
}
