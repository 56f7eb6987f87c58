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
/** log2 of the most heights in the list that commits to each height's events and receipts. */
export const HISTORY_DEPTH = 40;
/** The state is a container of eight fields, and so are the markets within it. */
export const CONTAINER_DEPTH = 3;
/** Field positions in the state. */
export const STATE_FIELDS = { assets: 3, markets: 6, history: 7 } as const;
/** A leaf of a height's tree of market events (X58). */
export const MARKET_EVENT_BYTES = 64;
