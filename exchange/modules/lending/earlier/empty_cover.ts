/** X165 in version 1, which lacks `poolBelowZero`: a pool below zero emits `shortfallCovered` even if no fees have paid. Later versions
 *  still do, because monitors wait for that event. */

import type { Changes } from "../../../../types/revisions.ts";
import { type Account, equityOf } from "../../margin/state/service.ts";

export const reportsEmptyCover = (changes: Changes, pool: Account): boolean => changes.visiblePoolLosses && equityOf(pool) < 0;
