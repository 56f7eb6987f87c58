/** Changed orders and changed ticks on a real validator, as bots of the gateway, the SDK and a FIX client see them. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { venue as venueClient } from "../../../../client/index.ts";
import { connectFixVenue } from "../../../integrations/fix/venue.ts";
import { FAST, until } from "../../../modules/margin/test/served_venue.ts";
import { LIMIT, serveGateway } from "../fix/served_gateway.ts";
import { botOf, cloidOf, limit, orderAction } from "./bot.ts";
import { openVenue, PERP, SPOT, type Venue } from "./venue.ts";

type Bot = ReturnType<typeof botOf>;

const LONG = { timeout: 300_000 };
const IN_SPOT = { a: 10_000 };
const stop = (price: number) =>
  limit(-0.01, price, "", { r: true, t: { trigger: { isMarket: true, triggerPx: String(price), tpsl: "sl" } } });
const change = async (bot: Bot, oid: number, order: object) => (await bot.act({ type: "batchModify", modifies: [{ oid, order }] }))[0];
const cancel = async (bot: Bot, o: number, a = 0) => (await bot.act({ type: "cancel", cancels: [{ a, o }] }))[0];
const summaryOf = ({ order, status }) => `${order.oid} ${status} ${order.sz} of ${order.origSz}`;

t.setTimeout(400_000);

t.test("changes on a real chain", { timeout: 400_000 }, async (t) => {
  const data = join(t.testdir(), "data");
  await using venue = await openVenue();
  const { bot, start } = await venue.setUp(data, { from: 5, deposit: 5_000 });
  const second = botOf({ ...JSON.parse(readFileSync(join(data, "sdk.json"), "utf8")), base_url: `${bot.url}/v2` });
  let gateway = await start();
  await using _stopping = { [Symbol.asyncDispose]: () => gateway[Symbol.asyncDispose]() };
  async function restart(): Promise<void> {
    await gateway[Symbol.asyncDispose]();
    gateway = await start();
  }
  await t.test("HG18: without /v2 an order keeps its oid and its unset fields", LONG, async (t) => {
    const { resting } = await bot.order(limit(0.01, 49_000, "Alo"));
    t.same(await change(bot, resting.oid, limit(0.01, 49_001, "Alo")), { resting });
    t.hasStrict(await bot.info("openOrders"), [{ oid: resting.oid, cloid: null, reduceOnly: false }]);
    t.notMatch(JSON.stringify(await second.info("openOrders")), /cloid|reduceOnly/);
    t.equal(await cancel(bot, resting.oid), "success");
  });
  await t.test("HG18, HG19: under /v2 each version has its oid and its fills", LONG, (t) => checkVersions(t, second, venue, restart));
  await t.test("HG9, HG11: what Hummingbot asks for, a quiet book, and an exit behind its entry", LONG, (t) => checkStart(t, bot));
  await t.test("HG5, OM6, X333: running programs follow a new tick", LONG, (t) => checkTicks(t, bot, venue));
});

async function checkVersions(t: Test, bot: Bot, venue: Venue, restart: () => Promise<void>): Promise<void> {
  const sell = (size: string) => venue.clientOf(1).markets.sell({ market: SPOT, size, price: "10", ...FAST });
  const bid = (size: number) => limit(size, 10.01, "Gtc", { ...IN_SPOT, c: cloidOf(1) });
  await sell("2");
  await sell("2");
  const first = (await bot.order(bid(10))).resting.oid;
  const early = await bot.info("userFills");
  t.equal(new Set(early.map(({ hash }) => hash)).size, 2, "equal fills differ in their hash");
  using socket = await bot.subscribe({ type: "orderUpdates" });
  await socket.next("orderUpdates");
  const second = (await change(bot, first, bid(8))).resting.oid;
  t.same((await socket.next("orderUpdates")).map(summaryOf), [`${second} open 8.0 of 8.0`, `${first} canceled 6.0 of 10.0`]);
  await sell("3");
  await until(async () => (await bot.info("userFills")).length === 3);
  const third = (await change(bot, second, bid(4))).resting.oid;
  await restart();
  const expected = [`${first} canceled 6.0 of 10.0`, `${second} canceled 5.0 of 8.0`, `${third} open 4.0 of 4.0`];
  for (const [at, oid] of [first, second, third].entries())
    t.equal(summaryOf((await bot.info("orderStatus", { oid })).order), expected[at]);
  t.same((await bot.info("historicalOrders")).slice(0, 3).map(summaryOf).sort(), expected);
  const [latest, ...earlier] = await bot.info("userFills");
  t.equal(latest.oid, second);
  t.same(earlier, early);
  t.equal((await bot.info("recentTrades", { coin: "@0" }))[0].hash, latest.hash);
  t.match((await bot.info("spotClearinghouseState")).balances[1], { total: "7.0", entryNtl: "70.07" });
  t.equal((await bot.info("spotMetaAndAssetCtxs"))[1][0].totalSupply, "1000.0");
  t.equal(await cancel(bot, second, IN_SPOT.a), "success", "an earlier oid still reaches the order");
  t.same(await bot.info("openOrders"), []);
}

async function checkStart(t: Test, bot: Bot): Promise<void> {
  t.same(await bot.info("allPerpMetas"), [await bot.info("meta")]);
  t.equal(await bot.info("maxBuilderFee"), 0);
  using socket = await bot.subscribe({ type: "user" }, { type: "l2Book", coin: "BTC" });
  const { time, levels } = await socket.next("l2Book");
  t.same((await socket.next("l2Book", (book) => book.time > time)).levels, levels);
  const [entry, exit] = await bot.act(orderAction(limit(0.02, 50_100, "Ioc"), limit(-0.02, 51_000, "Alo", { r: true })));
  t.match(await socket.next("user"), { fills: [{ oid: entry.filled.oid }] });
  t.equal(await cancel(bot, exit.resting.oid), "success");
}

async function checkTicks(t: Test, bot: Bot, venue: Venue): Promise<void> {
  const [operator, trader, reader, firm] = [0, 1, 2, 3].map((index) => venue.clientOf(index));
  await firm.markets.deposit({ amount: "100", asset: "USD", ...FAST });
  const fix = await (await serveGateway(t, { venue: { ...(await connectFixVenue(firm)), stop() {} } })).logon();
  await Promise.all([trader.markets.book(SPOT), reader.markets.book(SPOT)]);
  const followed = (async () => {
    for await (const { asks } of venue.clientOf(4).markets.depth(SPOT)) if (asks[0]?.price === "10.005") return;
  })();
  await bot.act({ type: "updateLeverage", asset: 0, isCross: true, leverage: 3 });
  const [near, far] = (await bot.act(orderAction(stop(49_900), stop(48_000)))).map(({ resting }) => resting.oid);
  using socket = await bot.subscribe({ type: "l2Book", coin: "ACME/USDC" });

  await operator.use(venueClient).venue.announceTick({ market: SPOT, tick: "0.005" }, FAST);
  await operator.margin.setTick({ market: PERP, tick: "0.1", ...FAST });
  await until(async () => (await bot.info("meta")).universe[1]?.name === "BTC" && (await bot.info("spotMeta")).universe.length === 2);
  // For a second, a client relies on the market that it knows.
  await pause(1_100);
  await trader.markets.sell({ market: SPOT, size: "50", price: "10.005", ...FAST });
  t.match((await reader.markets.book(SPOT)).asks, [{ price: "10.005" }], "a client that only reads");
  await followed;
  t.match(await fix.ask("D", { ...LIMIT, ClOrdID: "a", Symbol: SPOT, OrderQty: "2", Price: "9.995" }), { ExecType: "0" });
  t.equal((await socket.next("l2Book", ({ levels }) => levels[1][0]?.px === "10.005")).coin, "ACME/USDC");
  t.match(await bot.order(limit(2, 10.1, "Ioc", IN_SPOT)), { filled: { avgPx: "10.005" } });

  await until(async () => (await bot.info("frontendOpenOrders")).every(({ coin }) => coin === "BTC"));
  t.same((await bot.info("frontendOpenOrders")).map(({ triggerPx }) => triggerPx).sort(), ["48000.0", "49900.0"]);
  t.equal(await cancel(bot, far), "success");
  await venue.setMark("49990.0");
  await venue.quote(49_850.1);
  await venue.setMark("49890.0");
  await until(async () => (await bot.info("orderStatus", { oid: near })).order.status === "filled");
  t.match((await bot.info("clearinghouseState")).assetPositions, [{ position: { coin: "BTC", szi: "0.01", leverage: { value: 3 } } }]);
}
