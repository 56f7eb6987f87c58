/** The outputs of the queries that a trading page polls, and the fields that they share with the rest of api.ts. A page can read them
 *  without loading the declaration. */

import { t } from "../../../../types/schema/index.ts";
import * as bounds from "./contracts.ts";
import { FEE_TIERS_MAX } from "./fee_tiers.ts";

/** X50, X42, X29: `stale` has no valid index, `grace` follows a gap, and `settling` closes its positions. */
export const CONTRACT_STATUSES = ["stale", "live", "grace", "settling"] as const;
export const ACCOUNT_MODES = ["cross", "isolated", "fund"] as const;
/** X420: whether an account may hold several products, or only one. */
export const MARGIN_KINDS = ["portfolio", "segregated"] as const;
export type MarginKind = (typeof MARGIN_KINDS)[number];
/** X421: `series` are covered. `portfolioSeries` were listed before a switch, and may stand beside perpetuals until its last day. */
export const PRODUCTS = ["perpetuals", "series", "portfolioSeries", "collateral"] as const;
export type Product = (typeof PRODUCTS)[number];

export const signed = t.integer(-Number.MAX_SAFE_INTEGER);
export const side = t.enum("buy", "sell");
export const status = t.enum(...CONTRACT_STATUSES);
export const mode = t.enum(...ACCOUNT_MODES);
export const marginKind = t.enum(...MARGIN_KINDS);

/** A maker pays `makerPpm` or gets `rebatePpm`. */
export const fees = { takerPpm: t.u32, makerPpm: t.u32, rebatePpm: t.u32 };
export const terms = { initialPpm: t.u32, capUnits: t.u32, ...fees };
/** A lot is `lot` · 10^-`sizeDecimals` of the underlying. A tick is `tick` of the feed's smallest steps. */
export const listing = { feed: t.u32, asset: t.u32, lot: t.u64, sizeDecimals: t.u8, tick: t.u64 };
/** A stop sells at or below `triggerPrice`, or buys at or above it. A take-profit order does the reverse. */
export const trigger = {
  market: t.u32,
  side,
  kind: t.enum("stop", "takeProfit"),
  isReduceOnly: t.bool,
  triggerPrice: t.u32,
  limit: t.u32,
  size: t.u32,
};

/** The options of a trigger, in its operation, row and event. */
export const triggerOptions = {
  /** It is a stop-limit, whose remainder stays in the book (X236). */
  rests: t.bool,
  /** It stays a trigger until it has filled (X262). */
  persists: t.bool,
  /** It closes the whole position, whatever `size` is (X263). */
  followsPosition: t.bool,
  /** It is an exit of the bracket whose entry is the order `entryId` (X264). */
  isExit: t.bool,
  entryId: t.u64,
};

/** The same in queries and histories, which leave out what is off. */
export const chosenTriggerOptions = {
  rests: t.optional(t.bool).describe("what does not trade at once stays in the book"),
  persists: t.optional(t.bool).describe("it stays until it has filled"),
  followsPosition: t.optional(t.bool).describe("its size is that of its position"),
  isExit: t.optional(t.bool).describe("it is an exit of a bracket"),
  entryId: t.optional(t.u64).describe("of the bracket's entry order"),
};

/** What the chain notes beside the options: the second in which the trigger last fired, the lots of its size that its entry has yet to
 *  fill, and the `sequence` of its bracket's other exit. */
export const triggerProgress = { firedSecond: t.u64, pendingSize: t.u32, siblingSequence: t.u64 };

/** X161: `waitSeconds` is 0 before revision 1, and `frozenUntilMs` while nothing is frozen. */
export const profitTerms = { waitSeconds: t.u32, frozenUntilMs: t.u64 };

const contractView = {
  market: t.u32,
  /** Of the feed, such as "BTC/USD". */
  symbol: t.string,
  feedDecimals: t.u8,
  ...listing,
  tickValue: t.u64,
  ...terms,
  /** X37: the initial rate at the present open interest. */
  currentInitialPpm: t.u32,
  maintenancePpm: t.u32,
  status,
  /** X47: the market is not `open`, so nothing is liquidated in it. */
  isHalted: t.bool,
  /** The market is `noTakers`, so makers can fill its book before it opens. It is absent otherwise. */
  isPostOnly: t.optional(t.bool),
  /** The best bid if it is above the mark, or the best ask if it is below. It is absent unless the market trades continuously. */
  bestBeyondMark: t.optional(t.u32),
  /** X423: an account that holds it holds nothing else. It is absent otherwise. */
  isIsolated: t.optional(t.bool),
  /** X272: orders may only reduce positions. It is absent otherwise. */
  isTickTooCoarse: t.optional(t.bool),
  /** X275: the prices that `settleAt` accepts. Only a halted contract has them. */
  settlementRange: t.optional(t.object({ low: t.u32, high: t.u32 })),
  /** 0 before the first valid index. */
  mark: t.u32,
  openInterest: t.u32,
  /** The cap in lots at the mark. */
  openInterestMax: t.u32,
  /** For 8 hours. Longs pay if it is positive. */
  fundingPpm: signed,
  /** What one long lot has paid since the listing, in 2^-32 scaled base units. */
  fundingSum: t.signedAmount,
  /** X42, X65: 0 where they do not apply. */
  graceUntilMs: t.u64,
  breakerUntilMs: t.u64,
  fund: t.object({ subaccount: t.u16, cash: signed, size: signed, equity: signed, floor: t.u64 }),
};

const positionView = {
  market: t.u32,
  size: signed,
  /** What the open lots cost. Divided by their number and by `tickValue`, it is the entry price. */
  cost: t.u64,
  mark: t.u32,
  /** At the mark, without fees and funding. */
  profit: signed,
  /** Funding that equity already counts and cash does not yet, and all funding of this position. Positive if the holder pays. */
  fundingOwed: signed,
  fundingPaid: signed,
  /** The nearest mark at which the account is below maintenance margin if its other marks stay; 0 if there is none. */
  liquidationPrice: t.u32,
  buys: t.u64,
  sells: t.u64,
};

export const contractsOutput = {
  timeMs: t.u64,
  contracts: t.list(t.object(contractView), bounds.CONTRACTS_MAX),
  /** X420: it is absent under portfolio margin. `lastDayMs` is 0 if the venue began with segregated margin. */
  segregation: t.optional(t.object({ lastDayMs: t.u64 })),
};

export const healthOutput = {
  asset: t.u32,
  mode,
  cash: signed,
  equity: signed,
  value: t.u64,
  /** With open orders. */
  initial: t.u64,
  maintenance: t.u64,
  /** Within X35, X50, and X160 or X55. */
  withdrawable: t.u64,
  paidIn: t.u64,
  isCalled: t.bool,
  topUpSource: t.u16,
  topUpLimit: t.u64,
  /** What its standing offer still takes. */
  backstop: t.u64,
  /** X421: what it has lots, orders or triggers in, or has posted. It is absent under portfolio margin. */
  products: t.optional(t.list(t.enum(...PRODUCTS), PRODUCTS.length)),
  positions: t.list(t.object(positionView), bounds.POSITIONS_MAX),
  triggers: t.list(
    t.object({
      id: t.u32,
      ...trigger,
      ...chosenTriggerOptions,
      pendingSize: t.optional(t.u32).describe("of an exit: the lots that its entry has yet to fill"),
      orderId: t.optional(t.u64).describe("of a persistent trigger: the id of its orders"),
      hasFired: t.optional(t.bool).describe("of a persistent trigger"),
    }),
    bounds.TRIGGERS_MAX,
  ),
};

export const accountsOutput = {
  accounts: t.list(t.object({ subaccount: t.u16, health: t.object(healthOutput) }), bounds.OWNER_ACCOUNTS_MAX),
  next: t.u16,
};

export const withdrawalsOutput = {
  asset: t.u32,
  withdrawable: t.u64,
  releases: t.list(t.object({ grains: t.u64, atMs: t.u64 }), 2),
  ...profitTerms,
};

export const feeTiersOutput = {
  tiers: t.list(t.object({ fromUnits: t.u32, takerPpm: t.u32, makerPpm: signed }), FEE_TIERS_MAX),
  volume: t.u64,
};

export const riskView = t.object({
  owner: t.account,
  subaccount: t.u16,
  asset: t.u32,
  equity: signed,
  maintenance: t.u64,
  /** Of all its positions at the marks. */
  value: t.u64,
  /** About how far all its marks must move against it until it is liquidated. Negative once it is. */
  distancePpm: signed,
  isOpenToTakeover: t.bool,
});
