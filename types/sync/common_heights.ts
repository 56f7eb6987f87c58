/** E26: common heights are those at which every node takes a snapshot, so that a newcomer can load one from many of them. A header proves the state at
 *  one of them to anybody. So none is passed over: while a parent names an executed height below it, its child names at most that one. */

import { Height } from "../ids.ts";

/** The highest executed height that a child may name. */
export function nameableAbove(parentExecuted: Height, heightsApart: number): Height {
  return Height.of((Math.floor(parentExecuted / heightsApart) + 1) * heightsApart);
}

export const isCommon = (height: Height, heightsApart: number): boolean => height > 0 && height % heightsApart === 0;
