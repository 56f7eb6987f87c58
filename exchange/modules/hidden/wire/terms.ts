/** The limits of hidden pools, and the arithmetic that the chain and a wallet share (exchange/modules/hidden/SPEC.md). A pool counts money in
 *  scaled base units and positions in its own lots. A *value* is scaled base units of cash for one such lot. */

export const POOLS_LIVE_MAX = 16;
/** Retired ones included. The tables have room for all their accounts and results. */
export const POOLS_MAX = 8_000;
export const POOL_ACCOUNTS_MAX = 64;
/** HO15: the deposit of an account rises as if the pool had so many places. */
export const POOL_ACCOUNTS_PRICED = 32;
/** HO1: a pool holds less than this of each asset. */
export const POOL_GRAINS_LIMIT = 2 ** 48;
/** HO7 rounds each lot to a scaled base unit, so a lot has at least so many scaled base units, and is worth as many. */
export const LOT_GRAINS_MIN = 10_000;
/** A lot has fewer scaled base units than this, and is worth fewer. */
export const LOT_GRAINS_LIMIT = 2 ** 40;
export const FEE_PPM_MAX = 10_000;
export const NOTE_BYTES = 200;

/** HO5: an order has lots to buy at each price, then lots to sell at each. */
export const AUCTION_PRICES = 8;
export const AUCTION_LEVELS = 2 * AUCTION_PRICES;
export const AUCTION_STEP_PPM = 500;
export const AUCTION_ORDERS_MIN = 4;
export const LEVEL_LOTS_MAX = 2 ** 10 - 1;
/** HO30: an order of a midpoint pool has lots to buy, and lots to sell. */
export const MIDPOINT_LEVELS = 2;
export const MIDPOINT_LOTS_MAX = 2 ** 16 - 1;
/** HO31: an auction crosses only within so many percent of the index at its beginning. */
export const COLLAR_PERCENT = 1;
export const COLLECT_MS = { default: 10_000, min: 1_000, max: 3_600_000 } as const;
/** A pool keeps the results of so many auctions that had orders. */
export const RESULTS_KEPT = 64;
/** HO8, PM5: the usual value of the parameter `patienceMs`. */
export const PATIENCE_MS = 60_000;

/** PM2: a position has at least minus so many lots, and fewer than so many. */
export const POSITION_LOTS_LIMIT = 2 ** 23;
export const BAND_RATES = [10, 20, 50] as const;
/** Of a lot's value at the mark. */
export const PERCENT = { centre: 1, discount: 2, lapse: 4, renewal: 7 } as const;
/** PM3: no band lapses for this dispute time after v has left an edge. */
export const GRACE_MS = 5_000;
export const TAKEOVER_POSITIONS_MAX = 8;
/** HO37: in one pool. A takeover leaves one claim on an account without a position, and a wind-up fewer than it closes positions. */
export const CLAIMS_MAX = POOL_ACCOUNTS_MAX;

/** HO9: the nominal time that a proof takes to verify. */
export const PROOF_MS = { withdrawal: 35, band: 65, order: 135, orderAtMid: 75, deal: 135 } as const;
export const BUCKET = { msPerSecond: 300, capacityMs: 4_500, reserveMs: 1_500, reserveEveryMs: 30_000, exemptEveryMs: 60_000 } as const;

const PPM = 1_000_000n;

export const isLotInRange = (grains: number): boolean => grains >= LOT_GRAINS_MIN && grains < LOT_GRAINS_LIMIT;

/** Rounded up. */
export const percentOf = (lotValue: number, percent: number): number => Math.ceil((lotValue * percent) / 100);

/** PM2, as an operation names it: the pool's `value` and `lotValue` as the wallet read them, and one of BAND_RATES. */
export interface Band {
  readonly centre: number;
  readonly lotValue: number;
  readonly rate: number;
}

/** The low edge may be negative. */
export interface Edges {
  readonly low: number;
  readonly high: number;
}

export function edgesOf({ centre, lotValue, rate }: Band): Edges {
  const radius = percentOf(lotValue, rate);
  return { low: centre - radius, high: centre + radius };
}

/** A margin pool's v, and a lot's value at the mark. */
export interface Valuation {
  readonly value: number;
  readonly lotValue: number;
}

/** Whether v is within `percent` of an edge. */
export const isNearEdge = ({ low, high }: Edges, { value, lotValue }: Valuation, percent: number): boolean =>
  Math.min(value - low, high - value) <= percentOf(lotValue, percent);

/** PM4: the worst price for the owner of a position of so many lots, negative if short. A taker may offer a better one. */
export function takeoverPriceOf(lots: number, { low, high }: Edges, { value, lotValue }: Valuation): number {
  const discount = percentOf(lotValue, PERCENT.discount);
  return lots > 0 ? Math.max(value - discount, low, 0) : Math.min(value + discount, high);
}

/** The prices of an auction, in ticks of its market. */
export interface Ladder {
  readonly lowest: number;
  readonly step: number;
}

export function ladderAround(mid: number): Ladder {
  const step = Math.max(1, Math.round((mid * AUCTION_STEP_PPM) / Number(PPM)));
  return { lowest: Math.max(1, mid - Math.floor(((AUCTION_PRICES - 1) * step) / 2)), step };
}

export const pricesOf = ({ lowest, step }: Ladder): number[] => Array.from({ length: AUCTION_PRICES }, (_, index) => lowest + index * step);

/** `lot` is scaled base units of the base asset, and `tickValue` the scaled base units of cash that a lot is worth at a price of 1. */
export interface LotTerms {
  readonly lot: number;
  readonly tickValue: number;
  readonly feePpm: number;
}

/** HO5: the most that a lot bought at each price costs. */
export const buyCostsOf = (ladder: Ladder, terms: LotTerms): bigint[] =>
  pricesOf(ladder).map((price) => -factorsOf(terms, { price, isSell: false, filled: 1, total: 1 }).cash);

/** HO31: the prices, in ticks, between which a midpoint auction may cross. */
export function collarAround(mid: number): Edges {
  const radius = percentOf(mid, COLLAR_PERCENT);
  return { low: mid - radius, high: mid + radius };
}

/** What an auction's arithmetic needs of its pool. With `hasIndex` it is a midpoint pool. */
export type AuctionTerms = LotTerms & { readonly hasIndex: boolean };

/** The prices at which an auction around this mid may trade. An order has lots to buy at each, then lots to sell at each. */
export const auctionPricesOf = ({ hasIndex }: AuctionTerms, mid: number): number[] => (hasIndex ? [mid] : pricesOf(ladderAround(mid)));

/** HO5, HO31: the most that a lot of each level to buy costs. */
export function orderCostsOf(terms: AuctionTerms, mid: number): bigint[] {
  if (!terms.hasIndex) return buyCostsOf(ladderAround(mid), terms);
  return [-factorsOf(terms, { price: collarAround(mid).high, isSell: false, filled: 1, total: 1 }).cash];
}

/** HO7: the scaled base units that each lot of a level adds to its account. One of the two is negative. */
export interface Factors {
  readonly size: bigint;
  readonly cash: bigint;
}

/** HO7: `filled` of the level's `total` lots trade. Both factors are rounded down, which is against the trader. */
export function factorsOf(
  { lot, tickValue, feePpm }: LotTerms,
  level: { readonly price: number; readonly isSell: boolean; readonly filled: number; readonly total: number },
): Factors {
  if (level.filled === 0) return { size: 0n, cash: 0n };
  const bought = BigInt(level.isSell ? -level.filled : level.filled);
  const worth = bought * BigInt(level.price) * BigInt(tickValue);
  const fee = (level.isSell ? -worth : worth) * BigInt(feePpm);
  const total = BigInt(level.total);
  return { size: divideDown(bought * BigInt(lot), total), cash: divideDown(-worth * PPM - fee, total * PPM) };
}

function divideDown(dividend: bigint, divisor: bigint): bigint {
  const quotient = dividend / divisor;
  return quotient * divisor > dividend ? quotient - 1n : quotient;
}
