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
import { PRICE_MAX } from "../limits.ts";
import { isWhole, WHOLE } from "./cancel_marks.ts";
import { CANCEL_TIME_END, deadlineAt, deadlineOf, isSwitchDue } from "./dead_mans_switch.ts";
import { mulDivFloor, PPM } from "./integers.ts";
import type { MarketBlockContext } from "./market_block.ts";
import { FIELD, MARKET, ORDER, ORDER_FLAG_CUT, ORDER_FLAG_QUOTE, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { OrderTerms } from "./order_terms.ts";
import type { MarketParty } from "./party.ts";
import { quoteNumberMax } from "./quote_numbers.ts";
import { ORDER_FLAGS } from "./service.ts";
import { NEVER_RESTS } from "./trading.ts";

const { ok } = OPERATION_CODES;
const MODES: readonly number[] = [0, ORDER_OPTIONS.immediateOrCancel, ORDER_OPTIONS.fillOrKill, ORDER_OPTIONS.postOnly];

interface QuoteSide {
  readonly flags: number;
  readonly price: number;
  readonly size: number;
  readonly tillMs: number;
}

interface Layer {
  readonly layer: number;
  readonly number: number;
  readonly buy: QuoteSide;
  readonly sell: QuoteSide;
}

/** A shard has no transactions and no agents, and provides only these. */
type Reader = Pick<TransactionReader, "words" | "isSealed">;
type Party = Pick<MarketParty, "subaccount" | "authorize">;

export class OrderExecutor {
  readonly #state: MarketsState;
  readonly #undo: UndoLog;
  readonly #reader: Reader;
  readonly #words: Uint32Array;
  readonly #party: Party;
  readonly #terms: OrderTerms;
  #context: MarketBlockContext = { height: 0, timeMs: 0 };
  /** X11, in version 1: this block's remaining budget of orders that `cancelAll` may scan where it could be rolled back, and by subaccount, the orders
   *  scanned by a `cancelAll` that leaves some open. */
  #undoableCancels = 0;
  readonly #looks = new Map<number, number>();

  constructor(options: {
    readonly state: MarketsState;
    readonly undo: UndoLog;
    readonly reader: Reader;
    readonly party: Party;
  }) {
    this.#state = options.state;
    this.#undo = options.undo;
    this.#reader = options.reader;
    this.#words = options.reader.words;
    this.#party = options.party;
    this.#terms = new OrderTerms(options.state);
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
    const limit = words[at + FIELD.price] as number;
    const size = words[at + FIELD.size] as number;
    const mode = options & ~(ORDER_OPTIONS.sell | (this.#isContract(at) ? ORDER_FLAGS.reduceOnly : 0));
    if (!MODES.includes(mode)) return CODES.optionUnknown;
    const id = readInteger(words, at + FIELD.last);
    const tillMs = readInteger(words, at + FIELD.tillMs);
    if (tillMs > Number.MAX_SAFE_INTEGER || id >= ORDER_ID_MAX) return CODES.integerTooLarge;
    if (limit === 0 || limit >= PRICE_MAX) return CODES.priceOutOfRange;
    if (size === 0) return CODES.sizeZero;
    if (tillMs !== 0 && tillMs <= this.#context.timeMs) return CODES.endPassed;
    const denied = this.#validateMarket(at, AGENT_RIGHTS.trade);
    if (denied !== ok) return denied;
    const terms = this.#terms;
    const isMaker = mode === ORDER_OPTIONS.postOnly;
    if (terms.state === MARKET_STATES.cancelsOnly) return CODES.marketClosed;
    if (terms.state === MARKET_STATES.noTakers && !isMaker) return CODES.takersRefused;
    if (mode === ORDER_OPTIONS.fillOrKill && terms.isInAuction) return CODES.takersRefused;
    if (mode === ORDER_OPTIONS.fillOrKill && terms.clearing !== undefined) return CODES.optionUnknown;
    const mayOpen = (options & ORDER_FLAGS.reduceOnly) === 0;
    if (terms.isPaused && mayOpen) return CODES.subaccountPaused;
    if (terms.isSealedOnly && mayOpen && !isMaker && !this.#reader.isSealed) return CODES.sealedOnly;
    const { orders, marks, version } = this.#state;
    if (!marks.settle(terms.subaccount)) return CODES.cancelTooCostly;
    if (orders.find(terms.subaccount, id) !== 0) return CODES.orderExists;
    const price = terms.cut(options, limit);
    const unfit = terms.isTooSmall(options, price, size) ? CODES.orderTooSmall : terms.validateBounds(options, price, size);
    if (unfit !== ok) return unfit;
    const covered = this.#covered(options, price, size);
    if (covered <= 0) return covered === 0 ? CODES.freeTooLow : -covered;
    const neverRests = (mode & NEVER_RESTS) !== 0;
    const full = this.#validateCapacity(1, version === 1 || !neverRests || terms.isInAuction);
    if (full !== ok) return full;
    const flags = neverRests && price !== limit ? options | ORDER_FLAG_CUT : options;
    const slot = this.#add({ id, flags, price, size: covered, tillMs, status: isMaker ? STATUS.entering : STATUS.taking });
    if (!isMaker) this.#state.arrivals.add(slot, this.#reader.isSealed);
    return ok;
  }

  /** The lots with which a new order is accepted: all, fewer if it is reduce-only, or 0. Below 0 it is minus the clearing's code. */
  #covered(flags: number, price: number, size: number): number {
    const { orders, holdings } = this.#state;
    const { clearing, subaccount, market, base, quote } = this.#terms;
    if (clearing !== undefined) {
      const lots = Math.min(size, clearing.accept(subaccount, market, flags, price, size, 0));
      return lots > 0 && lots < size && (flags & ORDER_FLAGS.reduceOnly) === 0 ? 0 : lots;
    }
    const paying = (flags & ORDER_OPTIONS.sell) !== 0 ? base : quote;
    return paying === 0 || holdings.free(paying) < orders.need(market, flags, price, size) ? 0 : size;
  }

  #isContract(at: number): boolean {
    const market = this.#words[at + FIELD.subject] as number;
    return market !== 0 && market <= this.#state.markets.count && this.#state.isContract(market);
  }

  /** X16: cancels an order, optionally only if a given size is still open. */
  cancel(at: number): number {
    const words = this.#words;
    const id = readInteger(words, at + FIELD.last);
    if (!this.#state.mayCancelId(id)) return CODES.integerTooLarge;
    const denied = this.#validateMarket(at, AGENT_RIGHTS.cancel);
    if (denied !== ok) return denied;
    const { orders } = this.#state;
    const slot = orders.find(this.#party.subaccount, id);
    if (slot === 0 || orders.records.get(slot, ORDER.market) !== words[at + FIELD.subject]) return CODES.orderNotFound;
    const openSize = words[at + FIELD.size] as number;
    if (openSize !== 0 && openSize !== orders.records.get(slot, ORDER.size)) return CODES.openSizeDiffers;
    const keptSize = words[at + FIELD.keptSize] as number;
    if (keptSize !== 0) return this.#reduce(slot, keptSize);
    orders.end(slot, GONE_REASONS.cancelled);
    return ok;
  }

  /** X238: like a changed quote, a resting order is `entering` until matching decides about its place. */
  #reduce(slot: number, size: number): number {
    const { orders } = this.#state;
    const { records } = orders;
    if (size >= records.get(slot, ORDER.size)) return CODES.openSizeDiffers;
    const market = records.get(slot, ORDER.market);
    const flags = records.get(slot, ORDER.flags);
    const price = records.get(slot, ORDER.price);
    this.#terms.load(market, this.#party.subaccount, this.#context.timeMs);
    if (this.#terms.isTooSmall(flags | ORDER_OPTIONS.postOnly, price, size)) return CODES.orderTooSmall;
    orders.replace(slot, { price, size, more: orders.need(market, flags, price, size) - orders.needOf(slot) });
    if (records.get(slot, ORDER.status) === STATUS.open) records.set(slot, ORDER.status, STATUS.entering);
    return ok;
  }

  cancelAll(at: number): number {
    const words = this.#words;
    const sides = words[at + FIELD.options] as number;
    const market = words[at + FIELD.subject] as number;
    if (sides === 0 || sides > CANCEL_SIDES.both) return CODES.optionUnknown;
    const number = readInteger(words, at + FIELD.last);
    const denied =
      market === ALL_MARKETS ? this.#validateParty(at, AGENT_RIGHTS.cancel, market) : this.#validateMarket(at, AGENT_RIGHTS.cancel);
    if (denied !== ok) return denied;
    const { marks, hasMarks } = this.#state;
    const { subaccount } = this.#party;
    if (hasMarks) {
      this.refuseQuotesBelow(Math.min(number, quoteNumberMax(this.#context.timeMs)), market);
      marks.cancelAll(subaccount, { market, sides });
    } else if (this.#canLookThrough(subaccount, isWhole({ market, sides }))) marks.endOrders(subaccount, { market, sides });
    else return CODES.cancelTooCostly;
    return ok;
  }

  /** X75. Without room for a record, or where one has a fee (X134), the number counts for all markets. */
  refuseQuotesBelow(number: number, market: number): void {
    const { quoteNumbers, subaccounts, holdings, limits, hasHoldingFees } = this.#state;
    const { subaccount } = this.#party;
    const slot = market === ALL_MARKETS ? 0 : quoteNumbers.find(subaccount, market);
    if (number <= quoteNumbers.least(subaccount, slot)) return;
    if (slot !== 0) quoteNumbers.set(slot, number);
    else if (market !== ALL_MARKETS && holdings.records.count < limits.holdingsMax && !hasHoldingFees)
      quoteNumbers.set(quoteNumbers.add(subaccount), number);
    else subaccounts.setInteger(subaccount, SUBACCOUNT.quoteNumber, number);
  }

  /** X11: a permanent cancel is paid for by the fee of placing the order. A scan that is rolled back or cancels nothing could be repeated
   *  without limit, so it has a budget. */
  #canLookThrough(subaccount: number, endsAll: boolean): boolean {
    const { orders, limits } = this.#state;
    const count = orders.lists.countOf(subaccount);
    if (this.#undo.isOpen) {
      if (count > this.#undoableCancels) return false;
      this.#undoableCancels -= count;
    }
    if (endsAll) return true;
    const looks = (this.#looks.get(subaccount) ?? 0) + count;
    if (looks > limits.looksMax) return false;
    this.#looks.set(subaccount, looks);
    return true;
  }

  /** X18: sets or clears the subaccount's dead man's switch. */
  cancelAfter(at: number): number {
    const height = readInteger(this.#words, at + FIELD.last);
    if (height !== 0 && height < this.#context.height) return CODES.endPassed;
    return this.#setSwitch(at, height);
  }

  /** X237: the same by block time. */
  cancelAfterTime(at: number): number {
    const timeMs = readInteger(this.#words, at + FIELD.last);
    if (timeMs >= CANCEL_TIME_END) return CODES.integerTooLarge;
    return isSwitchDue(deadlineAt(timeMs), this.#context) ? CODES.endPassed : this.#setSwitch(at, deadlineAt(timeMs));
  }

  #setSwitch(at: number, deadline: number): number {
    const denied = this.#validateParty(at, AGENT_RIGHTS.trade, ALL_MARKETS);
    if (denied !== ok) return denied;
    const { subaccounts, marks, changes } = this.#state;
    const { subaccount } = this.#party;
    // X132: orders that wait for their turn to end must not trade again.
    if (isSwitchDue(deadlineOf(subaccounts, subaccount), this.#context) && changes.boundedTrading) marks.cancelAll(subaccount, WHOLE);
    subaccounts.setInteger(subaccount, SUBACCOUNT.cancelAfter, deadline);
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
    if (this.#terms.state === MARKET_STATES.cancelsOnly && bidSize + askSize !== 0) return CODES.marketClosed;
    if (this.#terms.isPaused && bidSize + askSize !== 0) return CODES.subaccountPaused;
    if (!this.#state.marks.settle(this.#terms.subaccount)) return CODES.cancelTooCostly;
    const buy = { flags: ORDER_FLAG_QUOTE, price: this.#terms.cut(0, bid), size: bidSize, tillMs };
    const sell = { flags: ORDER_FLAG_QUOTE | ORDER_OPTIONS.sell, price: this.#terms.cut(ORDER_OPTIONS.sell, ask), size: askSize, tillMs };
    return this.#replaceLayer({ layer, number: readInteger(words, at + FIELD.last), buy, sell });
  }

  #replaceLayer({ layer, number, buy, sell }: Layer): number {
    const { orders, subaccounts, holdings, quoteNumbers, limits, version } = this.#state;
    const { market, subaccount } = this.#terms;
    if (version > 1 && number > quoteNumberMax(this.#context.timeMs)) return CODES.quoteNumberAhead;
    const record = version === 1 ? 0 : quoteNumbers.find(subaccount, market);
    const least = quoteNumbers.least(subaccount, record);
    if (number < least) return CODES.quoteTooOld;
    const bid = this.#validateSide(buy);
    const ask = this.#validateSide(sell);
    if (bid !== ok || ask !== ok) return bid === ok || ask === ok ? bid + ask : Math.min(bid, ask);
    const bidId = quoteOrderId({ market, layer, side: "buy" });
    const bidSlot = orders.find(subaccount, bidId);
    const askSlot = orders.find(subaccount, bidId + 1);
    const full = this.#validateCapacity((bidSlot === 0 && buy.size !== 0 ? 1 : 0) + (askSlot === 0 && sell.size !== 0 ? 1 : 0), true);
    if (full !== ok) return full;
    if (version === 1) subaccounts.setInteger(subaccount, SUBACCOUNT.quoteNumber, number);
    else if (number > least) {
      if (record === 0 && holdings.records.count + 3 > limits.holdingsMax) return CODES.noRoom;
      quoteNumbers.set(record === 0 ? quoteNumbers.add(subaccount) : record, number);
    }
    this.#setSide(bidSlot, bidId, buy);
    this.#setSide(askSlot, bidId + 1, sell);
    return ok;
  }

  #validateSide({ flags, price, size }: QuoteSide): number {
    if (size === 0) return ok;
    return this.#terms.isBelowLeast(price, size) ? CODES.orderTooSmall : this.#terms.validateBounds(flags, price, size);
  }

  /** Sets one side of a quote layer. `slot` is its open order; 0 if there is none. */
  #setSide(slot: number, id: number, side: QuoteSide): void {
    const { orders } = this.#state;
    const { flags, price, tillMs } = side;
    if (side.size === 0) {
      if (slot !== 0) orders.end(slot, GONE_REASONS.cancelled);
      return;
    }
    const reserved = slot === 0 ? 0 : orders.needOf(slot);
    const size = this.#coveredOfSide(slot, side, reserved);
    const isTooSmall = this.#terms.isTooSmall(flags, price, size);
    if (slot === 0) {
      const added = this.#add({ id, flags, price, size: isTooSmall ? 0 : size, tillMs, status: STATUS.entering });
      if (isTooSmall) orders.end(added, GONE_REASONS.money);
      return;
    }
    if (isTooSmall) return orders.end(slot, GONE_REASONS.money);
    if (orders.records.getInteger(slot, ORDER.tillMs) !== tillMs) orders.records.setInteger(slot, ORDER.tillMs, tillMs);
    if (orders.records.get(slot, ORDER.price) === price && orders.records.get(slot, ORDER.size) === size) return;
    orders.replace(slot, { price, size, more: orders.need(this.#terms.market, flags, price, size) - reserved });
    orders.records.set(slot, ORDER.status, STATUS.entering);
    this.#terms.noteReferences(slot, flags);
  }

  /** X17: the lots of a side that money or margin covers. `reserved` is what the order in `slot` holds. */
  #coveredOfSide(slot: number, { flags, price, size }: QuoteSide, reserved: number): number {
    const { orders, holdings } = this.#state;
    const { clearing, subaccount, market, base, quote } = this.#terms;
    if (clearing !== undefined) {
      const replaced = slot === 0 ? 0 : orders.records.get(slot, ORDER.size);
      return Math.max(0, Math.min(size, clearing.accept(subaccount, market, flags, price, size, replaced)));
    }
    const paying = (flags & ORDER_OPTIONS.sell) !== 0 ? base : quote;
    const grains = (paying === 0 ? 0 : holdings.free(paying)) + reserved;
    return orders.need(market, flags, price, size) <= grains ? size : this.#sizeFor(grains, flags, price);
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
    const isSpot = terms.clearing === undefined;
    if (isSpot && terms.base === 0) terms.base = holdings.open(terms.subaccount, markets.get(terms.market, MARKET.base));
    if (isSpot && terms.quote === 0) terms.quote = holdings.open(terms.subaccount, markets.get(terms.market, MARKET.quote));
    const { subaccount, market, base, quote } = terms;
    const { id, flags, price, size, tillMs, status } = order;
    const slot = orders.add({ subaccount, market, base, quote, id, flags, price, size, tillMs, status });
    terms.noteReferences(slot, flags);
    return slot;
  }

  #validateParty(at: number, right: number, market: number): number {
    return this.#party.authorize((this.#words[at] as number) >>> 16, { right, market, nowMs: this.#context.timeMs });
  }

  /** Validates market, subaccount and rights. For an order it loads the market's terms, which a cancel does not need. */
  #validateMarket(at: number, right: number): number {
    const market = this.#words[at + FIELD.subject] as number;
    if (market === 0 || market > this.#state.markets.count) return CODES.marketNotFound;
    const denied = this.#validateParty(at, right, market);
    if (denied !== ok || right === AGENT_RIGHTS.cancel) return denied;
    const { subaccount } = this.#party;
    const barred = this.#state.mayOrder(subaccount, market);
    if (barred === ok) this.#terms.load(market, subaccount, this.#context.timeMs);
    return barred;
  }

  /** X11, X73: checks that there is capacity for `more` orders and the holdings that they may need. */
  #validateCapacity(more: number, needsRoom: boolean): number {
    const { orders, holdings, limits } = this.#state;
    if (more === 0) return ok;
    if (orders.lists.countOf(this.#party.subaccount) + more > limits.subaccountOrdersMax) return CODES.tooManyOrders;
    const hasRoom = (!needsRoom || orders.records.count + more <= limits.ordersMax) && holdings.records.count + 2 <= limits.holdingsMax;
    return hasRoom ? ok : CODES.noRoom;
  }
}
