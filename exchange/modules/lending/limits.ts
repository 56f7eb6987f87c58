/** The bounds and constants of the lending module (SPEC.md). Validators must agree on them, because they decide result codes and whose
 *  collateral is sold when. */

import { assert } from "../../../types/assert.ts";
import { lending } from "./api.ts";
import { COLLATERALS_MAX, HOLDINGS_MAX } from "./wire/terms.ts";

export interface LendingLimits {
  /** On the chain: accounts with collateral (X41), lenders with shares, and redemptions that wait. */
  readonly accountsMax: number;
  readonly lendersMax: number;
  readonly redemptionsMax: number;
  /** The accounts whose collateral a block sells (X111), and the redemptions that a pool pays in a period (X113). */
  readonly salesMax: number;
  readonly paidMax: number;
  /** X110: the seconds for which collateral keeps its value without an index, and those in which that then falls to 0. */
  readonly staleSecondsMax: number;
  readonly writeOffSeconds: number;
}

export const LENDING_LIMITS: LendingLimits = {
  accountsMax: 8_192,
  lendersMax: 2 ** 18,
  redemptionsMax: 2 ** 16,
  salesMax: 1_024,
  paidMax: 1_024,
  staleSecondsMax: 7 * 86_400,
  writeOffSeconds: 86_400,
};

/** GW4: the work of charging one account its interest, of selling its collateral, and of paying one redemption. */
export const INTEREST_WORK = 4;
export const SALE_WORK = 32;
export const REDEMPTION_WORK = 64;
/** X111: a holding is sold in this many slices. */
export const LIQUIDATION_SLICES = 5;
export const SHARES_MAX = 2n ** 127n;
/** X110: the value of collateral rises by at most 1 % a minute. A higher haircut lowers it at the same rate (X38). */
export const RISE_PPM_PER_SECOND = 167;
export const YEAR_MS = 365 * 86_400_000;
/** X39: a longer halt of the chain costs no more interest. */
export const CHARGED_MS_MAX = 2 * 3_600_000;

const { tables } = lending;
const { accountsMax, lendersMax, redemptionsMax } = LENDING_LIMITS;
assert(accountsMax < 2 ** tables.holders.depth, "accounts with collateral fit their table");
assert(accountsMax * HOLDINGS_MAX + COLLATERALS_MAX < 2 ** tables.holdings.depth, "holdings fit their table, those of pools included");
assert(lendersMax + redemptionsMax < 2 ** tables.shares.depth, "lenders fit their table, also if all redemptions are returned");
assert(redemptionsMax < 2 ** tables.redemptions.depth, "redemptions fit their table");
