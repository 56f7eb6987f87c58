/** What each version of validity changed, in the module, its circuit and the protocol between wallet and operator. Code asks for a rule
 *  by its name, and only this file compares a version with a number. */

/** A balance has a commitment on the chain. In version 1 it is only masked. */
export const commitsBalances = (version: number): boolean => version >= 2;

/** A payment names a group of ids for each payee. */
export const hidesPayees = (version: number): boolean => version >= 2;

/** A wallet signs what it asks of the operator. */
export const signsRequests = (version: number): boolean => version >= 2;

/** A retired rollup still settles withdrawals. */
export const settlesWhenRetired = (version: number): boolean => version >= 2;
