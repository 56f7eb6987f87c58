/** What each version of settlement changed. Code asks for a rule by its name, and only this file compares the version with a number. */

export const canCapSupply = (version: number): boolean => version >= 2;
