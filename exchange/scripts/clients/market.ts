/** The others in the market: reporters who move the mark, a maker with thin quotes around it, and a taker who fills the bots' orders. */

import type { Client } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import type { Side } from "../../../types/markets/terms.ts";
import { placeOrder, quoteLayer } from "../../client/market_operations.ts";
import { markets } from "../../client/markets/index.ts";
import { margin } from "../../modules/margin/client/index.ts";
import { type OraclesClient, oracles } from "../../modules/oracles/client/index.ts";
import { NEW_TICK, tickOf } from "./chain_record.ts";
import { type Order, PRICE_STEP, sizeOf, type Terms } from "./front_end.ts";
import { programs, sleep } from "./runtime/clock.ts";
import type { World } from "./world.ts";

export const UNPROVEN = { prove: false, sealed: false } as const;
/** How far the maker's quotes are from the index, in steps. */
export const SPREAD_STEPS = 8;

export const FIRST_PRICE = 1_000 * PRICE_STEP;
/** Each bot begins with a long position, which its stops protect. */
const FIRST_LOTS = 60;
const ISOLATED_SYMBOL = "ETH-PERP";
const MOVE_MS = 2_000;
export const REPORT_MS_MAX = 3_500;

export class Market {
  /** The index, which is a multiple of the step. */
  price = FIRST_PRICE;
  isMoving = false;
  readonly #world: World;
  readonly #maker: Client;
  readonly #taker: Client;
  readonly #reporters: readonly OraclesClient[];
  #lastId = 0;

  constructor(world: World) {
    this.#world = world;
    this.#maker = world.clientOf("maker");
    this.#taker = world.clientOf("taker");
    this.#reporters = (world.plan.isSpot ? [] : [1, 2, 3]).map((number) => world.clientOf(`reporter-${number}`).use(oracles).oracles);
  }

  /** Resolves when all have deposited, and the market trades. */
  async open(): Promise<void> {
    const { plan, chain } = this.#world;
    const bots = plan.frontEnds.map((name) => this.#world.clientOf(name));
    void this.#run();
    await Promise.all([this.#maker, this.#taker, ...bots].map((client) => this.#deposit(client)));
    if (plan.isSpot) return;
    while (chain.contract?.status !== "live") await sleep(100);
    await Promise.all([
      this.#place(this.#maker, { side: "sell", price: this.price, lots: FIRST_LOTS * bots.length }, "limit"),
      ...bots.map((client) => this.#place(client, { side: "buy", price: this.price, lots: FIRST_LOTS }, "limit")),
    ]);
  }

  /** Resolves when the contract trades, and each bot's account has margin for it. */
  async listIsolated(): Promise<void> {
    const world = this.#world;
    const terms = { feed: "ETH/USD", tick: String(NEW_TICK), lot: sizeOf(1), isolated: true };
    await this.#maker.use(margin).margin.openContract({ ...UNPROVEN, ...terms });
    const money = { ...UNPROVEN, amount: "100000", asset: "USD", for: ISOLATED_SYMBOL };
    await Promise.all(world.plan.frontEnds.map((name) => world.clientOf(name).use(margin).margin.deposit(money)));
    while (world.chain.isolated?.status !== "live") await sleep(100);
  }

  /** Another program of the account places it, so the front end learns nothing of the contract. It meets no fault of the wire. */
  placeIsolated(name: string, { number: id, side, price, lots }: Order): Promise<unknown> {
    const order = { ...UNPROVEN, market: ISOLATED_SYMBOL, id, price: String(price), size: sizeOf(lots) };
    return programs.run(undefined, () => this.#world.clientOf(name).use(margin).margin[side](order));
  }

  /** Trades against an order on this side, and against any better one first. */
  async fill({ side, price, lots }: Terms & { readonly side: Side }): Promise<void> {
    await this.#place(this.#taker, { side: side === "buy" ? "sell" : "buy", price, lots }, "immediateOrCancel").catch(ignoreRefusal);
  }

  /** It lags behind `price`. */
  get mark(): number {
    const { contract } = this.#world.chain;
    return contract === undefined ? this.price : contract.mark * tickOf(contract.market);
  }

  /** The mark follows within about a second. */
  fallBelow(price: number): void {
    if (this.price < price || !this.isMoving) return;
    this.price = PRICE_STEP * Math.floor(price / PRICE_STEP);
    this.#report();
  }

  /** Leaves a bid in the book. */
  async bid(terms: Terms): Promise<void> {
    await this.#place(this.#taker, { ...terms, side: "buy" }, "limit").catch(ignoreRefusal);
  }

  async #deposit(client: Client): Promise<void> {
    const money = { ...UNPROVEN, amount: "1000000", asset: "USD" };
    if (!this.#world.plan.isSpot) await client.use(margin).margin.deposit({ ...money, amount: "100000" });
    else for (const each of [money, { ...money, amount: "10", asset: "BTC" }]) await client.use(markets).markets.deposit(each);
  }

  #place(client: Client, { side, price, lots }: Terms & { readonly side: Side }, mode: "limit" | "immediateOrCancel"): Promise<unknown> {
    const { subaccount, chain } = this.#world;
    const order = { market: chain.market, subaccount, id: PRICE_STEP + ++this.#lastId, side, size: lots, mode };
    return client.send([placeOrder({ ...order, price: price / tickOf(chain.market) })], UNPROVEN);
  }

  async #run(): Promise<never> {
    const { chain, subaccount } = this.#world;
    const random = this.#world.randomOf("market");
    for (let reportedMs = -REPORT_MS_MAX; ; await sleep(this.isMoving ? MOVE_MS : 250)) {
      if (this.isMoving) {
        this.price += PRICE_STEP * (random.between(-4, 4) + Math.sign(FIRST_PRICE - this.price));
        const levelAt = (steps: number) => ({
          price: (this.price + steps * PRICE_STEP) / tickOf(chain.market),
          size: random.between(1, 5),
        });
        const quote = { market: chain.market, subaccount, bid: levelAt(-SPREAD_STEPS), ask: levelAt(SPREAD_STEPS) };
        this.#maker.send([quoteLayer({ ...quote, number: Date.now() * 1_000 })], UNPROVEN).catch(ignoreRefusal);
      } else if (performance.now() < reportedMs + REPORT_MS_MAX) continue;
      reportedMs = performance.now();
      this.#report();
    }
  }

  #report(): void {
    const prices = { "BTC/USD": String(this.price), ...(this.#world.hasIsolated && { "ETH/USD": String(FIRST_PRICE) }) };
    for (const each of this.#reporters) each.report(prices, { prove: false }).catch(ignoreRefusal);
  }
}

/** These traders meet halts and new ticks too, and nothing depends on any one of their transactions. */
export function ignoreRefusal(error: unknown): void {
  if (!(error instanceof ClientError)) throw error;
}
