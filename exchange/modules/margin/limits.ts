/** The bounds and constants of the margin module (SPEC.md). Validators must agree on them, because they decide result codes and who is
 *  liquidated when. */

import { assert } from "../../../types/assert.ts";
import { margin } from "./api.ts";
import { BACKSTOPS_MAX, CONTRACTS_MAX, POSITIONS_MAX, TRIGGERS_MAX } from "./wire/contracts.ts";
import { FEE_TIERS_MAX } from "./wire/fee_tiers.ts";

export { POSITION_UNITS_MIN } from "./wire/contracts.ts";

export interface MarginLimits {
  readonly contractsMax: number;
  /** On the chain. Funds and their positions count too, but are never refused. */
  readonly accountsMax: number;
  readonly positionsMax: number;
  readonly triggersMax: number;
  readonly offersMax: number;
  /** X30, X70: of one account, and reduce-only orders of one position. Closing orders have as many places again (X261). */
  readonly accountPositionsMax: number;
  readonly accountTriggersMax: number;
  readonly reducersMax: number;
  /** In one block: triggers that fire (X70), accounts to liquidate (X43), calls that begin or end (X52), and what X29 settles. */
  readonly firedMax: number;
  /** X317: further triggers in a block, chosen by the value that they close. */
  readonly largeFiredMax: number;
  /** X299: further accounts to liquidate in a block, chosen by their maintenance margin. */
  readonly largeForcedMax: number;
  readonly forcedMax: number;
  readonly callsMax: number;
  readonly settledMax: number;
  /** X131: in one block, the accounts that are topped up before the marks move, and the positions of those that pass to the funds. */
  readonly topUpsMax: number;
  readonly bankruptMax: number;
  /** X131: the positions that one contract's deleveraging cuts at once, and after which a block starts no further one. */
  readonly deleveragedMax: number;
  /** X44: the offers of one asset that a block uses. */
  readonly backstopsMax: number;
  /** X46: rounds in one block. */
  readonly roundsMax: number;
  /** X32: price levels on each side. */
  readonly impactLevelsMax: number;
  /** X162: the work of reading the books in a second: of each side of a book, and what all share beyond that. */
  readonly impactOwnWork: number;
  readonly impactSharedWork: number;
  /** X90: each account settles its funding once in so many seconds. */
  readonly settlingSeconds: number;
  /** X241: the rows that one block moves from the encodings of version 1. */
  readonly migratedMax: number;
  /** X426: the mixed accounts that have their turn in one second. */
  readonly mixedMax: number;
  /** The accounts that one `atRisk` query looks at. */
  readonly riskPageAccounts: number;
}

export const MARGIN_LIMITS: MarginLimits = {
  contractsMax: CONTRACTS_MAX,
  accountsMax: 2 ** 20,
  positionsMax: 2 ** 21,
  triggersMax: 2 ** 18,
  offersMax: BACKSTOPS_MAX,
  accountPositionsMax: POSITIONS_MAX,
  accountTriggersMax: TRIGGERS_MAX,
  reducersMax: 8,
  firedMax: 1_024,
  largeFiredMax: 1_024,
  largeForcedMax: 1_024,
  forcedMax: 1_024,
  callsMax: 1_024,
  settledMax: 8_192,
  topUpsMax: 1_024,
  bankruptMax: 4_096,
  deleveragedMax: 16_384,
  backstopsMax: 16,
  roundsMax: 8,
  impactLevelsMax: 64,
  impactOwnWork: 256,
  impactSharedWork: 65_536,
  settlingSeconds: 86_400,
  migratedMax: 1_024,
  mixedMax: 256,
  riskPageAccounts: 2 ** 17,
};

/** X90: these keep all sums exact in doubles. The first three hold for each quote asset, in scaled base units. */
export const HELD_MAX = 2 ** 51;
export const CAPS_MAX = 2 ** 50;
export const EXPOSURE_MAX = 3 * 2 ** 50;
export const LOT_VALUE_MAX = 2 ** 40;
export const MARK_MAX = 2 ** 29;
export const LOTS_MAX = 2 ** 32 - 1;
export const COST_MAX = 2 ** 52;
/** X2: prices of orders are below this. */
export const PRICE_MAX = 2 ** 30;
export const FUNDS_MAX = 2 ** 16 - 1;

/** X255: the equity that an account needs for each open order, once it has more than the free ones. */
export const ORDER_EQUITY_UNITS = 5;
export const FREE_ORDERS = 2;
/** X43, X44: the least liquidation order and the least share, and the least strength of a new offer. */
export const SHARE_UNITS_MIN = 1_000;

/** X401: the least notional of the share of a position that passes to a fund. */
export const CLOSE_OUT_UNITS_MIN = 100;
/** X131: so many positions that a bankrupt account keeps count as one that it closes. */
export const KEPT_POSITIONS_PER_CLOSED = 8;

/** X43: a liquidation order closes one of so many equal parts of a position. */
export const LIQUIDATION_SLICES = 5;
/** X153: how often a backstop's share is halved before it gives up. */
export const HALVINGS_MAX = 3;
/** X154: the seconds in which a fund's discount becomes whole. */
export const DISCOUNT_SECONDS = 5;
/** X153: a bought option counts in offers for at most this many times its mark. */
export const COUNTED_PREMIUMS_MAX = 10;

/** X32: funding follows the book to this depth, with this interest and these bounds for one period. */
export const IMPACT_UNITS = 10_000;
export const INTEREST_PPM = 100;
export const INTEREST_CLAMP_PPM = 500;
export const FUNDING_PPM_MAX = 80_000;
export const FUNDING_PERIOD_SECONDS = 8 * 3_600;

/** X157: a portfolio is overdue if it was selected within so many seconds before. Backstops take this much beyond what restores h = 1. */
export const OVERDUE_SECONDS = 30;
export const OVERDUE_EXTRA_PPM = 20_000;

/** X162: the work of checking whether an order could trade, beside its account's valuation. */
export const IMPACT_CHECK_WORK = 8;

/** X259: an order surely trades with so many times its initial margin to spare: for that margin, a price at the band, and the fee. */
export const EXPOSED_MARGINS = 3;
/** X262: so many retries of a trigger cost one unit. */
export const RETRIES_PER_UNIT = 10_000;

/** X160: the loss checks of an account in one waiting time. */
export const LOSS_CHECKS_PER_WAIT = 4;
/** X160: so many consecutive slots have their checkpoints together, because neighbouring rows share most hashes of the state root. */
export const CHECKPOINT_SLOTS = 256;
/** X160: pending profit is at most this, which keeps its sum with `paidIn` exact. */
export const PENDING_PROFIT_MAX = 2 ** 52 - 1;

/** X42: an outage of at least GAP_MS is followed by a grace period. */
export const GAP_MS = 30_000;
export const GRACE_MS = 60_000;
/** X42: after a halt of the chain of this length, contracts without open interest have a grace period too. */
export const LONG_HALT_MS = 300_000;
/** X65: the interval of the circuit breaker's auctions. */
export const BREAKER_BATCH_MS = 5_000;

/** X426: in each round, the positions of mixed accounts are offered to the book for so long, and then closed at the mark. */
export const MIXED_OFFER_SECONDS = 300;
export const MIXED_MATCH_SECONDS = 60;

/** GW4: with events and the state root, the work of closing a position outside the book, of a top-up, a liquidation order and a call. */
export const POSITION_WORK = 24;
export const TOP_UP_WORK = 16;
export const LIQUIDATION_WORK = 32;
export const CALL_WORK = 8;
/** X341: of the event that reports a change of a trigger. */
export const TRIGGER_EVENT_WORK = 8;
/** X143: what the block is charged beyond the slot: for an order that begins or ends, for a new position, and for a taker's first
 *  trade beyond that of a spot market (X140). */
export const OPEN_LOTS_WORK = 5;
export const NEW_POSITION_WORK = 10;
export const TAKER_WORK = 16;

const { tables } = margin;
assert(MARGIN_LIMITS.accountsMax + FUNDS_MAX < 2 ** tables.accounts.depth, "accounts and funds fit their table");
assert(MARGIN_LIMITS.positionsMax + CONTRACTS_MAX < 2 ** tables.positions.depth, "positions fit their table, those of funds included");
assert(MARGIN_LIMITS.triggersMax < 2 ** tables.triggers.depth, "triggers fit their table");
assert(MARGIN_LIMITS.offersMax < 2 ** tables.offers.depth, "offers fit their table");
assert(CONTRACTS_MAX + FEE_TIERS_MAX < 2 ** tables.listings.depth, "contracts fit their table, with the fee tiers of version 1");
