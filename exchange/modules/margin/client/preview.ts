/** Sizes an order in a perpetual, and computes its fees, margin and liquidation price before it is sent, by the chain's rules (X30, X35,
 *  X36). It is pure, and loads no declaration and no codec. Each function throws InputError. */

import { formatSteps, InputError, parseDecimal, parsePercent, type Step, stepOfDecimals } from "../../../../client/units.ts";
import { formatGrains, formatPrice, formatSize, type MarketInfo, parsePrice, parseSize } from "../../../client/catalog.ts";
import {
  bestPriceFor,
  type OrderPreview,
  type PreviewedOrder,
  previewOrder,
  priceBeyond,
  SLIPPAGE_PPM,
} from "../../../client/market_preview.ts";
import { type Rates, ratesAt } from "../wire/fee_tiers.ts";
import { termsFor } from "./terms.ts";
import type { Output, StoredContract } from "./views.ts";

/** What the node has returned, in ticks, lots and scaled base units. */
export interface MarginState {
  /** CL61: the mark, if `book` is not trusted. */
  readonly proven?: PreviewedOrder["proven"];
  readonly market: MarketInfo;
  readonly contract: Pick<StoredContract, "mark" | "initialPpm" | "currentInitialPpm" | "maintenancePpm" | "takerPpm">;
  /** Undefined: the subaccount holds no margin yet. */
  readonly health: Pick<Output<"health">, "cash" | "equity" | "value" | "initial" | "maintenance" | "positions"> | undefined;
  readonly book?: PreviewedOrder["book"];
  /** X239: the tiers, and the account's volume. Left out: the contract's own rates. */
  readonly fees?: Output<"feeTiers"> | undefined;
}

/** Give either `size` or `value`. */
export interface Sizing {
  /** In the underlying, such as "0.5", or a share of the largest order, such as "25%". */
  readonly size?: string | undefined;
  /** In the quote asset, such as "500". It is rounded down to whole lots, at the limit price or else at the best price. */
  readonly value?: string | undefined;
  /** Such as "5": the order may not raise the value of all positions above this multiple of equity. Margin is shared by the whole
   *  subaccount, so leverage limits the size and nothing else. Default: what the initial margin allows. */
  readonly leverage?: string | undefined;
}

export interface PositionTerms extends Sizing, Pick<PreviewedOrder, "side" | "slippagePpm"> {
  readonly price?: string | undefined;
  readonly reduceOnly?: boolean | undefined;
}

/** The figures after the whole order has filled: against the book at the taker's fee as far as the book goes, and the rest at its limit. */
export interface PositionPreview extends Omit<OrderPreview, "reserve"> {
  /** The largest order on this side. `isCovered` says whether this one is within it. */
  readonly sizeMax: string;
  readonly isCovered: boolean;
  readonly fee: string;
  /** Negative if short. */
  readonly position: string;
  /** Of that position, at the mark. */
  readonly initialMargin: string;
  /** The value of all positions divided by equity. Undefined without equity. */
  readonly leverage: string | undefined;
  /** The mark at which the account falls below maintenance margin if its other marks stay. Undefined if there is none, and for an
   *  account with collateral, futures or options, whose margin follows other rules. */
  readonly liquidationPrice: string | undefined;
}

const PPM = 1_000_000n;
/** X36, X90: as in limits.ts, which loads the declaration. */
const POSITION_UNITS_MIN = 10n;
const MARK_MAX = 2 ** 29;
const LOTS_MAX = 2 ** 32 - 1;
const NO_ACCOUNT = { cash: 0, equity: 0, value: 0, initial: 0, maintenance: 0, positions: [] } as const;

/** The highest leverage that the initial margin allows now, such as 20. */
export const leverageMaxOf = ({ currentInitialPpm }: Pick<StoredContract, "currentInitialPpm">): number =>
  Math.floor(1_000_000 / currentInitialPpm);

/** The fee, position, margin and liquidation price that an order in a perpetual would give. Throws InputError. */
export function previewPosition(state: MarginState, terms: PositionTerms): PositionPreview {
  const { market, contract, health = NO_ACCOUNT } = state;
  const { side, price, slippagePpm } = terms;
  const size = formatSize(market, lotsOf(state, terms));
  const feeLevels = [{ fromUnits: 0, ...ratesOf(state) }];
  const { reserve: _, ...order } = previewOrder(
    { ...termsFor(market, terms), feeLevels },
    { side, size, price, slippagePpm, book: state.book, proven: price === undefined ? state.proven : undefined },
  );
  const lotsMax = lotsMaxOf(state, terms);
  // X70: a reduce-only order is cut to the position.
  const lots = terms.reduceOnly === true ? Math.min(order.lots, lotsMax) : order.lots;
  const after = accountAfter(state, { side, ticks: order.ticks, lots, isMarket: price === undefined });
  const others = BigInt(health.maintenance) - maintenanceMarginOf(state, heldOf(state).size, contract.mark);
  const liquidation = isPlain(health) ? liquidationMarkOf(state, { ...after, others }) : 0;
  return {
    ...order,
    sizeMax: formatSize(market, lotsMax),
    isCovered: terms.reduceOnly === true ? lotsMax > 0 : lots <= lotsMax,
    fee: formatGrains(market.quote, after.fee),
    position: formatSize(market, after.size),
    initialMargin: formatGrains(market.quote, initialMarginOf(state, after.size)),
    leverage: after.equity <= 0n ? undefined : formatSteps((100n * after.value) / after.equity, stepOfDecimals(2)),
    liquidationPrice: liquidation === 0 ? undefined : formatPrice(market, liquidation),
  };
}

/** X36: the whole account's initial margin, with its open orders, once this market's position has changed by `lots`. */
export function accountMarginAfter(state: MarginState, lots: number): bigint {
  const { size, buys, sells } = heldOf(state);
  const marginAt = (position: number): bigint => initialMarginOf(state, Math.max(position + buys, sells - position));
  const margin = BigInt(state.health?.initial ?? 0) - marginAt(size) + marginAt(size + lots);
  // The account may have been read at another mark.
  return margin < 0n ? 0n : margin;
}

/** The lots that `size` or `value` mean. */
export function lotsOf(state: MarginState, terms: PositionTerms): number {
  const { market } = state;
  const { size, value } = terms;
  if ((size === undefined) === (value === undefined)) throw new InputError("give either a size or a value");
  if (size !== undefined && !size.includes("%")) return parseSize(market, size);
  const lots = size === undefined ? lotsWorth(state, terms, value as string) : shareOf(lotsMaxOf(state, terms), size);
  if (lots > LOTS_MAX) throw new InputError(`the size must be at most ${formatSize(market, LOTS_MAX)}`);
  if (lots > 0) return lots;
  const what = size === undefined ? `${value} ${market.quote.symbol}` : `${size.trim()} of the largest order`;
  throw new InputError(`${what} is less than one lot, which is ${market.lotSize} ${market.base.symbol}`);
}

/** The largest order that the chain accepts and fills, within `leverage`. A reduce-only order is at most the position. */
export function lotsMaxOf(state: MarginState, terms: Omit<PositionTerms, "size" | "value">): number {
  const { health = NO_ACCOUNT } = state;
  const { side, price } = terms;
  const { size, buys, sells } = heldOf(state);
  const reducible = Math.max(0, side === "buy" ? -size : size);
  const leverage = terms.leverage === undefined ? undefined : leverageOf(state, terms.leverage);
  if (terms.reduceOnly === true) return reducible;
  const ticks = limitOf(state, terms);
  // X35: open orders count as if all buys or all sells had filled.
  const worst = Math.max(size + buys, sells - size);
  const reach = side === "buy" ? size + buys : sells - size;
  const others = BigInt(health.initial) - initialMarginOf(state, worst);
  const fits = (lots: number): boolean => {
    if (reach + lots > worst && others + initialMarginOf(state, reach + lots) > BigInt(health.equity)) return false;
    if (lots <= reducible) return true;
    const after = accountAfter(state, { side, ticks, lots, isMarket: price === undefined });
    if (others + initialMarginOf(state, after.size) > after.equity) return false;
    return leverage === undefined || after.value * leverage.denominator <= after.equity * leverage.numerator;
  };
  return lastWhere(fits, { yes: 0, no: LOTS_MAX + 1 });
}

function leverageOf({ market, contract }: MarginState, text: string): Step {
  const leverage = parseDecimal(text.replace(/x\s*$/i, ""), "the leverage");
  if (leverage.numerator > 0n && leverage.numerator * BigInt(contract.initialPpm) <= PPM * leverage.denominator) return leverage;
  const most = Math.floor(100_000_000 / contract.initialPpm) / 100;
  throw new InputError(`the leverage in ${market.symbol} must be above 0 and at most ${most}`);
}

const shareOf = (lots: number, share: string): number =>
  /^\s*100(\.0*)?\s*%\s*$/.test(share) ? lots : Number((BigInt(lots) * BigInt(parsePercent(share, "a share that is not all"))) / PPM);

function lotsWorth(state: MarginState, { side, price }: PositionTerms, value: string): number {
  const { market } = state;
  const { numerator, denominator } = parseDecimal(value, "the value");
  const ticks = price === undefined ? bestOf(state, side) : parsePrice(market, price);
  const lotUnits = BigInt(ticks) * BigInt(market.tickValue) * 10n ** BigInt(market.quote.grainDigits);
  return Number((numerator * 10n ** BigInt(market.quote.decimals)) / (denominator * lotUnits));
}

function ratesOf({ market, contract, fees }: MarginState): Rates {
  const own = { takerPpm: contract.takerPpm, makerPpm: market.feeLevels[0]?.makerPpm ?? 0, rebatePpm: 0 };
  return ratesAt(own, fees?.tiers ?? [], (fees?.volume ?? 0) / market.quote.unit);
}

const levelsOf = ({ book }: MarginState, side: PositionTerms["side"]) => (side === "buy" ? book?.asks : book?.bids) ?? [];

const bestOf = (state: MarginState, side: PositionTerms["side"]): number =>
  bestPriceFor(side, state.book) ?? Math.max(1, state.contract.mark);

const limitOf = (state: MarginState, { side, price, slippagePpm = SLIPPAGE_PPM }: PositionTerms): number =>
  price === undefined ? priceBeyond(side, bestOf(state, side), slippagePpm) : parsePrice(state.market, price);

const heldOf = ({ market, health }: MarginState) =>
  health?.positions.find((each) => each.market === market.market) ?? { size: 0, buys: 0, sells: 0 };

interface Filled extends Pick<PositionTerms, "side">, Readonly<Record<"ticks" | "lots", number>> {
  readonly isMarket: boolean;
}

/** At the present marks, in scaled base units. */
function accountAfter(state: MarginState, { side, ticks, lots, isMarket }: Filled) {
  const { market, contract, health = NO_ACCOUNT } = state;
  const sign = side === "buy" ? 1 : -1;
  const worthOf = (size: number, price: number): bigint => BigInt(size) * BigInt(price) * BigInt(market.tickValue);
  const { takerPpm, makerPpm } = ratesOf(state);
  let left = lots;
  let cost = 0n;
  let fee = 0n;
  function fill(size: number, price: number, ppm: number): void {
    left -= size;
    cost += worthOf(size, price);
    fee += (worthOf(size, price) * BigInt(ppm)) / PPM;
  }
  for (const level of levelsOf(state, side)) {
    if (left === 0 || sign * level.price > sign * ticks) break;
    fill(Math.min(left, level.size), level.price, takerPpm);
  }
  fill(left, ticks, isMarket ? takerPpm : makerPpm);
  const held = heldOf(state).size;
  const size = held + sign * lots;
  const equity = BigInt(health.equity) + BigInt(sign) * (worthOf(lots, contract.mark) - cost) - fee;
  return { size, fee, equity, value: BigInt(health.value) + worthOf(Math.abs(size) - Math.abs(held), contract.mark) };
}

/** Whether cash and perpetuals make up all of the equity. */
export const isPlain = ({ cash, equity, positions }: NonNullable<MarginState["health"]>): boolean =>
  equity === positions.reduce((sum, each) => sum + each.profit + Math.sign(each.size) * each.cost - each.fundingOwed, cash);

function marginOf({ market }: MarginState, given: Readonly<Record<"lots" | "mark" | "ppm", number>>, unitsMin: bigint): bigint {
  if (given.lots === 0) return 0n;
  const margin = (BigInt(Math.abs(given.lots)) * BigInt(given.mark) * BigInt(market.tickValue) * BigInt(given.ppm) + PPM - 1n) / PPM;
  const least = unitsMin * BigInt(market.quote.unit);
  return margin > least ? margin : least;
}

export const initialMarginOf = (state: MarginState, lots: number): bigint =>
  marginOf(state, { lots, mark: state.contract.mark, ppm: state.contract.currentInitialPpm }, POSITION_UNITS_MIN);

export const maintenanceMarginOf = (state: MarginState, lots: number, mark: number): bigint =>
  marginOf(state, { lots, mark, ppm: state.contract.maintenancePpm }, POSITION_UNITS_MIN / 2n);

/** The highest mark at which a long is below maintenance margin, or the lowest at which a short is. 0: there is none. */
export function liquidationMarkOf(
  state: MarginState,
  after: { readonly size: number; readonly equity: bigint; readonly others: bigint },
): number {
  const { size, equity, others } = after;
  const isLiquidatableAt = (mark: number): boolean =>
    equity + BigInt(size) * BigInt(mark - state.contract.mark) * BigInt(state.market.tickValue) <
    others + maintenanceMarginOf(state, size, mark);
  const ends = size > 0 ? { yes: 1, no: MARK_MAX } : { yes: MARK_MAX - 1, no: 0 };
  return size === 0 || !isLiquidatableAt(ends.yes) ? 0 : lastWhere(isLiquidatableAt, ends);
}

/** Bisection: the number nearest to `no` for which the condition still holds. */
function lastWhere(holds: (value: number) => boolean, ends: Readonly<Record<"yes" | "no", number>>): number {
  let { yes, no } = ends;
  while (Math.abs(no - yes) > 1) {
    const middle = Math.floor((yes + no) / 2);
    if (holds(middle)) yes = middle;
    else no = middle;
  }
  return yes;
}
