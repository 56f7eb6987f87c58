/** What each version of hidden changed. Code asks for a rule by its name, and only this file compares the version with a number. */

/** HO34: a pool that is held at an edge has a record of it, and is wound up instead of retired. */
export const storesHolds = (version: number): boolean => version >= 2;

/** A debtor repays the claims of its creditors. */
export const hasClaims = (version: number): boolean => version >= 2;

export const hasNeedsKeyError = (version: number): boolean => version >= 2;

/** A pool can follow a feed of the oracles. */
export const hasMidpointPools = (version: number): boolean => version >= 2;

/** False where the module is not active. */
export const lacksMidpointPools = (version: number): boolean => version === 1;

export const hasPoolDetails = (version: number): boolean => version >= 2;

/** HO40: in later versions a takeover waits for a valid index. */
export const takesOverWithoutIndex = (version: number): boolean => version === 1;
