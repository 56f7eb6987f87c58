/** What an order is checked against: the terms of its market, the best prices and the band from before the block, and the holdings of its
 *  subaccount. They are loaded once for the operations of a transaction that share a market and a subaccount. */

import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { hasPriceBands, valuesOrdersByBook } from "../../../../types/markets/versions.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { GRAINS_MAX, WAITING_ORDERS_MAX } from "../limits.ts";
import { deadlineTimeAt } from "./grace.ts";
import { MARKET, MARKET_ASSET, ORDER, ORDER_FLAG_QUOTE, SUBACCOUNT } from "./market_layout.ts";
import { isInAuction } from "./market_mode.ts";
import type { MarketsState } from "./markets_state.ts";
import type { NewOrder } from "./order_store.ts";
import { Band } from "./reference.ts";
import { type Clearing, ORDER_FLAGS } from "./service.ts";

const { ok } = OPERATION_CODES;
const MAKES = ORDER_OPTIONS.postOnly | ORDER_FLAG_QUOTE;

export class OrderTerms {
  /** 0: nothing is loaded. */
  market = 0;
  subaccount = 0;
  state = 0;
  lot = 0;
  tickValue = 0;
  /** The slots of the holdings; 0 if there is none, and always in a contract market. */
  base = 0;
  quote = 0;
  clearing: Clearing | undefined;
  isInAuction = false;
  /** Whether the fill listener has paused the subaccount, and whether it demands sealed takers (X120). */
  isPaused = false;
  isSealedOnly = false;
  readonly #state: MarketsState;
  readonly #band = new Band();
  readonly #assetKey = new Uint32Array(MARKET_ASSET.keyWords);
  /** The minimum and the maximum notional of a new order, in scaled base units. */
  #notionalMin = 0;
  #notionalMax = Number.POSITIVE_INFINITY;
  #previousBid = 0;
  #previousAsk = 0;

  constructor(state: MarketsState) {
    this.#state = state;
  }

  load(market: number, subaccount: number, timeMs: number): void {
    if (this.market === market && this.subaccount === subaccount) return;
    const { markets, assets, subaccounts, holdings, parameters, book, version } = this.#state;
    const quote = markets.get(market, MARKET.quote);
    this.#assetKey[MARKET_ASSET.asset] = quote;
    const unit = assets.getInteger(assets.find(this.#assetKey), MARKET_ASSET.unit);
    this.market = market;
    this.subaccount = subaccount;
    this.state = markets.get(market, MARKET.state);
    this.lot = markets.getInteger(market, MARKET.lot);
    this.tickValue = markets.getInteger(market, MARKET.tickValue);
    this.clearing = this.#state.clearingOf(market);
    this.base = this.clearing === undefined ? holdings.find(subaccount, markets.get(market, MARKET.base)) : 0;
    this.quote = this.clearing === undefined ? holdings.find(subaccount, quote) : 0;
    this.#notionalMin = parameters.orderUnitsMin * unit;
    this.#previousAsk = book.best(market, true);
    if (!hasPriceBands(version)) return;
    this.#previousBid = book.best(market, false);
    this.#notionalMax = subaccounts.getInteger(subaccount, SUBACCOUNT.orderUnitsMax) * unit || Number.POSITIVE_INFINITY;
    this.isInAuction = isInAuction(this.#state, market);
    this.#band.load(this.#state, market, timeMs);
    if (this.#state.listener === undefined) return;
    this.isPaused = subaccounts.getInteger(subaccount, SUBACCOUNT.pausedTillMs) > deadlineTimeAt(this.#state, timeMs);
    this.isSealedOnly = 1_000 * subaccounts.get(subaccount, SUBACCOUNT.sealedTillSecond) > timeMs;
  }

  /** X11, X73: checks that there is capacity for `more` orders and the holdings that they may need. */
  validateCapacity(more: number, needsCapacity: boolean): number {
    const { orders, holdings, limits } = this.#state;
    if (more === 0) return ok;
    if (orders.lists.countOf(this.subaccount) + more > limits.subaccountOrdersMax) return CODES.tooManyOrders;
    const hasCapacity =
      (!needsCapacity || orders.records.count + more <= limits.ordersMax) && holdings.records.count + 2 <= limits.holdingsMax;
    return hasCapacity ? ok : CODES.noRoom;
  }

  /** X261: whether a position has only one place for a closing order. */
  get isFullForCloses(): boolean {
    return this.isInAuction && this.#state.orders.records.count >= this.#state.limits.ordersMax;
  }

  /** X261: a full table and a closing order for every position stay below this bound. */
  validateClosingCapacity(): number {
    return this.isInAuction && this.#state.orders.records.count >= WAITING_ORDERS_MAX ? CODES.noRoom : ok;
  }

  /** Stores an accepted order, opens the holdings that it needs, and returns its slot. */
  addOrder(order: Omit<NewOrder, "subaccount" | "market" | "base" | "quote">): number {
    const { holdings, orders, markets } = this.#state;
    const isSpot = this.clearing === undefined;
    if (isSpot && this.base === 0) this.base = holdings.open(this.subaccount, markets.get(this.market, MARKET.base));
    if (isSpot && this.quote === 0) this.quote = holdings.open(this.subaccount, markets.get(this.market, MARKET.quote));
    const { subaccount, market, base, quote } = this;
    const { id, flags, price, size, tillMs, status } = order;
    const slot = orders.add({ subaccount, market, base, quote, id, flags, price, size, tillMs, status });
    this.noteReferences(slot, flags);
    return slot;
  }

  /** X120: writes the references into the record of an order that is being accepted. */
  noteReferences(order: number, flags: number): void {
    if (this.#state.listener === undefined) return;
    const { reference } = this.#band;
    const words = this.#state.orders.records.prepare(order);
    const at = recordOffset(order);
    const nearer =
      (flags & ORDER_OPTIONS.sell) !== 0 ? Math.min(reference, this.#previousAsk || reference) : Math.max(reference, this.#previousBid);
    words[at + ORDER.reference] = reference;
    words[at + ORDER.bookReference] = reference === 0 || this.clearing !== undefined || this.isInAuction ? reference : nearer;
  }

  /** X77: the limit with which an order is accepted. */
  clamp(flags: number, price: number): number {
    return hasPriceBands(this.#state.version) ? this.#band.clamp((flags & ORDER_OPTIONS.sell) !== 0, price) : price;
  }

  /** X11, X73: an order far above the market is not valued at its own price, at which it would not trade. */
  isTooSmall(flags: number, price: number, size: number): boolean {
    return (flags & ORDER_FLAGS.reduceOnly) === 0 && this.isBelowMinimumNotional(this.#valuationPrice(flags, price), size);
  }

  isBelowMinimumNotional(price: number, size: number): boolean {
    return price * size * this.tickValue < this.#notionalMin;
  }

  /** X2, X54: checks the upper bounds. A product that is inexact in a double is far beyond them. */
  validateBounds(flags: number, price: number, size: number): number {
    const grains =
      this.clearing === undefined ? this.#state.orders.reserveFor(this.market, flags, price, size) : price * size * this.tickValue;
    if (grains >= GRAINS_MAX) return CODES.orderTooLarge;
    const likely = (flags & ORDER_OPTIONS.sell) !== 0 ? Math.max(price, this.#previousBid) : price;
    return likely * size * this.tickValue > this.#notionalMax ? CODES.orderAboveLimit : ok;
  }

  /** X73: the price at which an order is valued against the minimum notional. The best bid never lowers it, because a cheap low bid
   *  would then block sellers. Nor does the ask of an auction, which may lie far below every bid. */
  #valuationPrice(flags: number, price: number): number {
    const isSell = (flags & ORDER_OPTIONS.sell) !== 0;
    const ask = this.#previousAsk;
    if (!valuesOrdersByBook(this.#state.version)) return isSell && ask !== 0 ? Math.min(price, ask) : price;
    let valued = price;
    if (!this.isInAuction && isSell && (flags & MAKES) === 0) valued = Math.max(valued, this.#previousBid);
    if (!this.isInAuction && ask !== 0) valued = Math.min(valued, ask);
    return this.#band.reference === 0 ? valued : Math.min(valued, this.#band.high);
  }
}
