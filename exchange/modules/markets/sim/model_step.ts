/** One market's step in the model, after a block's transactions: its book by full scans, and what it means to rest, trade and end.
 *  model_matching.ts, model_continuous.ts and model_auction.ts decide who does. Shares no code with `state/`. */

import type { Side } from "../../../../types/markets/terms.ts";
import type { GoneReason } from "../../../types/markets/market_event.ts";
import { feeOf } from "./model_funds.ts";
import { least, type Prices, withTrade } from "./model_prices.ts";
import type { ModelMarket, ModelOrder } from "./model_records.ts";
import { isInScope, type ModelState } from "./model_state.ts";

/** X26: what the markets of a block have left. */
export interface BlockCapacity {
  trades: number;
  failedScansLeft: number;
  /** The resting orders that takers and auctions may still cancel (X132). */
  cancels: number;
}

export interface Match {
  readonly buyer: ModelOrder;
  readonly seller: ModelOrder;
  readonly price: bigint;
  readonly taker: Side | "middle" | "auction";
}

const WORD = 2n ** 32n;

export const isMaker = ({ mode }: ModelOrder): boolean => mode === "postOnly" || mode === "quote";
export const otherSide = (side: Side): Side => (side === "buy" ? "sell" : "buy");
/** Whether an order of this side and limit may trade at the price. */
export const allows = ({ side, price: limit }: Pick<ModelOrder, "side" | "price">, price: bigint): boolean =>
  side === "sell" ? price >= limit : price <= limit;
export const sizeOf = (orders: readonly ModelOrder[]): bigint => orders.reduce((sum, { size }) => sum + size, 0n);
export const placeOf = ({ resting }: ModelOrder): number => resting?.place ?? 0;

/** X17: an order that its owner has modified loses its queue position, unless it was changed back. */
const isResting = ({ resting, price, size }: ModelOrder): boolean => resting?.price === price && resting.size === size;

/** X23: negative if `one` comes first. Both are of one side. */
function byPriority(one: ModelOrder, other: ModelOrder): number {
  if (one.price === other.price) return placeOf(one) - placeOf(other);
  return allows(one, other.price) ? -1 : 1;
}

export class ModelStep {
  readonly model: ModelState;
  /** As the transactions left it. */
  readonly market: ModelMarket;
  readonly prices: Prices;
  readonly blockCapacity: BlockCapacity;
  /** X79: the names of resting orders that have left the book for now. */
  readonly absent = new Set<string>();
  /** The market's open orders by name. */
  readonly #orders: Map<string, ModelOrder>;
  /** X132: the cancels that the orders of this block still allow in this market. */
  ownCancels = 0;
  #tradesLeft: number;
  #venueFees = 0n;

  constructor(model: ModelState, market: ModelMarket, blockCapacity: BlockCapacity) {
    this.model = model;
    this.market = market;
    this.prices = model.pricesIn(market);
    this.blockCapacity = blockCapacity;
    this.#tradesLeft = model.limits.marketTradesMax;
    const own = model.orders.all().filter((order) => order.market === market.market);
    this.#orders = new Map(own.map((order) => [order.name, order]));
  }

  /** X26: the trades that takers may still make. */
  get capacity(): number {
    return Math.min(this.#tradesLeft, this.blockCapacity.trades);
  }

  useCapacity(): void {
    this.#tradesLeft -= 1;
    this.blockCapacity.trades -= 1;
  }

  /** X132: ends a resting order that cannot trade. Returns false, and leaves it, if the block has no capacity for that. */
  cancel(order: ModelOrder, why: GoneReason): boolean {
    if (this.ownCancels > 0) this.ownCancels -= 1;
    else if (this.blockCapacity.cancels > 0) this.blockCapacity.cancels -= 1;
    else return false;
    this.end(order, why);
    return true;
  }

  orders(): ModelOrder[] {
    return [...this.#orders.values()];
  }

  /** The order as it is now, or undefined if it has ended. */
  current({ name }: ModelOrder): ModelOrder | undefined {
    return this.#orders.get(name);
  }

  /** The orders of this block that have not met the book: makers in their order of entry, and takers in the order of the block. */
  arrivals(): { readonly makers: readonly ModelOrder[]; readonly takers: readonly ModelOrder[] } {
    const fresh = this.orders().filter((order) => !isResting(order));
    // X238: an order that was reduced in an auction enters again.
    const enters = (order: ModelOrder): boolean => isMaker(order) || order.resting !== undefined;
    return {
      makers: this.inOrderOfEntry(fresh.filter(enters)),
      takers: fresh.filter((order) => !enters(order)).sort((one, other) => one.turn - other.turn),
    };
  }

  /** X22: the larger first. Equal ones take turns that change with the height. */
  inOrderOfEntry(orders: readonly ModelOrder[]): readonly ModelOrder[] {
    const salt = (BigInt(this.model.height) * 0x9e37_79b1n) % WORD;
    const turnOf = ({ subaccountSlot }: ModelOrder): number => fmix32(BigInt(subaccountSlot) ^ salt);
    return orders.toSorted((one, other) => Number(other.size - one.size) || turnOf(one) - turnOf(other) || one.slot - other.slot);
  }

  /** The resting orders of a side, the first one first. */
  queue(side: Side): ModelOrder[] {
    return this.orders()
      .filter((order) => this.#isInBook(order, side))
      .sort(byPriority);
  }

  first(side: Side): ModelOrder | undefined {
    let first: ModelOrder | undefined;
    for (const order of this.#orders.values()) {
      if (this.#isInBook(order, side) && (first === undefined || byPriority(order, first) < 0)) first = order;
    }
    return first;
  }

  /** The first order of the other side, if this one would trade with it. */
  metBy(order: ModelOrder): ModelOrder | undefined {
    const first = this.first(otherSide(order.side));
    return first !== undefined && allows(order, first.price) ? first : undefined;
  }

  isCancelDeferred(order: ModelOrder): boolean {
    const { deferredCancel } = this.model.subaccountOf(order.subaccount);
    return deferredCancel !== undefined && isInScope(order, deferredCancel);
  }

  /** Why a resting order should have ended before, or undefined if it may trade. */
  whyIneligible(order: ModelOrder): GoneReason | undefined {
    if (this.isCancelDeferred(order)) return "cancelled";
    if (this.model.isOver(order)) return "time";
    return this.model.isSwitchDue(this.model.subaccountOf(order.subaccount)) ? "silence" : undefined;
  }

  isTooSmall(order: Pick<ModelOrder, "price" | "size">): boolean {
    return this.model.isTooSmall(order, this.market);
  }

  /** Puts the order at the end of the queue at this price. */
  rest(order: ModelOrder, price = order.price): void {
    const place = this.model.place++;
    const resting = { ...order, price, resting: { place, price, size: order.size } };
    this.#replace(order, resting);
    this.model.events.push({ type: "rested", ...reportedOrder(resting), place, tillMs: order.till });
  }

  end(order: ModelOrder, why: GoneReason): void {
    this.#close(order);
    this.model.events.push({ type: "gone", ...reportedOrder(order), why });
  }

  /** Trades what both orders have left. */
  trade({ buyer, seller, price, taker }: Match): void {
    const { model, market } = this;
    const { money, timeMs } = model;
    const { quote, base } = market;
    const size = least(buyer.size, seller.size);
    const value = price * size * market.tickValue;
    const feeFor = (order: ModelOrder): bigint => {
      const { takerPpm, makerPpm } = money.levelOf(order.subaccount, { asset: quote, unit: model.unitOf(market), timeMs });
      if (taker === "auction") return feeOf(value, takerPpm + makerPpm) / 2n;
      return feeOf(value, taker === "middle" || taker === order.side ? takerPpm : makerPpm);
    };
    const fees = { buy: feeFor(buyer), sell: feeFor(seller) };
    this.#fill(buyer, size);
    this.#fill(seller, size);
    money.add(buyer.subaccount, quote, { free: -value - fees.buy });
    money.add(buyer.subaccount, base, { free: size * market.lot });
    money.add(seller.subaccount, base, { free: -size * market.lot });
    money.add(seller.subaccount, quote, { free: value - fees.sell });
    if (buyer.owner !== seller.owner) for (const { subaccount } of [buyer, seller]) money.noteTraded(subaccount, quote, { value, timeMs });
    if (model.version > 1) model.changeMarket(market, { minutes: withTrade(model.marketOf(market).minutes, { price, size, timeMs }) });
    this.#venueFees += fees.buy + fees.sell;
    const partyOf = ({ subaccountSlot, id, side, size: open }: ModelOrder) => ({
      subaccount: subaccountSlot,
      id,
      fee: Number(fees[side]),
      left: Number(open - size),
    });
    const traded = { market: market.market, price: Number(price), size: Number(size), buyer: partyOf(buyer), seller: partyOf(seller) };
    model.events.push({ type: "fill", ...traded, taker: taker === "buy" || taker === "sell" ? taker : "both" });
  }

  /** X27: behind the market's last trade. */
  payVenue(): void {
    if (this.#venueFees > 0n) this.model.money.add(`${this.model.parameters.venue}/0`, this.market.quote, { free: this.#venueFees });
  }

  #isInBook(order: ModelOrder, side: Side): boolean {
    return order.side === side && isResting(order) && !this.absent.has(order.name);
  }

  #fill(order: ModelOrder, size: bigint): void {
    const left = order.size - size;
    if (left === 0n) this.#close(order);
    else this.#replace(order, { ...order, size: left, resting: order.resting && { ...order.resting, size: left } });
  }

  #replace(before: ModelOrder, after: ModelOrder): void {
    this.model.money.reserve(before.subaccount, this.market, { before, after });
    this.model.orders.set(before.name, after);
    this.#orders.set(before.name, after);
  }

  #close(order: ModelOrder): void {
    this.model.close(order);
    this.#orders.delete(order.name);
  }
}

export function reportedOrder({ market, side, price, size, subaccountSlot, id }: ModelOrder) {
  return { market, side, price: Number(price), size: Number(size), subaccount: subaccountSlot, id };
}

/** The finalizer of MurmurHash3. */
function fmix32(word: bigint): number {
  let mixed = word ^ (word >> 16n);
  mixed = (mixed * 0x85eb_ca6bn) % WORD;
  mixed ^= mixed >> 13n;
  mixed = (mixed * 0xc2b2_ae35n) % WORD;
  return Number(mixed ^ (mixed >> 16n));
}
