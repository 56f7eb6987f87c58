/** What each version of the markets changed. Code asks for a rule by its name, and only this file compares the version with a number. */

/** X71: opening and periodic auctions. */
export const hasAuctions = (version: number): boolean => version >= 2;

/** A market's step is checked, and undone if it fails. */
export const checksSteps = (version: number): boolean => version >= 2;

/** X77: a band around recent prices limits an order when it is accepted. */
export const hasPriceBands = (version: number): boolean => version >= 2;

/** X54: limits on the value of one order. */
export const hasOrderLimits = (version: number): boolean => version >= 2;

/** X73: an order below the minimum notional is dust. */
export const hasDust = (version: number): boolean => version >= 2;

/** X73: both sides of the book, and the band, set the price at which an order is valued. */
export const valuesOrdersByBook = (version: number): boolean => version >= 2;

/** X75: each market of a subaccount has its own quote number. */
export const hasQuoteNumbersByMarket = (version: number): boolean => version >= 2;

/** X76: `cancelAll` may be deferred. */
export const defersCancels = (version: number): boolean => version >= 2;

/** X78: a subaccount records the first height whose events mean it. */
export const recordsFirstHeight = (version: number): boolean => version >= 2;

/** The midpoint follows the book's depth. */
export const hasMidpointByDepth = (version: number): boolean => version >= 2;

/** Makers that slide are placed after the others. */
export const slidesMakersLast = (version: number): boolean => version >= 2;

/** An order's first trade needs none of the block's capacity. */
export const grantsFreeTrades = (version: number): boolean => version >= 2;

/** An order that never rests needs no room in the book. */
export const sparesPassingOrders = (version: number): boolean => version >= 2;

/** Operations use fields that version 1 reserves. */
export const hasOrderOptions = (version: number): boolean => version >= 2;

/** Most named changes of the markets apply only from this version on. */
export const followsRevisions = (version: number): boolean => version >= 2;

/** A node reports each market's conditions, and the version. */
export const reportsConditions = (version: number): boolean => version >= 2;
