/** Persistent stops and brackets through the SDK and CCXT, against a node in this process. The mark begins at 100. */

import t, { type Test } from "tap";
import { testnetAccount } from "../../../../client/index.ts";
import { skipWithout } from "../../../../test/support/peers.ts";
import { serve, setAgent } from "../../../client/market_operations.ts";
import { BTC } from "../../../modules/margin/test/margin_fixture.ts";
import { until } from "../fix/ledger_venue.ts";
import { FAST, openVenue } from "./local_venue.ts";

t.setTimeout(120_000);

const PERP = "BTC/USD:USD";
const OWN = { market: "BTC-PERP", sealed: false, ...FAST };
const BRACKET = { ...OWN, size: "2", price: "99", takeProfit: "102", stopLoss: "97" };

/** The trader is long 5. */
async function openLong(t: Test, version = 2) {
  const venue = openVenue(t, { revision: version, version });
  const [maker, perps] = [1, 2].map((index) => venue.clientOf(index).margin);
  for (const each of [maker, perps]) await each.deposit({ amount: "1000", ...FAST });
  await maker.sell({ ...OWN, size: "5", price: "100" });
  await perps.buy({ ...OWN, size: "5" });
  const openBot = async () => new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(venue.configOf(2));
  const sizes = async () => (await perps.health()).triggers.map(({ size }) => Number(size));
  return { ...venue, maker, perps, openBot, sizes };
}

for (const version of [1, 2])
  t.test(`X235, X262, X263: the SDK's brackets and stops on version ${version}`, async (t) => {
    const { fixture, perps, sizes } = await openLong(t, version);
    t.same([(await perps.buy({ ...BRACKET, mode: "immediateOrCancel" })).triggers, await sizes()], [[], []]);
    const { id } = await perps.buy(BRACKET);
    await perps.amend({ id, size: "3", sealed: false, ...FAST });
    t.same(await sizes(), [3, 3]);
    await perps.cancel({ id, ...FAST });
    t.same(await sizes(), []);
    const stop = { ...OWN, kind: "stop", triggerPrice: "99" };
    await perps.trigger({ ...stop, size: "1" });
    await perps.trigger({ ...stop, size: "2", persists: false });
    const following = perps.trigger({ ...stop, followsPosition: true });
    if (version === 1) await t.rejects(following, /needs version 2 of margin/);
    else t.hasStrict(await following, { persists: true, followsPosition: true });
    fixture.second({ [BTC]: 9_850 });
    t.same(await sizes(), version === 1 ? [] : [1, 5]);
  });

for (const version of [1, 2])
  t.test(`X263: a stop without a size covers a position that grows, if version ${version} can`, async (t) => {
    const { maker, perps, sizes } = await openLong(t, version);
    for (const terms of [{}, { followsPosition: false }, { size: "5" }, { reduceOnly: false }])
      await perps.trigger({ ...OWN, kind: "stop", triggerPrice: "99", ...terms });
    await maker.sell({ ...OWN, size: "1", price: "100" });
    await perps.buy({ ...OWN, size: "1", price: "100" });
    t.same(await sizes(), [version === 1 ? 5 : 6, 5, 5, 5]);
  });

t.test("OM11: CCXT shows the attempts of a stop as one order", { skip: skipWithout("ccxt") }, async (t) => {
  const { fixture, maker, openBot } = await openLong(t);
  const bot = await openBot();
  async function bid(size: string, price: string): Promise<void> {
    await maker.buy({ ...OWN, size, price });
    fixture.second({ [BTC]: 9_850 });
  }
  const { id } = await bot.createStopLossOrder(PERP, "market", "sell", 2, undefined, 99);
  await bid("1", "98");
  t.hasStrict(await bot.fetchOpenOrders(PERP), [{ id, status: "open", amount: 2, filled: 1, remaining: 1 }]);
  t.hasStrict(await bot.fetchMyTrades(PERP, undefined, 1), [{ order: id }]);
  await bid("1", "97");
  t.hasStrict(await (await openBot()).fetchOrder(id), { status: "closed", amount: 2, filled: 2, average: 97.5 });
  t.hasStrict(await bot.fetchMyTrades(PERP, undefined, 2), [{ order: id }, { order: id }]);
  fixture.second({ [BTC]: 10_000 });
  const next = await bot.createStopLossOrder(PERP, "market", "sell", 1, undefined, 99, { followsPosition: true });
  await bid("2", "98");
  t.hasStrict(await bot.cancelOrder(next.id, PERP), { status: "canceled", filled: 2 });
});

t.test("X265: an entry and an exit that CCXT edits stay a bracket", { skip: skipWithout("ccxt") }, async (t) => {
  const { perps, openBot, sizes } = await openLong(t);
  const bot = await openBot();
  const { id, triggers } = await perps.buy(BRACKET);
  const edited = await bot.editOrder(String(id), PERP, "limit", "buy", 2, 98.5);
  await bot.editOrder(`trigger-${triggers[1].id}`, PERP, "market", "sell", undefined, undefined, { triggerPrice: 96 });
  t.same(await sizes(), [2, 2]);
  await bot.cancelOrder(edited.id, PERP);
  t.same(await sizes(), []);
});

t.test("CL23: an order whose call has not returned is neither unknown nor cancelled", { skip: skipWithout("ccxt") }, async (t) => {
  const { faults, release, openBot } = await openLong(t);
  const bot = await openBot();
  const named = { clientOrderId: "slow" };
  faults.held = [];
  const placing = bot.createOrder(PERP, "limit", "buy", 1, 99, named);
  await until(() => faults.held.length > 0);
  // The cancels overtake the order.
  const { held } = faults;
  faults.held = undefined;
  const calls = [bot.fetchOrder(undefined, PERP, named), bot.cancelOrder(undefined, PERP, named), bot.cancelAllOrders(PERP)];
  const outcomes = (await Promise.allSettled(calls)).map(({ value, reason }) => reason?.name ?? value.status);
  t.strictSame(outcomes, ["open", "CancelPending", "CancelPending"]);
  faults.held = held;
  release({ executes: true });
  const { id } = await placing;
  t.hasStrict(await bot.cancelAllOrders(PERP), [{ id, status: "canceled" }]);
});

t.test("CL23: a stop-limit that fires during a call is not taken for gone", { skip: skipWithout("ccxt") }, async (t) => {
  const { fixture, faults, perps, openBot } = await openLong(t);
  const bot = await openBot();
  /** The stop fires just before the node gets the first request that matches. */
  async function stopFiringAt(request: RegExp): Promise<string> {
    await perps.cancel(FAST);
    fixture.second({ [BTC]: 10_000 });
    const { id } = await bot.createOrder(PERP, "limit", "buy", 1, 100.5, { triggerPrice: 101 });
    faults.answer = (url, { method }) => {
      if (!request.test(`${method} ${url}`)) return;
      faults.answer = undefined;
      fixture.second({ [BTC]: 10_150 });
    };
    return id;
  }
  const submission = /^POST .*transactions$/;
  const calls = { cancelOrder: async (id) => [await bot.cancelOrder(id, PERP)], cancelAllOrders: () => bot.cancelAllOrders(PERP) };
  for (const [name, cancel] of Object.entries(calls)) {
    const id = await stopFiringAt(submission);
    t.hasStrict(await cancel(id).catch((error) => [error.name]), [{ id, status: "canceled" }], name);
    t.equal((await bot.fetchOrderBook(PERP)).bids.length, 0, name);
  }
  await t.rejects(bot.editOrder(await stopFiringAt(submission), PERP, "limit", "buy", 1, 100), { name: "InvalidOrder" });
  for (const read of [/health/, /subaccounts/]) {
    const id = await stopFiringAt(read);
    const listed = (await bot.fetchOpenOrders(PERP)).map((order) => order.id);
    t.strictSame([listed, faults.answer], [[id], undefined], `it fires before the read of ${read.source}`);
  }
});

t.test("OM12: a stop that CCXT cuts to what its entry has filled still fires", { skip: skipWithout("ccxt") }, async (t) => {
  const { fixture, maker, perps, openBot } = await openLong(t);
  const bot = await openBot();
  const { triggers } = await perps.buy({ ...BRACKET, stopLoss: "98.6" });
  await maker.sell({ ...OWN, size: "1", price: "99" });
  const { id } = await bot.editOrder(`trigger-${triggers[1].id}`, PERP, "market", "sell", 1);
  await maker.buy({ ...OWN, size: "5", price: "99.1" });
  fixture.second({ [BTC]: 9_850 });
  t.hasStrict(await bot.fetchOrder(id), { status: "closed", filled: 1 });
});

t.test("OM9: an order whose receipt cannot be proven does not stay pending", { skip: skipWithout("ccxt") }, async (t) => {
  const { maker, openBot } = await openLong(t);
  const bot = await openBot();
  bot.options.prove = true;
  bot.timeout = 3_000;
  const { id, info } = await bot.createOrder(PERP, "limit", "buy", 2, 99);
  t.equal(info.isPending, true);
  await maker.sell({ ...OWN, size: "1", price: "99" });
  t.hasStrict(await bot.fetchOrder(id, PERP), { status: "open", filled: 1, info: { isPending: false } });
});

t.test("OM9: an order whose block the node lacks is pending only until it has expired", { skip: skipWithout("ccxt") }, async (t) => {
  const { fixture, faults, release, skipBlocks, openBot } = await openLong(t);
  const bot = await openBot();
  bot.timeout = 3_000;
  faults.held = [];
  const { id } = await bot.createOrder(PERP, "limit", "buy", 2, 99);
  release({ executes: true });
  skipBlocks();
  t.equal((await bot.fetchOrder(id, PERP)).info.isPending, true);
  for (let count = 0; count < 556; count++) fixture.run([]);
  t.equal((await bot.fetchOrder(id, PERP)).info.isPending, false);
  t.equal((await bot.cancelOrder(id, PERP).catch((error) => error)).status, "canceled");
  t.same((await bot.fetchOrderBook(PERP)).bids, []);
});

/** Until it gets a transaction, the node knows none of the account's orders and triggers. */
function lag({ faults, configOf }): void {
  const { fetch } = configOf(2).options.client;
  faults.answer = (url, init) => {
    if (init.method === "POST") faults.answer = undefined;
    const owner = testnetAccount(2).id;
    return /subaccounts|margin/.test(url) && url.includes(owner) ? fetch(url.replace(owner, testnetAccount(7).id), init) : undefined;
  };
}

for (const version of [2, 3])
  t.test(`CL44: on version ${version}, a cancel ends what a lagging node does not list`, { skip: skipWithout("ccxt") }, async (t) => {
    const venue = await openLong(t, version);
    const { perps, sizes } = venue;
    const bot = await venue.openBot();
    const cases = [
      [() => bot.cancelAllOrders(), [0, 0]],
      [() => bot.cancelAllOrders(PERP, { trigger: true }), [1, 0]],
      [({ order }) => bot.cancelOrder(`${order.id}`, PERP), [0, 1]],
      [({ order }) => bot.cancelOrder(`${order.id}`), [0, 1]],
      [({ stop }) => bot.cancelOrder(`trigger-${stop.id}`, PERP), [1, 0]],
      [({ stop }) => perps.cancelTrigger({ id: stop.id, ...FAST }), [1, 0]],
    ];
    for (const [cancel, left] of cases) {
      const order = await perps.buy({ ...OWN, size: "1", price: "99" });
      const stop = await perps.trigger({ ...OWN, kind: "stop", triggerPrice: "98" });
      lag(venue);
      t.same(await bot.fetchOpenOrders(PERP), []);
      await cancel({ order, stop });
      venue.faults.answer = undefined;
      t.same([(await perps.orders()).length, (await sizes()).length], left, `${cancel}`);
      await bot.cancelAllOrders(PERP);
    }
  });

t.test("AM2: CCXT follows an edited stop by its lasting id", { skip: skipWithout("ccxt") }, async (t) => {
  const { fixture, maker, openBot } = await openLong(t, 3);
  const bot = await openBot();
  const { id } = await bot.createStopLossOrder(PERP, "market", "sell", 2, undefined, 98, { clientOrderId: "stop" });
  const edit = (amount, params) => bot.editOrder(id, PERP, "market", "sell", amount, undefined, params);
  t.hasStrict(await edit(undefined, { triggerPrice: 99 }), { id, clientOrderId: "stop", triggerPrice: 99, amount: 2 });
  await maker.buy({ ...OWN, size: "1", price: "98" });
  fixture.second({ [BTC]: 9_850 });
  t.hasStrict(await edit(3), { id, status: "open", amount: 4, filled: 1, remaining: 3 });
  const cancelled = { id, status: "canceled", triggerPrice: 99, amount: 4, filled: 1 };
  t.hasStrict(await bot.cancelOrder(id, PERP), cancelled);
  t.hasStrict(await (await openBot()).fetchOrder(id), cancelled);
  fixture.second({ [BTC]: 10_000 });
  const next = await bot.createStopLossOrder(PERP, "market", "sell", 3, undefined, 99);
  for (const size of ["1", "2"]) {
    await maker.buy({ ...OWN, size, price: "98" });
    fixture.second({ [BTC]: 9_850 });
    if (size === "1") await bot.editOrder(next.id, PERP, "market", "sell", 1);
  }
  t.hasStrict(await (await openBot()).fetchOrder(next.id), { status: "closed", amount: 2, filled: 2 });
});

t.test("AM2: a fill fails the replacement of a stop, and not a change of its price", { skip: skipWithout("ccxt") }, async (t) => {
  const { fixture, faults, maker, perps, openBot, sizes } = await openLong(t, 3);
  const bot = await openBot();
  const { id } = await perps.trigger({ ...OWN, kind: "stop", triggerPrice: "99", size: "4" });
  async function overtake(): Promise<void> {
    await maker.buy({ ...OWN, size: "1", price: "98" });
    faults.answer = (url) => {
      if (!url.endsWith("/transactions")) return;
      faults.answer = undefined;
      fixture.second({ [BTC]: 9_850 });
    };
  }
  await overtake();
  const renamed = { triggerPrice: 97, clientOrderId: "new" };
  await t.rejects(bot.editOrder(`trigger-${id}`, PERP, "market", "sell", 4, undefined, renamed), /openSizeDiffers/);
  await overtake();
  t.hasStrict(await perps.amendTrigger({ id, triggerPrice: "97", ...FAST }), { id, triggerPrice: "97.00", limit: "92.05" });
  t.same(await sizes(), [2]);
  const bad = [
    [{}, /Give a new/],
    [{ size: 1 }, /in a string/],
    [{ triggerPrice: "99" }, /below the mark/],
    [{ limit: "98" }, /must not be above/],
  ];
  for (const [change, message] of bad) await t.rejects(perps.amendTrigger({ id, ...change }), { reason: "badInput", message });
});

t.test("CL44: an agent for one market cancels its stops without naming that market", { skip: skipWithout("ccxt") }, async (t) => {
  const { clientOf, configOf, perps, sizes } = await openLong(t, 3);
  await clientOf(3).send([serve({ owner: testnetAccount(2).id, subaccount: 1 })], FAST);
  await clientOf(2).send([setAgent({ subaccount: 1, key: testnetAccount(3).id, rights: "trade", market: BTC })], FAST);
  const bot = new (await import("../../../../scripts/entries/ccxt.ts")).sealstone(configOf(3));
  for (const params of [{}, { trigger: true }]) {
    await perps.trigger({ ...OWN, kind: "stop", triggerPrice: "98" });
    t.hasStrict(await bot.cancelAllOrders(undefined, params), [{ status: "canceled" }]);
    t.same(await sizes(), []);
  }
  await perps.buy({ ...OWN, size: "1", price: "99" });
  await t.rejects(bot.cancelAllOrders(), { name: "PermissionDenied" });
});

t.test("AM4: on version 2, only a change of a trigger asks for the version again", async (t) => {
  const { faults, perps } = await openLong(t);
  const nowMs = performance.now();
  t.capture(performance, "now", () => nowMs);
  const place = () => perps.trigger({ ...OWN, kind: "stop", triggerPrice: "98" });
  const { id } = await place();
  let reads = 0;
  faults.answer = (url) => {
    if (url.endsWith("/v1/modules")) reads++;
  };
  await place();
  await perps.amend({ id: (await perps.buy(BRACKET)).id, price: "98", sealed: false, ...FAST });
  t.equal(reads, 0);
  await perps.amendTrigger({ id, triggerPrice: "97", ...FAST });
  t.equal(reads, 1);
});

t.test("an order of another program has its size, also if the node lacks its events", { skip: skipWithout("ccxt") }, async (t) => {
  const { perps, faults, openBot } = await openLong(t);
  const { id } = await perps.buy({ ...OWN, size: "2", price: "99" });
  faults.answer = (url) => (/\/orders\/\d+/.test(url) ? Response.json({ error: { code: "notFound" } }, { status: 404 }) : undefined);
  t.hasStrict(await (await openBot()).fetchOrder(String(id), PERP), { status: "open", price: 99, remaining: 2 });
});
