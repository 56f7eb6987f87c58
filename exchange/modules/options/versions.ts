/** What each version of options changed. Code asks for a rule by its name, and only this file compares the version with a number. */

/** X446: an expiry stores its ceiling. */
export const hasCeilings = (version: number): boolean => version >= 3;
