/** Text that the declarations of several faults share. */

import { compactIndices } from "../report/words.ts";
import type { Direction } from "./fields.ts";
import type { Named } from "./roles.ts";

export const UNTIL_HEAL = "It lasts until heal.";
export const UNTIL_ZERO = "It lasts until heal, or until the same command with 0ms or 0%.";
export const WITH_SIGNERS = "With --signers, active0, standby0 and signer0 name the processes of validator 0.";
export const UNTIL_RESTART = `The validator stays down until restart. ${WITH_SIGNERS}`;
export const WHILE_STOPPED = "Use kill or stop before it, and restart after it.";

/** "0 → 1–3", for `label`. */
export const linkLabel = ({ from, to }: Direction): string => `${compactIndices(from)} → ${compactIndices(to)}`;

/** "0>1,2,3", for `compact`. */
export const compactLink = ({ from, to }: Named<Direction>): string => `${from.join(",")}>${to.join(",")}`;
