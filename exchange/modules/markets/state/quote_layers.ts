/** X17, X75: replaces the bid and the ask of a quote layer, once the operation, the market and the rights have been checked. */

import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { hasQuoteNumbersByMarket } from "../../../../types/markets/versions.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { quoteOrderId } from "../../../types/markets/markets.ts";
import { mulDivFloor, PPM } from "./integers.ts";
import { ORDER, STATUS, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import type { OrderTerms } from "./order_terms.ts";
import { quoteNumberMax } from "./quote_numbers.ts";

const { ok } = OPERATION_CODES;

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

export class QuoteLayers {
  readonly #state: MarketsState;
  readonly #terms: OrderTerms;

  constructor(state: MarketsState, terms: OrderTerms) {
    this.#state = state;
    this.#terms = terms;
  }

  /** The terms must be loaded, and both prices clamped. */
  replace({ layer, number, buy, sell }: Layer, timeMs: number): number {
    const { orders, subaccounts, holdings, quoteNumbers, limits, version } = this.#state;
    const { market, subaccount } = this.#terms;
    if (hasQuoteNumbersByMarket(version) && number > quoteNumberMax(timeMs)) return CODES.quoteNumberAhead;
    const record = hasQuoteNumbersByMarket(version) ? quoteNumbers.find(subaccount, market) : 0;
    const minimum = quoteNumbers.minimum(subaccount, record);
    if (number < minimum) return CODES.quoteTooOld;
    const bid = this.#validateSide(buy);
    const ask = this.#validateSide(sell);
    if (bid !== ok || ask !== ok) return bid === ok || ask === ok ? bid + ask : Math.min(bid, ask);
    const bidId = quoteOrderId({ market, layer, side: "buy" });
    const bidSlot = orders.find(subaccount, bidId);
    const askSlot = orders.find(subaccount, bidId + 1);
    const full = this.#terms.validateCapacity((bidSlot === 0 && buy.size !== 0 ? 1 : 0) + (askSlot === 0 && sell.size !== 0 ? 1 : 0), true);
    if (full !== ok) return full;
    if (!hasQuoteNumbersByMarket(version)) subaccounts.setInteger(subaccount, SUBACCOUNT.quoteNumber, number);
    else if (number > minimum) {
      if (record === 0 && holdings.records.count + 3 > limits.holdingsMax) return CODES.noRoom;
      quoteNumbers.set(record === 0 ? quoteNumbers.add(subaccount) : record, number);
    }
    this.#setSide(bidSlot, bidId, buy);
    this.#setSide(askSlot, bidId + 1, sell);
    return ok;
  }

  #validateSide({ flags, price, size }: QuoteSide): number {
    if (size === 0) return ok;
    return this.#terms.isBelowMinimumNotional(price, size) ? CODES.orderTooSmall : this.#terms.validateBounds(flags, price, size);
  }

  /** Sets one side of a quote layer. `slot` is its open order; 0 if there is none. */
  #setSide(slot: number, id: number, side: QuoteSide): void {
    const { orders, fees } = this.#state;
    const { flags, price, tillMs } = side;
    if (side.size === 0) {
      if (slot !== 0) orders.end(slot, GONE_REASONS.cancelled);
      return;
    }
    const reserved = slot === 0 ? 0 : orders.reserveOf(slot);
    const size = this.#coveredLots(slot, side, reserved);
    const isTooSmall = this.#terms.isTooSmall(flags, price, size);
    if (slot === 0) {
      const added = this.#terms.addOrder({ id, flags, price, size: isTooSmall ? 0 : size, tillMs, status: STATUS.newMaker });
      if (isTooSmall) orders.end(added, GONE_REASONS.money);
      return;
    }
    if (isTooSmall) return orders.end(slot, GONE_REASONS.money);
    if (orders.records.getInteger(slot, ORDER.tillMs) !== tillMs) orders.records.setInteger(slot, ORDER.tillMs, tillMs);
    if (orders.records.get(slot, ORDER.price) === price && orders.records.get(slot, ORDER.size) === size) return;
    orders.replace(slot, { price, size, reserveChange: orders.reserveFor(this.#terms.market, flags, price, size) - reserved });
    if (fees.cap !== 0 && this.#terms.clearing === undefined) orders.records.set(slot, ORDER.feeCap, fees.cap);
    orders.records.set(slot, ORDER.status, STATUS.newMaker);
    this.#terms.noteReferences(slot, flags);
  }

  /** X17: the lots of a side that money or margin covers. `reserved` is what the order in `slot` holds. */
  #coveredLots(slot: number, { flags, price, size }: QuoteSide, reserved: number): number {
    const { orders, holdings } = this.#state;
    const { clearing, subaccount, market, base, quote } = this.#terms;
    if (clearing !== undefined) {
      const replaced = slot === 0 ? 0 : orders.records.get(slot, ORDER.size);
      return Math.max(0, Math.min(size, clearing.accept(subaccount, market, flags, price, size, replaced)));
    }
    const paying = (flags & ORDER_OPTIONS.sell) !== 0 ? base : quote;
    const grains = (paying === 0 ? 0 : holdings.free(paying)) + reserved;
    return orders.reserveFor(market, flags, price, size) <= grains ? size : this.#sizeFor(grains, flags, price);
  }

  /** The number of lots that these funds cover. */
  #sizeFor(grains: number, flags: number, price: number): number {
    const { lot, tickValue } = this.#terms;
    if ((flags & ORDER_OPTIONS.sell) !== 0) return Math.floor(grains / lot);
    return Math.floor(mulDivFloor(grains, PPM, PPM + this.#state.fees.ppmMax) / (price * tickValue));
  }
}
