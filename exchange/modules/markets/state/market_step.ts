/** What continuous trading and auctions share while one market is matched: resting, ending and trading orders, and the capacity for trades
 *  (X23, X26, X27). Each of these updates the order records and the book, and logs its events. */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import { ID_WORDS } from "../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { assert } from "../../../../types/assert.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { hasDust, hasPriceBands } from "../../../../types/markets/versions.ts";
import { EVENT_TAKERS, GONE_REASONS } from "../../../types/markets/market_event.ts";
import { VOLUME_WORK } from "../limits.ts";
import { Capacity } from "./capacity.ts";
import type { EventLog } from "./event_log.ts";
import { FEE_PERIOD_MS } from "./fee_schedule.ts";
import { StepListener } from "./listener.ts";
import { MARKET, MARKET_ASSET, MARKETS_META, ORDER, STATUS } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import type { OrderBook } from "./order_book.ts";
import { reduceOnlyOrdersOf } from "./reduce_only.ts";
import { Band, TradedPrices } from "./reference.ts";
import { whyIneligible } from "./resting_orders.ts";
import { CANCEL, type Clearing, isUnreserved, ORDER_FLAGS, VERDICT } from "./service.ts";
import { spotFeeOf } from "./spot_fees.ts";
import { createTrade } from "./trade.ts";

const TAKERS = { ...EVENT_TAKERS, auction: 4 } as const;
/** X73: these orders close positions of any size. */
const hasNoMinimumNotional = (flags: number): boolean => (flags & ORDER_FLAGS.reduceOnly) !== 0 || isUnreserved(flags);

/** Two orders that meet, by their slots. */
export interface Pair {
  readonly buyer: number;
  readonly seller: number;
  readonly price: number;
  readonly taker: keyof typeof TAKERS;
}

export class MarketStep {
  readonly state: MarketsState;
  readonly book: OrderBook;
  readonly log: EventLog;
  /** Loaded only where an auction or a clearing needs it. */
  readonly band = new Band();
  capacity = new Capacity();
  height = 0;
  timeMs = 0;
  market = 0;
  clearing: Clearing | undefined;
  readonly listener = new StepListener();
  /** X260: the subaccounts whose reduce-only orders this step has ended. A position may change sides in every trade. */
  readonly withoutReduceOnly = new Set<number>();
  readonly #prices = new TradedPrices();
  readonly #assetKey = new Uint32Array(MARKET_ASSET.keyWords);
  readonly #trade = createTrade();
  /** X27: the current 30-day period. */
  #period = 0;
  #lot = 0;
  #tickValue = 0;
  #unit = 0;
  #quote = 0;
  /** X239: whether the clearing has fee tiers. */
  #countsVolume = false;
  /** The venue's net fees from this market's trades. */
  #earned = 0;

  constructor(state: MarketsState, log: EventLog) {
    this.state = state;
    this.book = state.book;
    this.log = log;
  }

  beginBlock({ height, timeMs, hasSale }: { readonly height: number; readonly timeMs: number; readonly hasSale: boolean }): void {
    this.height = height;
    this.timeMs = timeMs;
    this.#period = Math.floor(timeMs / FEE_PERIOD_MS);
    const { state } = this;
    let hasContracts = false;
    for (let market = 1; market <= state.markets.count && !hasContracts; market++) hasContracts = state.isContract(market);
    this.capacity.beginBlock(state.limits, state.changes, { work: state.budget.left, hasContracts, hasSale });
  }

  begin(market: number): void {
    const { markets, assets } = this.state;
    this.market = market;
    this.clearing = this.state.clearingOf(market);
    this.#lot = markets.getInteger(market, MARKET.lot);
    this.#tickValue = markets.getInteger(market, MARKET.tickValue);
    this.#assetKey[MARKET_ASSET.asset] = markets.get(market, MARKET.quote);
    this.#unit = assets.getInteger(assets.find(this.#assetKey), MARKET_ASSET.unit);
    this.#quote = markets.get(market, MARKET.quote);
    this.#countsVolume = this.clearing?.countsVolume?.() === true;
    this.#earned = 0;
    this.#prices.clear();
    if (this.withoutReduceOnly.size > 0) this.withoutReduceOnly.clear();
    const asset = markets.get(market, MARKET.quote);
    const isContract = this.clearing !== undefined;
    this.listener.begin(this.state.listener, { market, isContract, asset, unit: this.#unit, tickValue: this.#tickValue });
  }

  /** Credits the venue with the taker fees less the maker rebates (X27), and notes the prices (X54). */
  finish(): void {
    const { holdings, markets, feeSubaccount, version } = this.state;
    this.listener.end();
    if (hasPriceBands(version)) this.#prices.store(markets, this.market, this.timeMs);
    if (this.#earned === 0) return;
    assert(this.#earned > 0, "X27: a taker's fee covers what its maker gets");
    holdings.change(holdings.open(feeSubaccount, markets.get(this.market, MARKET.quote)), this.#earned, 0);
  }

  /** Adds an order to the book, behind all others at its price. */
  rest(order: number): void {
    const { meta, orders } = this.state;
    const words = orders.records.prepare(order);
    const at = recordOffset(order);
    const sequenceNumber = readInteger(meta.words, MARKETS_META.sequenceNumber);
    writeInteger(meta.words, MARKETS_META.sequenceNumber, sequenceNumber + 1);
    writeInteger(words, at + ORDER.sequenceNumber, sequenceNumber);
    if (this.clearing !== undefined && this.state.changes.restedFunding) writeInteger(words, at + ORDER.restedMs, this.timeMs);
    words[at + ORDER.status] = STATUS.open;
    this.book.add(order, this.market, this.isSell(order), words[at + ORDER.price] as number, words[at + ORDER.size] as number);
    this.log.rested(order);
  }

  /** Interrupts continuous trading with a single auction that is due at once. */
  callAuction(): void {
    const { markets } = this.state;
    if (markets.getInteger(this.market, MARKET.auctionAtMs) !== 0) return;
    markets.setInteger(this.market, MARKET.auctionAtMs, this.timeMs);
    this.log.market(this.market, markets.table);
  }

  /** Ends an order that is not in the book. */
  drop(order: number, reason: number): void {
    this.log.gone(order, reason);
    this.state.orders.end(order, reason);
  }

  /** Ends an order, whether it rests or takes. */
  cancel(order: number, reason: number): void {
    if (this.isResting(order)) this.book.remove(order, this.sizeOf(order));
    this.drop(order, reason);
  }

  /** Why a resting order is cancelled instead of trading (X18, X26, X76); undefined: it may trade. */
  whyIneligible(resting: number): number | undefined {
    return whyIneligible(this.state, resting, this);
  }

  /** X73: whether an order is below the minimum notional at this price. Version 1 has no dust. */
  isDust(order: number, price: number): boolean {
    if (!hasDust(this.state.version) || hasNoMinimumNotional(this.flagsOf(order))) return false;
    return this.isBelowMinimumNotional(price, this.sizeOf(order));
  }

  isBelowMinimumNotional(price: number, size: number): boolean {
    return this.isWorthLess(price, size, this.state.parameters.orderUnitsMin);
  }

  isWorthLess(price: number, size: number, units: number): boolean {
    return price * size * this.#tickValue < units * this.#unit;
  }

  endIfDust(order: number): void {
    if (this.isResting(order) && this.isDust(order, this.priceOf(order))) this.cancel(order, GONE_REASONS.money);
  }

  haveOneOwner(left: number, right: number): boolean {
    const { orders, subaccounts } = this.state;
    const one = orders.records.get(left, ORDER.subaccount);
    const other = orders.records.get(right, ORDER.subaccount);
    if (one === other) return true;
    const words = subaccounts.table.words(one);
    const otherWords = subaccounts.table.words(other);
    const at = recordOffset(one);
    const otherAt = recordOffset(other);
    for (let word = 0; word < ID_WORDS; word++) if (words[at + word] !== otherWords[otherAt + word]) return false;
    return true;
  }

  /** X132: false in a contract market once large accounts have used up the block's allowance for free trades. */
  get hasFreeTrades(): boolean {
    return this.clearing === undefined || this.capacity.freeWeight > 0;
  }

  /** X132: the weight of the last trade. */
  get weight(): number {
    return this.#trade.weight;
  }

  /** Trades the smaller of the two open sizes, or what the clearing allows of it. Returns false if the clearing or the listener
   *  cancelled an order instead. */
  trade(pair: Pair): boolean {
    const { buyer, seller, price } = pair;
    const trade = this.#trade;
    trade.size = Math.min(this.sizeOf(buyer), this.sizeOf(seller));
    trade.isUnrewarded = false;
    trade.weight = 1;
    if (this.clearing === undefined) this.#setSpotFees(pair);
    else if (!this.#mayClear(this.clearing, pair)) return false;
    if (this.listener.isOn && !this.#isAllowed(pair)) return false;
    if (this.clearing === undefined) this.#settleSpot(pair);
    else this.#clear(this.clearing, pair);
    const { size, buyerFee, sellerFee } = trade;
    const taker = pair.taker === "auction" ? "both" : pair.taker;
    this.log.fill({ market: this.market, price, size, taker, buyer, seller, buyerFee, sellerFee });
    this.#afterFill(buyer, size);
    this.#afterFill(seller, size);
    if (this.clearing === undefined) return true;
    if (trade.hasBuyerClosed) this.#endReduceOnly(trade.buyer, price);
    if (trade.hasSellerClosed) this.#endReduceOnly(trade.seller, price);
    return true;
  }

  /** X260: an auction that loses an order within its price trades beyond those that the listener has allowed. */
  #endReduceOnly(subaccount: number, price: number): void {
    if (this.withoutReduceOnly.has(subaccount)) return;
    this.withoutReduceOnly.add(subaccount);
    for (const order of reduceOnlyOrdersOf(this.state, subaccount, this.market)) {
      if (isWithin(this.isSell(order), price, this.priceOf(order))) this.listener.isAuctionFirm = false;
      this.cancel(order, GONE_REASONS.money);
      if (!this.capacity.useRemoval()) this.#trade.weight++;
    }
  }

  /** X120: what the listener would say to this fill of a `fillOrKill` order, after the earlier ones with the same number. */
  verdictInTrial(pair: Pair, { size, trial }: { readonly size: number; readonly trial: number }): number {
    this.#trade.size = size;
    this.#setSpotFees(pair);
    return this.#resultOf(pair, trial);
  }

  #isAllowed(pair: Pair): boolean {
    const result = this.#resultOf(pair, 0);
    this.#trade.isUnrewarded = result === VERDICT.unrewarded;
    if (result <= VERDICT.unrewarded) return true;
    assert(!this.listener.fill.isFirm, "X120: a firm fill is not refused");
    this.cancel(result === VERDICT.refuseBuyer ? pair.buyer : pair.seller, this.listener.refusal);
    return false;
  }

  #resultOf({ buyer, seller, price, taker }: Pair, trial: number): number {
    const trade = this.#trade;
    trade.price = price;
    trade.taker = TAKERS[taker];
    return this.listener.ask(this.state.orders.records.table, buyer, seller, trade, trial);
  }

  #setSpotFees({ buyer, seller, price, taker }: Pair): void {
    const trade = this.#trade;
    const notional = price * trade.size * this.#tickValue;
    const role = taker === "auction" ? taker : "taker";
    trade.buyerFee = spotFeeOf(this.state, buyer, notional, taker === "sell" ? "maker" : role, this.#period, this.#unit);
    trade.sellerFee = spotFeeOf(this.state, seller, notional, taker === "buy" ? "maker" : role, this.#period, this.#unit);
  }

  #settleSpot({ buyer, seller, price, taker }: Pair): void {
    const { orders, holdings, version } = this.state;
    const { records } = orders;
    const trade = this.#trade;
    if (trade.isUnrewarded) {
      trade.buyerFee = Math.max(0, trade.buyerFee);
      trade.sellerFee = Math.max(0, trade.sellerFee);
    }
    const { size, buyerFee, sellerFee } = trade;
    const notional = price * size * this.#tickValue;
    const buyerQuote = records.get(buyer, ORDER.quote);
    const sellerQuote = records.get(seller, ORDER.quote);
    this.#earned += buyerFee + sellerFee;
    const reservedBefore = orders.reserveOf(buyer);
    this.#reduce(buyer, size);
    this.#reduce(seller, size);
    const released = reservedBefore - orders.reserveOf(buyer);
    holdings.change(buyerQuote, released - notional - buyerFee, -released);
    holdings.change(records.get(buyer, ORDER.base), size * this.#lot, 0);
    holdings.change(records.get(seller, ORDER.base), 0, -size * this.#lot);
    holdings.change(sellerQuote, notional - sellerFee, 0);
    if (hasPriceBands(version)) this.#prices.add(price, size);
    if (trade.isUnrewarded || (taker === "auction" && this.haveOneOwner(buyer, seller))) return;
    holdings.addVolume(buyerQuote, this.#period, notional);
    holdings.addVolume(sellerQuote, this.#period, notional);
  }

  #mayClear(clearing: Clearing, { buyer, seller, price, taker }: Pair): boolean {
    const { records } = this.state.orders;
    const trade = this.#trade;
    trade.market = this.market;
    trade.price = trade.volumePrice = price;
    trade.taker = TAKERS[taker];
    trade.buyer = records.get(buyer, ORDER.subaccount);
    trade.buyerFlags = this.flagsOf(buyer);
    trade.buyerOpen = this.sizeOf(buyer);
    trade.buyerFee = 0;
    trade.seller = records.get(seller, ORDER.subaccount);
    trade.sellerFlags = this.flagsOf(seller);
    trade.sellerOpen = this.sizeOf(seller);
    trade.sellerFee = 0;
    trade.buyerVolume = this.#countsVolume ? this.state.holdings.volumeOf(trade.buyer, this.#quote, this.#period) : 0;
    trade.sellerVolume = this.#countsVolume ? this.state.holdings.volumeOf(trade.seller, this.#quote, this.#period) : 0;
    const allowed = clearing.mayFill(trade);
    assert(Number.isInteger(allowed) && allowed !== 0 && allowed >= CANCEL.both && allowed <= trade.size, "X84: mayFill answers in range");
    if (allowed < 0) {
      // X258: of two orders that only fail together, the one further beyond the mark counts as the taker.
      const further = this.priceOf(buyer) + this.priceOf(seller) > 2 * this.band.reference ? CANCEL.buyer : CANCEL.seller;
      const ended = allowed === CANCEL.both && taker === "auction" && this.state.changes.prepaidRemovals ? further : allowed;
      if (ended !== CANCEL.seller) this.cancel(buyer, GONE_REASONS.money);
      if (ended !== CANCEL.buyer) this.cancel(seller, GONE_REASONS.money);
      return false;
    }
    trade.size = allowed;
    return true;
  }

  #clear(clearing: Clearing, { buyer, seller }: Pair): void {
    const trade = this.#trade;
    const { size } = trade;
    trade.buyerId = this.state.orders.records.getInteger(buyer, ORDER.id);
    trade.sellerId = this.state.orders.records.getInteger(seller, ORDER.id);
    trade.hasBuyerClosed = trade.hasSellerClosed = false;
    this.log.beginFill();
    clearing.fill(trade);
    this.#reduce(buyer, size);
    this.#reduce(seller, size);
    if (this.#countsVolume && !this.haveOneOwner(buyer, seller)) this.#countVolume();
  }

  /** X239: a trade that has earned the venue nothing would be volume for free. */
  #countVolume(): void {
    const { holdings, limits } = this.state;
    const { buyer, seller, buyerFlags, sellerFlags, buyerFee, sellerFee, isUnrewarded, volumePrice, size } = this.#trade;
    if (isUnrewarded || buyerFee + sellerFee <= 0) return;
    const add = (subaccount: number, flags: number): void => {
      const hasCapacity = holdings.records.count < limits.holdingsMax || holdings.find(subaccount, this.#quote) !== 0;
      if (hasCapacity && (flags & ORDER_FLAGS.forced) === 0)
        holdings.addVolume(holdings.open(subaccount, this.#quote), this.#period, volumePrice * size * this.#tickValue);
    };
    add(buyer, buyerFlags);
    add(seller, sellerFlags);
    this.capacity.work -= VOLUME_WORK;
  }

  #reduce(order: number, size: number): void {
    const words = this.state.orders.records.prepare(order);
    const at = recordOffset(order) + ORDER.size;
    words[at] = (words[at] as number) - size;
  }

  #afterFill(order: number, size: number): void {
    const isResting = this.isResting(order);
    if (this.sizeOf(order) !== 0) {
      if (isResting) this.book.reduce(order, size);
      return;
    }
    if (isResting) this.book.remove(order, size);
    this.state.orders.end(order, 0);
  }

  flagsOf(order: number): number {
    return this.state.orders.records.get(order, ORDER.flags);
  }

  priceOf(order: number): number {
    return this.state.orders.records.get(order, ORDER.price);
  }

  sizeOf(order: number): number {
    return this.state.orders.records.get(order, ORDER.size);
  }

  isSell(order: number): boolean {
    return (this.flagsOf(order) & ORDER_OPTIONS.sell) !== 0;
  }

  isNewTaker(order: number): boolean {
    return this.state.orders.records.get(order, ORDER.status) === STATUS.newTaker;
  }

  isResting(order: number): boolean {
    return this.state.orders.records.get(order, ORDER.status) === STATUS.open;
  }

  isCrossed(): boolean {
    const ask = this.book.best(this.market, true);
    return ask !== 0 && this.book.best(this.market, false) >= ask;
  }
}

/** Whether an order with this limit may trade at the price. */
export const isWithin = (isSell: boolean, price: number, limit: number): boolean => (isSell ? price >= limit : price <= limit);
