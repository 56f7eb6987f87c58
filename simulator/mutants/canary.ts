/** The planted bug that every CI run must catch. It has its own file, so that the gate can name it without loading anything. */

/** Breaks R8, the core safety rule: no commit vote after a timeout. */
export const CANARY = "commits-after-timeout";
