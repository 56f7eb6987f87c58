/** What each version of blobs changed. Code asks for a rule by its name, and only this file compares the version with a number. */

/** The module keeps a clock of its own, which leaves out halts of the chain. */
export const hasClock = (version: number): boolean => version >= 3;
