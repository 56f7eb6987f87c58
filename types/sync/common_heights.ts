/** Common heights are those at which every node takes a snapshot, so that a new node can load one from many peers (E26). A header must
 *  prove the state at each of them, so none is skipped: if a parent's executed height is below a common height, its child's is at most
 *  that height. */

import { Height } from "../ids.ts";

/** The highest executed height that a child may name. */
export function nameableAbove(parentExecuted: Height, heightsApart: number): Height {
  return Height.of((Math.floor(parentExecuted / heightsApart) + 1) * heightsApart);
}

export const isCommon = (height: Height, heightsApart: number): boolean => height > 0 && height % heightsApart === 0;
