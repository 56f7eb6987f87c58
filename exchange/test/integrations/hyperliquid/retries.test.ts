/** A bot that repeats or changes an order, against a gateway and a node in this process. */

import t, { type Test } from "tap";
import { secp256k1PublicKeyOf } from "../../../../crypto/secp256k1.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { openSubaccount, serve, setAgent } from "../../../client/market_operations.ts";
import { configurationsOf } from "../../../integrations/hyperliquid/configurations.ts";
import { startGateway } from "../../../integrations/hyperliquid/gateway.ts";
import { BTC, USD } from "../../../modules/margin/test/margin_fixture.ts";
import { FAST, openVenue, seedOf } from "../ccxt/local_venue.ts";
import { until } from "../fix/ledger_venue.ts";
import { watchOf } from "../orders/margin_venue.ts";
import { botOf, cloidOf, limit, orderAction } from "./bot.ts";

t.setTimeout(240_000);

const OPEN = { sealed: false, ...FAST };

async function openGateway(t: Test) {
  const { fixture, faults, clientOf } = openVenue(t, { revision: 2, version: 2 });
  const [trader, spot, perp, other] = [1, 2, 3, 4].map(clientOf);
  const owner = trader.account;
  for (const each of [trader, other]) await each.margin.deposit({ amount: "1000", ...FAST });
  await trader.send([openSubaccount({ subaccount: 0 })], OPEN);
  for (const [subaccount, agent] of [spot, perp].entries()) {
    await agent.send([serve({ owner, subaccount })], OPEN);
    await trader.send([setAgent({ subaccount, key: agent.account, rights: "trade" })], OPEN);
  }
  const botKey = seedOf(9);
  const gateway = await startGateway({
    directory: t.testdir(),
    port: 0,
    owner,
    subaccounts: { spot: 0, perp: 1 },
    clients: { spot, perp: { ...perp, watch: watchOf(fixture.ledger, { owner, number: 1 }, faults) } },
    quote: USD,
    publicKey: secp256k1PublicKeyOf(fromHex(botKey)),
    waitMs: 120_000,
    log: (line) => t.comment(line),
  });
  gateway.failed.catch((error) => t.threw(error));
  const bot = botOf(configurationsOf({ botKey, port: gateway.port }).sdk);
  const trade = (side: string, size: string, price: string) => other.margin[side]({ market: "BTC-PERP", size, price, ...OPEN });
  const position = async () => Number((await bot.info("clearinghouseState")).assetPositions[0]?.position.szi ?? 0);
  return { fixture, faults, trader, bot, trade, position, [Symbol.dispose]: gateway.stop };
}

t.test("HG7: a repeated cloid is a duplicate, also if its order has used up the margin", async (t) => {
  using gateway = await openGateway(t);
  const { bot } = gateway;
  await bot.act({ type: "updateLeverage", asset: 0, isCross: true, leverage: 2 });
  const orderOf = (number: number) => limit(15, 99, "Alo", { c: cloidOf(number) });
  t.hasStrict(await bot.order(orderOf(1)), { resting: { cloid: cloidOf(1) } });
  t.match(await bot.order(orderOf(1)), { error: /^Duplicate cloid/ });
  t.match(await bot.order(orderOf(2)), { error: /^Insufficient margin/ });
  t.hasStrict(await bot.act({ type: "modify", oid: cloidOf(1), order: { ...orderOf(1), p: "98" } }), { status: "ok" });
});

t.test("OM5: a fill that overtakes a waiting change is not traded again", async (t) => {
  using gateway = await openGateway(t);
  const { bot, faults, trade, position } = gateway;
  const { oid } = (await bot.order(limit(5, 99, "Alo"))).resting;
  const change = (price: number) => ({ type: "modify", oid, order: limit(5, price, "Alo") });
  // A socket keeps the order of the requests, and its pong shows that the gateway has read them.
  using socket = await bot.subscribe();
  const read = Promise.withResolvers();
  faults.answer = async (url, { method }) => {
    if (method !== "POST" || !url.endsWith("/transactions")) return;
    faults.answer = undefined;
    await read.promise;
    await trade("sell", "2", "99");
  };
  for (const price of [98, 97]) socket.send({ method: "post", id: price, request: { type: "action", payload: bot.sign(change(price)) } });
  socket.send({ method: "ping" });
  read.resolve(await socket.next("pong"));
  for (let count = 0; count < 2; count++) t.match((await socket.next("post")).response.payload, { response: /^openSizeDiffers/ });
  await trade("sell", "9", "97");
  t.equal(await position(), 5);
});

t.test("OM12: a stop that is cut to what its entry has filled still fires", async (t) => {
  using gateway = await openGateway(t);
  const { bot, fixture, trade, position } = gateway;
  const trigger = { isMarket: true, triggerPx: "98.6", tpsl: "sl" };
  const stopOf = (size: number) => limit(-size, 95, "", { r: true, t: { trigger }, c: cloidOf(1) });
  await bot.act({ ...orderAction(limit(5, 99, "Alo"), stopOf(5)), grouping: "normalTpsl" });
  await trade("sell", "2", "99");
  t.hasStrict(await bot.info("userFills"), [{ sz: "2.0" }]);
  t.hasStrict(await bot.act({ type: "modify", oid: cloidOf(1), order: stopOf(2) }), { status: "ok" });
  await trade("buy", "5", "99.1");
  fixture.second({ [BTC]: 9_850 });
  t.equal(await position(), 0);
});

t.test("HG20: a running gateway goes on after a gap, and calls no order cancelled or filled", async (t) => {
  using gateway = await openGateway(t);
  const { bot, faults, fixture, trade } = gateway;
  const first = limit(1, 99, "Alo", { c: cloidOf(1) });
  await bot.order(first);
  const { oid } = (await bot.order(limit(3, 98, "Alo"))).resting;
  using socket = await bot.subscribe({ type: "orderUpdates" });
  await socket.next("orderUpdates");
  faults.isStreamCut = true;
  await trade("sell", "2", "98");
  Object.assign(faults, { isStreamCut: false, oldestHeight: fixture.ledger.height + 1 });
  await until(() => socket.socket.readyState === WebSocket.CLOSED);
  t.match(await bot.info("orderStatus", { oid: cloidOf(1) }), { order: { status: "unknown" } });
  t.same(
    (await bot.info("historicalOrders")).map(({ order, status }) => [order.oid, Number(order.sz), status]),
    [[oid, 2, "open"]],
  );
  t.match(await bot.order(first), { error: /^Duplicate cloid/ });
  t.same(await bot.act({ type: "cancel", cancels: [{ a: 0, o: oid }] }), ["success"]);
});

t.test("HG13: the chain decides the cancel of another program's order, which a stale node does not show", async (t) => {
  using gateway = await openGateway(t);
  const { bot, faults, trader } = gateway;
  await trader.margin.buy({ market: "BTC-PERP", size: "1", price: "98", id: 7, ...OPEN });
  faults.rewrite = (text) => JSON.stringify({ ...JSON.parse(text), orders: [] });
  const cancel = () => bot.act({ type: "cancel", cancels: [{ a: 0, o: 7 }] });
  t.same(await cancel(), ["success"]);
  t.match(await cancel(), [{ error: /^Order was never placed/ }]);
});

t.test("OM18: an action that reverses a position keeps its stop, or is refused", async (t) => {
  using gateway = await openGateway(t);
  const { bot, trader, trade, position } = gateway;
  await trade("buy", "1", "100");
  await bot.order(limit(-1, 100, "Ioc"));
  await trade("sell", "2", "100");
  const orders = [limit(2, 100, "Ioc"), limit(-1, 95, "", { r: true, t: { trigger: { isMarket: true, triggerPx: "96", tpsl: "sl" } } })];
  for (const grouping of ["na", "positionTpsl"])
    t.match(await bot.act({ type: "order", orders, grouping }), [{ error: /^Reversing/ }, { error: /^Reversing/ }]);
  t.equal(await position(), -1);
  await bot.act({ type: "order", orders, grouping: "normalTpsl" });
  t.match(await trader.margin.health(), { positions: [{ side: "long" }], triggers: [{ side: "sell", size: /^1/ }] });
});
