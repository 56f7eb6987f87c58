/** Tells the exit that a node owes its operator after EIO from a crash (CF23). */

import { EXIT_CODES } from "../../command/failure.ts";
import type { FaultInForce } from "../faults/in_force.ts";
import type { ProcessExit } from "../processes/processes.ts";

/** The log also has the lines of earlier processes, so only its last line counts. */
export const isDiskErrorExit = ({ exitCode, logTail }: ProcessExit): boolean =>
  exitCode === EXIT_CODES.environment && logTail.at(-1)?.includes("EIO") === true;

/** Whether one of these faults accounts for the exit. */
export const isCausedByDiskError = (exit: ProcessExit, faults: readonly FaultInForce[]): boolean =>
  isDiskErrorExit(exit) && faults.some(({ action }) => action.type === "diskError" && action.validator === exit.index);
