/** The exchange class for CCXT. It places no brackets itself, so the SDK places those that it then edits. */

import { MAY_BE_PUBLIC } from "../../../../client/exposure.ts";
import { createClient } from "../../../../client/modules/client.ts";
import { sealstone } from "../../../../scripts/entries/ccxt.ts";
import { margin } from "../../../modules/margin/client/index.ts";
import { bracketIdsOf } from "../../../modules/margin/client/terms.ts";
import {
  type Access,
  ALL_KINDS,
  exitPriceOf,
  type FrontEnd,
  lotsOf,
  type Order,
  sizeOf,
  symbolOf,
  type Terms,
  type Told,
  type View,
} from "../front_end.ts";
import { sleep } from "../runtime/clock.ts";
import type { World } from "../world.ts";
import { toldOf } from "./outcomes.ts";

const FINAL_ERRORS = ["ExchangeError", "OperationRejected", "InsufficientFunds", "AuthenticationError"];

interface Shown extends Readonly<Partial<Record<"price" | "triggerPrice" | "filled" | "remaining", number>>> {
  readonly id: string;
  readonly status: string;
  readonly info: { readonly isPending?: boolean; readonly why?: string };
}

/** The part that is used, since the library may be absent where types are checked. */
interface Exchange extends Record<"createOrder" | "editOrder" | "cancelOrder" | "fetchOrder", (...given: unknown[]) => Promise<Shown>> {
  loadMarkets(): Promise<unknown>;
  createOrders(orders: readonly object[]): Promise<readonly Shown[]>;
  cancelAllOrders(symbol: string | undefined): Promise<unknown>;
  fetchMyTrades(symbol: string, since: number, limit: number): Promise<readonly { readonly amount: number }[]>;
  fetchOpenOrders(symbol: string): Promise<readonly Shown[]>;
  fetchPositions(symbols: readonly string[]): Promise<readonly { readonly side: string; readonly contracts: number }[]>;
}

export async function openCcxt(access: Access, world: World): Promise<FrontEnd> {
  const { url, chainId, deadlineMs: timeout = 30_000, ...client } = access.options;
  const options = { chainId, client, prove: access.random.chance(0.3) };
  const exchange = new sealstone({ urls: { api: url }, enableRateLimit: false, timeout, options }) as unknown as Exchange;
  await exchange.loadMarkets();
  return new CcxtFrontEnd(exchange, access, world);
}

class CcxtFrontEnd implements FrontEnd {
  readonly kinds = ALL_KINDS;
  readonly hasBrackets = true;
  readonly cancelsPending = true;
  readonly #exchange: Exchange;
  readonly #access: Access;
  readonly #world: World;
  readonly #symbol: string;
  readonly #ids = new Map<Order, string>();
  /** An edit may give a new id, under which fills are counted anew. */
  readonly #edited = new Set<Order>();

  constructor(exchange: Exchange, access: Access, world: World) {
    this.#exchange = exchange;
    this.#access = access;
    this.#world = world;
    this.#symbol = access.isSpot ? "BTC/USD" : "BTC/USD:USD";
  }

  readonly place = (order: Order): Promise<Told> =>
    order.exits.length > 0
      ? this.#placeBracket(order)
      : this.#follow(order, this.#exchange.createOrder(...this.#argumentsOf(order, order)));

  readonly placeAll = async (orders: readonly Order[]): Promise<Told> => {
    const listed = orders.map((order) => {
      const [symbol, type, side, amount, price, params] = this.#argumentsOf(order, order);
      return { symbol, type, side, amount, price, params };
    });
    return await this.#follow(
      orders[0] as Order,
      this.#exchange.createOrders(listed).then(([first]) => first as Shown),
    );
  };

  readonly amend = (order: Order, terms: Terms): Promise<Told> =>
    this.#withId(order, (id) => {
      this.#edited.add(order);
      const [symbol, type, side, amount, price, params] = this.#argumentsOf(order, terms);
      return this.#follow(order, this.#exchange.editOrder(id, symbol, type, side, amount, terms.keepsPrice ? undefined : price, params));
    });

  readonly cancel = (order: Order): Promise<Told> =>
    this.#withId(order, (id) => this.#exchange.cancelOrder(id, this.#symbol).then(() => ({ type: "done" })));

  readonly cancelAll = (): Promise<Told> =>
    this.#exchange
      .cancelAllOrders(this.#world.hasIsolated ? undefined : this.#symbol)
      .then((): Told => ({ type: "done" }), toldOfError)
      .then(partly);

  readonly status = (order: Order): Promise<Told> =>
    this.#withId(order, async (id) => {
      const { status, filled } = await this.#exchange.fetchOrder(id, this.#symbol);
      if (status === "open") return { type: "unknown", text: status };
      return { type: "ended", text: status, filledLots: this.#edited.has(order) || filled === undefined ? undefined : lotsOf(filled) };
    });

  readonly view = (): Promise<View | string> => this.#view().catch((error) => String(toldOfError(error).text));

  readonly tradedLots = (): Promise<number | string> =>
    this.#exchange.fetchMyTrades(this.#symbol, 1, 1_000).then(
      (trades) => trades.reduce((lots, { amount }) => lots + lotsOf(amount), 0),
      (error) => String(toldOfError(error).text),
    );

  async #view(): Promise<View> {
    const [open, positions] = await Promise.all([
      this.#exchange.fetchOpenOrders(this.#symbol),
      this.#access.isSpot ? undefined : this.#exchange.fetchPositions([this.#symbol]),
    ]);
    return {
      orders: open.map(({ triggerPrice, price, remaining }) => ({ price: triggerPrice ?? price ?? 0, lots: lotsOf(remaining) })),
      positionLots: positions?.reduce((lots, { side, contracts }) => lots + lotsOf(contracts) * (side === "short" ? -1 : 1), 0),
      isPending: open.some(({ info }) => info.isPending),
    };
  }

  async #withId(order: Order, call: (id: string) => Promise<Told>): Promise<Told> {
    const id = this.#ids.get(order);
    return id === undefined ? { type: "unknown", text: "it has no known id" } : await call(id).catch(toldOfError);
  }

  /** Asks for a pending order until it has a result, as the manual says. */
  async #follow(order: Order, call: Promise<Shown>): Promise<Told> {
    const first = await call.catch(toldOfError);
    if (!("info" in first)) return first;
    let shown = first;
    for (let asks = 0; shown.info.isPending === true && asks < 8; asks++) {
      await sleep(1_000);
      const next = await this.#exchange.fetchOrder(first.id, this.#symbol).catch(toldOfError);
      if ("info" in next) shown = next;
    }
    if (shown.status === "rejected") return { type: "refused", text: shown.info.why };
    // The status of an order that keeps its id does not say whether its edit was refused.
    if (first.info.isPending === true && first.id === this.#ids.get(order)) return { type: "unknown", text: "it was pending" };
    if (shown.info.isPending === true) this.#ids.delete(order);
    else this.#ids.set(order, shown.id);
    return { type: shown.info.isPending === true ? "undecided" : "done", text: `${shown.status} as ${shown.id}` };
  }

  /** The class need not see another client's writes before its nodes have them. */
  async #placeBracket(order: Order): Promise<Told> {
    const { name, options, symbol } = this.#access;
    const market = symbolOf(order, symbol);
    const { number: id, exits } = order;
    if (this.#world.plan.faults.includes("staleNode")) return { type: "unknown", text: "not sent, since one node would never have it" };
    const client = createClient({ chainId: options.chainId, account: this.#world.accountOf(name), url: options.url }).use(margin);
    const prices = { price: String(order.price), stopLoss: exitPriceOf(order, "stop"), takeProfit: exitPriceOf(order, "takeProfit") };
    const told = await toldOf(client.margin[order.side]({ ...prices, market, id, size: sizeOf(order.lots), prove: false }), { retries: 1 });
    if (told.type !== "done") return told;
    await this.#world.serversCatchUp();
    this.#ids.set(order, String(id));
    for (const exit of exits) this.#ids.set(exit, `trigger-${bracketIdsOf(id)[exit.kind === "stop" ? "stop" : "takeProfit"]}`);
    return told;
  }

  #argumentsOf(order: Order, { price, lots }: Terms): readonly unknown[] {
    const { kind, side } = order;
    const isMarket = kind === "market" || kind === "stop" || kind === "takeProfit";
    const params = {
      limit: {},
      market: {},
      postOnly: { postOnly: true },
      close: { reduceOnly: true },
      stop: { stopLossPrice: price },
      takeProfit: { takeProfitPrice: price },
      stopLimit: { triggerPrice: price },
    };
    const symbol = symbolOf(order, this.#symbol);
    return [symbol, isMarket ? "market" : "limit", side, Number(sizeOf(lots)), isMarket ? undefined : price, params[kind]];
  }
}

/** `cancelAllOrders` sends several transactions, so some may follow its error. */
const partly = (told: Told): Told => (told.type === "done" ? told : { ...told, type: "unknown" });

/** Throws any error that is not one of CCXT's. */
function toldOfError(error: unknown): Told {
  if (!(error instanceof Error) || !error.message.startsWith("sealstone")) throw error;
  const text = `${error.name}: ${Object(error.cause).reason ?? error.message}`;
  if (error.name === "OrderNotFound") return { type: "ended", text };
  // A bot repeats its order after any other class of error.
  const mayBePublic = error.message.includes(MAY_BE_PUBLIC) && FINAL_ERRORS.includes(error.name);
  return { type: error.message.includes("may still take effect") ? "undecided" : "refused", text, mayBePublic };
}
