/** Matches one market after the last transaction of a block (X21, X23 to X27): new orders enter the book, sealed takers cross at the mid
 *  price, and the remaining takers trade against the book. Every step updates the order records and the book, and logs its events. */

import { readInteger, writeInteger } from "../../../ledger/bank/amounts.ts";
import type { NodeList } from "../../../ledger/tables/hash_batch.ts";
import { ID_WORDS } from "../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../ledger/tables/record_table.ts";
import { assert } from "../../../types/assert.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ORDER_OPTIONS } from "../../../types/markets/market_operation.ts";
import { MARKET_STATES } from "../../../types/markets/markets.ts";
import { PRICE_MAX } from "../limits.ts";
import type { EventLog, Fill } from "./event_log.ts";
import { FEE_PERIOD_MS, feeOf } from "./fee_schedule.ts";
import { mulDivCeil, mulDivFloor, PPM } from "./integers.ts";
import { MARKET, MARKET_ASSET, MARKETS_META, ORDER, ORDER_FLAG_QUOTE, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import type { OrderBook } from "./order_book.ts";

const NEVER_RESTS = ORDER_OPTIONS.immediateOrCancel | ORDER_OPTIONS.fillOrKill;

/** The orders of one market, each list in the order in which it is processed. */
export interface MarketWork {
  readonly ended: NodeList;
  readonly entering: NodeList;
  readonly sealed: NodeList;
  readonly open: NodeList;
}

export class MarketTrading {
  readonly #state: MarketsState;
  readonly #book: OrderBook;
  readonly #log: EventLog;
  #height = 0;
  #timeMs = 0;
  /** X27: the current 30-day period. */
  #period = 0;
  /** X26: the number of trades that this block and this market still allow. */
  #room = 0;
  #marketRoom = 0;
  /** X26: this block's remaining budget of resting orders that failing fillOrKill orders may scan. */
  #vainLooks = 0;
  #market = 0;
  #lot = 0;
  #tickValue = 0;
  #unit = 0;
  /** The venue's net fees from this market's trades. */
  #earned = 0;

  constructor(state: MarketsState, { book, log }: { readonly book: OrderBook; readonly log: EventLog }) {
    this.#state = state;
    this.#book = book;
    this.#log = log;
  }

  beginBlock({ height, timeMs }: { readonly height: number; readonly timeMs: number }): void {
    this.#height = height;
    this.#timeMs = timeMs;
    this.#period = Math.floor(timeMs / FEE_PERIOD_MS);
    this.#room = this.#state.limits.tradesMax;
    this.#vainLooks = this.#state.limits.vainLooksMax;
  }

  run(market: number, { entering, sealed, open }: MarketWork): void {
    const { markets, limits } = this.#state;
    this.#marketRoom = limits.marketTradesMax;
    this.#market = market;
    this.#lot = markets.getInteger(market, MARKET.lot);
    this.#tickValue = markets.getInteger(market, MARKET.tickValue);
    const state = markets.get(market, MARKET.state);
    for (let index = 0; index < entering.count; index++) this.#enter(entering.items[index] as number, state);
    if (sealed.count + open.count === 0) return;
    if (state !== MARKET_STATES.open) {
      for (const takers of [sealed, open]) {
        for (let index = 0; index < takers.count; index++) this.#drop(takers.items[index] as number, GONE_REASONS.marketClosed);
      }
      return;
    }
    const { assets } = this.#state;
    const quote = markets.get(market, MARKET.quote);
    this.#unit = assets.getInteger(assets.find(Uint32Array.of(quote)), MARKET_ASSET.unit);
    this.#crossAtMid(sealed);
    for (const takers of [sealed, open]) {
      for (let index = 0; index < takers.count; index++) this.#take(takers.items[index] as number);
    }
    this.#payVenue(quote);
  }

  /** Adds an order to the book, behind all others at its price. */
  #rest(order: number): void {
    const { meta, orders } = this.#state;
    const words = orders.records.prepare(order);
    const at = recordOffset(order);
    const place = readInteger(meta.words, MARKETS_META.place);
    writeInteger(meta.words, MARKETS_META.place, place + 1);
    writeInteger(words, at + ORDER.place, place);
    words[at + ORDER.status] = STATUS.open;
    this.#book.add(order, this.#market, this.#isSell(order), words[at + ORDER.price] as number, words[at + ORDER.size] as number);
    this.#log.rested(order);
  }

  /** MC3: after its trading, a market's best bid lies below its best ask. */
  assertNotCrossed(market: number): void {
    const bid = this.#book.best(market, false);
    const ask = this.#book.best(market, true);
    assert(bid === 0 || ask === 0 || bid < ask, "MC3: no book is crossed");
  }

  /** X22, X17: enters a new order that may only rest. */
  #enter(order: number, state: number): void {
    if (state === MARKET_STATES.cancelsOnly) return this.#drop(order, GONE_REASONS.marketClosed);
    const { orders } = this.#state;
    const isSell = this.#isSell(order);
    const price = orders.records.get(order, ORDER.price);
    const best = this.#book.best(this.#market, !isSell);
    if (best !== 0 && isWithin(isSell, best, price)) {
      const beside = isSell ? best + 1 : best - 1;
      const isQuote = (orders.records.get(order, ORDER.flags) & ORDER_FLAG_QUOTE) !== 0;
      if (!isQuote || beside === 0 || beside === PRICE_MAX) return this.#drop(order, GONE_REASONS.wouldTake);
      const size = orders.records.get(order, ORDER.size);
      const needed = orders.need(this.#market, orders.records.get(order, ORDER.flags), beside, size);
      orders.replace(order, { price: beside, size, more: needed - orders.needOf(order) });
    }
    this.#rest(order);
  }

  /** X24: crosses the sealed takers with each other at the mid price. */
  #crossAtMid(sealed: NodeList): void {
    const bid = this.#book.best(this.#market, false);
    const ask = this.#book.best(this.#market, true);
    if (bid === 0 || ask - bid < 2) return;
    const middle = Math.floor((bid + ask) / 2);
    const { records } = this.#state.orders;
    const sides: readonly [number[], number[]] = [[], []];
    for (let index = 0; index < sealed.count; index++) {
      const order = sealed.items[index] as number;
      if ((records.get(order, ORDER.flags) & ORDER_OPTIONS.fillOrKill) !== 0) continue;
      const isSell = this.#isSell(order);
      if (isWithin(isSell, middle, records.get(order, ORDER.price))) sides[isSell ? 1 : 0].push(index);
    }
    const [buyers, sellers] = sides;
    for (let buying = 0, selling = 0; buying < buyers.length && selling < sellers.length; ) {
      const buyerAt = buyers[buying] as number;
      const sellerAt = sellers[selling] as number;
      const buyer = sealed.items[buyerAt] as number;
      const seller = sealed.items[sellerAt] as number;
      if (this.#haveOneOwner(buyer, seller)) this.#drop(buyerAt < sellerAt ? buyer : seller, GONE_REASONS.sameOwner);
      else if (this.#useRoom()) this.#trade({ buyer, seller, price: middle, taker: "both" });
      else return;
      if (!this.#isTaking(buyer)) buying++;
      if (!this.#isTaking(seller)) selling++;
    }
  }

  #take(order: number): void {
    if (!this.#isTaking(order)) return;
    const { records } = this.#state.orders;
    const flags = records.get(order, ORDER.flags);
    const limit = records.get(order, ORDER.price);
    const isSell = this.#isSell(order);
    if ((flags & ORDER_OPTIONS.fillOrKill) !== 0) {
      const reason = this.#whyNotFilled(order);
      if (reason !== undefined) return this.#drop(order, reason);
    }
    let band = 0;
    while (this.#isTaking(order)) {
      const best = this.#book.best(this.#market, !isSell);
      if (best === 0 || !isWithin(isSell, best, limit)) {
        return (flags & NEVER_RESTS) === 0 ? this.#rest(order) : this.#drop(order, GONE_REASONS.unfilled);
      }
      if (band === 0) band = this.#bandFrom(best, isSell);
      if (!isWithin(isSell, best, band)) return this.#drop(order, GONE_REASONS.band);
      const resting = this.#book.first(this.#market, !isSell, best);
      const reason = this.#whyNoTrade(order, resting);
      if (reason === undefined) {
        if (!this.#useRoom()) return this.#drop(order, GONE_REASONS.room);
        this.#trade({ buyer: isSell ? resting : order, seller: isSell ? order : resting, price: best, taker: isSell ? "sell" : "buy" });
      } else {
        this.#book.remove(resting, records.get(resting, ORDER.size));
        this.#drop(resting, reason);
      }
    }
  }

  /** X14, X26: returns why a fillOrKill order cannot be filled completely, or undefined if it can. */
  #whyNotFilled(order: number): number | undefined {
    const { fillOrKillOrdersMax, fillOrKillOrdersMin } = this.#state.limits;
    const looksMax = this.#vainLooks > 0 ? fillOrKillOrdersMax : fillOrKillOrdersMin;
    const { trades, looks } = this.#tradesToFill(order, looksMax);
    if (trades !== undefined && trades <= Math.min(this.#room, this.#marketRoom)) return undefined;
    this.#vainLooks -= looks;
    const isCutShort = looks === looksMax && looksMax < fillOrKillOrdersMax;
    return trades !== undefined || isCutShort ? GONE_REASONS.room : GONE_REASONS.unfilled;
  }

  /** Returns how many trades would fill the order, and how many resting orders were scanned. `trades` is undefined if the first
   *  `looksMax` orders are not enough. */
  #tradesToFill(order: number, looksMax: number): { readonly trades: number | undefined; readonly looks: number } {
    const { records } = this.#state.orders;
    const isSell = this.#isSell(order);
    const limit = records.get(order, ORDER.price);
    let price = this.#book.best(this.#market, !isSell);
    const band = this.#bandFrom(price, isSell);
    let missing = records.get(order, ORDER.size);
    let looks = 0;
    let trades = 0;
    for (
      ;
      price !== 0 && isWithin(isSell, price, limit) && isWithin(isSell, price, band);
      price = this.#book.worse(this.#market, !isSell, price)
    ) {
      const first = this.#book.first(this.#market, !isSell, price);
      let resting = first;
      do {
        if (looks === looksMax) return { trades: undefined, looks };
        looks++;
        if (this.#whyNoTrade(order, resting) === undefined) {
          missing -= records.get(resting, ORDER.size);
          trades++;
        }
        if (missing <= 0) return { trades, looks };
        resting = this.#book.behind(resting);
      } while (resting !== first);
    }
    return { trades: undefined, looks };
  }

  /** X25: the worst price at which a taker may trade if `first` is the first price that it meets. */
  #bandFrom(first: number, isSell: boolean): number {
    const { bandPpm } = this.#state.parameters;
    return isSell ? mulDivCeil(first, PPM - bandPpm, PPM) : mulDivFloor(first, PPM + bandPpm, PPM);
  }

  /** Why a resting order is cancelled instead of trading with this taker (X18, X23, X26); undefined: they trade. */
  #whyNoTrade(taker: number, resting: number): number | undefined {
    const { orders, subaccounts } = this.#state;
    const tillMs = orders.records.getInteger(resting, ORDER.tillMs);
    if (tillMs !== 0 && tillMs <= this.#timeMs) return GONE_REASONS.time;
    const silentAfter = subaccounts.getInteger(orders.records.get(resting, ORDER.subaccount), SUBACCOUNT.cancelAfter);
    if (silentAfter !== 0 && silentAfter < this.#height) return GONE_REASONS.silence;
    return this.#haveOneOwner(taker, resting) ? GONE_REASONS.sameOwner : undefined;
  }

  #haveOneOwner(left: number, right: number): boolean {
    const { orders, subaccounts } = this.#state;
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

  /** Trades the smaller of the two open sizes. */
  #trade({ buyer, seller, price, taker }: Pick<Fill, "buyer" | "seller" | "price" | "taker">): void {
    const { orders, holdings } = this.#state;
    const { records } = orders;
    const size = Math.min(records.get(buyer, ORDER.size), records.get(seller, ORDER.size));
    const value = price * size * this.#tickValue;
    const buyerQuote = records.get(buyer, ORDER.quote);
    const sellerQuote = records.get(seller, ORDER.quote);
    const buyerFee = this.#feeOf(buyerQuote, value, taker !== "sell");
    const sellerFee = this.#feeOf(sellerQuote, value, taker !== "buy");
    this.#earned += buyerFee + sellerFee;
    const needed = orders.needOf(buyer);
    this.#reduce(buyer, size);
    this.#reduce(seller, size);
    if (taker !== "both") this.#book.reduce(taker === "buy" ? seller : buyer, size);
    const released = needed - orders.needOf(buyer);
    holdings.change(buyerQuote, released - value - buyerFee, -released);
    holdings.change(records.get(buyer, ORDER.base), size * this.#lot, 0);
    holdings.change(records.get(seller, ORDER.base), 0, -size * this.#lot);
    holdings.change(sellerQuote, value - sellerFee, 0);
    holdings.addVolume(buyerQuote, this.#period, value);
    holdings.addVolume(sellerQuote, this.#period, value);
    this.#log.fill({ market: this.#market, price, size, taker, buyer, seller, buyerFee, sellerFee });
    this.#endIfFilled(buyer);
    this.#endIfFilled(seller);
  }

  #feeOf(holding: number, value: number, isTaker: boolean): number {
    const { fees, holdings } = this.#state;
    const level = fees.levelOf(holdings.volumeIn(holding, this.#period), this.#unit);
    return feeOf(value, isTaker ? level.takerPpm : level.makerPpm);
  }

  #reduce(order: number, size: number): void {
    const words = this.#state.orders.records.prepare(order);
    const at = recordOffset(order) + ORDER.size;
    words[at] = (words[at] as number) - size;
  }

  #endIfFilled(order: number): void {
    const { records } = this.#state.orders;
    if (records.get(order, ORDER.size) !== 0) return;
    if (!this.#isTaking(order)) this.#book.remove(order, 0);
    this.#state.orders.end(order, 0);
  }

  /** Ends an order that is not in the book. */
  #drop(order: number, reason: number): void {
    this.#log.gone(order, reason);
    this.#state.orders.end(order, reason);
  }

  /** X26: counts a trade, and returns false if the limit was reached. Cancels do not count, because each order was paid for and is
   *  cancelled only once. */
  #useRoom(): boolean {
    if (this.#room === 0 || this.#marketRoom === 0) return false;
    this.#room--;
    this.#marketRoom--;
    return true;
  }

  /** X27: credits the venue with the taker fees less the maker rebates. */
  #payVenue(quote: number): void {
    if (this.#earned === 0) return;
    assert(this.#earned > 0, "X27: a taker's fee covers what its maker gets");
    const { holdings, venueSubaccount } = this.#state;
    holdings.change(holdings.find(venueSubaccount, quote), this.#earned, 0);
    this.#earned = 0;
  }

  #isSell(order: number): boolean {
    return (this.#state.orders.records.get(order, ORDER.flags) & ORDER_OPTIONS.sell) !== 0;
  }

  #isTaking(order: number): boolean {
    return this.#state.orders.records.get(order, ORDER.status) === STATUS.taking;
  }
}

/** Whether an order with this limit may trade at the price. */
const isWithin = (isSell: boolean, price: number, limit: number): boolean => (isSell ? price >= limit : price <= limit);
