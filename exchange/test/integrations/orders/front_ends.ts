/** The four front ends behind one interface, each on the real ledger. Prices are in ticks and sizes in lots, both of 0.01. A target is
 *  "entry" or "stop". A change that is refused throws. */

import type { Test } from "tap";
import { testnetAccount } from "../../../../client/index.ts";
import { openLotsOf } from "../../../integrations/orders/order.ts";
import { amendingOf, amendingTriggerOf, cancellingOf } from "../../../modules/margin/panel/screen/changes.ts";
import { EMPTY_ENTRY, planOf } from "../../../modules/margin/panel/screen/plan.ts";
import { performWith } from "../../../modules/margin/panel/signing.ts";
import { BTC } from "../../../modules/margin/test/margin_fixture.ts";
import { marketsOf } from "../../../modules/markets/state/index.ts";
import { FAST, openVenue } from "../ccxt/local_venue.ts";
import { until } from "../fix/ledger_venue.ts";
import { BUY, MarginVenue, startManager } from "./margin_venue.ts";

/** Every case begins with this bracket. */
export const BRACKET = { size: 500, price: 9_990, stop: 9_950 };

const PERP = "BTC/USD:USD";
const decimal = (value?: number) => (value === undefined ? undefined : (value / 100).toFixed(2));

/** The SDK and the screen change each other's brackets, and CCXT those of the SDK. `open` takes a new subaccount. */
export async function openDirect(t: Test, version: number) {
  const venue = openVenue(t, { revision: version, version });
  const { fixture, faults } = venue;
  fixture.open("bob", 100_000).open("carol", 100_000);
  const [client, owner] = [venue.clientOf(2), testnetAccount(2).id];
  const market = (await client.read((rpc) => rpc.catalog())).markets.find((each) => each.market === BTC);
  const own = { ...FAST, subaccount: 0 };
  const health = () => fixture.query("health", { owner, subaccount: own.subaccount });
  const orders = () => marketsOf(fixture.ledger).openOrders({ owner, number: own.subaccount });
  const [entry, stop] = [() => orders()[0], () => health().triggers[0]];
  const typed = { size: decimal(BRACKET.size), price: decimal(BRACKET.price), stopLoss: decimal(BRACKET.stop) };
  async function click(steps): Promise<void> {
    const { isDone, text } = await performWith(client, { ...own, key: { type: "seed" }, act: { type: "trade", groups: [steps] } });
    if (!isDone) throw new Error(text);
  }
  const common = {
    fixture,
    health,
    open: () => client.margin.deposit({ ...FAST, subaccount: ++own.subaccount, amount: "1000" }),
    buy: (size) => client.margin.buy({ ...own, market: BTC, size: decimal(size) }),
    place: () => client.margin.buy({ ...own, ...typed, market: BTC }),
    close: () =>
      (entry() ?? stop()) && click([{ type: "cancelAll" }, ...health().triggers.map((trigger) => ({ type: "cancelTrigger", trigger }))]),
    beforeNextTransaction(happen): void {
      faults.answer = (url) => {
        if (!url.endsWith("/transactions")) return;
        faults.answer = undefined;
        happen();
      };
    },
  };
  const sdk = {
    ...common,
    place() {
      const setting = {
        market,
        contract: fixture.contract(),
        book: { bids: [], asks: [] },
        own: { ...health(), health: health() },
        leverage: 5,
      };
      return click(planOf({ ...EMPTY_ENTRY, ...typed, type: "Limit", hasBracket: true }, setting, 7).steps);
    },
    change: (target, { price, size }) =>
      target === "entry"
        ? client.margin.amend({ ...own, id: entry().id, price: decimal(price), size: decimal(size) })
        : client.margin.amendTrigger({ ...own, id: stop().id, triggerPrice: decimal(price), size: decimal(size) }),
    cancel: (target) =>
      target === "entry" ? client.margin.cancel({ ...own, id: entry().id }) : client.margin.cancelTrigger({ ...own, id: stop().id }),
    shown: async () => 100 * Number((await client.margin.health({ subaccount: own.subaccount })).triggers[0]?.size ?? 0),
  };
  const screen = {
    ...common,
    change(target, { price, size }) {
      const old = target === "entry" ? entry() : stop();
      const fields = { price: decimal(price ?? old.price ?? old.triggerPrice), size: decimal(size ?? old.size) };
      if (target === "entry") return click(amendingOf(market, old, fields, health()));
      return click(amendingTriggerOf(market, old, fields, fixture.contract().mark, { orders: orders(), health: health() }));
    },
    cancel: (target) => click(target === "entry" ? cancellingOf(entry(), health()) : [{ type: "cancelTrigger", trigger: stop() }]),
    shown: () => stop()?.size ?? 0,
  };
  const idOf = (target) => (target === "entry" ? `${entry().id}` : `trigger-${stop().id}`);
  return { sdk, screen, openCcxt: async () => ({ ...common, ...(await ccxtOf(venue, own, idOf)) }) };
}

async function ccxtOf(venue, own, idOf) {
  const bot = new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(venue.configOf(2));
  const params = (more = {}) => ({ subaccount: own.subaccount, ...more });
  return {
    change: (target, { price, size }) =>
      target === "entry"
        ? bot.editOrder(idOf(target), PERP, "limit", "buy", decimal(size), decimal(price), params())
        : bot.editOrder(idOf(target), PERP, "market", "sell", decimal(size), undefined, params({ triggerPrice: decimal(price) })),
    cancel: (target) => bot.cancelOrder(idOf(target), PERP, params()),
    shown: async () => 100 * ((await bot.fetchOpenOrders(PERP, undefined, undefined, params({ trigger: true })))[0]?.remaining ?? 0),
  };
}

/** The order manager, through which FIX and the Hyperliquid gateway make every change. It changes only its own orders. */
export async function openGateway(t: Test, version: number) {
  const venue = new MarginVenue(t, { version, revision: version });
  const { fixture } = venue;
  const { manager, orders, crash } = await startManager(t, venue);
  const placed = {};
  async function settle(submitted?): Promise<void> {
    const refusal = await submitted?.result;
    await manager.reach(fixture.ledger.height);
    await until(() => orders.due.size === 0);
    if (refusal !== undefined) throw new Error(refusal.reason);
  }
  return {
    fixture,
    crash,
    health: () => fixture.health("alice"),
    open: settle,
    buy: (size) => settle(orders.place({ terms: { ...BUY, size, price: 10_000 } })),
    async place() {
      const entry = { ...BUY, size: BRACKET.size, price: BRACKET.price };
      const trigger = { kind: "stop", price: BRACKET.stop };
      const stop = { ...entry, side: "sell", mode: "immediateOrCancel", isReduceOnly: true, price: 9_500, trigger };
      const all = orders.placeBracket({ terms: entry }, [{ terms: stop }]);
      Object.assign(placed, { entry: all[0].order, stop: all[1].order });
      await Promise.all(all.map(settle));
    },
    async change(target, { price, size }) {
      await settle();
      const order = placed[target];
      const { id: _, entryId: __, ...old } = order.placement;
      const moved = price && (target === "entry" ? { price } : { trigger: { kind: "stop", price } });
      await settle(orders.replace(order, { terms: { ...old, ...moved, size: order.filledLots + (size ?? openLotsOf(order)) } }));
    },
    cancel: (target) => settle(orders.cancel(placed[target], {})),
    shown: () => settle().then(() => openLotsOf(placed.stop)),
    async close() {
      orders.abandon([...orders.live.values()]);
      await settle();
      if (fixture.sizeOf("alice") > 0) fixture.trade("bob", "alice", fixture.sizeOf("alice"));
    },
    beforeNextTransaction(happen): void {
      venue.send = (...sent) => {
        Reflect.deleteProperty(venue, "send");
        happen();
        return venue.send(...sent);
      };
    },
  };
}
