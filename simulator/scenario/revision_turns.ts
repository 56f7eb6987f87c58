/** SC11: how runs that compare a module with its model take turns at the revisions. */

import { LATEST_REVISION, REVISIONS } from "../../types/revisions.ts";

/** Even turns have revision 0. Odd turns cycle from the latest down to 1: with three revisions, 0, 2, 0, 1, 0, 2. So a new revision
 *  keeps the first turns at both ends, where tests and planted bugs expect them. */
export const revisionOfTurn = (turn: number): number => (turn % 2 === 0 ? 0 : LATEST_REVISION - (Math.floor(turn / 2) % LATEST_REVISION));

/** The first turn of each revision between 0 and the latest. */
export const MIDDLE_TURNS: readonly number[] = REVISIONS.slice(1, -1).map((revision) => 2 * (LATEST_REVISION - revision) + 1);
