/** The numbers that the markets, the kernel and the SDK share about shards (SH1). */

/** The shard that also has the accounts and all other modules. */
export const HUB = 0;
/** The hub included. */
export const SHARDS_MAX = 16;
/** The depth of the tree over the shards' roots. */
export const SHARDS_DEPTH = 4;
