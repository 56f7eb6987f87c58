/** The exchange class on the real CCXT, against a node in this process. */

import { createRequire } from "node:module";
import t, { type Test } from "tap";
import { options, serve, setAgent, testnetAccount } from "../../../../client/index.ts";
import { skipWithout } from "../../../../test/support/peers.ts";
import { BTC, REPORTERS } from "../../../modules/margin/test/margin_fixture.ts";
import { FAR_MS, listOp, optionsOp } from "../../../modules/options/test/options_fixture.ts";
import { encodeSurfaces, SURFACE_POINTS } from "../../../modules/options/wire/series.ts";
import { checkFunding, checkOrderLists } from "./histories.ts";
import { checkShrinking, checkStopLimit, checkTimer } from "./later_rules.ts";
import { FAST, openVenue } from "./local_venue.ts";
import { checkOlderNodes } from "./older_nodes.ts";
import { checkCutStop, checkPages } from "./pages_and_stops.ts";
import { failuresOf, hasNoStructureTests, recordResponses } from "./structures.ts";

t.setTimeout(240_000);

const [SPOT, PERP] = ["ETH/USD", "BTC/USD:USD"];
const [MAKER, BOT, AGENT, POOR] = [1, 2, 3, 4];

t.test("sealstone/ccxt", { skip: skipWithout("ccxt") }, async (t) => {
  // biome-ignore lint/correctness/noUnresolvedImports: an optional peer.
  const [ccxt, { sealstone }] = await Promise.all([import("ccxt"), import("../../../../scripts/entries/ccxt.ts")]);
  const venue = openVenue(t);
  const answers = [];
  const open = (index, more) => recordResponses(new sealstone(venue.configOf(index, more)), answers);
  for (const index of [MAKER, BOT]) {
    const client = venue.clientOf(index);
    await client.markets.deposit({ asset: "USD", amount: "1000", ...FAST });
    await client.margin.deposit({ amount: "1000", ...FAST });
  }
  await venue.clientOf(MAKER).markets.deposit({ asset: "ETH", amount: "50", ...FAST });
  const fixture = { ...venue, open, maker: open(MAKER), bot: open(BOT) };
  /** The error must be of exactly this class of the bot's own CCXT. */
  const failing =
    (t: Test) =>
    async (call: Promise<unknown>, name: string, message = /./) => {
      const error = await call.catch((thrown) => thrown);
      t.ok(error.constructor === ccxt[name] && message.test(error.message), `${name} ${message}`, { got: String(error.stack ?? error.id) });
    };
  const run = (check) => (t: Test) => check(t, { ...fixture, fails: failing(t) });
  await t.test("markets and currencies need no key", run(checkMarkets));
  await t.test("spot orders, trades and balances", run(checkSpot));
  await t.test("an edit is atomic, and keeps what it does not name", run(checkEdits));
  await t.test("bad orders get CCXT's error classes, and place nothing", run(checkRefusals));
  await t.test("X70: positions, reduce-only orders and triggers", run(checkPerpetuals));
  await t.test("X10: an agent trades for the subaccount that it serves", run(checkAgent));
  await t.test("CL23: an order without a result is open until its result is known", run(checkPending));
  await t.test("a node that fails gives network errors", run(checkNetwork));
  await t.test("X70: an edit keeps reduce-only after a restart, and the slippage of a trigger", run(checkKeptTerms));
  await t.test("X71: a trigger that has fired and waits for an auction is not reported as gone", run(checkAuction));
  await t.test("X105: options and dated futures are left out, with their orders and trades", run(checkSeries));
  await t.test("CL40: paging by time finds every trade and order", run(checkPages));
  await t.test("X70: a stop that has closed the position is closed, whatever is traded later", run(checkCutStop));
  await t.test("OM9: triggers are found although the node's history lacks them", run(checkOlderNodes));
  await t.test("OM9: createOrders, and the lists of past orders", run(checkOrderLists));
  await t.test("funding rates and payments by hour", run(checkFunding));
  await t.test("OM5: an edit that only lowers the amount keeps the place", run(checkShrinking));
  await t.test("OM6: a stop-limit rests after a gap, under its id", run(checkStopLimit));
  await t.test("X237: cancelAllOrdersAfter ends orders by the chain's time", run(checkTimer));
  await t.test("all these responses pass CCXT's structure tests", { skip: hasNoStructureTests }, async (t) => {
    const [, , , order] = answers.find(([kind]) => kind === "order");
    await fixture.bot.createOrders([{ symbol: SPOT, type: "limit", side: "buy", amount: 1, price: 90 }]);
    await Promise.all([fixture.bot.fetchOrders(), fixture.bot.fetchClosedOrders()]);
    // CCXT's tests do not know the status "rejected" of its own manual. The planted order shows that they can fail.
    const failures = failuresOf(fixture.bot, [...answers, ["order", "planted", undefined, { ...order, filled: order.amount + 1 }]]);
    t.match(failures, [/^fetchOrder: .*rejected/, /^planted: /]);
    t.equal(failures.length, 2, failures.join("\n"));
    t.equal(new Set(answers.map(([, method]) => method)).size, 17, "every method has answered");
  });
});

t.test("require: the errors are those of CCXT's CommonJS build", { skip: skipWithout("ccxt") }, async (t) => {
  const require = createRequire(import.meta.url);
  // biome-ignore lint/correctness/noUnresolvedImports: an optional peer.
  const [ccxt, { sealstone }] = [require("ccxt"), require("../../../../scripts/entries/ccxt_required.ts")];
  const exchange = new sealstone(openVenue(t).configOf(POOR));
  t.type(exchange, ccxt.Exchange);
  t.ok((await exchange.createLimitBuyOrder(SPOT, 1, 99).catch((error) => error)) instanceof ccxt.InsufficientFunds);
});

async function checkMarkets(t: Test, { open, fails }): Promise<void> {
  const reader = open(undefined);
  const markets = await reader.load_markets();
  t.strictSame(reader.symbols, [PERP, SPOT, "ETH/USD:USD"]);
  t.hasStrict(markets[SPOT], {
    id: SPOT,
    spot: true,
    active: true,
    precision: { amount: 0.01, price: 0.01 },
    limits: { cost: { min: 10 } },
  });
  t.hasStrict(markets[PERP], { id: "BTC-PERP", swap: true, linear: true, settle: "USD", contractSize: 1, taker: 0.0005, maker: 0.0001 });
  t.hasStrict(reader.currencies, { USD: { precision: 0.000001, deposit: true }, ETH: { type: "crypto" }, BTC: { type: "other" } });
  t.hasStrict((await reader.fetchFundingRates())[PERP], { markPrice: 100, interval: "8h" });
  t.strictSame(await reader.fetch_ohlcv(SPOT), []);
  t.strictSame(await reader.setLeverage(10, PERP), { leverageMax: 10 });
  await fails(reader.setLeverage(11, PERP), "BadRequest", /up to 10/);
  await fails(reader.fetchFundingRate(SPOT), "BadSymbol");
  await fails(reader.fetchTicker("DOGE/USD"), "BadSymbol");
  await fails(reader.fetchOHLCV(SPOT, "7m"), "BadRequest", /It has 1s, 1m/);
  await fails(reader.fetchOrderBook(SPOT, -1), "BadRequest", /`limit`/);
  await fails(reader.fetchBalance(), "AuthenticationError");
  await fails(open(BOT, { secret: "a secret of another exchange" }).loadMarkets(), "AuthenticationError", /^(?!.*another)/);
  await fails(open(BOT, { httpsProxy: "http://proxy.invalid" }).loadMarkets(), "InvalidProxySettings");
  reader.options.chainId = "ab".repeat(32);
  await fails(reader.fetchTicker(SPOT), "BadRequest", /runs chain/);
}

async function checkSpot(t: Test, { maker, bot, open, fails }): Promise<void> {
  const ask = await maker.createOrder(SPOT, "limit", "sell", 5.009, 100.004, { postOnly: true, clientOrderId: "grid-1" });
  t.hasStrict(ask, { status: "open", amount: 5, price: 100, filled: 0, remaining: 5, postOnly: true, clientOrderId: "grid-1" });
  await maker.createLimitBuyOrder(SPOT, "1", "99.5");
  t.hasStrict(await bot.fetchOrderBook(SPOT), { bids: [[99.5, 1]], asks: [[100, 5]] });
  const bought = await bot.createMarketBuyOrder(SPOT, 0.1 + 0.2);
  t.hasStrict(bought, { status: "closed", type: "market", filled: 0.3, average: 100, price: 100, cost: 30, fee: { cost: 0.0135 } });
  t.hasStrict(await bot.fetchBalance(), { USD: { free: 969.9865, used: 0 }, ETH: { total: 0.3 } });
  t.hasStrict(await maker.fetchBalance(), { ETH: { free: 45, used: 4.7, total: 49.7 } });
  t.hasStrict(await bot.fetchTicker(SPOT), { bid: 99.5, ask: 100, last: 100, baseVolume: 0.3, quoteVolume: 30, vwap: 100 });
  t.strictSame(Object.keys(await bot.fetchTickers()).sort(), bot.symbols);
  const trade = { symbol: SPOT, price: 100, amount: 0.3, cost: 30 };
  t.hasStrict(await bot.fetchTrades(SPOT), [{ ...trade, side: "buy" }]);
  t.hasStrict(await bot.fetchMyTrades(), [{ ...trade, order: bought.id, takerOrMaker: "taker", fee: { cost: 0.0135, currency: "USD" } }]);
  t.hasStrict(await maker.fetchMyTrades(SPOT), [{ ...trade, order: ask.id, side: "sell", takerOrMaker: "maker" }]);
  t.strictSame(await bot.fetchMyTrades(SPOT, bought.timestamp + 1), []);
  t.strictSame((await bot.fetchOHLCV(SPOT, "5m"))[0].slice(1), [100, 100, 100, 100, 0.3]);

  const restarted = open(MAKER);
  const partly = { id: ask.id, status: "open", price: 100, amount: 5, filled: 0.3, remaining: 4.7 };
  t.hasStrict(await restarted.fetchOrder(undefined, SPOT, { clientOrderId: "grid-1" }), { ...partly, clientOrderId: "grid-1" });
  t.hasStrict(await open(MAKER).fetchOpenOrders(), [partly, { side: "buy", filled: 0 }]);
  t.hasStrict(await restarted.cancelOrder(ask.id), { ...partly, status: "canceled" });
  await fails(restarted.cancelOrder(ask.id, SPOT), "OrderNotFound", /it is canceled/);
  await fails(restarted.cancelOrder(undefined, SPOT), "ArgumentsRequired");
  for (const id of ["7", "abc", "trigger-7"]) await fails(restarted.fetchOrder(id), "OrderNotFound");
  await fails(maker.cancelAllOrders(SPOT, { side: "sell" }), "NotSupported", /"side"/);
  await fails(maker.cancelAllOrders(SPOT, { trigger: "false" }), "BadRequest", /true or false/);
  t.hasStrict(await maker.cancelAllOrders(), [{ side: "buy", status: "canceled" }]);
  t.strictSame(await maker.fetchOpenOrders(), []);
}

async function checkEdits(t: Test, { maker, bot, faults, fails }): Promise<void> {
  const first = await maker.createPostOnlyOrder(SPOT, "limit", "sell", 2, 101);
  const second = await maker.editOrder(first.id, SPOT, "limit", "sell", undefined, 100.5, { clientOrderId: "edited" });
  t.hasStrict(second, { status: "open", amount: 2, price: 100.5, postOnly: true });
  t.equal((await maker.fetchOrder(first.id, SPOT)).status, "canceled");
  const third = await maker.editOrder(undefined, SPOT, "limit", "sell", 3, undefined, { clientOrderId: "edited" });
  t.hasStrict(third, { id: second.id, status: "open", amount: 3, price: 100.5 });
  await fails(maker.editOrder(third.id, SPOT, "limit", "sell", 500, 100.5), "InsufficientFunds");
  faults.answer = async (_, { method }) => {
    if (method !== "POST") return;
    faults.answer = undefined;
    await bot.createMarketBuyOrder(SPOT, 1);
  };
  await fails(maker.editOrder(third.id, SPOT, "limit", "sell", 3, 102), "InvalidOrder", /openSizeDiffers/);
  t.hasStrict(await maker.fetchOpenOrders(SPOT), [{ id: third.id, price: 100.5, remaining: 2 }]);
}

async function checkRefusals(t: Test, { maker, bot, open, fails }): Promise<void> {
  const cases = [
    ["InsufficientFunds", [SPOT, "limit", "buy", 50, 99]],
    ["InsufficientFunds", [PERP, "limit", "buy", 500, 99]],
    ["InvalidOrder", [SPOT, "limit", "buy", 0.05, 99], /minimum/],
    ["InvalidOrder", [SPOT, "limit", "buy", 0.001, 99], /precision/],
    ["InvalidOrder", [SPOT, "market", "sell", 1], /nobody buys/],
    ["InvalidOrder", [PERP, "limit", "sell", 1, 101, { reduceOnly: true }], /needs a long position/],
    ["InvalidOrder", [PERP, "limit", "buy", 1, 99, { timeInForce: "FOK" }]],
    ["OrderImmediatelyFillable", [SPOT, "limit", "buy", 1, 100.5, { postOnly: true }]],
    ["OrderImmediatelyFillable", [PERP, "market", "sell", 1, undefined, { stopPrice: 100.5 }]],
    ["OrderNotFillable", [SPOT, "limit", "buy", 3, 100.5, { timeInForce: "FOK" }]],
    ["NotSupported", [SPOT, "market", "sell", 1, undefined, { triggerPrice: 90 }]],
    ["NotSupported", [PERP, "market", "buy", 1, undefined, { stopLoss: { triggerPrice: 90 } }]],
  ];
  for (const [name, given, message] of cases) await fails(bot.createOrder(...given), name, message);
  t.strictSame(await bot.fetchOpenOrders(), []);
  await fails(maker.createOrder(SPOT, "limit", "sell", 1, 105, { clientOrderId: "edited" }), "DuplicateOrderId");
  t.hasStrict(await maker.fetchOpenOrders(), [{ price: 100.5, clientOrderId: "edited" }]);
  for (const symbol of [SPOT, PERP]) await fails(open(POOR).createLimitBuyOrder(symbol, 1, 99), "InsufficientFunds");
  t.hasStrict(await open(POOR).fetchBalance({ type: "swap" }), { total: { USD: 0 } });
  await fails(open(40).createLimitBuyOrder(SPOT, 1, 99), "AuthenticationError", /does not exist/);
}

async function checkPerpetuals(t: Test, { fixture, maker, bot, open }): Promise<void> {
  await maker.createLimitSellOrder(PERP, 30, 100);
  await bot.setMarginMode("isolated", PERP);
  t.hasStrict(await bot.createMarketBuyOrder(PERP, 30), { status: "closed", cost: 3_000, fee: { cost: 1.5 } });
  const position = { symbol: PERP, side: "long", contracts: 30, entryPrice: 100, notional: 3_000, initialMargin: 300, collateral: 998.5 };
  t.hasStrict(await bot.fetchPositions(), [{ ...position, marginMode: "isolated", maintenanceMargin: 150, liquidationPrice: 70.22 }]);
  t.hasStrict(await maker.fetchPositions([PERP]), [{ side: "short", marginMode: "cross" }]);
  t.hasStrict(await bot.fetchPosition("ETH/USD:USD"), { contracts: 0 });
  t.hasStrict(await bot.fetchBalance({ type: "swap" }), { USD: { free: 698.5, used: 300, total: 998.5 } });

  const exit = await bot.createReduceOnlyOrder(PERP, "limit", "sell", 40, 105);
  t.hasStrict(exit, { amount: 30, reduceOnly: true }, "it is cut to the position");
  t.hasStrict(await bot.editOrder(exit.id, PERP, "limit", "sell", 40, 106), { amount: 30, price: 106, reduceOnly: true });
  const profit = await bot.createTakeProfitOrder(PERP, "limit", "sell", 30, 109, 110);
  t.hasStrict(profit, { status: "open", triggerPrice: 110, takeProfitPrice: 110, price: 109, reduceOnly: true, filled: 0 });
  const first = await bot.createStopLossOrder(PERP, "market", "sell", 10, undefined, 95);
  const stop = await open(BOT).editOrder(first.id, PERP, "market", "sell", undefined, undefined, { triggerPrice: 99 });
  t.hasStrict(stop, { amount: 10, stopLossPrice: 99, reduceOnly: true });
  t.equal((await bot.fetchOrder(first.id)).status, "canceled");
  t.equal((await bot.fetchOpenOrders(PERP)).length, 3);
  t.equal((await bot.cancelAllOrders(PERP, { trigger: false })).length, 1);
  t.strictSame((await bot.fetchOpenOrders(PERP)).map(({ id }) => id).sort(), [profit.id, stop.id].sort());

  await maker.createLimitBuyOrder(PERP, 10, 98);
  fixture.second({ [BTC]: 9_850 });
  fixture.second();
  t.hasStrict(await open(BOT).fetchOrder(stop.id, PERP), { id: stop.id, status: "closed", filled: 10, average: 98, triggerPrice: 99 });
  t.hasStrict(await bot.fetchMyTrades(PERP, undefined, 1), [{ order: stop.id, side: "sell", amount: 10 }]);
  t.hasStrict(await bot.fetchPosition(PERP), { contracts: 20, markPrice: 98.5, unrealizedPnl: -30 });
  t.hasStrict(await bot.fetchTicker(PERP), { last: 98, markPrice: 98.5, change: -2, percentage: -2 });
  const { fundingRate, info } = await bot.fetchFundingRate(PERP);
  t.ok(fundingRate !== 0 && Math.abs(100 * fundingRate - Number.parseFloat(info.fundingRate)) < 1e-9, "the rate is a fraction");
  const unfilled = await bot.createStopLossOrder(PERP, "market", "sell", 5, undefined, 98);
  fixture.second({ [BTC]: 9_790 });
  t.hasStrict(await bot.fetchOrder(unfilled.id), { status: "canceled", filled: 0, remaining: 5 }, "it fires into an empty book");
  t.hasStrict(await bot.cancelAllOrders(), [{ id: profit.id, status: "canceled" }]);
}

async function checkAgent(t: Test, { clientOf, open, bot, fails }): Promise<void> {
  const allow = (rights, subaccount) => clientOf(BOT).send([setAgent({ key: testnetAccount(AGENT).id, rights, subaccount })], FAST);
  const agent = open(AGENT);
  await clientOf(AGENT).send([serve({ owner: testnetAccount(BOT).id, subaccount: 1 })], FAST);
  await allow("trade", 1);
  t.strictSame((await agent.fetchBalance()).total, (await bot.fetchBalance({ type: "swap" })).total);
  t.hasStrict(await agent.fetchPositions(), [{ contracts: 20 }]);
  t.equal((await agent.fetchMyTrades()).length, 2, "not those of the owner's other subaccount");
  const order = await agent.createLimitBuyOrder(PERP, 1, 97);
  const stop = await agent.createStopMarketOrder(PERP, "buy", 1, 104);
  t.strictSame((await bot.fetchOpenOrders(PERP)).map(({ id }) => id).sort(), [order.id, stop.id]);
  await fails(agent.createLimitBuyOrder(SPOT, 1, 97), "PermissionDenied");
  await fails(agent.createLimitBuyOrder(PERP, 1, 97, { subaccount: 2 }), "PermissionDenied", /serves subaccount 1/);
  await fails(agent.setMarginMode("cross"), "PermissionDenied");
  await allow("cancel", 1);
  await fails(agent.createLimitBuyOrder(PERP, 1, 97), "PermissionDenied");
  t.equal((await agent.cancelAllOrders()).length, 2);

  await clientOf(AGENT).send([serve({ owner: testnetAccount(BOT).id })], FAST);
  await allow("trade", 0);
  t.hasStrict(await agent.createMarketBuyOrder(SPOT, 0.5), { status: "closed", average: 100.5 });
  t.equal((await agent.fetchBalance()).ETH.free, 1.8);
}

async function checkPending(t: Test, { open, faults, release, fails }): Promise<void> {
  const bot = open(BOT, { timeout: 300 });
  const down = () => Promise.reject(new Error("connection refused"));
  await bot.loadMarkets();
  // The node executes the order, and then nothing is heard of it.
  faults.answer = (_, { method }) => {
    if (method === "POST") faults.answer = down;
  };
  const lost = await bot.createOrder(SPOT, "market", "buy", 0.5, undefined, { clientOrderId: "lost" });
  t.hasStrict(lost, { status: "open", filled: undefined, amount: 0.5, info: { isPending: true } });
  await fails(bot.fetchOrder(lost.id), "ExchangeNotAvailable");
  faults.answer = undefined;
  await fails(bot.createOrder(SPOT, "market", "buy", 0.5, undefined, { clientOrderId: "lost" }), "DuplicateOrderId");
  t.hasStrict(await bot.fetchOrder(lost.id), { status: "closed", filled: 0.5, info: { isPending: false } });
  t.equal((await bot.fetchBalance()).ETH.free, 2.3, "it traded once");

  faults.held = [];
  const twice = await Promise.allSettled([1, 2].map(() => bot.createLimitBuyOrder(SPOT, 1, 95, { clientOrderId: "late" })));
  t.strictSame([twice.flatMap(({ reason }) => reason?.name ?? []), faults.held.length], [["DuplicateOrderId"], 1]);
  const late = twice.find(({ value }) => value).value;
  t.hasStrict(await bot.fetchOpenOrders(SPOT), [{ id: late.id, status: "open", info: { isPending: true } }]);
  await Promise.all([bot.cancelOrder(late.id), bot.cancelAllOrders(SPOT)].map((cancel) => fails(cancel, "CancelPending")));
  t.equal(faults.held.splice(1).length, 2, "CL44: both cancels were sent, and are lost here");
  release({ executes: true });
  faults.held = [];
  await fails(bot.cancelOrder(late.id), "RequestTimeout", /safe to repeat/);
  const never = await bot.createLimitBuyOrder(SPOT, 1, 94);
  release({ executes: false });
  t.match(await bot.fetchOrder(never.id), { status: "rejected", filled: 0, info: { why: /expired/ } });
  t.hasStrict(await bot.cancelAllOrders(), [{ id: late.id, status: "canceled" }]);

  faults.answer = (url) => (url.includes("/orders/") ? down() : undefined);
  t.hasStrict(await bot.createLimitBuyOrder(SPOT, 1, 100), { status: "open", info: { isPending: false } }, "only its status is lost");
  faults.answer = undefined;
}

async function checkNetwork(t: Test, { open, faults, fails }): Promise<void> {
  const bot = open(BOT, { timeout: 300, enableRateLimit: true });
  const error = { code: "busy", message: "busy", canRetry: true, advice: "later" };
  const silent = (_, { signal }) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  const cases = {
    ExchangeNotAvailable: () => Promise.reject(new Error("connection refused")),
    RequestTimeout: silent,
    RateLimitExceeded: () => Response.json({ error }, { status: 429 }),
    BadResponse: () => Response.json({}),
  };
  for (const [name, answer] of Object.entries(cases)) {
    faults.answer = answer;
    await fails(bot.fetchTicker(SPOT), name);
  }
  faults.answer = undefined;
  t.equal((await bot.fetchTicker(SPOT)).last, 100.5, "the markets are loaded at the next call");
}

async function checkKeptTerms(t: Test, { bot, open, faults, fails }): Promise<void> {
  const move = ({ id, side, price }, params?: object) => open(BOT).editOrder(id, PERP, "limit", side, undefined, price + 0.01, params);
  const exit = await move(await bot.createReduceOnlyOrder(PERP, "limit", "sell", 2, 103));
  t.hasStrict(exit, { amount: 2, reduceOnly: true });
  t.hasStrict(await move(await bot.createLimitBuyOrder(PERP, 2, 96)), { amount: 2, reduceOnly: false });
  t.hasStrict(await move(await bot.createLimitSellOrder(PERP, 2, 104)), { reduceOnly: false });
  faults.rewrite = (text) => text.replaceAll(',"isReduceOnly":true', "");
  await fails(move(exit), "ArgumentsRequired", /`reduceOnly`/);
  t.hasStrict(await move(exit, { reduceOnly: true }), { price: 103.02, reduceOnly: true }, "with a node that does not report the flag");
  faults.rewrite = undefined;
  const flat = await open(MAKER).createLimitBuyOrder("ETH/USD:USD", 1, 96);
  t.hasStrict(await open(MAKER).editOrder(flat.id, flat.symbol, "limit", "buy", 1, 97), { reduceOnly: false }, "without a position");

  const stop = await bot.createStopLossOrder(PERP, "market", "sell", 1, undefined, 95, { slippage: 0.01 });
  const moved = await bot.editOrder(stop.id, PERP, "market", "sell", undefined, undefined, { stopLossPrice: 90 });
  t.equal((await open(BOT).fetchOrder(moved.id)).price, 89.1);
  await bot.cancelAllOrders(PERP);
}

async function checkAuction(t: Test, { fixture, bot, fails }): Promise<void> {
  const stop = await bot.createStopLossOrder(PERP, "market", "sell", 1, undefined, 97.5);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", auctionAtMs: fixture.timeMs + 60_000 }]);
  fixture.second({ [BTC]: 9_740 });
  fixture.second();
  const [waiting] = await bot.fetchOpenOrders(PERP);
  for (const { id } of [stop, waiting]) await fails(bot.cancelOrder(id, PERP), "OperationRejected", /may still trade/);
  t.hasStrict(await bot.cancelAllOrders(PERP), [{ id: waiting.id, status: "canceled" }]);
  t.hasStrict(await bot.fetchOrder(stop.id), { status: "canceled", filled: 0 });
}

async function checkSeries(t: Test, { fixture, clientOf, open }): Promise<void> {
  const [SELLER, BUYER] = [5, 6];
  const seen = async (bot = open(BUYER)) => [
    Object.keys(await bot.loadMarkets()),
    ...(await Promise.all([bot.fetchOpenOrders(), bot.fetchMyTrades(), bot.fetchPositions()])).map(({ length }) => length),
  ];
  fixture.must(["venue", listOp()]);
  const surfaces = encodeSurfaces([
    { feed: 1, expiryMs: FAR_MS, forward: fixture.prices[BTC], volatilities: SURFACE_POINTS.map(() => 600_000) },
  ]);
  fixture.run(REPORTERS.map((reporter) => [reporter, optionsOp("report", { timeMs: fixture.timeMs + 1, surfaces })]));
  fixture.second();
  const before = await seen();
  const [maker, bot] = [SELLER, BUYER].map((index) => clientOf(index).use(options));
  for (const client of [maker, bot]) await client.margin.deposit({ amount: "5000", ...FAST });
  const [{ strikes }] = await bot.options.chain();
  const order = { market: strikes[0].call.symbol, price: strikes[0].call.mark, sealed: false, ...FAST };
  await maker.options.sell({ ...order, size: "5" });
  await bot.options.buy({ ...order, size: "20" });
  t.equal((await bot.options.portfolio()).positions.find(({ kind }) => kind === "call").size, "5.00");
  t.same(await seen(), before);
  const trader = open(BUYER);
  await open(SELLER).createLimitSellOrder("ETH/USD:USD", 1, 100);
  await trader.createMarketBuyOrder("ETH/USD:USD", 1);
  t.match(await trader.fetchMyTrades(undefined, 0, 1), [{ symbol: "ETH/USD:USD" }], "CL40: and take no place in a page");
  t.same(before[0].toSorted(), [PERP, SPOT, "ETH/USD:USD"]);
}
