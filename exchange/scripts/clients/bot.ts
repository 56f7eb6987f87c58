/** A bot that trades through one front end, and notes what it is told. It draws routines that race with fills and with the mark. */

import type { Stream } from "../../../chaos/trace/streams.ts";
import { assert } from "../../../types/assert.ts";
import type { Side } from "../../../types/markets/terms.ts";
import { type AccountRecord, describeOpen } from "./chain_record.ts";
import {
  type FrontEnd,
  isTrigger,
  LARGE_LOTS,
  numberOfPrice,
  type Order,
  type OrderKind,
  PRICE_STEP,
  type Terms,
  type Told,
  type View,
} from "./front_end.ts";
import { toldOf } from "./front_ends/outcomes.ts";
import { type Market, SPREAD_STEPS } from "./market.ts";
import type { Routine } from "./plan.ts";
import { type Program, programs, sleep } from "./runtime/clock.ts";
import type { World } from "./world.ts";

export interface Moment {
  readonly ms: number;
  /** The chain's. */
  readonly height: number;
  /** That of the bot's slowest node. */
  readonly servedHeight: number;
}

export interface Call {
  readonly type: "place" | "amend" | "cancel" | "cancelAll" | "status";
  readonly order?: Order;
  /** Of an amendment. */
  readonly terms?: Terms;
  readonly start: Moment;
  /** Undefined while it is under way. */
  told?: Told & Moment;
}

export interface Look extends View {
  readonly start: Moment;
  readonly end: Moment;
}

export interface BotOptions {
  readonly world: World;
  readonly market: Market;
  readonly record: AccountRecord;
  readonly program: Program;
  readonly frontEnd: FrontEnd;
  /** All that its key has signed. */
  readonly signatures: readonly { readonly ms: number; readonly bytes: Uint8Array }[];
}

const ROUTINES_AT_ONCE = 3;
/** More than the SDK reserves nonces for. */
const FLOOD_ORDERS = 300;
/** More than other orders add to the position while a batch is on its way. */
const REVERSED_LOTS = 40;

export class Bot {
  readonly options: BotOptions;
  readonly orders: Order[] = [];
  readonly calls: Call[] = [];
  readonly looks: Look[] = [];
  readonly #random: Stream;
  readonly #frontEnd: FrontEnd;
  #endMs = 0;

  constructor(options: BotOptions) {
    this.options = options;
    this.#frontEnd = options.frontEnd;
    this.#random = options.world.randomOf(`bot/${options.record.name}`);
  }

  /** Begins calls for this long. */
  trade(ms: number): void {
    const { routines, faults } = this.options.world.plan;
    this.#endMs = performance.now() + ms;
    const repeat = async (act: () => Promise<unknown>): Promise<void> => {
      // A call that hangs must not end the load.
      while (await this.#pause(400)) await Promise.race([act(), sleep(4_000)]);
    };
    if (routines.includes("flood")) void this.#flood();
    else for (let count = 0; count < ROUTINES_AT_ONCE; count++) void repeat(() => this.#perform(this.#random.pick(routines)));
    void repeat(() => Promise.all([this.look(), sleep(faults.includes("newTick") ? 300 : 1_500)]));
  }

  /** Places and cancels three orders at once. Resolves with what went wrong, if anything did. */
  async probe(): Promise<string | undefined> {
    const probes = [1, 2, 3].map(async () => {
      const order = this.#newOrder("postOnly", "buy", -2 * SPREAD_STEPS);
      const placed = await this.#place(order);
      const told = placed.type === "done" ? await this.#cancel(order) : placed;
      // A stop that has fired sells in every block until it is filled, and removes the bids of its own account.
      const isRemoved = told.type !== "undecided" && this.options.record.order(order.number).isSelfTradePrevented;
      return told.type === "done" || isRemoved ? [] : `order ${order.number}: ${describeTold(told)}`;
    });
    return (await Promise.all(probes)).flat()[0];
  }

  async look(): Promise<Look | string | undefined> {
    const start = this.#now();
    const view = await programs.run(this.options.program, () => this.#frontEnd.view?.());
    if (typeof view !== "object") return view;
    const look = { ...view, start, end: this.#now() };
    this.looks.push(look);
    this.#log(`is shown position ${view.positionLots ?? "none"}, and ${describeOpen(view.orders)}`);
    return look;
  }

  async status(order: Order): Promise<Told | undefined> {
    const { status } = this.#frontEnd;
    return status && (await this.#call({ type: "status", order }, () => status(order)));
  }

  #perform(routine: Routine): Promise<unknown> {
    const random = this.#random;
    const has = (kind: OrderKind): boolean => !this.options.world.plan.isSpot && this.#frontEnd.kinds.includes(kind);
    if (routine === "bracket" && has("stop") && this.#frontEnd.hasBrackets === true) return this.#bracket();
    if ((routine === "stop" || routine === "stopLimit") && has(routine))
      return this.#manage(this.#newOrder(routine, "sell", -random.between(1, 3)));
    if (routine === "close" && has("close")) return this.#close();
    if (routine === "large") return this.#manage(this.#newOrder("postOnly", "buy", -2 * SPREAD_STEPS, { lots: LARGE_LOTS }));
    if (routine === "take") return this.#manage(this.#newOrder("limit", "buy", SPREAD_STEPS));
    if (routine === "cancelAll") return this.#cancelAll();
    if (routine === "isolated") return this.#placeIsolated().then(() => this.#cancelAll());
    if (routine === "batch") return this.#batch();
    if (routine === "joined") return this.#joined();
    return this.#manage(this.#newQuote());
  }

  /** Places the order, changes it a few times, and mostly cancels it. */
  async #manage(order: Order): Promise<void> {
    const random = this.#random;
    let told = await this.#place(order);
    if (told.type === "undecided") await this.status(order);
    if (told.type !== "done") return;
    for (let count = random.between(0, 3); count > 0 && told.type !== "ended" && (await this.#pause(500)); count--) {
      await this.#race(order);
      if (this.#frontEnd.isGateway === true && random.chance(0.5)) void this.#amend(order);
      told = (await (random.chance(0.8) ? this.#amend(order) : this.status(order))) ?? told;
      if (order.kind === "stop") await this.look();
    }
    await this.#race(order);
    if (random.chance(0.8) && (await this.#pause(50))) await this.#cancel(order);
  }

  /** Often lets the order trade or fire during the next call. */
  async #race(order: Order): Promise<void> {
    if (this.#random.chance(0.4)) return;
    if (!isTrigger(order)) return void this.#fill(order, this.#random.between(1, 3));
    const { market } = this.options;
    market.fallBelow(this.#priceOf(order));
    if (this.#random.chance(0.5)) await this.#pause(1_500);
    else for (let waits = 0; waits < 20 && market.mark > this.#priceOf(order); waits++) await sleep(150);
  }

  async #bracket(): Promise<void> {
    const random = this.#random;
    const { record, market, world } = this.options;
    const lots = random.between(5, 9);
    // The entry is the bot's best bid, so that the taker's lots go to it.
    const bids = this.orders.flatMap(({ number, side }) => (side === "buy" && record.order(number).open.get(world.chain.height)) || []);
    const steps = Math.max(0, ...bids.map(({ price }) => Math.floor((price - market.price) / PRICE_STEP)));
    const stop = this.#newOrder("stop", "sell", -random.pick([3, 12, 12]), { lots });
    const exits = [
      stop,
      ...(random.chance(0.6)
        ? [
            this.#newOrder(
              "takeProfit",
              "sell",
              Math.max(steps, Math.ceil((market.mark - market.price) / PRICE_STEP)) + random.between(1, 4),
              { lots },
            ),
          ]
        : []),
    ];
    const entry = this.#newOrder("limit", "buy", steps, { lots, exits });
    if ((await this.#place(entry)).type !== "done") return;
    await this.#fill(entry, random.pick([1, 2, 2, lots]));
    for (let count = random.between(2, 4); count > 0 && (await this.#pause(900)); count--) {
      if (random.chance(0.2)) void this.#fill(entry, 1);
      await this.look();
      await this.#amend(random.pick([stop, stop, entry, ...exits]));
    }
    if (await this.#pause(500)) await this.#cancel(random.pick([entry, entry, stop]));
  }

  async #close(): Promise<void> {
    const { record, market } = this.options;
    const lots = record.positionLots.at(-1) ?? 0;
    if (lots <= 0) return this.#manage(this.#newOrder("limit", "buy", SPREAD_STEPS));
    const order = this.#newOrder("close", "sell", 1, { lots });
    await market.bid(order);
    if (await this.#pause(50)) await this.#manage(order);
  }

  /** Sends an entry and its stop in one call. The entry adds to the long position, or reverses it. */
  async #batch(): Promise<void> {
    const { record, market } = this.options;
    if (this.#random.chance(0.5)) {
      const stop = this.#newOrder("stop", "sell", -12);
      return void (await this.#place(this.#newOrder("limit", "buy", SPREAD_STEPS, { lots: stop.lots, stop })));
    }
    const stop = this.#newOrder("stop", "buy", 12, { lots: REVERSED_LOTS });
    const lots = Math.max(0, record.positionLots.at(-1) ?? 0) + REVERSED_LOTS;
    const entry = this.#newOrder("limit", "sell", -SPREAD_STEPS, { lots, stop });
    await market.bid(entry);
    if (await this.#pause(50)) await this.#place(entry);
  }

  /** Three calls share a ciphertext, and the callbacks of some fail. */
  #joined(): Promise<unknown> {
    const joins = [1, 2, 3].map(() => this.#random.pick(["succeeds", "succeeds", "checkRejects", "onSignedHangs"] as const));
    return Promise.all(joins.map((join) => this.#manage(this.#newOrder("limit", "buy", -2, { join }))));
  }

  #placeIsolated(): Promise<Told> {
    const { record, market } = this.options;
    const order = this.#newOrder("limit", "buy", -SPREAD_STEPS, { isEther: true });
    return this.#call({ type: "place", order }, () => toldOf(market.placeIsolated(record.name, order), { retries: 0 }));
  }

  /** It often races with an order that is on its way. */
  async #cancelAll(): Promise<void> {
    const { cancelAll } = this.#frontEnd;
    void this.#place(this.#newQuote());
    if (cancelAll !== undefined && (await this.#pause(1_000))) await this.#call({ type: "cancelAll" }, cancelAll);
  }

  /** Sends hundreds of orders into a fault, and a few after it. */
  async #flood(): Promise<void> {
    const { wireFaults } = this.options.world;
    const send = (length: number) => Promise.all(Array.from({ length }, () => this.#place(this.#newQuote())));
    while (wireFaults.size === 0) await sleep(50);
    const rounds = this.#random.pick([1, 5]);
    for (let round = 0; round < rounds && wireFaults.size > 0; round++) await send(FLOOD_ORDERS / rounds);
    while (wireFaults.size > 0) await sleep(50);
    await send(10);
  }

  #place(order: Order): Promise<Told> {
    return this.#call({ type: "place", order }, () => {
      if (order.stop === undefined) return this.#frontEnd.place(order);
      assert(this.#frontEnd.placeAll !== undefined, "only front ends with batches get them");
      return this.#frontEnd.placeAll([order, order.stop]);
    });
  }

  #cancel(order: Order): Promise<Told> {
    return this.#call({ type: "cancel", order }, () => this.#frontEnd.cancel(order));
  }

  async #amend(order: Order): Promise<Told | undefined> {
    const { amend } = this.#frontEnd;
    if (amend === undefined || performance.now() >= this.#endMs) return undefined;
    const { market } = this.options;
    const last = this.#priceOf(order);
    // The chain refuses a new stop that the mark has reached. And a bid lets a stop that has fired trade during its amendment.
    const hasFired = (order.kind === "stop" || order.kind === "stopLimit") && last >= market.mark;
    if (hasFired) void market.bid({ price: market.price, lots: 1 });
    const price = (hasFired ? market.price - 4 * PRICE_STEP + order.number : last) + PRICE_STEP * this.#random.pick([-2, -1, 0, 0, 1]);
    const terms = { price, lots: this.#random.pick([2, 3, 4, 6, 9]) };
    return await this.#call({ type: "amend", order, terms }, () => amend(order, terms));
  }

  async #fill(order: Order, lots: number): Promise<void> {
    await sleep(this.#random.between(0, 300));
    await this.options.market.fill({ side: order.side, price: this.#priceOf(order), lots });
  }

  #priceOf(order: Order): number {
    return (this.calls.findLast((call) => call.order === order && call.terms && call.told?.type === "done")?.terms ?? order).price;
  }

  #newQuote(): Order {
    const side = this.#random.pick(["buy", "buy", "sell"] as const);
    const steps = this.#random.between(1, 4) * (side === "buy" ? -1 : 1);
    return this.#newOrder(this.#random.pick(["limit", "postOnly"]), side, steps);
  }

  #newOrder(kind: OrderKind, side: Side, stepsAbove: number, more: Partial<Order> = {}): Order {
    const number = this.orders.length + 1;
    const price = this.options.market.price + stepsAbove * PRICE_STEP + number;
    assert(numberOfPrice(price) === number, "a bot has fewer orders than a step has prices");
    const order = { number, kind, side, price, lots: this.#random.between(4, 9), exits: [], ...more };
    this.orders.push(order);
    return order;
  }

  async #call(asked: Omit<Call, "start">, act: () => Promise<Told>): Promise<Told> {
    const call: Call = { ...asked, start: this.#now() };
    const { type, order, terms } = call;
    const subject = order === undefined ? "all orders" : `order ${order.number}`;
    const placed = type === "place" && order !== undefined ? [order, ...order.exits].concat(order.stop ?? []) : [];
    const details = terms
      ? [` to ${terms.lots} at ${terms.price}`]
      : placed.map((each) => ` ${each.kind} ${each.side} ${each.lots} at ${each.price}`);
    this.calls.push(call);
    this.#log(`${subject}: calls ${type}${details.join(",")}`);
    const told = await programs.run(this.options.program, act);
    call.told = { ...told, ...this.#now() };
    this.#log(`${subject}: ${type} says ${describeTold(told)}`);
    return told;
  }

  /** Resolves with whether the bot still trades. */
  async #pause(msMax: number): Promise<boolean> {
    await sleep(this.#random.between(0, msMax));
    return performance.now() < this.#endMs;
  }

  #now(): Moment {
    const { chain, servers } = this.options.world;
    return { ms: performance.now(), height: chain.height, servedHeight: Math.min(...servers.map(({ height }) => height)) };
  }

  #log(line: string): void {
    this.options.world.log(`${this.options.record.name} ${line}`);
  }
}

export const describeTold = ({ type, text, filledLots }: Told): string =>
  `${type}${filledLots === undefined ? "" : ` with ${filledLots} filled`}${text === undefined ? "" : ` (${text})`}`;
