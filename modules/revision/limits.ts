/** The bounds of the parameters of `revision`. */

/** With these, no deposit overflows an amount, and the tables of `revision` never fill. */
export const RECORD_DEPOSIT_MAX = 2n ** 64n - 1n;
export const RECORDS_MAX = 2 ** 27;
