/** What each version of margin changed. Code asks for a rule by its name, and only this file compares the version with a number. */

export const TRIGGER_OPTIONS_VERSION = 2;
/** A trigger can persist, follow its position or be an exit. */
export const hasTriggerOptions = (version: number): boolean => version >= TRIGGER_OPTIONS_VERSION;

/** CL90: no proof shows that a module is not active, so a node that says so must not get a trigger without its options. */
export const mayHaveTriggerOptions = (version: number): boolean => version === 0 || hasTriggerOptions(version);

/** Like each `lacks…` below, it is false where the module is not active. */
export const lacksTriggerOptions = (version: number): boolean => version === 1;

/** A contract has a row of state, which holds its final mark's range and announced changes. */
export const hasContractStates = (version: number): boolean => version >= 2;

/** What version 1 keeps in spare fields has tables of its own. */
export const hasSideTables = (version: number): boolean => version >= 2;

/** The venue can neither withdraw from an insurance fund nor repay from it. */
export const lacksFundPayments = (version: number): boolean => version === 1;

export const lacksSettleAt = (version: number): boolean => version === 1;

export const AMENDING_VERSION = 3;
export const canAmendTriggers = (version: number): boolean => version >= AMENDING_VERSION;

export const canCancelAllTriggers = (version: number): boolean => version >= 3;

export const TRIGGER_EVENTS_VERSION = 3;
export const hasTriggerEvents = (version: number): boolean => version >= TRIGGER_EVENTS_VERSION;

export const SEGREGATION_VERSION = 3;
/** An owner can have several accounts, and a contract can be isolated. */
export const hasSegregation = (version: number): boolean => version >= SEGREGATION_VERSION;

/** What segregation needs of the module `options`, which margin does not import. */
export const optionsAllowSegregation = (optionsVersion: number): boolean => optionsVersion >= 3;

/** Accounts and offers record their product. */
export const storesProducts = (version: number): boolean => version >= 4;

export const storesRepayments = (version: number): boolean => version >= 5;
