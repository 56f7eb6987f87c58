/** Placing, cancelling and quoting in the model, and cancellation on silence (X14 to X18). The sender acts for its own subaccounts or as
 *  an agent (X10). */

import { MARKET_CODES as CODES } from "../../../types/markets/codes.ts";
import { ALL_MARKETS, ORDER_ID_MAX, quoteOrderId, type Side } from "../../../types/markets/markets.ts";
import type { ModelFields } from "./model_fields.ts";
import { assetPaid } from "./model_money.ts";
import type { ModelMarket, ModelOrder, ModelSubaccount } from "./model_records.ts";
import { ModelValidation } from "./model_validation.ts";

const MONEY_END = 2n ** 52n;
const PRICES_END = 2n ** 30n;
const NUMBERS_END = 2n ** 53n;
const LAYERS = 16n;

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

  #validateSize(order: Pick<ModelOrder, "side" | "price" | "size">, market: ModelMarket): void {
    this.failIf(this.#isTooSmall(order, market), CODES.orderTooSmall);
    this.failIf(this.model.money.reserveOf(order, market) >= MONEY_END, CODES.orderTooLarge);
  }

  #isTooSmall({ price, size }: Pick<ModelOrder, "price" | "size">, { quote, tickValue }: ModelMarket): boolean {
    const unit = this.model.assets.get(String(quote))?.unit ?? 0n;
    return price * size * tickValue < BigInt(this.model.parameters.orderUnitsMin) * unit;
  }

  /** X11: the order as it is valued against the book. */
  #counted<Order extends Pick<ModelOrder, "side" | "price" | "size">>(order: Order, { market }: ModelMarket): Order {
    const most = this.model.sellPricesMax.get(market);
    return order.side === "sell" && most !== undefined && most < order.price ? { ...order, price: most } : order;
  }

  /** Checks that this many more orders fit. */
  #validateCapacity(subaccount: ModelSubaccount | undefined, count: number): void {
    if (count === 0) return;
    const { limits, orders, slots } = this.model;
    const own = subaccount === undefined ? [] : this.model.ordersOf(subaccount.name);
    this.failIf(own.length + count > limits.subaccountOrdersMax, CODES.tooManyOrders);
    // It may need two holdings that its subaccount does not have yet.
    this.failIf(orders.all().length + count > limits.ordersMax || slots.holdings.taken + 2 > limits.holdingsMax, CODES.noRoom);
  }

  protected place(fields: ModelFields): void {
    const options = Number(fields.value("options"));
    const [price, size, till, id] = [fields.value("price"), fields.value("size"), fields.value("till"), fields.value("id")];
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
    const side: Side = options % 2 === 1 ? "sell" : "buy";
    const order = {
      id: Number(id),
      market: market.market,
      side,
      price,
      size,
      till: Number(till),
      mode,
      isSealed: this.acting.isSealed === true,
    };
    this.failIf(this.model.orders.get(`${subaccount.name}/${id}`) !== undefined, CODES.orderExists);
    this.failIf(this.#isTooSmall(this.#counted(order, market), market), CODES.orderTooSmall);
    this.#validateSize(order, market);
    const { free } = this.model.money.holding(subaccount.name, assetPaid(side, market));
    this.failIf(free < this.model.money.reserveOf(order, market), CODES.freeTooLow);
    this.#validateCapacity(subaccount, 1);
    if (this.isFine) this.model.accept(subaccount, order);
  }

  protected cancel(fields: ModelFields): void {
    const [id, openSize] = [fields.value("id"), fields.value("size")];
    this.failIf(id >= ORDER_ID_MAX, CODES.integerTooLarge);
    const market = this.marketIn(fields);
    const subaccount = this.#served(fields, "cancel", Number(fields.value("market")));
    if (subaccount === undefined || market === undefined) return;
    const order = this.model.orders.get(`${subaccount.name}/${id}`);
    this.failIf(order?.market !== market.market, CODES.orderNotFound);
    this.failIf(openSize !== 0n && order?.size !== openSize, CODES.openSizeDiffers);
    if (this.isFine && order !== undefined) this.model.end(order, "cancelled");
  }

  protected cancelAll(fields: ModelFields): void {
    const [sides, market] = [Number(fields.value("sides")), Number(fields.value("market"))];
    this.failIf(sides === 0 || sides > 3, CODES.optionUnknown);
    if (market !== ALL_MARKETS) this.marketIn(fields);
    const subaccount = this.#served(fields, "cancel", market);
    if (!this.isFine || subaccount === undefined) return;
    const isWhole = market === ALL_MARKETS && sides === 3;
    this.failIf(!this.#mayLookThrough(subaccount.name, isWhole), CODES.cancelTooCostly);
    if (!this.isFine) return;
    for (const order of this.model.ordersOf(subaccount.name)) {
      const isMeant = (sides & (order.side === "buy" ? 1 : 2)) !== 0 && (market === ALL_MARKETS || order.market === market);
      if (isMeant) this.model.end(order, "cancelled");
    }
  }

  /** X11: records a scan of the subaccount's orders, and returns whether it is allowed. */
  #mayLookThrough(subaccount: string, isWhole: boolean): boolean {
    const { looks, limits } = this.model;
    const count = this.model.ordersOf(subaccount).length;
    if (this.acting.isUndoable === true) {
      if (looks.undoable + count > limits.undoableCancelsMax) return false;
      looks.undoable += count;
    }
    if (isWhole) return true;
    const sum = (looks.bySubaccount.get(subaccount) ?? 0) + count;
    if (sum <= limits.looksMax) looks.bySubaccount.set(subaccount, sum);
    return sum <= limits.looksMax;
  }

  protected cancelAfter(fields: ModelFields): void {
    const height = Number(fields.value("height"));
    this.failIf(height !== 0 && height < this.model.height, CODES.endPassed);
    const subaccount = this.#served(fields, "trade", ALL_MARKETS);
    if (this.isFine && subaccount !== undefined) this.model.subaccounts.set(subaccount.name, { ...subaccount, cancelAfter: height });
  }

  protected quote(fields: ModelFields): void {
    const sides = [
      { side: "buy", price: fields.value("bid"), size: fields.value("bidSize") },
      { side: "sell", price: fields.value("ask"), size: fields.value("askSize") },
    ] as const;
    const [bid, ask] = sides;
    const [layer, till, number] = [fields.value("layer"), fields.value("till"), Number(fields.value("number"))];
    this.failIf(layer >= LAYERS, CODES.optionUnknown);
    for (const { price, size } of sides) {
      this.failIf(size !== 0n && (price === 0n || price >= PRICES_END), CODES.priceOutOfRange);
    }
    this.failIf(bid.size > 0n && ask.size > 0n && bid.price >= ask.price, CODES.quoteCrossed);
    this.#validateTill(till);
    const market = this.marketIn(fields);
    const subaccount = this.#served(fields, "trade", Number(fields.value("market")));
    const asked = sides.filter(({ size }) => size > 0n);
    this.failIf(market?.state === "cancelsOnly" && asked.length > 0, CODES.marketClosed);
    if (subaccount === undefined || market === undefined) return;
    this.failIf(number < subaccount.quoted, CODES.quoteTooOld);
    for (const each of asked) this.#validateSize(each, market);
    const idOf = (side: Side): number => quoteOrderId({ market: market.market, layer: Number(layer), side });
    const fresh = asked.filter(({ side }) => this.model.orders.get(`${subaccount.name}/${idOf(side)}`) === undefined);
    this.#validateCapacity(subaccount, fresh.length);
    if (!this.isFine) return;
    this.model.subaccounts.set(subaccount.name, { ...subaccount, quoted: number });
    for (const each of sides) this.#quoteSide(subaccount, market, { ...each, id: idOf(each.side), till: Number(till) });
  }

  /** X17: the size is cut to what the balance covers. */
  #quoteSide(subaccount: ModelSubaccount, market: ModelMarket, asked: Pick<ModelOrder, "side" | "price" | "size" | "id" | "till">): void {
    const { orders, money } = this.model;
    const before = orders.get(`${subaccount.name}/${asked.id}`);
    if (asked.size === 0n) {
      if (before !== undefined) this.model.end(before, "cancelled");
      return;
    }
    const held =
      money.holding(subaccount.name, assetPaid(asked.side, market)).free + (before === undefined ? 0n : money.reserveOf(before, market));
    const size = largestBelow(asked.size, (each) => money.reserveOf({ ...asked, size: each }, market) <= held);
    const quoted = { ...asked, size, market: market.market, mode: "quote", isSealed: this.acting.isSealed === true } as const;
    const isGone = size === 0n || this.#isTooSmall(this.#counted(quoted, market), market);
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
  let [fine, above] = [0n, size + 1n];
  while (above - fine > 1n) {
    const middle = (fine + above) / 2n;
    if (isFine(middle)) fine = middle;
    else above = middle;
  }
  return fine;
}
