/** `sealstone hyperliquid` as a process beside a real validator. */

import { once } from "node:events";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { testnetSeed } from "../../../../client/testnet.ts";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { toHex } from "../../../../types/bytes.ts";
import { agentOf } from "../../../integrations/hyperliquid/settings.ts";
import { openStore } from "../../../integrations/hyperliquid/store.ts";
import { FAST, until } from "../../../modules/margin/test/served_venue.ts";
import { type botOf, cloidOf, limit, orderAction, signed } from "./bot.ts";
import { openVenue, PERP, type Venue } from "./venue.ts";

type Bot = ReturnType<typeof botOf>;

const OWNER = 5;
const trigger = (size: number, price: number, tpsl: string, more = {}) =>
  limit(size, price, "", { r: true, t: { trigger: { isMarket: true, triggerPx: String(price), tpsl } }, ...more });
const cancelOf = (...oids: number[]) => ({ type: "cancel", cancels: oids.map((o) => ({ a: 0, o })) });

t.setTimeout(400_000);

t.test("the gateway on a real chain", { timeout: 400_000 }, async (t) => {
  const data = join(t.testdir(), "data");
  await using venue = await openVenue();
  const { bot, start, printed } = await venue.setUp(data, { from: OWNER, deposit: 5_000 });
  await t.test("HG2, HG17: the setup prints all configurations, and keeps no key of the owner", async (t) => {
    t.match(printed, new RegExp(`"base_url": "${bot.url}"[^]*"ws": [^]*"test": [^]*"margin_mode": "cross"`));
    for (const path of readdirSync(data).map((name) => join(data, name))) {
      t.equal(statSync(path).mode & 0o777, 0o600);
      t.notMatch(readFileSync(path, "utf8"), toHex(testnetSeed(OWNER)));
    }
  });
  {
    await using gateway = await start();
    await t.test("HG1, HG10: what is refused", (t) => checkRefusals(t, bot));
    await t.test("HG4, HG6, HG7, HG9: orders", (t) => checkOrders(t, bot));
    await t.test("HG12: brackets and triggers", (t) => checkTriggers(t, bot, venue));
    await t.test("HG13: orders of another program", (t) => checkForeign(t, bot, venue));
    await t.test("HG11: a new socket gets snapshots", (t) => checkSnapshots(t, bot));
    await t.test("OM8: a gateway that is stopped has stored the end of its last order", async (t) => {
      await bot.order(limit(0.001, 49_000, "Ioc"));
      gateway.child.kill("SIGTERM");
      await gateway.exited;
      const store = openStore(data, {});
      t.same(store.liveOrders(), []);
      store.close();
    });
  }
  const kills = { skip: OWN_RUNTIME === "deno" && "it preloads a file into Node", timeout: 300_000 };
  await t.test("HG7: a kill at each write neither loses nor doubles an order", kills, (t) => checkKills(t, { bot, start, venue }));
  await t.test("HG15, HG17: the chain cancels for a dead gateway, and revoked agents cannot trade", async (t) => {
    {
      await using _gateway = await start();
      await bot.order(limit(0.001, 49_000, "Alo"));
      t.match(await bot.act({ type: "scheduleCancel", time: Date.now() + 1_000 }), { response: /too early/ });
      t.match(await bot.act({ type: "scheduleCancel", time: Date.now() + 8_000 }), { status: "ok" });
    }
    const file = join(data, "gateway.json");
    const stolen = readFileSync(file, "utf8");
    const { agentSeeds, botKey } = JSON.parse(stolen);
    const fundsOf = async () => (await venue.clientOf(OWNER).balance({ account: agentOf({ agentSeeds }, "perp").id })).units;
    const funds = await fundsOf();
    await venue.sealstone(`hyperliquid revoke --from ${OWNER} --data ${data}`);
    for (const name of readdirSync(data))
      t.notMatch(readFileSync(join(data, name), "utf8"), new RegExp([agentSeeds.spot, agentSeeds.perp, botKey].join("|")), name);
    t.ok((await fundsOf()) <= funds / 100n, "the agent has returned its money");
    writeFileSync(file, stolen);
    await until(async () => (await venue.clientOf(OWNER).margin.orders()).length === 0);
    await using _gateway = await start();
    t.match((await bot.info("historicalOrders"))[0], { status: "scheduledCancel" });
    t.match(await bot.order(limit(0.001, 49_000, "Alo")), { error: /^noRight/ });
  });
});

async function checkRefusals(t: Test, bot: Bot): Promise<void> {
  const action = orderAction(limit(0.001, 49_000, "Ioc"));
  t.match(await bot.post("/exchange", signed(action, `0x${"1".repeat(64)}`, Date.now())), {
    status: "err",
    response: /^User or API Wallet /,
  });
  const request = bot.sign(action);
  t.match(await bot.post("/exchange", request), { status: "ok" });
  t.match(await bot.post("/exchange", request), { status: "err", response: /duplicate nonce/ });
  t.match(await bot.post("/exchange", bot.sign(action, Date.now() - 1)), { status: "err", response: /expired/ });
  t.match(await bot.info("vaultDetails"), /^422 The request vaultDetails is not supported/);
  t.match(await bot.info("userFills", { user: `0x${"1".repeat(40)}` }), /^422 .* only the account/);
  t.match(await bot.info("l2Book", { coin: "DOGE" }), /^422 Unknown coin "DOGE"/);
  t.match(await bot.act(orderAction(limit(0.001, 49_000), limit(1, 1, "Gtc", { a: 9 }))), { response: /^Invalid asset/ });
  t.same(await bot.info("openOrders"), []);
}

async function checkOrders(t: Test, bot: Bot): Promise<void> {
  const statuses = await bot.act(
    orderAction(
      limit(0.01, 49_000.9, "Gtc", { c: cloidOf(1) }),
      limit(-0.01, 51_000.1, "Alo"),
      limit(0.01, 50_005, "Alo"),
      limit(0.01, 49_000, "Ioc"),
      limit(0.0015, 49_000),
      limit(-0.01, 49_000, "Ioc", { r: true }),
      limit(0.1, 9.9, "Gtc", { a: 10_000 }),
      limit(-5, 11, "Gtc", { a: 10_000 }),
      limit(0.01, 49_000, "Gtc", { c: cloidOf(1) }),
    ),
  );
  t.same(
    statuses.slice(2).map(({ error }) => error),
    [
      "Post only order would have immediately matched, bbo was 49995.0@50005.0. asset=0",
      "Order could not immediately match against any resting orders. asset=0",
      "Order has invalid size. asset=0",
      "Reduce only order would increase position. asset=0",
      "Order must have minimum value of 10 USDC. asset=10000",
      "Insufficient spot balance asset=10000",
      "Duplicate cloid: it belongs to an order that is open or has traded. asset=0",
    ],
  );
  t.same((await bot.info("openOrders")).map(({ limitPx }) => limitPx).sort(), ["49000.5", "51000.5"]);
  t.match(await bot.act({ type: "updateLeverage", asset: 0, isCross: true, leverage: 11 }), { response: /allows 1 to 10/ });
  t.match(await bot.act({ type: "updateLeverage", asset: 0, isCross: true, leverage: 2 }), { status: "ok" });
  // An equity of 5,000 at leverage 2 allows 0.2, of which 0.01 is open.
  t.match(await bot.order(limit(0.191, 49_000, "Alo")), { error: /^Insufficient margin/ });
  t.match(await bot.act({ type: "modify", oid: cloidOf(1), order: limit(0.2, 49_001, "Alo") }), { status: "ok" });
  const [bid, ask] = statuses.map(({ resting }) => resting?.oid);
  t.match(await bot.info("orderStatus", { oid: bid }), { order: { status: "open", order: { sz: "0.2", cloid: cloidOf(1) } } });
  const change = { type: "batchModify", modifies: [{ oid: ask, order: limit(-0.02, 52_000, "Alo") }] };
  const [, cancelled] = await Promise.all([bot.act(change), bot.act(cancelOf(bid, ask, 7))]);
  t.match(cancelled, ["success", "success", { error: /never placed/ }], "a cancel outlasts a change");
  t.match(await bot.order(limit(0.001, 50_100, "Ioc", { c: cloidOf(1) })), { filled: { totalSz: "0.001", avgPx: "50005.0" } });
  t.match(await bot.order(limit(0.001, 50_100, "Ioc", { c: cloidOf(1) })), { error: /^Duplicate cloid/ });
  t.match(await bot.order(limit(-0.002, 49_900, "Ioc", { r: true })), { filled: { totalSz: "0.001" } });
}

async function checkTriggers(t: Test, bot: Bot, venue: Venue): Promise<void> {
  const openTypes = async () => (await bot.info("frontendOpenOrders")).map(({ orderType, limitPx }) => `${orderType} ${limitPx}`).sort();
  t.match(await bot.order(trigger(-0.01, 48_000, "sl")), { error: /^Reduce only/ });
  const exits = [trigger(-0.01, 52_000, "tp"), trigger(-0.01, 48_000, "sl")];
  const bracket = (entry: object) => bot.act({ ...orderAction(entry, ...exits), grouping: "normalTpsl" });
  const [{ resting }, ...waiting] = await bracket(limit(0.01, 49_000));
  t.same(waiting, ["waitingForTrigger", "waitingForTrigger"]);
  t.same(await openTypes(), ["Limit 49000.0", "Stop Market 43200.0", "Take Profit Market 46800.0"]);
  await bot.act(cancelOf(resting.oid));
  await until(async () => (await openTypes()).length === 0);
  t.match(await bracket(limit(0.01, 50_005)), [{ filled: {} }]);
  t.match(await bot.order(trigger(-0.01, 50_500, "sl")), { error: /^Invalid TP\/SL price\./ });
  const [whole] = await bot.act({ ...orderAction(trigger(0, 49_996, "sl")), grouping: "positionTpsl" });
  t.match(await bot.info("orderStatus", whole.resting), { order: { order: { isPositionTpsl: true, sz: "0.0" } } });
  await venue.setMark("49996.0");
  await until(async () => (await openTypes()).length === 0);
  t.match(await bot.info("orderStatus", whole.resting), { order: { status: "filled", order: { origSz: "0.01", sz: "0.0" } } });
  t.match((await bot.info("userFills"))[0], { oid: whole.resting.oid, dir: "Close Long" });
  t.equal((await bot.info("historicalOrders")).filter(({ status }) => status === "reduceOnlyCanceled").length, 2);
  await venue.setMark("50000.0");
}

async function checkForeign(t: Test, bot: Bot, venue: Venue): Promise<void> {
  const { margin } = venue.clientOf(OWNER);
  const { id } = await margin.buy({ market: PERP, size: "0.01", price: "49000", stopLoss: "48000", ...FAST });
  const open = await bot.info("frontendOpenOrders");
  t.match(open, { length: 2, 0: { oid: id, limitPx: "49000.0" }, 1: { triggerPx: "48000.0" } });
  t.same(await bot.act(cancelOf(...open.map(({ oid }) => oid))), ["success", "success"]);
  t.same(await bot.info("openOrders"), []);
  t.match((await bot.info("historicalOrders"))[0], { status: "canceled", order: { oid: id, origSz: "0.01" } });
  t.match(await bot.info("orderStatus", { oid: id }), { order: { status: "canceled" } });
  t.same(await bot.info("orderStatus", { oid: 7 }), { status: "unknownOid" });
}

async function checkSnapshots(t: Test, bot: Bot): Promise<void> {
  const { resting } = await bot.order(limit(0.001, 49_999, "Alo"));
  using socket = await bot.subscribe({ type: "l2Book", coin: "BTC" }, { type: "orderUpdates" }, { type: "userFills" }, { type: "allMids" });
  t.match((await socket.next("l2Book")).levels[0], [{ px: "49999.0" }, { px: "49995.0" }]);
  t.match(await socket.next("orderUpdates"), { length: 1, 0: { order: resting, status: "open" } });
  t.same(await socket.next("userFills"), { isSnapshot: true, user: bot.user, fills: await bot.info("userFillsByTime", { startTime: 0 }) });
  t.same((await socket.next("allMids")).mids, { BTC: "50002.0", "ACME/USDC": "10.0" });
  socket.send({ method: "post", id: 3, request: { type: "action", payload: bot.sign(cancelOf(resting.oid)) } });
  t.match(await socket.next("post"), { id: 3, response: { payload: { response: { data: { statuses: ["success"] } } } } });
  t.match(await socket.next("orderUpdates"), [{ status: "canceled" }]);
  t.match((await socket.next("l2Book", ({ levels }) => levels[0].length === 1)).levels[0], [{ px: "49995.0" }]);
}

/** The client sends the same signed request again after each crash, so it must take effect exactly once. */
async function checkKills(t: Test, { bot, start, venue }): Promise<void> {
  const { margin } = venue.clientOf(OWNER);
  const preload = join(import.meta.dirname, "kill_at_write.ts");
  let gateway = await start(preload);
  t.teardown(() => gateway[Symbol.asyncDispose]());
  const arm = (count: number) => [gateway.child.send(count), once(gateway.child, "message")][1];
  const statusOf = async (c: string) => (await bot.info("orderStatus", { oid: c })).order;

  /** Kills at each moment in turn, until the action and its check come through without a kill. */
  async function killAtEach(prepare: (moment: number) => Promise<readonly [object, () => Promise<void>]>): Promise<void> {
    for (let moment = 1; ; moment++) {
      const [action, check] = await prepare(moment);
      const request = bot.sign(action);
      await arm(moment);
      // This read waits for the last commit.
      const isAnswered = await bot
        .post("/exchange", request)
        .then(() => bot.info("openOrders"))
        .catch(() => undefined);
      const hasSurvived = isAnswered && (await Promise.race([arm(0), gateway.exited.then(() => undefined)]));
      if (!hasSurvived) {
        await gateway.exited;
        gateway = await start(preload);
        const again = await bot.post("/exchange", request);
        if (moment === 2) t.match(again.response, /duplicate nonce/, "HG1: the nonce is stored with the request");
      }
      await check();
      if (hasSurvived) return void t.ok(moment > 4, `${moment - 1} kills`);
    }
  }

  await killAtEach(async (moment) => {
    const c = cloidOf(100 + moment);
    const check = async (): Promise<void> => {
      await until(async () => (await statusOf(c))?.status === "filled");
      t.equal(Number((await margin.health()).positions[0].size), moment / 1_000, `a purchase, moment ${moment}`);
    };
    return [orderAction(limit(0.001, 50_100, "Ioc", { c })), check];
  });
  const { resting } = await bot.order(limit(0.001, 49_000, "Alo", { c: cloidOf(200) }));
  await killAtEach(async (moment) => {
    const check = async (): Promise<void> => {
      await until(async () => (await statusOf(cloidOf(200))).order.limitPx === `${49_000 + moment}.0`);
      t.match(await margin.orders(), { length: 1, 0: { price: `${49_000 + moment}.0` } }, `a change, moment ${moment}`);
    };
    return [{ type: "modify", oid: resting.oid, order: limit(0.001, 49_000 + moment, "Alo") }, check];
  });
  t.same(await bot.act(cancelOf(resting.oid)), ["success"]);
}
