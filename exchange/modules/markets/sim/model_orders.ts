/** Placing, cancelling and quoting in the model, and the dead man's switch (X14 to X18, X73, X75). The sender acts for its own subaccounts or as
 *  an agent (X10). */

import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { ALL_MARKETS, ORDER_ID_MAX, quoteOrderId } from "../../../types/markets/markets.ts";
import type { ModelFields } from "./model_fields.ts";
import { assetPaid } from "./model_funds.ts";
import { isAllOrders } from "./model_mass_cancels.ts";
import { clamp, greatest, isInAuction, least, valuationPrice } from "./model_prices.ts";
import type { ModelMarket, ModelOrder, ModelSubaccount } from "./model_records.ts";
import { ModelValidation } from "./model_validation.ts";

const FUNDS_END = 2n ** 52n;
const PRICES_END = 2n ** 30n;
const NUMBERS_END = 2n ** 53n;
const LAYERS = 16n;
const NUMBER_AHEAD_MS = 10_000;

type Terms = Pick<ModelOrder, "side" | "mode" | "price" | "size">;

const MODES = ["limit", "immediateOrCancel", "fillOrKill", undefined, "postOnly"] as const;

export class ModelOrderOperations extends ModelValidation {
  /** The subaccount that the operation concerns, if the sender has the right to act on it. */
  #served(fields: ModelFields, needed: "cancel" | "trade", market: number): ModelSubaccount | undefined {
    const { agents, subaccounts, timeMs } = this.model;
    const agent = agents.get(this.acting.sender);
    if (agent === undefined) return this.own(fields);
    const subaccount = subaccounts.get(`${agent.owner}/${fields.value("subaccount")}`);
    this.failIf(subaccount === undefined, CODES.subaccountNotFound);
    const isNamed = subaccount?.name === agent.subaccount;
    const hasRight = agent.rights === "trade" || agent.rights === needed;
    const isForMarket = agent.market === ALL_MARKETS || agent.market === market;
    const isInTime = agent.till === 0 || agent.till > timeMs;
    this.failIf(!isNamed || !hasRight || !isForMarket || !isInTime, CODES.noRight);
    return subaccount;
  }

  #validateTill(till: bigint): void {
    this.failIf(till >= NUMBERS_END, CODES.integerTooLarge);
    this.failIf(till !== 0n && till <= this.model.timeMs, CODES.endPassed);
  }

  /** Clamps a limit to the band (X77). */
  #clamp(side: Side, limit: bigint, market: ModelMarket): bigint {
    return this.model.version === 1 ? limit : clamp(side, limit, this.model.pricesIn(market));
  }

  /** X11, X73: whether the order is too small as it is valued against the book. */
  #countsTooLittle(order: Terms, market: ModelMarket): boolean {
    const prices = this.model.pricesIn(market);
    const inVersion1 = order.side === "sell" && prices.ask !== 0n ? least(order.price, prices.ask) : order.price;
    const price = this.model.version === 1 ? inVersion1 : valuationPrice(order, market, prices);
    return this.model.isTooSmall({ price, size: order.size }, market);
  }

  /** Refuses orders that are too large for exact arithmetic, or above the owner's limit (X2, X54). */
  #validateUpperBounds(orders: readonly Terms[], market: ModelMarket, { orderUnitsMax }: ModelSubaccount): void {
    const { model } = this;
    for (const order of orders) this.failIf(model.money.reserveOf(order, market) >= FUNDS_END, CODES.orderTooLarge);
    if (orderUnitsMax === 0n) return;
    for (const { side, price, size } of orders) {
      const notional = (side === "buy" ? price : greatest(price, model.pricesIn(market).bid)) * size * market.tickValue;
      this.failHereIf(notional > orderUnitsMax * model.unitOf(market), CODES.orderAboveLimit);
    }
  }

  /** Checks that this many more orders fit. */
  #validateCapacity(subaccount: ModelSubaccount, { count, mayRest }: { readonly count: number; readonly mayRest: boolean }): void {
    if (count === 0) return;
    const { limits, orders, slots } = this.model;
    this.failIf(this.model.ordersOf(subaccount.name).length + count > limits.subaccountOrdersMax, CODES.tooManyOrders);
    this.failIf(mayRest && orders.all().length + count > limits.ordersMax, CODES.noRoom);
    // It may need two holdings that its subaccount does not have yet.
    this.failIf(slots.holdings.taken + 2 > limits.holdingsMax, CODES.noRoom);
  }

  protected place(fields: ModelFields): void {
    const options = Number(fields.value("options"));
    const price = fields.value("price");
    const size = fields.value("size");
    const till = fields.value("till");
    const id = fields.value("id");
    const mode = MODES[options >> 1];
    this.failIf(mode === undefined, CODES.optionUnknown);
    this.failIf(id >= ORDER_ID_MAX, CODES.integerTooLarge);
    this.failIf(price === 0n || price >= PRICES_END, CODES.priceOutOfRange);
    this.failIf(size === 0n, CODES.sizeZero);
    this.#validateTill(till);
    const market = this.marketIn(fields);
    const subaccount = this.#served(fields, "trade", Number(fields.value("market")));
    this.failIf(market?.state === "cancelsOnly", CODES.marketClosed);
    this.failIf(market?.state === "noTakers" && mode !== "postOnly", CODES.takersRefused);
    if (subaccount === undefined || market === undefined || mode === undefined) return;
    this.failIf(isInAuction(market) && mode === "fillOrKill", CODES.takersRefused);
    this.flush(subaccount);
    const side: Side = options % 2 === 1 ? "sell" : "buy";
    const isImmediate = mode === "immediateOrCancel" || mode === "fillOrKill";
    const limit = this.#clamp(side, price, market);
    const order = {
      id: Number(id),
      market: market.market,
      side,
      price: limit,
      size,
      till: Number(till),
      mode,
      isSealed: this.acting.isSealed === true,
      isClamped: isImmediate && limit !== price,
    };
    this.failIf(this.model.orders.get(`${subaccount.name}/${id}`) !== undefined, CODES.orderExists);
    this.failIf(this.#countsTooLittle(order, market), CODES.orderTooSmall);
    this.#validateUpperBounds([order], market, subaccount);
    const { free } = this.model.money.holding(subaccount.name, assetPaid(side, market));
    this.failIf(free < this.model.money.reserveOf(order, market), CODES.freeTooLow);
    this.#validateCapacity(subaccount, { count: 1, mayRest: this.model.version === 1 || !isImmediate || isInAuction(market) });
    if (this.isFine) this.model.accept(subaccount, order);
  }

  protected cancel(fields: ModelFields): void {
    const id = fields.value("id");
    const openSize = fields.value("size");
    const isOfTrigger = this.model.version > 1 && this.model.changes.restingTriggers && id >= 3n * 2n ** 51n + 2n ** 32n;
    this.failIf(id >= ORDER_ID_MAX && !isOfTrigger, CODES.integerTooLarge);
    const market = this.marketIn(fields);
    const subaccount = this.#served(fields, "cancel", Number(fields.value("market")));
    if (subaccount === undefined || market === undefined) return;
    const order = this.model.orders.get(`${subaccount.name}/${id}`);
    this.failIf(order?.market !== market.market, CODES.orderNotFound);
    this.failIf(openSize !== 0n && order?.size !== openSize, CODES.openSizeDiffers);
    if (!this.isFine || order === undefined) return;
    if (fields.value("kept") === 0n) this.model.end(order, "cancelled");
    else this.#reduce(order, { ...order, size: fields.value("kept") }, market);
  }

  /** Reduces an order, unless that would leave dust (X238). */
  #reduce(before: ModelOrder, after: ModelOrder, market: ModelMarket): void {
    this.failIf(after.size >= before.size, CODES.openSizeDiffers);
    this.failIf(this.#countsTooLittle({ ...after, mode: "postOnly" }, market), CODES.orderTooSmall);
    if (!this.isFine) return;
    this.model.money.reserve(before.subaccount, market, { before, after });
    this.model.orders.set(before.name, after);
  }

  protected cancelAll(fields: ModelFields): void {
    const sides = Number(fields.value("sides"));
    const market = Number(fields.value("market"));
    this.failIf(sides === 0 || sides > 3, CODES.optionUnknown);
    if (market !== ALL_MARKETS) this.marketIn(fields);
    const subaccount = this.#served(fields, "cancel", market);
    if (!this.isFine || subaccount === undefined) return;
    const scope = { market, sides };
    if (this.model.version > 1)
      this.#raiseNumber(subaccount, { market, number: Math.min(Number(fields.value("number")), this.#numberMax) });
    if (this.model.version > 1 || this.model.changes.boundedTrading) {
      return this.model.massCancels.cancelAll(subaccount.name, scope, { isUndoable: this.acting.isUndoable === true });
    }
    this.failIf(!this.#mayScan(subaccount.name, isAllOrders(scope)), CODES.cancelTooCostly);
    if (this.isFine) this.model.endInScope(subaccount.name, scope);
  }

  /** The highest quote number that this block accepts (X75). */
  get #numberMax(): number {
    return (this.model.timeMs + NUMBER_AHEAD_MS) * 1_000;
  }

  #minimumNumber({ name, quoted }: ModelSubaccount, market: number): number {
    return Math.max(quoted, this.model.quoteNumbers.get(`${name}/${market}`)?.number ?? 0);
  }

  /** In version 1, for all markets, and where the market's record does not fit, the subaccount's own number rises. */
  #raiseNumber(subaccount: ModelSubaccount, { market, number }: { readonly market: number; readonly number: number }): void {
    const { model } = this;
    const { name, quoteNumber: next } = subaccount;
    if (number <= this.#minimumNumber(subaccount, market)) return;
    const known = model.quoteNumbers.get(`${name}/${market}`);
    if (known !== undefined) return model.quoteNumbers.set(`${name}/${market}`, { ...known, number });
    const hasRecord = model.version > 1 && market !== ALL_MARKETS && model.slots.holdings.taken < model.limits.holdingsMax;
    if (!hasRecord) return model.changeSubaccount(name, { quoted: number });
    const slot = model.slots.holdings.take();
    model.quoteNumbers.set(`${name}/${market}`, { subaccount: name, market, slot, next, number });
    model.changeSubaccount(name, { quoteNumber: slot });
  }

  /** X11: records a scan of the subaccount's orders, and returns whether it is allowed. */
  #mayScan(subaccount: string, leavesNone: boolean): boolean {
    const { scans, limits } = this.model;
    const count = this.model.ordersOf(subaccount).length;
    if (this.acting.isUndoable === true) {
      if (scans.undoable + count > limits.blockScansMax) return false;
      scans.undoable += count;
    }
    if (leavesNone) return true;
    const sum = (scans.bySubaccount.get(subaccount) ?? 0) + count;
    if (sum <= limits.subaccountScansMax) scans.bySubaccount.set(subaccount, sum);
    return sum <= limits.subaccountScansMax;
  }

  protected cancelAfter(fields: ModelFields): void {
    const height = Number(fields.value("height"));
    this.failIf(height !== 0 && height < this.model.height, CODES.endPassed);
    this.#setSwitch(fields, { cancelAfter: height, cancelAfterMs: 0 });
  }

  /** Sets the dead man's switch to a block time, or clears it (X237). */
  protected cancelAfterTime(fields: ModelFields): void {
    const time = fields.value("height");
    this.failIf(time >= 2n ** 52n, CODES.integerTooLarge);
    this.#validateTill(time);
    this.#setSwitch(fields, { cancelAfter: 0, cancelAfterMs: Number(time) });
  }

  #setSwitch(fields: ModelFields, deadline: Pick<ModelSubaccount, "cancelAfter" | "cancelAfterMs">): void {
    const subaccount = this.#served(fields, "trade", ALL_MARKETS);
    if (!this.isFine || subaccount === undefined) return;
    const { model } = this;
    const { name } = subaccount;
    if (model.changes.boundedTrading && model.isSwitchDue(subaccount))
      model.massCancels.cancelAll(name, { market: ALL_MARKETS, sides: 3 }, { isUndoable: this.acting.isUndoable === true });
    model.changeSubaccount(name, deadline);
  }

  protected quote(fields: ModelFields): void {
    const sides = [
      { side: "buy", price: fields.value("bid"), size: fields.value("bidSize") },
      { side: "sell", price: fields.value("ask"), size: fields.value("askSize") },
    ] as const;
    const [bid, ask] = sides;
    const layer = fields.value("layer");
    const till = fields.value("till");
    const number = Number(fields.value("number"));
    this.failIf(layer >= LAYERS, CODES.optionUnknown);
    for (const { price, size } of sides) {
      this.failIf(size !== 0n && (price === 0n || price >= PRICES_END), CODES.priceOutOfRange);
    }
    this.failIf(bid.size > 0n && ask.size > 0n && bid.price >= ask.price, CODES.quoteCrossed);
    this.#validateTill(till);
    const market = this.marketIn(fields);
    const subaccount = this.#served(fields, "trade", Number(fields.value("market")));
    this.failIf(market?.state === "cancelsOnly" && sides.some(({ size }) => size > 0n), CODES.marketClosed);
    if (subaccount === undefined || market === undefined) return;
    this.flush(subaccount);
    const layered = sides.map(({ side, price, size }) => {
      const id = quoteOrderId({ market: market.market, layer: Number(layer), side });
      return { side, price: this.#clamp(side, price, market), size, mode: "quote", id, till: Number(till) } as const;
    });
    const asked = layered.filter(({ size }) => size > 0n);
    this.#validateNumber(subaccount, { market: market.market, number });
    for (const each of asked) this.failIf(this.model.isTooSmall(each, market), CODES.orderTooSmall);
    this.#validateUpperBounds(asked, market, subaccount);
    const fresh = asked.filter(({ id }) => this.model.orders.get(`${subaccount.name}/${id}`) === undefined);
    this.#validateCapacity(subaccount, { count: fresh.length, mayRest: true });
    this.#validateCapacityForNumber(subaccount, { market: market.market, number });
    if (!this.isFine) return;
    this.#raiseNumber(subaccount, { market: market.market, number });
    for (const each of layered) this.#quoteSide(subaccount, market, each);
  }

  #validateNumber(subaccount: ModelSubaccount, { market, number }: { readonly market: number; readonly number: number }): void {
    this.failHereIf(this.model.version > 1 && number > this.#numberMax, CODES.quoteNumberAhead);
    this.failIf(number < this.#minimumNumber(subaccount, market), CODES.quoteTooOld);
  }

  /** A new record must leave capacity for the two holdings of the quote's orders. */
  #validateCapacityForNumber(subaccount: ModelSubaccount, { market, number }: { readonly market: number; readonly number: number }): void {
    const { version, quoteNumbers, slots, limits } = this.model;
    const isNew = version > 1 && number > subaccount.quoted && quoteNumbers.get(`${subaccount.name}/${market}`) === undefined;
    this.failIf(isNew && slots.holdings.taken + 3 > limits.holdingsMax, CODES.noRoom);
  }

  /** X17: the size is reduced to what the balance covers. */
  #quoteSide(subaccount: ModelSubaccount, market: ModelMarket, asked: Terms & Pick<ModelOrder, "id" | "till">): void {
    const { orders, money } = this.model;
    const before = orders.get(`${subaccount.name}/${asked.id}`);
    if (asked.size === 0n) {
      if (before !== undefined) this.model.end(before, "cancelled");
      return;
    }
    const held =
      money.holding(subaccount.name, assetPaid(asked.side, market)).free + (before === undefined ? 0n : money.reserveOf(before, market));
    const size = largestBelow(asked.size, (each) => money.reserveOf({ ...asked, size: each }, market) <= held);
    const quoted = { ...asked, size, market: market.market, isSealed: this.acting.isSealed === true, isClamped: false };
    const isGone = size === 0n || this.#countsTooLittle(quoted, market);
    if (before === undefined) {
      const accepted = this.model.accept(subaccount, isGone ? { ...quoted, size: 0n } : quoted);
      if (isGone) this.model.end(accepted, "money");
      return;
    }
    if (isGone) return this.model.end(before, "money");
    const after = { ...before, ...quoted };
    money.reserve(subaccount.name, market, { before, after });
    orders.set(before.name, after);
  }
}

/** The largest size up to `size` that satisfies a monotonic condition, or 0. */
function largestBelow(size: bigint, isFine: (size: bigint) => boolean): bigint {
  if (isFine(size)) return size;
  let fine = 0n;
  let above = size + 1n;
  while (above - fine > 1n) {
    const middle = (fine + above) / 2n;
    if (isFine(middle)) fine = middle;
    else above = middle;
  }
  return fine;
}
