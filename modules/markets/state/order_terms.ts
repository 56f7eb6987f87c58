/** What an order is checked against: the terms of its market, the best prices and the band from before the block, and the holdings of its
 *  subaccount. They are loaded once for the operations of a transaction that share a market and a subaccount. */

import { recordOffset } from "../../../ledger/tables/record_table.ts";
import { MARKET_CODES as CODES } from "../../../types/markets/codes.ts";
import { ORDER_OPTIONS } from "../../../types/markets/market_operation.ts";
import { OPERATION_CODES } from "../../../types/transactions/result_codes.ts";
import { GRAINS_MAX } from "../limits.ts";
import { MARKET, MARKET_ASSET, ORDER, ORDER_FLAG_QUOTE, SUBACCOUNT } from "./market_layout.ts";
import { isInAuction } from "./market_mode.ts";
import type { MarketsState } from "./markets_state.ts";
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
  /** X120 */
  isPaused = false;
  isSealedOnly = false;
  readonly #state: MarketsState;
  readonly #band = new Band();
  readonly #assetKey = new Uint32Array(MARKET_ASSET.keyWords);
  /** The least and the greatest value of a new order, in scaled base units. */
  #valueMin = 0;
  #valueMax = Number.POSITIVE_INFINITY;
  #bid = 0;
  #ask = 0;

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
    this.#valueMin = parameters.orderUnitsMin * unit;
    this.#ask = book.best(market, true);
    if (version === 1) return;
    this.#bid = book.best(market, false);
    this.#valueMax = subaccounts.getInteger(subaccount, SUBACCOUNT.orderUnitsMax) * unit || Number.POSITIVE_INFINITY;
    this.isInAuction = isInAuction(this.#state, market);
    this.#band.load(this.#state, market, timeMs);
    if (this.#state.listener === undefined) return;
    this.isPaused = subaccounts.getInteger(subaccount, SUBACCOUNT.pausedTillMs) > timeMs;
    this.isSealedOnly = 1_000 * subaccounts.get(subaccount, SUBACCOUNT.sealedTillSecond) > timeMs;
  }

  /** X120: writes the references into the record of an order that is being accepted. */
  noteReferences(order: number, flags: number): void {
    if (this.#state.listener === undefined) return;
    const { reference } = this.#band;
    const words = this.#state.orders.records.prepare(order);
    const at = recordOffset(order);
    const nearer = (flags & ORDER_OPTIONS.sell) !== 0 ? Math.min(reference, this.#ask || reference) : Math.max(reference, this.#bid);
    words[at + ORDER.reference] = reference;
    words[at + ORDER.bookReference] = reference === 0 || this.clearing !== undefined || this.isInAuction ? reference : nearer;
  }

  /** X77: the limit with which an order is accepted. */
  cut(flags: number, price: number): number {
    return this.#state.version === 1 ? price : this.#band.cut((flags & ORDER_OPTIONS.sell) !== 0, price);
  }

  /** X11, X73: an order far above the market is not valued at its own price, at which it would not trade. */
  isTooSmall(flags: number, price: number, size: number): boolean {
    return (flags & ORDER_FLAGS.reduceOnly) === 0 && this.isBelowLeast(this.#counted(flags, price), size);
  }

  isBelowLeast(price: number, size: number): boolean {
    return price * size * this.tickValue < this.#valueMin;
  }

  /** X2, X54: checks the upper bounds. A product that is inexact in a double is far beyond them. */
  validateBounds(flags: number, price: number, size: number): number {
    const grains = this.clearing === undefined ? this.#state.orders.need(this.market, flags, price, size) : price * size * this.tickValue;
    if (grains >= GRAINS_MAX) return CODES.orderTooLarge;
    const likely = (flags & ORDER_OPTIONS.sell) !== 0 ? Math.max(price, this.#bid) : price;
    return likely * size * this.tickValue > this.#valueMax ? CODES.orderAboveLimit : ok;
  }

  /** The best bid never lowers the price, because a cheap low bid would then block sellers. Nor does the ask of an auction, which may
   *  lie far below every bid. */
  #counted(flags: number, price: number): number {
    const isSell = (flags & ORDER_OPTIONS.sell) !== 0;
    const ask = this.#ask;
    if (this.#state.version === 1) return isSell && ask !== 0 ? Math.min(price, ask) : price;
    let counted = price;
    if (!this.isInAuction && isSell && (flags & MAKES) === 0) counted = Math.max(counted, this.#bid);
    if (!this.isInAuction && ask !== 0) counted = Math.min(counted, ask);
    return this.#band.reference === 0 ? counted : Math.min(counted, this.#band.high);
  }
}
