/** What each version of oracles changed. Code asks for a rule by its name, and only this file compares the version with a number. */

/** A far jump of a price can wait. */
export const hasFarJumps = (version: number): boolean => version >= 2;

/** The guardian can hold a feed. */
export const hasHolds = (version: number): boolean => version >= 2;

/** A feed keeps its decimals for good. */
export const hasFixedDecimals = (version: number): boolean => version === 1;

export const canRemoveFeeds = (version: number): boolean => version >= 2;
