/** Executes place, cancel, cancelAll, cancelAfter and quote (X14 to X20). Each checks everything before it changes anything, in the order
 *  of the codes. They change order records and move funds between free and reserved. They read the book's best prices (X11) and never
 *  change the book. */

import { readInteger } from "../../../ledger/bank/amounts.ts";
import type { UndoLog } from "../../../ledger/tables/undo_log.ts";
import type { TransactionReader } from "../../../ledger/transactions/transaction_reader.ts";
import { MARKET_CODES as CODES } from "../../../types/markets/codes.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { AGENT_RIGHTS, CANCEL_SIDES, ORDER_OPTIONS } from "../../../types/markets/market_operation.ts";
import { ALL_MARKETS, MARKET_STATES, ORDER_ID_MAX, QUOTE_LAYERS, quoteOrderId } from "../../../types/markets/markets.ts";
import { OPERATION_CODES } from "../../../types/transactions/result_codes.ts";
import { GRAINS_MAX, PRICE_MAX } from "../limits.ts";
import { mulDivFloor, PPM } from "./integers.ts";
import type { MarketBlockContext } from "./market_block.ts";
import { FIELD, MARKET, MARKET_ASSET, ORDER, ORDER_FLAG_QUOTE, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import type { MarketParty } from "./party.ts";

const { ok } = OPERATION_CODES;
const MODES: readonly number[] = [0, ORDER_OPTIONS.immediateOrCancel, ORDER_OPTIONS.fillOrKill, ORDER_OPTIONS.postOnly];

/** A market's terms and the slots of the trading subaccount's holdings; a slot is 0 if there is no holding. */
interface Terms {
  market: number;
  subaccount: number;
  state: number;
  lot: number;
  tickValue: number;
  /** The minimum value of a new order, in grains. */
  valueMin: number;
  /** X11: a sell order is valued at no more than this price, the best ask; 0 if there is no ask. The best bid is not used, because a
   *  cheap low bid would then block sellers. */
  sellPriceMax: number;
  base: number;
  quote: number;
}

export class OrderExecutor {
  readonly #state: MarketsState;
  readonly #undo: UndoLog;
  readonly #reader: TransactionReader;
  readonly #words: Uint32Array;
  readonly #party: MarketParty;
  readonly #terms: Terms = { market: 0, subaccount: 0, state: 0, lot: 0, tickValue: 0, valueMin: 0, sellPriceMax: 0, base: 0, quote: 0 };
  readonly #assetKey = new Uint32Array(MARKET_ASSET.keyWords);
  #context: MarketBlockContext = { height: 0, timeMs: 0 };
  /** X11: this block's remaining budget of orders that `cancelAll` may scan where it could be rolled back, and by subaccount, the orders
   *  scanned by a `cancelAll` that leaves some open. */
  #undoableCancels = 0;
  readonly #looks = new Map<number, number>();

  constructor(options: {
    readonly state: MarketsState;
    readonly undo: UndoLog;
    readonly reader: TransactionReader;
    readonly party: MarketParty;
  }) {
    this.#state = options.state;
    this.#undo = options.undo;
    this.#reader = options.reader;
    this.#words = options.reader.words;
    this.#party = options.party;
  }

  /** Call before anything of a block or a dry run is executed. */
  beginBlock(context: MarketBlockContext): void {
    this.#context = context;
    this.#undoableCancels = this.#state.limits.undoableCancelsMax;
    this.#looks.clear();
  }

  /** Call with `MarketParty.forget`. */
  forget(): void {
    this.#terms.market = 0;
  }

  /** X14, X15: places an order. */
  place(at: number): number {
    const words = this.#words;
    const options = words[at + FIELD.options] as number;
    const price = words[at + FIELD.price] as number;
    const size = words[at + FIELD.size] as number;
    const mode = options & ~ORDER_OPTIONS.sell;
    if (!MODES.includes(mode)) return CODES.optionUnknown;
    const id = readInteger(words, at + FIELD.last);
    const tillMs = readInteger(words, at + FIELD.tillMs);
    if (tillMs > Number.MAX_SAFE_INTEGER || id >= ORDER_ID_MAX) return CODES.integerTooLarge;
    if (price === 0 || price >= PRICE_MAX) return CODES.priceOutOfRange;
    if (size === 0) return CODES.sizeZero;
    if (tillMs !== 0 && tillMs <= this.#context.timeMs) return CODES.endPassed;
    const denied = this.#validateMarket(at, AGENT_RIGHTS.trade);
    if (denied !== ok) return denied;
    const terms = this.#terms;
    const isMaker = mode === ORDER_OPTIONS.postOnly;
    if (terms.state === MARKET_STATES.cancelsOnly) return CODES.marketClosed;
    if (terms.state === MARKET_STATES.noTakers && !isMaker) return CODES.takersRefused;
    const { orders, holdings } = this.#state;
    if (orders.find(terms.subaccount, id) !== 0) return CODES.orderExists;
    const unfit = this.#isTooSmall(options, price, size) ? CODES.orderTooSmall : this.#validateSize(options, price, size);
    if (unfit !== ok) return unfit;
    const paying = (options & ORDER_OPTIONS.sell) !== 0 ? terms.base : terms.quote;
    if (paying === 0 || holdings.free(paying) < orders.need(terms.market, options, price, size)) return CODES.freeTooLow;
    const full = this.#validateCapacity(1);
    if (full !== ok) return full;
    const slot = this.#add({ id, flags: options, price, size, tillMs, status: isMaker ? STATUS.entering : STATUS.taking });
    if (!isMaker) this.#state.arrivals.add(slot, this.#reader.isSealed);
    return ok;
  }

  /** X16: cancels an order, optionally only if a given size is still open. */
  cancel(at: number): number {
    const words = this.#words;
    const id = readInteger(words, at + FIELD.last);
    if (id >= ORDER_ID_MAX) return CODES.integerTooLarge;
    const denied = this.#validateMarket(at, AGENT_RIGHTS.cancel);
    if (denied !== ok) return denied;
    const { orders } = this.#state;
    const slot = orders.find(this.#party.subaccount, id);
    if (slot === 0 || orders.records.get(slot, ORDER.market) !== this.#terms.market) return CODES.orderNotFound;
    const openSize = words[at + FIELD.size] as number;
    if (openSize !== 0 && openSize !== orders.records.get(slot, ORDER.size)) return CODES.openSizeDiffers;
    orders.end(slot, GONE_REASONS.cancelled);
    return ok;
  }

  cancelAll(at: number): number {
    const words = this.#words;
    const sides = words[at + FIELD.options] as number;
    const market = words[at + FIELD.subject] as number;
    if (sides === 0 || sides > CANCEL_SIDES.both) return CODES.optionUnknown;
    const denied =
      market === ALL_MARKETS ? this.#validateParty(at, AGENT_RIGHTS.cancel, market) : this.#validateMarket(at, AGENT_RIGHTS.cancel);
    if (denied !== ok) return denied;
    const { orders } = this.#state;
    const { subaccount } = this.#party;
    const isWhole = market === ALL_MARKETS && sides === CANCEL_SIDES.both;
    if (!this.#canLookThrough(subaccount, isWhole)) return CODES.cancelTooCostly;
    for (let slot = orders.lists.firstOf(subaccount), next = 0; slot !== 0; slot = next) {
      next = orders.lists.next(slot);
      const side = (orders.records.get(slot, ORDER.flags) & ORDER_OPTIONS.sell) !== 0 ? CANCEL_SIDES.sell : CANCEL_SIDES.buy;
      const isMeant = market === ALL_MARKETS || orders.records.get(slot, ORDER.market) === market;
      if (isMeant && (sides & side) !== 0) orders.end(slot, GONE_REASONS.cancelled);
    }
    return ok;
  }

  /** X11: a permanent cancel is paid for by the fee of placing the order. A scan that is rolled back or cancels nothing could be repeated
   *  without limit, so it has a budget. */
  #canLookThrough(subaccount: number, isWhole: boolean): boolean {
    const { orders, limits } = this.#state;
    const count = orders.lists.countOf(subaccount);
    if (this.#undo.isOpen) {
      if (count > this.#undoableCancels) return false;
      this.#undoableCancels -= count;
    }
    if (isWhole) return true;
    const looks = (this.#looks.get(subaccount) ?? 0) + count;
    if (looks > limits.looksMax) return false;
    this.#looks.set(subaccount, looks);
    return true;
  }

  /** X18: sets or clears the subaccount's dead man's switch. */
  cancelAfter(at: number): number {
    const height = readInteger(this.#words, at + FIELD.last);
    if (height !== 0 && height < this.#context.height) return CODES.endPassed;
    const denied = this.#validateParty(at, AGENT_RIGHTS.trade, ALL_MARKETS);
    if (denied !== ok) return denied;
    this.#state.subaccounts.setInteger(this.#party.subaccount, SUBACCOUNT.cancelAfter, height);
    return ok;
  }

  /** X17: replaces both orders of a quote layer. */
  quote(at: number): number {
    const words = this.#words;
    const layer = words[at + FIELD.options] as number;
    const bid = words[at + FIELD.price] as number;
    const bidSize = words[at + FIELD.size] as number;
    const ask = words[at + FIELD.ask] as number;
    const askSize = words[at + FIELD.askSize] as number;
    const tillMs = readInteger(words, at + FIELD.tillMs);
    if (layer >= QUOTE_LAYERS) return CODES.optionUnknown;
    if (tillMs > Number.MAX_SAFE_INTEGER) return CODES.integerTooLarge;
    if (bidSize !== 0 && (bid === 0 || bid >= PRICE_MAX)) return CODES.priceOutOfRange;
    if (askSize !== 0 && (ask === 0 || ask >= PRICE_MAX)) return CODES.priceOutOfRange;
    if (bidSize !== 0 && askSize !== 0 && bid >= ask) return CODES.quoteCrossed;
    if (tillMs !== 0 && tillMs <= this.#context.timeMs) return CODES.endPassed;
    const denied = this.#validateMarket(at, AGENT_RIGHTS.trade);
    if (denied !== ok) return denied;
    const { orders, subaccounts } = this.#state;
    const { market, subaccount, state } = this.#terms;
    if (state === MARKET_STATES.cancelsOnly && bidSize + askSize !== 0) return CODES.marketClosed;
    const number = readInteger(words, at + FIELD.last);
    if (number < subaccounts.getInteger(subaccount, SUBACCOUNT.quoteNumber)) return CODES.quoteTooOld;
    const unfit = this.#validateSizes({ bid, bidSize, ask, askSize });
    if (unfit !== ok) return unfit;
    const bidId = quoteOrderId({ market, layer, side: "buy" });
    const bidSlot = orders.find(subaccount, bidId);
    const askSlot = orders.find(subaccount, bidId + 1);
    const full = this.#validateCapacity((bidSlot === 0 && bidSize !== 0 ? 1 : 0) + (askSlot === 0 && askSize !== 0 ? 1 : 0));
    if (full !== ok) return full;
    subaccounts.setInteger(subaccount, SUBACCOUNT.quoteNumber, number);
    this.#setSide(bidSlot, { id: bidId, flags: ORDER_FLAG_QUOTE, price: bid, size: bidSize, tillMs });
    this.#setSide(askSlot, { id: bidId + 1, flags: ORDER_FLAG_QUOTE | ORDER_OPTIONS.sell, price: ask, size: askSize, tillMs });
    return ok;
  }

  /** Sets one side of a quote layer. `slot` is its open order; 0 if there is none. */
  #setSide(
    slot: number,
    side: { readonly id: number; readonly flags: number; readonly price: number; readonly size: number; readonly tillMs: number },
  ): void {
    const { orders, holdings } = this.#state;
    const { flags, price, tillMs } = side;
    if (side.size === 0) {
      if (slot !== 0) orders.end(slot, GONE_REASONS.cancelled);
      return;
    }
    const { market, base, quote } = this.#terms;
    const paying = (flags & ORDER_OPTIONS.sell) !== 0 ? base : quote;
    const reserved = slot === 0 ? 0 : orders.needOf(slot);
    const grains = (paying === 0 ? 0 : holdings.free(paying)) + reserved;
    const wanted = orders.need(market, flags, price, side.size);
    const size = wanted <= grains ? side.size : this.#sizeFor(grains, flags, price);
    const isTooSmall = this.#isTooSmall(flags, price, size);
    if (slot === 0) {
      const added = this.#add({ id: side.id, flags, price, size: isTooSmall ? 0 : size, tillMs, status: STATUS.entering });
      if (isTooSmall) orders.end(added, GONE_REASONS.money);
      return;
    }
    if (isTooSmall) return orders.end(slot, GONE_REASONS.money);
    if (orders.records.getInteger(slot, ORDER.tillMs) !== tillMs) orders.records.setInteger(slot, ORDER.tillMs, tillMs);
    if (orders.records.get(slot, ORDER.price) === price && orders.records.get(slot, ORDER.size) === size) return;
    const needed = size === side.size ? wanted : orders.need(market, flags, price, size);
    orders.replace(slot, { price, size, more: needed - reserved });
    orders.records.set(slot, ORDER.status, STATUS.entering);
  }

  /** The number of lots that these funds cover. */
  #sizeFor(grains: number, flags: number, price: number): number {
    const { lot, tickValue } = this.#terms;
    if ((flags & ORDER_OPTIONS.sell) !== 0) return Math.floor(grains / lot);
    return Math.floor(mulDivFloor(grains, PPM, PPM + this.#state.fees.ppmMax) / (price * tickValue));
  }

  #add(order: {
    readonly id: number;
    readonly flags: number;
    readonly price: number;
    readonly size: number;
    readonly tillMs: number;
    readonly status: number;
  }): number {
    const terms = this.#terms;
    const { holdings, orders, markets } = this.#state;
    if (terms.base === 0) terms.base = holdings.open(terms.subaccount, markets.get(terms.market, MARKET.base));
    if (terms.quote === 0) terms.quote = holdings.open(terms.subaccount, markets.get(terms.market, MARKET.quote));
    const { subaccount, market, base, quote } = terms;
    const { id, flags, price, size, tillMs, status } = order;
    return orders.add({ subaccount, market, base, quote, id, flags, price, size, tillMs, status });
  }

  #validateParty(at: number, right: number, market: number): number {
    return this.#party.authorize((this.#words[at] as number) >>> 16, { right, market, nowMs: this.#context.timeMs });
  }

  /** Validates market, subaccount and rights, and loads the market's terms. */
  #validateMarket(at: number, right: number): number {
    const { markets, assets, holdings, parameters, book } = this.#state;
    const market = this.#words[at + FIELD.subject] as number;
    if (market === 0 || market > markets.count) return CODES.marketNotFound;
    const denied = this.#validateParty(at, right, market);
    if (denied !== ok) return denied;
    const terms = this.#terms;
    const { subaccount } = this.#party;
    if (terms.market === market && terms.subaccount === subaccount) return ok;
    const base = markets.get(market, MARKET.base);
    const quote = markets.get(market, MARKET.quote);
    this.#assetKey[MARKET_ASSET.asset] = quote;
    terms.market = market;
    terms.subaccount = subaccount;
    terms.state = markets.get(market, MARKET.state);
    terms.lot = markets.getInteger(market, MARKET.lot);
    terms.tickValue = markets.getInteger(market, MARKET.tickValue);
    terms.valueMin = parameters.orderUnitsMin * assets.getInteger(assets.find(this.#assetKey), MARKET_ASSET.unit);
    terms.sellPriceMax = book.best(market, true);
    terms.base = holdings.find(subaccount, base);
    terms.quote = holdings.find(subaccount, quote);
    return ok;
  }

  #validateSizes(quote: { readonly bid: number; readonly bidSize: number; readonly ask: number; readonly askSize: number }): number {
    const bid = quote.bidSize === 0 ? ok : this.#validateSize(0, quote.bid, quote.bidSize);
    const ask = quote.askSize === 0 ? ok : this.#validateSize(ORDER_OPTIONS.sell, quote.ask, quote.askSize);
    return bid === ok || ask === ok ? bid + ask : Math.min(bid, ask);
  }

  /** X11: a sell order far above the market reserves almost nothing, so it is not valued at its own price. */
  #isTooSmall(flags: number, price: number, size: number): boolean {
    const { tickValue, valueMin, sellPriceMax } = this.#terms;
    const isCapped = (flags & ORDER_OPTIONS.sell) !== 0 && sellPriceMax !== 0;
    return (isCapped ? Math.min(price, sellPriceMax) : price) * size * tickValue < valueMin;
  }

  /** X2, X11: validates the size at the order's own price. A product that is inexact in a double is far beyond both bounds. */
  #validateSize(flags: number, price: number, size: number): number {
    const { market, tickValue, valueMin } = this.#terms;
    if (price * size * tickValue < valueMin) return CODES.orderTooSmall;
    return this.#state.orders.need(market, flags, price, size) >= GRAINS_MAX ? CODES.orderTooLarge : ok;
  }

  /** X11: checks that there is capacity for `more` orders and the holdings that they may need. */
  #validateCapacity(more: number): number {
    const { orders, holdings, limits } = this.#state;
    if (more === 0) return ok;
    if (orders.lists.countOf(this.#party.subaccount) + more > limits.subaccountOrdersMax) return CODES.tooManyOrders;
    const hasRoom = orders.records.count + more <= limits.ordersMax && holdings.records.count + 2 <= limits.holdingsMax;
    return hasRoom ? ok : CODES.noRoom;
  }
}
