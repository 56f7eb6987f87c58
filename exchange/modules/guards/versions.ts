/** What each version of guards changed. Code asks for a rule by its name, and only this file compares the version with a number. */

export const hasMarkouts = (version: number): boolean => version >= 2;

export const hasCycles = (version: number): boolean => version >= 2;
