/** What the gateway does differently under `/v2`. Code asks for a rule by its name, and only this file compares the version with a number. */

export const padsMarkPrice = (version: number): boolean => version >= 2;

/** The history lists the opening of a filled order too. */
export const listsOpenings = (version: number): boolean => version >= 2;

/** HG18: a change ends one `oid` and begins another. */
export const hasOidPerChange = (version: number): boolean => version >= 2;

export const omitsUnsetFields = (version: number): boolean => version >= 2;
