/** The tables of the markets' model, and the changes that operations and matching share. Shares no code with `state/`. */

import { assert } from "../../../../types/assert.ts";
import type { MarketParameters } from "../../../../types/markets/parameters.ts";
import { changesOf } from "../../../../types/revisions.ts";
import type { GoneReason, MarketEvent } from "../../../types/markets/market_event.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { ModelFunds } from "./model_funds.ts";
import { type BestPrices, type Prices, pricesOf } from "./model_prices.ts";
import type {
  ModelAgent,
  ModelCancelScope,
  ModelHolding,
  ModelMarket,
  ModelMarketAsset,
  ModelMarketLimits,
  ModelOrder,
  ModelQuoteNumber,
  ModelSubaccount,
} from "./model_records.ts";
import { ModelRows, ModelSlots } from "./model_rows.ts";

export const isInScope = (order: ModelOrder, { market, sides }: ModelCancelScope): boolean =>
  (sides & (order.side === "buy" ? 1 : 2)) !== 0 && (market === ALL_MARKETS || order.market === market);

export class ModelState {
  readonly parameters: MarketParameters;
  readonly limits: ModelMarketLimits;
  readonly assets: ModelRows<ModelMarketAsset>;
  readonly markets: ModelRows<ModelMarket>;
  readonly subaccounts: ModelRows<ModelSubaccount>;
  readonly holdings: ModelRows<ModelHolding>;
  readonly quoteNumbers: ModelRows<ModelQuoteNumber>;
  readonly agents: ModelRows<ModelAgent>;
  /** The former owner of each closed subaccount, by slot. */
  readonly closed: ModelRows<Pick<ModelSubaccount, "owner" | "number">>;
  readonly orders: ModelRows<ModelOrder>;
  readonly money: ModelFunds;
  readonly slots: Readonly<Record<"subaccounts" | "holdings" | "orders" | "agents", ModelSlots>>;
  /** Orders that ended before matching, by slot. Their events come after the transactions, which may still be rolled back. */
  protected readonly ended: ModelRows<{ readonly order: ModelOrder; readonly why: GoneReason }>;
  /** Each market before the block, by its number. */
  protected readonly before = new Map<number, { readonly market: ModelMarket; readonly best: BestPrices }>();
  /** Registers what to do if the current linked chain or group is rolled back. */
  readonly onUndo: (undo: () => void) => void;
  #isForGood = false;
  /** Set before each block. */
  changes = changesOf(0);
  /** X132: returns whether the running transaction's allowance covers the work. */
  takeWork: (work: number) => boolean = () => false;
  version = 1;
  height = 0;
  timeMs = 0;
  /** X500: where deadline time has stopped last, and until which block time. */
  halt = { atMs: 0, untilMs: 0 };
  #turn = 0;
  /** The next queue position in the books. */
  place = 0;
  /** The events of the last block, in order. */
  events: MarketEvent[] = [];

  constructor(
    { parameters, limits }: { readonly parameters: MarketParameters; readonly limits: ModelMarketLimits },
    register: (undo: () => void) => void,
  ) {
    const onUndo = (undo: () => void): void => {
      if (!this.#isForGood) register(undo);
    };
    this.onUndo = onUndo;
    this.parameters = parameters;
    this.limits = limits;
    this.assets = new ModelRows(onUndo);
    this.markets = new ModelRows(onUndo);
    this.subaccounts = new ModelRows(onUndo);
    this.holdings = new ModelRows(onUndo);
    this.quoteNumbers = new ModelRows(onUndo);
    this.agents = new ModelRows(onUndo);
    this.closed = new ModelRows(onUndo);
    this.orders = new ModelRows(onUndo);
    this.ended = new ModelRows(onUndo);
    const newSlots = (): ModelSlots => new ModelSlots(onUndo);
    this.slots = { subaccounts: newSlots(), holdings: newSlots(), orders: newSlots(), agents: newSlots() };
    const { holdings, subaccounts, slots } = this;
    this.money = new ModelFunds({ holdings, subaccounts, holdingSlots: slots.holdings }, parameters.feeLevels);
    this.openSubaccount(parameters.venue, 0);
  }

  /** X72: at genesis, or before anything else in a block. */
  upgrade({ height, timeMs }: { readonly height: number; readonly timeMs: number }): void {
    this.version = 2;
    this.onUndo(() => {
      this.version = 1;
    });
    for (const { name, quoted } of this.subaccounts.all()) {
      this.changeSubaccount(name, { fromHeight: Math.max(1, height), quoted: Math.min(quoted, 1_000 * timeMs) });
    }
  }

  /** No rollback undoes what `act` changes. */
  forGood(act: () => void): void {
    this.#isForGood = true;
    act();
    this.#isForGood = false;
  }

  /** The best prices before the block, and the reference and band of version 2. */
  pricesIn(market: ModelMarket): Prices {
    const best = this.before.get(market.market)?.best ?? { bid: 0n, ask: 0n };
    const { quietBandStays } = this.changes;
    return pricesOf(market, best, { timeMs: this.timeMs, bandPpm: this.parameters.bandPpm, quietBandStays });
  }

  unitOf({ quote }: ModelMarket): bigint {
    return this.assets.get(String(quote))?.unit ?? 0n;
  }

  /** X132: the orders that may end in a block for one cause. */
  get endsMax(): number {
    return this.changes.boundedTrading ? this.limits.endsMax : Number.POSITIVE_INFINITY;
  }

  /** What a subaccount's turn takes of the expiries of a block. */
  expiryCostOf(subaccount: string): number {
    return this.ordersOf(subaccount).length || Number(this.changes.boundedTrading);
  }

  /** Whether an order is below the minimum notional (X11). */
  isTooSmall({ price, size }: Pick<ModelOrder, "price" | "size">, market: ModelMarket): boolean {
    return price * size * market.tickValue < BigInt(this.parameters.orderUnitsMin) * this.unitOf(market);
  }

  openSubaccount(owner: string, number: number): void {
    const name = `${owner}/${number}`;
    const slot = this.slots.subaccounts.take();
    const fromHeight = this.version === 1 ? 0 : this.height;
    const unset = { holding: 0, quoted: 0, cancelAfter: 0, orderUnitsMax: 0n, deferredCancel: undefined, penaltyTillMs: 0, quoteNumber: 0 };
    this.subaccounts.set(name, { name, owner, number, slot, fromHeight, cancelAfterMs: 0, ...unset });
  }

  subaccountOf(name: string): ModelSubaccount {
    const found = this.subaccounts.get(name);
    assert(found !== undefined, "the subaccount is open");
    return found;
  }

  changeSubaccount(name: string, change: Partial<ModelSubaccount>): void {
    this.subaccounts.set(name, { ...this.subaccountOf(name), ...change });
  }

  changeMarket(named: Pick<ModelMarket, "market">, change: Partial<ModelMarket>): void {
    this.markets.set(String(named.market), { ...this.marketOf(named), ...change });
  }

  marketOf({ market }: Pick<ModelOrder, "market">): ModelMarket {
    const found = this.markets.get(String(market));
    assert(found !== undefined, "an order is of a market that there is");
    return found;
  }

  ordersOf(subaccount: string): readonly ModelOrder[] {
    return this.orders.all().filter((order) => order.subaccount === subaccount);
  }

  /** Accepts an order and reserves its funds. */
  accept(
    { name: subaccount, owner, slot: subaccountSlot }: ModelSubaccount,
    order: Pick<ModelOrder, "id" | "market" | "side" | "price" | "size" | "till" | "mode" | "isSealed" | "isClamped">,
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
    this.close(order);
    this.ended.set(String(order.slot), { order, why });
  }

  /** Returns how many it has ended. */
  endInScope(subaccount: string, scope: ModelCancelScope): number {
    const ending = this.ordersOf(subaccount).filter((order) => isInScope(order, scope));
    for (const order of ending) this.end(order, "cancelled");
    return ending.length;
  }

  /** Frees an order's money and slot, without an event. */
  close(order: ModelOrder): void {
    this.money.reserve(order.subaccount, this.marketOf(order), { before: order });
    this.orders.set(order.name, undefined);
    this.slots.orders.leave(order.slot);
  }

  isOver({ till }: ModelOrder): boolean {
    return till !== 0 && till <= this.timeMs;
  }

  isSwitchDue({ cancelAfter, cancelAfterMs }: ModelSubaccount): boolean {
    return (cancelAfter !== 0 && cancelAfter < this.height) || (cancelAfterMs !== 0 && cancelAfterMs <= this.timeMs);
  }

  /** Adds the event `market`. */
  reportMarket(named: Pick<ModelMarket, "market">): void {
    const { market, state, base, quote, lot, tickValue, batchMs, auctionAtMs: atMs } = this.marketOf(named);
    const auction = atMs === 0 ? {} : { auction: { batchMs, atMs } };
    this.events.push({ type: "market", market, state, base, quote, lot: Number(lot), tickValue: Number(tickValue), ...auction });
  }
}
