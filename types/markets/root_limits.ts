/** The numbers that give the markets their shape in the state root. A change of one changes the roots of stored chains. */

/** The shard that also has the accounts and all other modules. */
export const HUB = 0;
/** The hub included (SH1). */
export const SHARDS_MAX = 16;
/** The depth of the tree over the shards' roots. */
export const SHARDS_DEPTH = 4;
/** log2 of the most market events of one height. */
export const EVENTS_DEPTH = 24;
/** log2 of the most receipts of one height. */
export const RECEIPTS_DEPTH = 15;
