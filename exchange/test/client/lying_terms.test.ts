/** CL60: what a node can make a client sign that knows its chain id. The node is real, and a proxy changes its responses. */

import t from "tap";
import { requireShard } from "../../client/markets/proven_shard.ts";
import { connectVenue } from "../../integrations/orders/venue.ts";
import { placedOfOrder } from "../../modules/margin/client/order_terms.ts";
import { performWith } from "../../modules/margin/panel/signing.ts";
import { OPEN, openLab, openThinBook, SELL, WITH_CCXT } from "./lying_lab.ts";

const perpetualIn = ({ markets }) => markets.find(({ contract }) => contract?.feed === "BTC/USD");
const spotIn = ({ markets }) => markets.find(({ clearing }) => clearing === undefined);
const optionIn = ({ markets }) => markets.find(({ series }) => series?.kind === "call");

t.test("CL60: a false symbol, decimal, tick, lot or contract is refused before anything is signed", async (t) => {
  const { honest, behind } = await openLab(t);
  const truthful = behind({});
  t.strictSame(await truthful.client.markets.list(), await honest.markets.list());
  t.match(await truthful.client.markets.sell(SELL), { status: "open" });
  await truthful.client.markets.list();
  t.equal(truthful.paths.filter((path) => path === "/v1/markets/proof").length, 1, "the terms are proven once");
  const ofMarkets = {
    lot: (list) => Object.assign(spotIn(list), { lot: spotIn(list).lot * 100 }),
    tick: (list) => Object.assign(perpetualIn(list), { tickValue: perpetualIn(list).tickValue * 100 }),
    pair: (list) => Object.assign(spotIn(list), { base: spotIn(list).quote, quote: spotIn(list).base }),
    grain: (list) => list.assets[0].grainDigits++,
    unit: (list) => list.assets[0].unit++,
    successor: (list) => list.markets.push({ ...spotIn(list), market: list.markets.length + 1 }),
    omission: (list) => list.markets.shift(),
    underlying: (list) => Object.assign(perpetualIn(list).contract, { feed: "SOL/USD" }),
    sizeDecimals: (list) => perpetualIn(list).contract.sizeDecimals++,
    isolation: (list) => Object.assign(perpetualIn(list).contract, { isolatedFund: 1 }),
    strike: (list) => optionIn(list).series.strike++,
    kind: (list) => Object.assign(optionIn(list).series, { kind: "put" }),
    expiry: (list) => Object.assign(optionIn(list).series, { expiryMs: optionIn(list).series.expiryMs + 1_000 }),
    settlement: (list) => delete optionIn(list).series,
  };
  const ofAssets = {
    decimals: ({ assets }) => assets.find(({ symbol }) => symbol === "ETH").decimals++,
    symbol: ({ assets }) =>
      Object.assign(
        assets.find(({ symbol }) => symbol === "ETH"),
        { symbol: "WETH" },
      ),
  };
  for (const [path, lies] of Object.entries({ "/v1/markets": ofMarkets, "/v1/assets": ofAssets }))
    for (const [name, lie] of Object.entries(lies)) {
      const { client, paths } = behind({ [path]: lie }, { deadlineMs: 1 });
      await t.rejects(client.markets.sell(SELL), /unprovenTerms|notCertified|false terms|no certified state|leaves out|contradicts/, name);
      t.notOk(paths.includes("POST"), name);
    }
});

t.test("CL60: a proof that is changed, incomplete or withheld proves nothing", async (t) => {
  const { behind } = await openLab(t);
  const flipped = (hex) => `${hex.slice(0, -2)}${hex.endsWith("00") ? "01" : "00"}`;
  const tablesOf = ({ assets, traded, markets, declared }) => [assets, traded, markets, ...Object.values(declared)];
  const lies = [0, 1, 2, 3, 4, 5, 6].flatMap((at) => [
    (proof) => Object.assign(tablesOf(proof)[at], { records: flipped(tablesOf(proof)[at].records) }),
    (proof) => Object.assign(tablesOf(proof)[at], { records: tablesOf(proof)[at].records.slice(0, -256) }),
    (proof) => Object.assign(tablesOf(proof)[at], { records: "", siblings: tablesOf(proof)[at].siblings.slice(4) }),
  ]);
  for (const lie of [...lies, (proof) => delete proof.declared])
    await t.rejects(behind({ "/v1/markets/proof": lie }).client.markets.list(), { reason: "wrongRoot" });
  const missing = () => Response.json({ error: { code: "notFound" } }, { status: 404 });
  await t.rejects(behind({ "/v1/markets/proof": missing }).client.markets.list(), { reason: "unprovenTerms" });
});

t.test("CL60: an amendment keeps the true side, price and options of its order", async (t) => {
  const { honest, behind } = await openLab(t);
  const { id } = await honest.markets.sell({ ...SELL, mode: "postOnly" });
  for (const lie of [{ side: "buy" }, { price: 9_500 }, { isPostOnly: undefined }, { tillMs: 2 ** 45 }]) {
    const { client, paths } = behind({ "/subaccounts/0": ({ orders }) => Object.assign(orders[0], lie) }, { deadlineMs: 1 });
    await t.rejects(client.markets.amend({ id, size: "2", ...OPEN }), /other terms/, JSON.stringify(lie));
    t.notOk(paths.includes("POST"));
  }
  await behind({}).client.markets.amend({ id, size: "2", ...OPEN });
  t.match(await honest.markets.orders(), [{ side: "sell", price: "105.00", size: "2.00" }]);
});

t.test("CL60: a stop has the size of the true position, and keeps its true prices when it or its entry is amended", async (t) => {
  const { honest, behind, clientOf } = await openLab(t);
  const order = { market: "BTC-PERP", size: "4", price: "100", ...OPEN };
  await clientOf(2).margin.deposit({ amount: "1000", ...OPEN });
  await clientOf(2).margin.sell(order);
  await honest.margin.buy(order);
  const { client } = behind({
    health({ output }) {
      for (const position of output.positions) position.size = 1;
      for (const trigger of output.triggers) Object.assign(trigger, { triggerPrice: 5_000, limit: 1, persists: undefined });
    },
  });
  const stop = await client.margin.trigger({ market: "BTC-PERP", kind: "stop", triggerPrice: "90", ...OPEN });
  t.match((await honest.margin.health()).triggers, [{ size: "4.00" }]);
  await client.margin.amendTrigger({ id: stop.id, size: "3", ...OPEN });
  const entry = await honest.margin.buy({ ...order, price: "95", stopLoss: "90" });
  await client.margin.amend({ id: entry.id, size: "5", ...OPEN });
  const terms = { triggerPrice: "90.00", limit: "85.50", persists: true };
  t.match((await honest.margin.health()).triggers, [
    { ...terms, size: "3.00" },
    { ...terms, size: "5.00" },
  ]);
});

t.test("CL47: an encrypted order is not sent if only a second list of the markets has its market", async (t) => {
  const { behind } = await openLab(t);
  const calls = {
    buy: ({ margin }) => margin.buy({ market: "ETH-PERP", size: "1", price: "100" }),
    bracket: ({ margin }) => margin.buy({ market: "ETH-PERP", size: "1", price: "100", stopLoss: "90" }),
    close: ({ margin }) => margin.close({ market: "ETH-PERP" }),
  };
  for (const [name, call] of Object.entries(calls)) {
    let count = 0;
    const hide = ({ markets }) => count++ === 0 && markets.splice(markets.findIndex(({ contract }) => contract?.feed === "ETH/USD"));
    const { client } = behind({ "/v1/markets": hide, "/v1/pretrade": (state) => Object.assign(state, { lastMarket: 2 }) });
    await t.rejects(call(client), /may know the market of this order/, name);
  }
});

t.test("CL60: CCXT's edit keeps the true terms of an order or a trigger that it has not placed", WITH_CCXT, async (t) => {
  const { honest, behind } = await openThinBook(t);
  const { id } = await honest.markets.sell({ ...SELL, mode: "postOnly" });
  await honest.margin.sell({ market: "BTC-PERP", size: "1", price: "100", ...OPEN });
  await honest.margin.trigger({ market: "BTC-PERP", kind: "stop", triggerPrice: "110", ...OPEN });
  const { bot } = behind({
    "/subaccounts/0": ({ orders }) => orders.map((each) => Object.assign(each, { price: 9_500, isPostOnly: undefined })),
    health: ({ output }) =>
      output.triggers.map((each) => Object.assign(each, { triggerPrice: 10_100, limit: 20_000, isReduceOnly: false })),
  });
  await bot().editOrder(String(id), "ETH/USD", "limit", "sell", 2);
  const held = await honest.read((rpc) => rpc.subaccount({ owner: honest.account, number: 0 }));
  t.match(held.orders, [{ price: 10_500, size: 200, isPostOnly: true }]);
  const [stop] = await bot().fetchOpenOrders("BTC/USD:USD");
  await bot().editOrder(stop.id, "BTC/USD:USD", "limit", "buy", 0.5);
  t.match((await honest.margin.health()).triggers, [{ triggerPrice: "110.00", limit: "115.50", size: "0.50", reduceOnly: true }]);
});

t.test("CL60: the screen resizes exits at their true prices, and changes no order that was shown falsely", async (t) => {
  const { honest, behind } = await openLab(t);
  await honest.margin.buy({ market: "BTC-PERP", size: "4", price: "95", stopLoss: "90", ...OPEN });
  const id = { owner: honest.account, subaccount: 1 };
  const { orders } = await honest.read((rpc) => rpc.subaccount({ owner: id.owner, number: 1 }));
  const { triggers } = (await honest.margin.module.health(id)).value;
  const account = { orders: [], positions: [], triggers: triggers.map((each) => ({ ...each, triggerPrice: 5_000, limit: 1 })) };
  function resize(order) {
    const old = placedOfOrder(order, 1);
    const groups = [[{ type: "amend", account, change: { old, next: { ...old, size: 300 } } }]];
    return performWith(behind({}).client, { key: { type: "seed" }, subaccount: 1, act: { type: "trade", groups } });
  }
  t.match(await resize({ ...orders[0], isPostOnly: true }), { isDone: false, text: /no longer as it was shown/ });
  t.match(await resize(orders[0]), { isDone: true });
  t.match((await honest.margin.health()).triggers, [{ triggerPrice: "90.00", limit: "85.50", size: "3.00" }]);
});

t.test("CL47: a shard without money causes no transfer before an encrypted order", async (t) => {
  const { behind } = await openLab(t);
  const moved = (state) => Object.assign(state, { hasShards: true, prices: [1, 2, 3].map((market) => ({ market, shard: 1 })) });
  for (const trust of [{}, { chainId: undefined }]) {
    const { client, paths } = behind({ "/pretrade": moved }, trust);
    await t.rejects(client.markets.sell({ ...SELL, sealed: true }), { type: "notSent", reason: "freeTooLow" });
    t.notOk(paths.includes("POST"));
  }
});

t.test("CL47: a false shard causes no transfer, even if the caller allows one", async (t) => {
  const { behind } = await openLab(t);
  const moved = (state) => Object.assign(state, { hasShards: true, prices: [1, 2, 3].map((market) => ({ market, shard: 1 })) });
  const { client, paths } = behind({ "/pretrade": moved }, { deadlineMs: 1 });
  await t.rejects(client.markets.sell({ ...SELL, sealed: undefined, deposit: true }), /another shard/);
  t.notOk(paths.includes("POST"));
  const { markets } = await client.read((rpc) => rpc.catalog());
  await t.resolves(requireShard(client, { market: markets[0].market, shard: 0 }));
});

t.test("CL47: neither a gateway nor CCXT sends an encrypted order that only a second list has the market for", WITH_CCXT, async (t) => {
  const { behind } = await openLab(t);
  let hiddenCount = 0;
  const hide = ({ markets }) => hiddenCount-- > 0 && markets.splice(markets.findIndex(({ contract }) => contract?.feed === "ETH/USD"));
  const { client, bot, paths } = behind({ "/v1/markets": hide, "/v1/pretrade": (state) => Object.assign(state, { lastMarket: 2 }) });
  hiddenCount = 1;
  const venue = await connectVenue(client);
  await t.rejects(venue.market("ETH-PERP", { isSealed: true }), /may know the market of this order/);
  const [loaded, exchange] = [bot(), bot()];
  exchange.setMarkets(Object.values(await loaded.loadMarkets()), loaded.currencies);
  hiddenCount = 2;
  await t.rejects(exchange.createOrder("ETH/USD:USD", "limit", "buy", 1, 100), /may know the market of this order/);
  t.notOk(paths.includes("POST"));
});
