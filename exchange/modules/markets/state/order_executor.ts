/** Executes place, cancel, cancelAll, cancelAfter and quote (X14 to X20). Each checks everything before it changes anything, in the order
 *  of the codes. They change order records and move funds between free and reserved. They read the book's best prices (X11) and never
 *  change the book. */

import { readInteger } from "../../../../ledger/bank/amounts.ts";
import type { UndoLog } from "../../../../ledger/tables/undo_log.ts";
import type { TransactionReader } from "../../../../ledger/transactions/transaction_reader.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { AGENT_RIGHTS, CANCEL_SIDES, ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import { sparesPassingOrders } from "../../../../types/markets/versions.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS, ORDER_ID_MAX, QUOTE_LAYERS } from "../../../types/markets/markets.ts";
import { ScanBudget } from "../earlier/scan_budget.ts";
import { PRICE_MAX } from "../limits.ts";
import { CANCEL_TIME_END, deadlineAt, deadlineOf, isSwitchDue } from "./dead_mans_switch.ts";
import type { MarketBlockContext } from "./market_block.ts";
import { FIELD, ORDER, ORDER_FLAG_CLAMPED, ORDER_FLAG_QUOTE, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { ALL_ORDERS } from "./mass_cancels.ts";
import { OrderTerms } from "./order_terms.ts";
import type { MarketParty } from "./party.ts";
import { QuoteLayers } from "./quote_layers.ts";
import { quoteNumberMax } from "./quote_numbers.ts";
import { tightestCloseOf } from "./reduce_only.ts";
import { isClosing, ORDER_FLAGS } from "./service.ts";
import { NEVER_RESTS } from "./trading.ts";

const { ok } = OPERATION_CODES;
const MODES: readonly number[] = [0, ORDER_OPTIONS.immediateOrCancel, ORDER_OPTIONS.fillOrKill, ORDER_OPTIONS.postOnly];

/** A shard has no transactions and no agents, and provides only these. */
type Reader = Pick<TransactionReader, "words" | "isSealed">;
type Party = Pick<MarketParty, "subaccount" | "authorize">;

export class OrderExecutor {
  readonly #state: MarketsState;
  readonly #reader: Reader;
  readonly #words: Uint32Array;
  readonly #party: Party;
  readonly #terms: OrderTerms;
  readonly #layers: QuoteLayers;
  #context: MarketBlockContext = { height: 0, timeMs: 0 };
  readonly #earlierScans: ScanBudget;

  constructor(options: {
    readonly state: MarketsState;
    readonly undo: UndoLog;
    readonly reader: Reader;
    readonly party: Party;
  }) {
    this.#state = options.state;
    this.#earlierScans = new ScanBudget(options.state, options.undo);
    this.#reader = options.reader;
    this.#words = options.reader.words;
    this.#party = options.party;
    this.#terms = new OrderTerms(options.state);
    this.#layers = new QuoteLayers(options.state, this.#terms);
  }

  /** Call before anything of a block or a dry run is executed. */
  beginBlock(context: MarketBlockContext): void {
    this.#context = context;
    this.#earlierScans.beginBlock();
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
    const { orders, massCancels, version } = this.#state;
    const closes = isClosing(options) && this.#state.changes.roomToClose;
    if (!massCancels.flush(terms.subaccount) && !closes) return CODES.cancelTooCostly;
    if (orders.find(terms.subaccount, id) !== 0) return CODES.orderExists;
    const price = terms.clamp(options, limit);
    const unfit = terms.isTooSmall(options, price, size) ? CODES.orderTooSmall : terms.validateBounds(options, price, size);
    if (unfit !== ok) return unfit;
    let covered = this.#coveredLotsOrNegatedCode(options, price, size, 0);
    const replaces = closes && (covered === -CODES.tooManyOrders || terms.isFullForCloses);
    const replaced = replaces ? tightestCloseOf(this.#state, terms.subaccount, terms.market) : 0;
    if (replaced !== 0) covered = this.#coveredLotsOrNegatedCode(options, price, size, orders.records.get(replaced, ORDER.size));
    if (covered <= 0) return covered === 0 ? CODES.freeTooLow : -covered;
    const neverRests = (mode & NEVER_RESTS) !== 0;
    const full = closes
      ? terms.validateClosingCapacity()
      : terms.validateCapacity(1, !sparesPassingOrders(version) || !neverRests || terms.isInAuction);
    if (full !== ok) return full;
    if (replaced !== 0) orders.end(replaced, GONE_REASONS.cancelled);
    const flags = neverRests && price !== limit ? options | ORDER_FLAG_CLAMPED : options;
    const slot = terms.addOrder({ id, flags, price, size: covered, tillMs, status: isMaker ? STATUS.newMaker : STATUS.newTaker });
    if (!isMaker) this.#state.arrivals.add(slot, this.#reader.isSealed);
    return ok;
  }

  /** The lots with which a new order is accepted: all, fewer if it is reduce-only, or 0. Below 0 it is minus the clearing's code. */
  #coveredLotsOrNegatedCode(flags: number, price: number, size: number, replaced: number): number {
    const { orders, holdings } = this.#state;
    const { clearing, subaccount, market, base, quote } = this.#terms;
    if (clearing !== undefined) {
      const lots = Math.min(size, clearing.accept(subaccount, market, flags, price, size, replaced));
      return lots > 0 && lots < size && (flags & ORDER_FLAGS.reduceOnly) === 0 ? 0 : lots;
    }
    const paying = (flags & ORDER_OPTIONS.sell) !== 0 ? base : quote;
    return paying === 0 || holdings.free(paying) < orders.reserveFor(market, flags, price, size) ? 0 : size;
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

  /** X238: like a changed quote, a resting order counts as a new maker until matching decides about its priority. */
  #reduce(slot: number, size: number): number {
    const { orders } = this.#state;
    const { records } = orders;
    if (size >= records.get(slot, ORDER.size)) return CODES.openSizeDiffers;
    const market = records.get(slot, ORDER.market);
    const flags = records.get(slot, ORDER.flags);
    const price = records.get(slot, ORDER.price);
    this.#terms.load(market, this.#party.subaccount, this.#context.timeMs);
    if (this.#terms.isTooSmall(flags | ORDER_OPTIONS.postOnly, price, size)) return CODES.orderTooSmall;
    orders.replace(slot, {
      price,
      size,
      reserveChange: orders.reserveFor(market, flags, price, size, orders.feeCapOf(slot)) - orders.reserveOf(slot),
    });
    if (records.get(slot, ORDER.status) === STATUS.open) records.set(slot, ORDER.status, STATUS.newMaker);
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
    const { massCancels, hasDeferredCancels } = this.#state;
    const { subaccount } = this.#party;
    if (!hasDeferredCancels) return this.#earlierScans.cancelAll(subaccount, { market, sides }) ? ok : CODES.cancelTooCostly;
    this.refuseQuotesBelow(Math.min(number, quoteNumberMax(this.#context.timeMs)), market);
    massCancels.cancelAll(subaccount, { market, sides });
    return ok;
  }

  /** X75. Without capacity for a record, or where one has a fee (X134), the number counts for all markets. */
  refuseQuotesBelow(number: number, market: number): void {
    const { quoteNumbers, subaccounts, holdings, limits, hasHoldingFees } = this.#state;
    const { subaccount } = this.#party;
    const slot = market === ALL_MARKETS ? 0 : quoteNumbers.find(subaccount, market);
    if (number <= quoteNumbers.minimum(subaccount, slot)) return;
    if (slot !== 0) quoteNumbers.set(slot, number);
    else if (market !== ALL_MARKETS && holdings.records.count < limits.holdingsMax && !hasHoldingFees)
      quoteNumbers.set(quoteNumbers.add(subaccount), number);
    else subaccounts.setInteger(subaccount, SUBACCOUNT.quoteNumber, number);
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
    const { subaccounts, massCancels, changes } = this.#state;
    const { subaccount } = this.#party;
    // X132: orders that wait for their turn to end must not trade again.
    if (isSwitchDue(deadlineOf(subaccounts, subaccount), this.#context) && changes.boundedTrading)
      massCancels.cancelAll(subaccount, ALL_ORDERS);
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
    if (!this.#state.massCancels.flush(this.#terms.subaccount)) return CODES.cancelTooCostly;
    const buy = { flags: ORDER_FLAG_QUOTE, price: this.#terms.clamp(0, bid), size: bidSize, tillMs };
    const sell = { flags: ORDER_FLAG_QUOTE | ORDER_OPTIONS.sell, price: this.#terms.clamp(ORDER_OPTIONS.sell, ask), size: askSize, tillMs };
    return this.#layers.replace({ layer, number: readInteger(words, at + FIELD.last), buy, sell }, this.#context.timeMs);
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
}
