/** Whether a trade in a contract market may happen, and its booking with fees (X35, X37, X43, X50, X70, X91, X239). */

import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import type { Changes } from "../../../../types/revisions.ts";
import { EVENT_TAKERS } from "../../../types/markets/market_event.ts";
import { CANCEL, isUnreserved, ORDER_FLAGS, type Trade } from "../../markets/state/service.ts";
import { ratesAt } from "../wire/fee_tiers.ts";
import { addCash, changePosition } from "./bookings.ts";
import { type Collateral, collateralValueOf, debtInitialMargin, ineligibleValueOf } from "./collateral.ts";
import { exceedsPool, lacksCredit } from "./credit.ts";
import { doubtfulLossOf, isFarJumpWaiting } from "./doubtful_loss.ts";
import { bookEntryFill, bookTriggerFill } from "./exits.ts";
import { checkExposure } from "./exposure.ts";
import { isProductBelow, mulDivFloor, PPM } from "./numbers.ts";
import { addOpen, hasStaleOrders } from "./orders.ts";
import { mayHold } from "./products.ts";
import { checkLossAt } from "./profits.ts";
import { type Account, type Contract, MODE } from "./records.ts";
import { NO_LEGS } from "./series.ts";
import type { Store } from "./store.ts";
import {
  capLotsOf,
  discountOf,
  equityOf,
  initialMargin,
  liquidationSizeOf,
  lotsMaxOf,
  maintenanceAfterTrade,
  maintenanceMargin,
  maintenanceOf,
  onlyReduces,
  reducibleOf,
  valuationWorkOf,
} from "./valuation.ts";

const ONLY_REDUCES = ORDER_FLAGS.forced | ORDER_FLAGS.reduceOnly;
/** A value of `Trade.taker` that is none of EVENT_TAKERS. */
const AUCTION = 0;

/** One side of a trade. Two of them are used again and again, so that a fill allocates nothing. */
class Side {
  readonly isSell: boolean;
  readonly changes: Changes;
  account: Account = undefined as never;
  flags = 0;
  hasPosition = false;
  /** The size of its position before the trade. */
  held = 0;
  equity = 0;
  doubtfulLoss = 0;
  /** X270: what its liquidation order still closes of the slices that it has begun. */
  begunLots = 0;
  fee = 0;
  takerPpm = 0;
  /** Negative for a rebate. */
  makerPpm = 0;
  isAuction = false;

  constructor(isSell: boolean, changes: Changes) {
    this.isSell = isSell;
    this.changes = changes;
  }

  /** Its order is a liquidation order. */
  get isForced(): boolean {
    return (this.flags & ORDER_FLAGS.forced) !== 0;
  }

  get reducible(): number {
    return reducibleOf(this.held, this.isSell);
  }

  get cancel(): number {
    return this.isSell ? CANCEL.seller : CANCEL.buyer;
  }

  load(store: Store, account: Account, contract: Contract, flags: number): void {
    const position = account.positionIn(contract);
    this.account = account;
    this.flags = flags;
    this.hasPosition = position !== undefined;
    this.held = position?.size ?? 0;
    this.equity = equityOf(account);
    this.doubtfulLoss = doubtfulLossOf(store, account);
    this.takerPpm = contract.listing.takerPpm;
    this.makerPpm = contract.listing.makerPpm - contract.listing.rebatePpm;
  }

  /** Lowers the rates to those of the tiers that the volume reaches (X239). `volume` is in scaled base units. */
  applyTiers({ listing, pool }: Contract, tiers: readonly FeeLevel[], volume: number): void {
    const rates = ratesAt(listing, tiers, volume / pool.unit);
    this.takerPpm = rates.takerPpm;
    this.makerPpm = rates.makerPpm;
  }

  /** Without the fee. */
  equityAfter({ price, listing }: Contract, size: number, tradePrice: number): number {
    return this.equity + (this.isSell ? -size : size) * (price.mark - tradePrice) * listing.tickValue;
  }
}

export class Fills {
  /** X239: set in each block, after its transactions. */
  tiers: readonly FeeLevel[] = [];
  /** X270: `Side.begunLots` by slot. It is cleared before each market's liquidation orders. */
  readonly begunLots = new Map<number, number>();
  readonly #store: Store;
  /** A trade of large accounts takes more of the block's room for trades (X132). */
  readonly #isWeighted: boolean;
  readonly #buyer: Side;
  readonly #seller: Side;

  constructor(store: Store) {
    this.#store = store;
    this.#buyer = new Side(false, store.context.changes);
    this.#seller = new Side(true, store.context.changes);
    this.#isWeighted = store.context.changes.boundedTrading;
  }

  /** The lots that may trade, or one of CANCEL. The taker is looked at first, so that one who fails cancels no maker. */
  mayFill(trade: Trade): number {
    const contract = this.#load(trade);
    const { taker, price } = trade;
    const buyer = this.#buyer;
    const seller = this.#seller;
    if (this.#isWeighted) trade.weight = valuationWorkOf(buyer.account) + valuationWorkOf(seller.account) - 1;
    const first = taker === EVENT_TAKERS.sell ? seller : buyer;
    const second = first === buyer ? seller : buyer;
    let size = this.#cut(first, contract, trade.size);
    if (size === 0) return first.cancel;
    size = this.#cut(second, contract, size);
    if (size === 0) return second.cancel;
    size = Math.min(neededLots(first, contract, size, price), neededLots(second, contract, size, price));
    size = Math.min(size, Math.max(0, capLotsOf(contract) - contract.longs) + buyer.reducible + seller.reducible);
    // X258: a trade of an account with itself changes no position, so the same cut would repeat until an order is used up.
    if (size < trade.size && buyer.account === seller.account && buyer.changes.prepaidRemovals) return CANCEL.both;
    if (size === 0) return taker === EVENT_TAKERS.buy || taker === EVENT_TAKERS.sell ? first.cancel : CANCEL.both;
    this.#setFees(contract, size, price, taker);
    trade.buyerFee = buyer.fee;
    trade.sellerFee = seller.fee;
    // X91: the guards can still withhold a rebate after these checks.
    if (buyer.changes.checksWithoutRebates) this.#dropRebates();
    const longs = contract.longs + Math.max(0, size - buyer.reducible) - Math.min(size, seller.reducible);
    // X97: X35 looks at each side alone, and a portfolio's margin need not cover the other fee.
    const { account } = buyer;
    const rules = account === seller.account ? (contract.rules ?? account.rules) : undefined;
    if (rules !== undefined && buyer.equity - buyer.fee - seller.fee < rules.initialOf(account, NO_LEGS, "withoutOrders"))
      return CANCEL.both;
    if (!passesMarginTest(first, contract, size, price, longs) || this.#overdraws(first, contract, size, price)) return first.cancel;
    const passes = passesMarginTest(second, contract, size, price, longs) && !this.#overdraws(second, contract, size, price, first);
    return passes ? size : second.cancel;
  }

  fill(trade: Trade): void {
    const store = this.#store;
    const contract = this.#load(trade);
    const { size, price } = trade;
    const buyer = this.#buyer;
    const seller = this.#seller;
    this.#setFees(contract, size, price, trade.taker);
    if (trade.isUnrewarded) this.#dropRebates();
    this.#noteSlices(buyer, contract, trade, trade.buyerOpen);
    this.#noteSlices(seller, contract, trade, trade.sellerOpen);
    // X260: a trade of an account with itself must not take its position through 0, which would end its stops.
    const sellsFirst = buyer.account === seller.account && buyer.held < 0 && buyer.changes.reduceOnlyEnds;
    if (sellsFirst) this.#book(seller, contract, trade, trade.sellerOpen);
    this.#book(buyer, contract, trade, trade.buyerOpen);
    trade.hasBuyerClosed = hasStaleOrders(store, buyer.account, contract, size);
    if (!sellsFirst) this.#book(seller, contract, trade, trade.sellerOpen);
    trade.hasSellerClosed = !sellsFirst && hasStaleOrders(store, seller.account, contract, -size);
    trade.buyerFee = buyer.fee;
    trade.sellerFee = seller.fee;
    // X257: the fee is a share of the forward, so a higher premium must buy no more volume.
    if (contract.isOption && store.context.changes.volumeUpToForward) trade.volumePrice = Math.min(price, contract.forward);
    const fees = buyer.fee + seller.fee;
    const isForced = buyer.isForced || seller.isForced;
    // The insurance fund gets all fees of a liquidation, and a fifth of the others.
    const toFund = isForced ? fees : Math.floor(fees / 5);
    addCash(store, store.fundOf(contract), toFund);
    store.editPool(contract.pool);
    contract.pool.fees += fees - toFund;
    if (isForced) contract.forcedLots += size;
  }

  /** X71: how many of these lots could trade at this price in an auction. */
  covered(account: Account, contract: Contract, flags: number, price: number, wanted: number): number {
    const side = (flags & ORDER_FLAGS.sell) !== 0 ? this.#seller : this.#buyer;
    this.#loadSide(side, account, contract, flags);
    const size = neededLots(side, contract, this.#cut(side, contract, wanted), price);
    if (size === 0 || (side.isForced && !side.changes.screenedLiquidations)) return size;
    if (size > lotsMaxOf(contract) + side.reducible) return 0;
    side.fee = feeOf(side, contract, size, price, AUCTION);
    side.isAuction = true;
    return passesMarginTest(side, contract, size, price, contract.longs) && !this.#overdraws(side, contract, size, price) ? size : 0;
  }

  /** X403: whether the pool lacks the cash for this side's loss and fee, beside those of the `other` side. */
  #overdraws(side: Side, contract: Contract, size: number, price: number, other?: Side): boolean {
    if (side.account.collateral === undefined) return false;
    const paymentOf = (each: Side) => ({ account: each.account, grains: each.equity - each.equityAfter(contract, size, price) + each.fee });
    return exceedsPool(this.#store, (other === undefined ? [side] : [side, other]).map(paymentOf));
  }

  #load(trade: Trade): Contract {
    const { accounts } = this.#store;
    const contract = this.#store.cleared(trade.market) as Contract;
    const { taker } = trade;
    this.#buyer.isAuction = taker !== EVENT_TAKERS.buy && taker !== EVENT_TAKERS.sell && taker !== EVENT_TAKERS.both;
    this.#seller.isAuction = this.#buyer.isAuction;
    this.#loadSide(this.#buyer, accounts[trade.buyer] as Account, contract, trade.buyerFlags);
    this.#loadSide(this.#seller, accounts[trade.seller] as Account, contract, trade.sellerFlags);
    if (this.tiers.length > 0) {
      this.#buyer.applyTiers(contract, this.tiers, trade.buyerVolume);
      this.#seller.applyTiers(contract, this.tiers, trade.sellerVolume);
    }
    return contract;
  }

  #loadSide(side: Side, account: Account, contract: Contract, flags: number): void {
    side.load(this.#store, account, contract, flags);
    side.begunLots = side.isForced ? (this.begunLots.get(account.slot) ?? 0) : 0;
  }

  /** X270: the first fill decides for the whole order, or the sizes of other traders' orders would decide how much is closed. */
  #noteSlices(side: Side, contract: Contract, { size, price }: Trade, open: number): void {
    if (side.isForced && side.changes.boundedLiquidations)
      this.begunLots.set(side.account.slot, neededLots(side, contract, Math.min(open, side.reducible), price) - size);
  }

  /** The lots that this side may trade whatever the price. A liquidation begins no slice once h ≥ 1. */
  #cut(side: Side, contract: Contract, size: number): number {
    const { account } = side;
    if (side.isForced && side.begunLots === 0 && account.mode !== MODE.fund && side.equity >= maintenanceOf(account)) return 0;
    // X286: it was sent before the wait began.
    if (side.isForced && isFarJumpWaiting(this.#store, contract)) return 0;
    if ((side.flags & ONLY_REDUCES) !== 0 || onlyReduces(contract, side.changes)) return Math.min(size, side.reducible);
    if (!mayHold(this.#store, account, contract)) return Math.min(size, side.reducible);
    if (side.hasPosition) return size;
    // Only a triggered order comes without a position. Its counterparty may need one too.
    const { limits, context } = this.#store;
    return this.#store.findRoomError(account, 1) === undefined && context.tables.positions.count + 2 <= limits.positionsMax ? size : 0;
  }

  /** Sets the fee of each side, which is negative for a rebate (X91). */
  #setFees(contract: Contract, size: number, price: number, taker: number): void {
    const buyer = this.#buyer;
    const seller = this.#seller;
    const buyerFee = feeOf(buyer, contract, size, price, taker);
    const sellerFee = feeOf(seller, contract, size, price, taker);
    // A rebate comes out of the other side's fee.
    buyer.fee = buyerFee < 0 ? 0 - Math.min(-buyerFee, sellerFee) : buyerFee;
    seller.fee = sellerFee < 0 ? 0 - Math.min(-sellerFee, buyerFee) : sellerFee;
  }

  #dropRebates(): void {
    this.#buyer.fee = Math.max(0, this.#buyer.fee);
    this.#seller.fee = Math.max(0, this.#seller.fee);
  }

  #book(side: Side, contract: Contract, { size, price, buyerId, sellerId }: Trade, open: number): void {
    const store = this.#store;
    const { account, flags } = side;
    if (side.changes.exposedFunding && (open > size || store.context.markets.openOrderCount(account.slot) > 1))
      checkExposure(store, account);
    if (!isUnreserved(flags)) addOpen(store.openPosition(account, contract), flags, -size, open === size ? -1 : 0);
    const fill = account.triggers.length === 0 ? undefined : { account, contract, orderId: side.isSell ? sellerId : buyerId, size };
    if (fill !== undefined && (flags & ORDER_FLAGS.triggered) !== 0) bookTriggerFill(store, fill);
    changePosition(store, account, contract, side.isSell ? -size : size, price);
    if (fill !== undefined) bookEntryFill(store, fill);
    addCash(store, account, -side.fee);
    store.journal.describe(account, "trade", side.fee);
    checkLossAt(store, account, side.equityAfter(contract, size, price));
    if (!side.isForced || account.mode === MODE.fund) return;
    store.editPool(account.pool);
    account.pool.liquidated++;
  }
}

/** An account's liquidation orders add up while they wait for an auction. So their fill is cut to the fewest slices that restore h = 1
 *  at this price (X270). Other orders keep their size. */
function neededLots(side: Side, contract: Contract, size: number, price: number): number {
  if (!side.isForced || side.account.isFund || !side.changes.boundedLiquidations) return size;
  if (side.begunLots > 0) return Math.min(size, side.begunLots);
  const slice = liquidationSizeOf(contract, side.reducible);
  for (let lots = slice; lots < size; lots += slice) {
    const equity = side.equityAfter(contract, lots, price) - feeOf(side, contract, lots, price, AUCTION);
    if (equity >= maintenanceAfterTrade(side.account, { contract, lots: side.isSell ? -lots : lots }, equity)) return lots;
  }
  return size;
}

/** Negative for a rebate. X97: an option's fee is a share of its forward, but at most an eighth of the premium. */
function feeOf(side: Side, contract: Contract, size: number, price: number, taker: number): number {
  if (!contract.isOption) return feeAt(side, contract, size, price, taker);
  return Math.min(feeAt(side, contract, size, contract.forward, taker), Math.floor((size * price * contract.listing.tickValue) / 8));
}

function feeAt(side: Side, contract: Contract, size: number, price: number, taker: number): number {
  if (side.account.mode === MODE.fund) return 0;
  const { takerPpm, makerPpm } = side;
  const value = size * price * contract.listing.tickValue;
  if (side.isForced) {
    // The liquidation fee is a fifth of the maintenance rate, and never more than the remaining equity.
    return Math.min(mulDivFloor(value, contract.maintenancePpm, 5 * PPM), Math.max(0, side.equityAfter(contract, size, price)));
  }
  if (taker === EVENT_TAKERS.both || taker === (side.isSell ? EVENT_TAKERS.sell : EVENT_TAKERS.buy))
    return mulDivFloor(value, takerPpm, PPM);
  if (taker !== EVENT_TAKERS.buy && taker !== EVENT_TAKERS.sell) return mulDivFloor(value, Math.max(0, takerPpm + makerPpm), 2 * PPM);
  return makerPpm < 0 ? 0 - mulDivFloor(value, -makerPpm, PPM) : mulDivFloor(value, makerPpm, PPM);
}

/** A fill must leave the initial margin, or else reduce the position without weakening the account. A liquidation order only has to
 *  leave an equity of 0, or a fund its floor (X35). `longs` is the open interest after it. */
function passesMarginTest(side: Side, contract: Contract, size: number, price: number, longs: number): boolean {
  const { account, held } = side;
  let equity = side.equityAfter(contract, size, price) - side.fee;
  if (
    account.collateral !== undefined &&
    !side.isForced &&
    (!closesNearMark(side, contract, size, price) || removesHedge(side, contract, size))
  ) {
    if (lacksCredit(account, side.changes, { legs: [{ contract, lots: side.isSell ? -size : size }], equity })) return false;
    equity = equityBesideDebt(account.collateral, equity);
    if (equity < 0) return false;
  }
  if (size > side.reducible) equity -= side.doubtfulLoss;
  const rules = contract.rules ?? account.rules;
  if (rules !== undefined && !account.isFund) {
    const { isForced, isAuction } = side;
    const lots = side.isSell ? -size : size;
    return rules.passesMarginTest({ account, contract, lots, longs, price, equity: side.equity, equityAfter: equity, isForced, isAuction });
  }
  if (side.isForced) return equity >= (account.mode === MODE.fund ? contract.perpetual.floor : 0);
  const after = held + (side.isSell ? -size : size);
  let initial = initialMargin(contract, Math.abs(after), longs);
  for (const position of account.positions) {
    if (position.contract !== contract) initial += initialMargin(position.contract, Math.abs(position.size));
  }
  if (equity >= initial) return true;
  if (size > side.reducible || equity < 0) return false;
  // A reducing fill below initial margin may lower neither equity / initial margin (X151) nor health.
  const initialBefore = initial - initialMargin(contract, Math.abs(after), longs) + initialMargin(contract, Math.abs(held));
  if (side.changes.fillsKeepInitial && isProductBelow(equity, initialBefore, side.equity, initial)) return false;
  const maintenance = maintenanceOf(account);
  const maintenanceAfter = maintenance - maintenanceMargin(contract, held) + maintenanceMargin(contract, after);
  return !isProductBelow(equity, maintenance, side.equity, maintenanceAfter);
}

const closesNearMark = (side: Side, contract: Contract, size: number, price: number): boolean =>
  size <= side.reducible && (side.isSell ? contract.price.mark - price : price - contract.price.mark) <= discountOf(contract);

const removesHedge = ({ account, changes, isSell }: Side, contract: Contract, size: number): boolean =>
  changes.fillsKeepInitial && account.rules?.removesHedge(account, { contract, lots: isSell ? -size : size }) === true;

/** X109, X110: what is left of `equity`, that after a fill, for the margin of positions. */
function equityBesideDebt(collateral: Collateral, equity: number): number {
  const debt = Math.max(0, collateralValueOf(collateral, "lotValue") - equity);
  return equity - debtInitialMargin(debt) - ineligibleValueOf(collateral);
}
