/** X164 before revision 2: what all lots of a listing may count for. Revision 0 stops at the cap, and in revision 1 the listings of a pool
 *  share the range of X90 by their caps. */

import type { Changes } from "../../../../types/revisions.ts";
import { CAPS_MAX } from "../wire/terms.ts";

export function rangeByCapsOf(changes: Changes, cap: number, poolCaps: readonly number[]): number {
  if (!changes.collateralBeyondCap || cap === 0) return cap;
  return cap * Math.floor(CAPS_MAX / poolCaps.reduce((sum, each) => sum + each, 0));
}
