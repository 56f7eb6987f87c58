/** `createClient` with `markets` and `margin`, as the manual uses it, and its event stream. */

import { type Client, createClient } from "../../../../client/modules/client.ts";
import { MARKET_EVENTS } from "../../../client/events.ts";
import { markets } from "../../../client/markets/index.ts";
import { margin } from "../../../modules/margin/client/index.ts";
import { bracketIdsOf } from "../../../modules/margin/client/terms.ts";
import { SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import {
  type Access,
  ALL_KINDS,
  eventKeyOf,
  exitPriceOf,
  type FrontEnd,
  isTrigger,
  lotsOf,
  type Order,
  sizeOf,
  symbolOf,
  type Told,
  type View,
} from "../front_end.ts";
import { sleep } from "../runtime/clock.ts";
import type { World } from "../world.ts";
import { reasonOf, toldOf } from "./outcomes.ts";

export function openSdk({ options, random, isSpot, symbol }: Access, world: World): FrontEnd {
  const client = createClient({ ...options, join: random.chance(0.7) })
    .use(markets)
    .use(margin);
  const trading = isSpot ? client.markets : client.margin;
  const exitIds = new Map<Order, number>();
  const named = (order: Order) => ({ id: exitIds.get(order) ?? order.number, prove: random.chance(0.2) });

  async function settle(call: Promise<unknown>, order?: Order): Promise<Told> {
    const told = await toldOf(call, { retries: 2 });
    return told.text === "triggerNotFound" && order !== undefined && isTrigger(order) ? { ...told, type: "ended" } : told;
  }

  function place(order: Order): Promise<unknown> {
    const { kind, side } = order;
    const [price, terms] = [String(order.price), { ...named(order), market: symbolOf(order, symbol), size: sizeOf(order.lots) }];
    if (kind === "market") return trading[side](terms);
    if (kind === "stop" || kind === "takeProfit") return client.margin.trigger({ ...terms, kind, side, triggerPrice: price });
    if (kind === "close") return client.margin.close({ ...terms, price });
    if (order.exits.length === 0) return trading[side]({ ...terms, price, mode: kind === "postOnly" ? kind : "limit" });
    for (const exit of order.exits) exitIds.set(exit, bracketIdsOf(order.number)[exit.kind === "stop" ? "stop" : "takeProfit"]);
    return client.margin[side]({ ...terms, price, stopLoss: exitPriceOf(order, "stop"), takeProfit: exitPriceOf(order, "takeProfit") });
  }

  async function view(): Promise<View> {
    const [health, orders] = await Promise.all([isSpot ? undefined : client.margin.health(), trading.orders()]);
    const triggers = (health?.triggers ?? []).map(({ triggerPrice, size }) => ({ price: triggerPrice, size }));
    const all = [...orders.filter(({ id }) => id < SENT_ORDER_ID_FIRST), ...triggers];
    return {
      orders: all.map(({ price, size }) => ({ price: Number(price), lots: lotsOf(size) })),
      positionLots: health?.positions.reduce((lots, { side, size }) => lots + Math.abs(lotsOf(size)) * (side === "short" ? -1 : 1), 0),
    };
  }

  return {
    // A stop-limit that has fired is an order with another id.
    kinds: ALL_KINDS.filter((kind) => kind !== "stopLimit"),
    hasBrackets: true,
    events: follow(client, world),
    place: (order) => settle(place(order)),
    cancel: (order) => settle(isTrigger(order) ? client.margin.cancelTrigger(named(order)) : trading.cancel(named(order)), order),
    cancelAll: () => settle(trading.cancel({ prove: false })),
    amend(order, terms) {
      const [price, change] = [String(terms.price), { ...named(order), size: sizeOf(terms.lots) }];
      return settle(
        isTrigger(order)
          ? client.margin.amendTrigger(terms.keepsPrice ? change : { ...change, triggerPrice: price })
          : trading.amend(terms.keepsPrice ? change : { ...change, price }),
        order,
      );
    },
    view: () => view().catch(reasonOf),
  };
}

function follow(client: Client, world: World): NonNullable<FrontEnd["events"]> {
  const events = { keys: [] as string[], hasEnded: false };
  async function read(): Promise<void> {
    for await (const event of client.watch({ account: client.account, from: 1, types: ["fill", "rested", "gone"] }, MARKET_EVENTS))
      if ("index" in event) events.keys.push(eventKeyOf(event));
  }
  /** CL13: a 404 before the stream has ever worked looks like a wrong address. The caller is told, and starts it again. */
  async function readAgain(error: unknown): Promise<void> {
    if (events.keys.length > 0 || world.wireFaults.size === 0 || Object(Object(error).cause).httpStatus !== 404) throw error;
    await sleep(1_000);
    await read().catch(readAgain);
  }
  void read()
    .catch(readAgain)
    .catch(reasonOf)
    .then(() => Object.assign(events, { hasEnded: true }));
  return events;
}
