/** What each version of custody, and of its contract, changed. Code asks for a rule by its name, and only this file compares a version
 *  with a number. */

/** A row of controls beside the log: stops, quoted fees, and what is owed. */
export const hasControls = (version: number): boolean => version >= 2;

/** Like each `lacks…` below, it is false where the module is not active. */
export const lacksControls = (version: number): boolean => version === 1;

/** Applied entries are kept, so that their effects can be undone or charged. */
export const hasJournal = (version: number): boolean => version >= 2;

/** A withdrawal can be held, cancelled and voided. */
export const hasVoids = (version: number): boolean => version >= 2;

/** A withdrawal names the highest fee that it accepts. */
export const hasFeeLimits = (version: number): boolean => version >= 2;

/** An account can have an exit address. */
export const hasExits = (version: number): boolean => version >= 2;

export const lacksExits = (version: number): boolean => version === 1;

/** An account can owe what a forged payment has taken. */
export const hasDebts = (version: number): boolean => version >= 2;

/** A withdrawal's id covers the hash of the log. */
export const bindsIdsToLog = (version: number): boolean => version >= 2;

export const readsSecondContract = (version: number): boolean => version >= 2;

export const lacksSecondContract = (version: number): boolean => version === 1;

/** Only this version takes false credits back. */
export const hasRepairs = (version: number): boolean => version === 2;

/** A loss is bounded beforehand: deposits are withheld in a deficit, and nothing is taken back. */
export const boundsLosses = (version: number): boolean => version >= 3;

/** The contract moves to a successor, and winds down, by phases. The first one moves by a payment. */
export const hasPhases = (contractVersion: number): boolean => contractVersion >= 2;

/** The contract logs what the venue pays in as cover. */
export const logsCover = (contractVersion: number): boolean => contractVersion >= 2;

/** CU64: the contract can return a plain transfer. */
export const returnsTransfers = (contractVersion: number): boolean => contractVersion >= 2;

/** An entry of the contract's log can name an address. */
export const logsAddresses = (contractVersion: number): boolean => contractVersion >= 2;
