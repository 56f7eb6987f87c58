/** Changes under `/v2` that are late, that fail or that meet a crash, on the real ledger. A tick is 1, and so is a lot. */

import { EventEmitter } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { catalogOf } from "../../../client/catalog.ts";
import { Leverages } from "../../../integrations/hyperliquid/leverage.ts";
import { Listing } from "../../../integrations/hyperliquid/listing.ts";
import { orderStatus } from "../../../integrations/hyperliquid/order_info.ts";
import { endOldVersion, idsAt } from "../../../integrations/hyperliquid/order_versions.ts";
import { openStore } from "../../../integrations/hyperliquid/store.ts";
import { cancel, modify, place } from "../../../integrations/hyperliquid/trading.ts";
import { OrderManager } from "../../../integrations/orders/manager.ts";
import { BTC, order } from "../../../modules/margin/test/margin_fixture.ts";
import { until } from "../fix/ledger_venue.ts";
import { MarginVenue } from "../orders/margin_venue.ts";
import { limit, orderAction } from "./bot.ts";

const assets = [{ asset: 0, symbol: "USD", decimals: 0, grainDigits: 0, unit: 1 }];
const contract = { feed: "BTC/USD", sizeDecimals: 0, takerPpm: 0, makerPpm: 0 };
const markets = [{ market: BTC, base: 0, quote: 0, lot: 1, tickValue: 1, orderValueMin: 1, contract }];
const CATALOG = catalogOf({ assets }, { assets, markets });

const stop = (price: number) => limit(-100, price, "", { r: true, t: { trigger: { isMarket: true, triggerPx: `${price}`, tpsl: "sl" } } });

/** The context of an action. `crash` writes nothing more. */
async function start(t: Test, venue: MarginVenue) {
  const store = openStore(`${venue.folder}/gateway`, {});
  const listing = new Listing(store, CATALOG.traded[0]);
  listing.update(CATALOG);
  const ending = new AbortController();
  const { signal } = ending;
  const onUpdate = (update) => endOldVersion(store, update);
  const manager = new OrderManager({ store, venue, liveMax: 10, onUpdate, fail: t.error, log: t.fail, signal });
  await manager.start();
  return {
    version: 2,
    store,
    listing,
    manager,
    leverages: new Leverages(store, listing),
    chain: { health: { within: async () => venue.fixture.health("alice") }, contracts: { within: async () => new Map() } },
    events: new EventEmitter(),
    subaccounts: { perp: 0 },
    venueOf: () => venue,
    waitMs: 60_000,
    get sentMs() {
      return Date.now();
    },
    crash() {
      ending.abort();
      store.close();
    },
  };
}

for (const isOvertaken of [false, true])
  t.test(`HG8, HG18: the oid of a late change that ${isOvertaken ? "fails" : "succeeds"} reaches the order after a crash`, async (t) => {
    const venue = new MarginVenue(t);
    const before = await start(t, venue);
    const [{ resting: first }] = await place(before, orderAction(limit(100, 9_900, "Alo")));
    venue.isPaused = true;
    const [{ resting: second }] = await modify({ ...before, waitMs: 0 }, [{ oid: first.oid, order: limit(100, 9_800, "Alo") }]);
    await until(() => venue.signed[1]?.isSubmitted);
    before.crash();
    if (isOvertaken) venue.fixture.must(["bob", order("sell", 30, 9_900)]);
    venue.isPaused = false;
    const run = await start(t, venue);
    try {
      await until(() => run.manager.orders.due.size === 0);
      const expected = isOvertaken ? { oid: first.oid, limitPx: "9900.0", sz: "70.0" } : { oid: second.oid, limitPx: "9800.0" };
      t.hasStrict((await orderStatus(run, second.oid)).order, { status: "open", order: expected });
      t.same(await cancel(run, [{ asset: 0, oid: second.oid }]), ["success"]);
      t.same(venue.openOrders, []);
    } finally {
      run.crash();
    }
  });

t.test("HG18: a changed stop's fill has the new oid, although the chain's clock is behind the gateway's", async (t) => {
  const venue = new MarginVenue(t);
  const { fixture } = venue;
  fixture.trade("alice", "bob", 100);
  const run = await start(t, venue);
  const [{ resting: first }] = await place(run, orderAction(stop(9_700)));
  const [{ resting: second }] = await modify(run, [{ oid: first.oid, order: stop(9_800) }]);
  fixture.second({ [BTC]: 9_750 }, [["carol", order("buy", 100, 9_750, { mode: "postOnly" })]]);
  await until(() => run.manager.orders.live.size === 0);
  const filled = run.manager.orders.get(first.oid);
  t.same([filled.state, idsAt(run.store, filled, filled.updatedMs).id], ["filled", second.oid]);
  run.crash();
});

t.test("HG8: an order whose checks outlast the action's time is refused, and never placed", async (t) => {
  const venue = new MarginVenue(t);
  venue.fixture.trade("alice", "bob", 100);
  const run = await start(t, venue);
  t.teardown(run.crash);
  const reading = pause(50).then(() => venue.fixture.health("alice"));
  const slow = { ...run, waitMs: 0, chain: { ...run.chain, health: { within: () => reading } } };
  await t.rejects(place(slow, orderAction(stop(9_700))), /Nothing was sent/);
  await reading;
  await run.store.committed();
  t.equal(run.manager.orders.live.size, 0);
});
