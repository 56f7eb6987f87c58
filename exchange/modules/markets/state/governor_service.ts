/** What the markets offer to their governor, the venue module (X64). */

import type { AccountId } from "../../../../types/ids.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";

/** Only the governor may make the changes. One that is refused has changed nothing. */
export interface Governing {
  /** Whether the account has a subaccount 0 that no module has claimed. */
  canTakeFees(account: AccountId): boolean;
  /** Whether another module or shard relies on this market, which must exist. */
  isInUse(market: number): boolean;
  /** Whether this market, which must exist, is closed for good. Any module may ask. */
  isClosed(market: number): boolean;
  setFeeAccount(account: AccountId): boolean;
  /** The tiers must be valid. False if their volumes cannot be counted in an admitted asset. */
  setFees(tiers: readonly FeeLevel[]): boolean;
  /** Closes a spot market, and returns the number of its successor. */
  replaceMarket(change: Readonly<Record<"market" | "lot" | "tickValue", number>>): number | "marketNotFound" | "badTick" | "marketInUse";
}
