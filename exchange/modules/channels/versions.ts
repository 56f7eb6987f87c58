/** What each version of channels changed. Code asks for a rule by its name, and only this file compares the version with a number. */

export const CONTENT_VERSION = 2;
/** A dispute can submit the content of a state. */
export const canSubmitContent = (version: number): boolean => version >= CONTENT_VERSION;
