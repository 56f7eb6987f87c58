/** What each version of venue changed. Code asks for a rule by its name, and only this file compares the version with a number. */

/** The venue can change the terms of what it has listed, such as a market's tick. */
export const canChangeTerms = (version: number): boolean => version >= 2;
