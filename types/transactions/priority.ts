/** Priority transactions (FE6): what a module says about an operation (MK20), and what the engine gets. */

/** What gives an operation priority in the present state. */
export interface Priority {
  /** Names what the operation acts on, such as an order or an account, in at most PRIORITY_KEY_LENGTH_MAX characters. Only a few
   *  transactions have priority under one key (FE7), so a sender must not be able to make up keys. */
  readonly key: string;
  /** Under one key a higher rank replaces a lower one, such as a newer report or a larger share. Left out: 0. */
  readonly rank?: number | undefined;
}

/** The priority of one operation, with a key that no other module has. */
export interface PriorityClaim {
  /** The kind of operation. Each group has its own room, so cancels never crowd out reports or takeovers. */
  readonly group: string;
  readonly key: string;
  readonly rank: number;
}

/** FE7: how many more priority transactions a node takes from its clients. */
export interface PriorityCapacity {
  readonly group: string;
  readonly ofGroup: number;
  readonly ofSender: number;
}

/** FE6: priority transactions travel in batches of at most this many. */
export const PRIORITY_BATCH_MAX = 64;
export const PRIORITY_KEY_LENGTH_MAX = 160;
/** A longer transaction is ordinary. This bounds what a node does for one whose signature it has not checked. */
export const PRIORITY_SLOTS_MAX = 128;
