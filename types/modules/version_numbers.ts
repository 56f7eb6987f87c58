/** What a version's number means for every module. What a version changed has its name in the module's own `versions.ts`. */

/** A module that the chain does not run has version 0. */
export const isActiveVersion = (version: number): boolean => version > 0;

/** For code that picks the first declaration, or migrates from it. */
export const isFirstVersion = (version: number | undefined): boolean => version === 1;

export const isLaterVersion = (version: number): boolean => version > 1;
