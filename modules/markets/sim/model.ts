/** An independent model of the markets, written from modules/markets/SPEC.md with Maps, BigInt and full scans. Shares only result codes
 *  with `state/`. This file has the tables and the work before and after a block's transactions. model_operations.ts has the operations. */

import { assert } from "../../../types/assert.ts";
import type { GoneReason, MarketEvent } from "../../../types/markets/market_event.ts";
import type { MarketParameters, Side } from "../../../types/markets/markets.ts";
import { type MatchingContext, matchMarket, type Parties } from "./model_matching.ts";
import { feeOf, ModelMoney } from "./model_money.ts";
import type {
  ModelAgent,
  ModelHolding,
  ModelMarket,
  ModelMarketAsset,
  ModelMarketLimits,
  ModelOrder,
  ModelSubaccount,
} from "./model_records.ts";
import { ModelRows, ModelSlots } from "./model_rows.ts";

export class MarketsModel {
  readonly parameters: MarketParameters;
  readonly limits: ModelMarketLimits;
  readonly assets: ModelRows<ModelMarketAsset>;
  readonly markets: ModelRows<ModelMarket>;
  readonly subaccounts: ModelRows<ModelSubaccount>;
  readonly holdings: ModelRows<ModelHolding>;
  readonly agents: ModelRows<ModelAgent>;
  /** The former owner of each closed subaccount, by slot. */
  readonly closed: ModelRows<Pick<ModelSubaccount, "owner" | "number">>;
  readonly orders: ModelRows<ModelOrder>;
  readonly money: ModelMoney;
  readonly slots: Readonly<Record<"subaccounts" | "holdings" | "orders" | "agents", ModelSlots>>;
  /** Orders that ended before matching, by slot. Their events come after the transactions, which may still be rolled back. */
  readonly #ended: ModelRows<{ readonly order: ModelOrder; readonly why: GoneReason }>;
  /** X11: by market, the highest price at which a sell order is valued. Undefined if the market had no sell order before the block. */
  readonly sellPricesMax = new Map<number, bigint | undefined>();
  /** X11: the orders that this block has scanned for cancellation: in operations that may be rolled back, and by subaccount where some
   *  remain. */
  looks = { undoable: 0, bySubaccount: new Map<string, number>() };
  height = 0;
  timeMs = 0;
  #turn = 0;
  /** The next queue position in the books. */
  place = 0;
  /** The events of the last block, in order. */
  events: readonly MarketEvent[] = [];

  constructor(
    { parameters, limits }: { readonly parameters: MarketParameters; readonly limits: ModelMarketLimits },
    onUndo: (undo: () => void) => void,
  ) {
    this.parameters = parameters;
    this.limits = limits;
    this.assets = new ModelRows(onUndo);
    this.markets = new ModelRows(onUndo);
    this.subaccounts = new ModelRows(onUndo);
    this.holdings = new ModelRows(onUndo);
    this.agents = new ModelRows(onUndo);
    this.closed = new ModelRows(onUndo);
    this.orders = new ModelRows(onUndo);
    this.#ended = new ModelRows(onUndo);
    const newSlots = (): ModelSlots => new ModelSlots(onUndo);
    this.slots = { subaccounts: newSlots(), holdings: newSlots(), orders: newSlots(), agents: newSlots() };
    const { holdings, subaccounts, slots } = this;
    this.money = new ModelMoney({ holdings, subaccounts, holdingSlots: slots.holdings }, parameters.feeLevels);
    this.openSubaccount(parameters.venue, 0);
  }

  /** Before the transactions: X11, X18, X21. */
  begin({ height, timeMs }: { readonly height: number; readonly timeMs: number }): void {
    this.height = height;
    this.timeMs = timeMs;
    this.events = [];
    this.looks = { undoable: 0, bySubaccount: new Map() };
    for (const { market } of this.markets.all()) this.sellPricesMax.set(market, this.#bestSaleIn(market));
    const unconfirmed = this.#unconfirmedSales();
    for (const order of unconfirmed) this.end(order, "room");
    let room = this.limits.expiriesMax - unconfirmed.length;
    const due = this.orders.all().filter((order) => this.#isOver(order));
    due.sort((left, right) => left.till - right.till || left.slot - right.slot);
    const ending = due.slice(0, room);
    for (const order of ending) this.end(order, "time");
    room -= ending.length;
    const silent = this.subaccounts.all().filter((subaccount) => this.#isSilent(subaccount));
    silent.sort((left, right) => left.cancelAfter - right.cancelAfter || left.slot - right.slot);
    for (const subaccount of silent) {
      if (room <= 0) return;
      const own = this.ordersOf(subaccount.name);
      for (const order of own) this.end(order, "silence");
      this.subaccounts.set(subaccount.name, { ...subaccount, cancelAfter: 0 });
      room -= own.length;
    }
  }

  /** After the transactions: X20 to X26. */
  finish(): void {
    const markets = this.markets.all().sort((left, right) => left.market - right.market);
    const first = markets.length === 0 ? 0 : this.height % markets.length;
    const room = { block: this.limits.tradesMax, vainLooks: this.limits.vainLooksMax };
    for (const market of [...markets.slice(first), ...markets.slice(0, first)]) {
      this.#reportState(market);
      this.#reportEnded(market);
      const earned = { fees: 0n };
      matchMarket(this.#groundOf(market, { room, earned }));
      if (earned.fees > 0n) this.money.add(`${this.parameters.venue}/0`, market.quote, { free: earned.fees });
    }
    for (const slots of Object.values(this.slots)) slots.endBlock();
  }

  /** X11: the orders evicted from a crowded chain: sell orders without as many buy orders beside them, highest price and newest first. */
  #unconfirmedSales(): readonly ModelOrder[] {
    const tooMany = this.orders.all().length - this.limits.ordersCrowded;
    if (tooMany <= 0) return [];
    const sides = this.markets.all().map(({ market }) => {
      const own = this.orders.all().filter((order) => order.market === market);
      const sales = own.filter(({ side }) => side === "sell");
      return { market, sales, beyond: sales.length - (own.length - sales.length) };
    });
    const [most] = sides.sort((left, right) => right.beyond - left.beyond || left.market - right.market);
    if (most === undefined || most.beyond <= 0) return [];
    const placeOf = ({ resting }: ModelOrder): number => resting?.place ?? 0;
    most.sales.sort((left, right) => Number(right.price - left.price) || placeOf(right) - placeOf(left));
    return most.sales.slice(0, Math.min(tooMany, most.beyond, this.limits.expiriesMax));
  }

  #bestSaleIn(market: number): bigint | undefined {
    const prices = this.orders.all().flatMap((order) => (order.market === market && order.side === "sell" ? [order.price] : []));
    return prices.toSorted((left, right) => (left < right ? -1 : 1))[0];
  }

  openSubaccount(owner: string, number: number): void {
    const name = `${owner}/${number}`;
    const slot = this.slots.subaccounts.take();
    this.subaccounts.set(name, { name, owner, number, slot, holding: 0, quoted: 0, cancelAfter: 0 });
  }

  marketOf({ market }: Pick<ModelOrder, "market">): ModelMarket {
    const found = this.markets.get(String(market));
    assert(found !== undefined, "an order is of a market that there is");
    return found;
  }

  ordersOf(subaccount: string): readonly ModelOrder[] {
    return this.orders.all().filter((order) => order.subaccount === subaccount);
  }

  /** Accepts an order and reserves its money. */
  accept(
    { name: subaccount, owner, slot: subaccountSlot }: ModelSubaccount,
    order: Pick<ModelOrder, "id" | "market" | "side" | "price" | "size" | "till" | "mode" | "isSealed">,
  ): ModelOrder {
    const own = { name: `${subaccount}/${order.id}`, subaccount, subaccountSlot, owner };
    const accepted = { ...order, ...own, slot: this.slots.orders.take(), turn: ++this.#turn, resting: undefined };
    const market = this.marketOf(order);
    for (const asset of [market.base, market.quote]) this.money.open(subaccount, asset);
    this.money.reserve(subaccount, market, { after: order });
    this.orders.set(own.name, accepted);
    return accepted;
  }

  /** Ends an order before matching. */
  end(order: ModelOrder, why: GoneReason): void {
    this.#close(order);
    this.#ended.set(String(order.slot), { order, why });
  }

  #close(order: ModelOrder): void {
    this.money.reserve(order.subaccount, this.marketOf(order), { before: order });
    this.orders.set(order.name, undefined);
    this.slots.orders.leave(order.slot);
  }

  #isOver({ till }: ModelOrder): boolean {
    return till !== 0 && till <= this.timeMs;
  }

  #isSilent({ cancelAfter }: ModelSubaccount): boolean {
    return cancelAfter !== 0 && cancelAfter < this.height;
  }

  #notify(event: MarketEvent): void {
    (this.events as MarketEvent[]).push(event);
  }

  #reportState({ told, ...market }: ModelMarket): void {
    if (told === market.state) return;
    this.markets.set(String(market.market), { ...market, told: market.state });
    this.#notify({ type: "market", ...market, lot: Number(market.lot), tickValue: Number(market.tickValue) });
  }

  #reportEnded({ market }: ModelMarket): void {
    const ended = this.#ended.all().filter(({ order }) => order.market === market);
    for (const { order, why } of ended.sort((left, right) => left.order.slot - right.order.slot)) {
      this.#ended.set(String(order.slot), undefined);
      this.#notify({ type: "gone", ...reportedOrder(order), why });
    }
  }

  #groundOf(
    market: ModelMarket,
    { room, earned }: { readonly room: { block: number; vainLooks: number }; readonly earned: { fees: bigint } },
  ): MatchingContext {
    const { marketTradesMax, fillOrKillOrdersMax, fillOrKillOrdersMin } = this.limits;
    let left = marketTradesMax;
    return {
      state: market.state,
      height: this.height,
      bandPpm: BigInt(this.parameters.bandPpm),
      orders: () => this.orders.all().filter((order) => order.market === market.market),
      order: (name) => this.orders.get(name),
      dueFor: (order) => {
        if (this.#isOver(order)) return "time";
        const subaccount = this.subaccounts.get(order.subaccount);
        return subaccount !== undefined && this.#isSilent(subaccount) ? "silence" : undefined;
      },
      rest: (order, price) => this.#rest(order, price),
      trade: (parties, terms) => {
        left -= 1;
        room.block -= 1;
        earned.fees += this.#trade(parties, { ...terms, market });
      },
      end: (order, why) => {
        this.#close(order);
        this.#notify({ type: "gone", ...reportedOrder(order), why });
      },
      get room() {
        return Math.min(left, room.block);
      },
      get mayLookAt() {
        const isHurried = room.vainLooks <= 0;
        return { isHurried, count: isHurried ? fillOrKillOrdersMin : fillOrKillOrdersMax };
      },
      noteVainLooks: (count) => {
        room.vainLooks -= count;
      },
    };
  }

  #rest(order: ModelOrder, price: bigint): void {
    const place = this.place++;
    const resting = { ...order, price, resting: { place, price, size: order.size } };
    this.money.reserve(order.subaccount, this.marketOf(order), { before: order, after: resting });
    this.orders.set(order.name, resting);
    this.#notify({ type: "rested", ...reportedOrder(resting), place, tillMs: order.till });
  }

  /** Returns what the venue earns. */
  #trade(
    { buyer, seller, taker }: Parties,
    terms: { readonly price: bigint; readonly size: bigint; readonly market: ModelMarket },
  ): bigint {
    const { price, size, market } = terms;
    const { quote, base } = market;
    const value = price * size * market.tickValue;
    const unit = this.assets.get(String(quote))?.unit ?? 0n;
    const feeFor = (order: ModelOrder): bigint => {
      const { takerPpm, makerPpm } = this.money.levelOf(order.subaccount, { asset: quote, unit, timeMs: this.timeMs });
      return feeOf(value, taker === "both" || taker === order.side ? takerPpm : makerPpm);
    };
    const fees = { buy: feeFor(buyer), sell: feeFor(seller) };
    this.#fill(buyer, size, market);
    this.#fill(seller, size, market);
    this.money.add(buyer.subaccount, quote, { free: -value - fees.buy });
    this.money.add(buyer.subaccount, base, { free: size * market.lot });
    this.money.add(seller.subaccount, base, { free: -size * market.lot });
    this.money.add(seller.subaccount, quote, { free: value - fees.sell });
    for (const { subaccount } of [buyer, seller]) this.money.noteTraded(subaccount, quote, { value, timeMs: this.timeMs });
    const told = (order: ModelOrder, side: Side) => {
      const { subaccountSlot, id } = order;
      return { subaccount: subaccountSlot, id, fee: Number(fees[side]), left: Number(order.size - size) };
    };
    const traded = { market: market.market, price: Number(price), size: Number(size), taker };
    this.#notify({ type: "fill", ...traded, buyer: told(buyer, "buy"), seller: told(seller, "sell") });
    return fees.buy + fees.sell;
  }

  /** Fills part of an order and releases the reserve that it no longer needs. */
  #fill(order: ModelOrder, size: bigint, market: ModelMarket): void {
    const left = order.size - size;
    if (left === 0n) return this.#close(order);
    const resting = order.resting && { ...order.resting, size: left };
    const rest = { ...order, size: left, resting };
    this.money.reserve(order.subaccount, market, { before: order, after: rest });
    this.orders.set(order.name, rest);
  }
}

function reportedOrder({ market, side, price, size, subaccountSlot, id }: ModelOrder) {
  return { market, side, price: Number(price), size: Number(size), subaccount: subaccountSlot, id };
}
