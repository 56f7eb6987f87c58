/** SC11: how runs that compare a module with its model take turns at the revisions. */

import { LATEST_REVISION, REVISIONS } from "../../types/revisions.ts";

/** Each four turns have revision 0, the latest, 0, and one in between. That one begins at 1 and rises every eight turns. So a new
 *  revision leaves the first turns where tests and planted bugs expect them. */
export function revisionOfTurn(turn: number): number {
  if (turn % 2 === 0) return 0;
  return turn % 4 === 1 ? LATEST_REVISION : 1 + (Math.floor(turn / 8) % (LATEST_REVISION - 1));
}

/** The first turn of each revision between 0 and the latest. */
export const MIDDLE_TURNS: readonly number[] = REVISIONS.slice(1, -1).map((revision) => 8 * (revision - 1) + 3);
