/** The history of accounts, their agents, tickers and joined candles, read through the routes. */

import { readdirSync, rmSync } from "node:fs";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { call, isFailure } from "../../../../test/node/rpc/fake_core.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { agentsRoute, orderHistoryRoute, tickersRoute, tradeHistoryRoute } from "../../../types/markets/history_routes.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { candlesRoute, tickerRoute } from "../../../types/markets/routes.ts";
import { COIN, idOf, order, SPOT, START_MS, USD } from "../../margin/sim/fixture.ts";
import { indexedFixture } from "../../margin/test/indexed_fixture.ts";

const spot = (side, size: number, price: number, fields = {}) => order(side, size, price, { market: SPOT, ...fields });
const alice = { id: idOf("alice") };

function openSpot(t) {
  const made = indexedFixture(t);
  for (const [name, subaccount] of [
    ["alice", 0],
    ["alice", 3],
    ["bob", 0],
  ]) {
    const deposits = [USD, COIN].map((asset) => ({ type: "deposit", subaccount, asset, grains: 1e12 }));
    made.fixture.must([name, { type: "subaccountOpen", subaccount }, ...deposits]);
  }
  return made;
}

/** Alice's order 1 is filled in two parts. She uses its id again for one that she cancels, takes with 2, and leaves 4 open. */
function traded(t) {
  const made = openSpot(t);
  const { fixture } = made;
  fixture.must(["alice", spot("sell", 100, 10_000, { id: 1 })]);
  fixture.must(["bob", spot("buy", 40, 10_000)]);
  const snapshot = fixture.ledger.snapshot();
  fixture.must(["bob", spot("buy", 90, 10_000)]);
  fixture.must(["alice", spot("sell", 50, 10_300, { id: 1 }), spot("sell", 50, 10_400, { id: 4 })]);
  fixture.must(["alice", { type: "cancel", subaccount: 0, market: SPOT, id: 1, openSize: 0 }]);
  fixture.must(["alice", spot("sell", 30, 9_900, { id: 2, subaccount: 3 })]);
  return { ...made, snapshot };
}

t.test("X230: ended orders and own fills, by account and subaccount, by time and page", async (t) => {
  const { node } = traded(t);
  const { orders, ...page } = await node.get(orderHistoryRoute, alice);
  t.match(page, { knownFromMs: 0, next: null });
  t.match(orders, {
    length: 3,
    0: { id: 2, subaccount: 3, status: "filled", price: null, averagePrice: 10_000, filledSize: 30, isComplete: true },
    1: { id: 1, subaccount: 0, status: "gone", why: "cancelled", price: 10_300, filledSize: 0, openSize: 50 },
    2: { id: 1, status: "filled", origin: "order", price: 10_000, filledSize: 100, fees: 10_000 },
  });
  for (const [filter, expected] of [
    [{ count: 1 }, orders],
    [{ subaccount: 0, count: 1 }, orders.slice(1)],
    [{ fromMs: orders[1].timeMs, toMs: orders[1].timeMs }, [orders[1]]],
    [{ market: 2 }, []],
    [{ subaccount: 9 }, []],
  ])
    t.same(await node.list(orderHistoryRoute, "orders", { ...alice, ...filter }), expected, JSON.stringify(filter));
  const trades = await node.list(tradeHistoryRoute, "trades", { ...alice, count: 2 });
  t.same(
    trades.map(({ id, side, role, size, left }) => [id, side, role, size, left].join()),
    ["2,sell,taker,30,0", "1,sell,maker,60,0", "1,sell,maker,40,60"],
  );
  t.same(await node.list(tradeHistoryRoute, "trades", { ...alice, subaccount: 0, toMs: trades[1].timeMs - 1 }), [trades[2]]);
  for (const query of ["count=201", "before=7", "fromMs=-1", "subaccount=65536"])
    isFailure(t, await call(node.app, `/v1/accounts/${alice.id}/orders?${query}`), { status: 400, code: "badRequest" });
  node.stop();
});

t.test(
  "X230: the files of a release, which lack this index, give the same; after state sync an order says that it may lack fills",
  async (t) => {
    const { fixture, node, folder, join, snapshot } = traded(t);
    const whole = await node.get(orderHistoryRoute, alice);
    node.stop();
    for (const name of readdirSync(`${folder}/first`)) if (/^(trading|margin)/.test(name)) rmSync(`${folder}/first/${name}`);
    const file = new DatabaseSync(`${folder}/first/markets.sqlite`);
    file.exec("DROP TABLE start");
    file.close();
    const upgraded = join("first", fixture.ledger.snapshot());
    t.same(await upgraded.get(orderHistoryRoute, alice), whole);
    const synced = join("synced", snapshot);
    t.ok((await synced.get(tickersRoute)).knownFromMs > START_MS, "also before its first block");
    synced.follow();
    const { orders, knownFromMs } = await synced.get(orderHistoryRoute, alice);
    t.same([orders.slice(0, 2), knownFromMs], [whole.orders.slice(0, 2), whole.orders[2].timeMs]);
    t.match(orders[2], { filledSize: 60, isComplete: false });
    t.match(await synced.get(tickerRoute, { market: SPOT }), { volume: 90, knownFromMs });
    t.equal((await upgraded.get(tickerRoute, { market: SPOT })).knownFromMs, undefined);
    for (const each of [upgraded, synced]) each.stop();
  },
);

t.test("X231: an account's agents follow the state, also after a snapshot", async (t) => {
  const { fixture, node, join } = openSpot(t);
  const serve = (name: string, owner: string, subaccount: number) => [name, { type: "agentServe", owner, subaccount }];
  const set = (name: string, subaccount: number, rights: string, tillMs = 0) => {
    return { type: "agentSet", key: idOf(name), subaccount, rights, market: ALL_MARKETS, tillMs };
  };
  const listed = async (from = node, filter = {}) =>
    (await from.get(agentsRoute, { ...alice, ...filter })).agents.map(({ key, subaccount, rights }) => [key, subaccount, rights]);
  fixture.must(serve("carol", alice.id, 0), serve("dave", alice.id, 3), serve("erin", alice.id, 0));
  fixture.must(["alice", set("carol", 0, "trade", fixture.timeMs + 2)]);
  t.same(await listed(), [[idOf("carol"), 0, "trade"]], "one without rights is left out");
  fixture.must(["alice", set("dave", 3, "cancel")]);
  t.same(
    await listed(),
    [
      [idOf("carol"), 0, "trade"],
      [idOf("dave"), 3, "cancel"],
    ],
    "an expired one stays",
  );
  t.same(await listed(node, { subaccount: 3 }), [[idOf("dave"), 3, "cancel"]]);
  const restored = join("restored", fixture.ledger.snapshot());
  t.same(await listed(restored), await listed());
  fixture.must(serve("carol", ZERO_HASH, 0), ["alice", set("dave", 3, "none")]);
  fixture.must(serve("guardian", idOf("bob"), 0), ["bob", set("guardian", 0, "trade")]);
  t.same(await listed(), [], "nor is another owner's agent in the freed slot listed");
  for (const each of [node, restored]) each.stop();
});

t.test("X62: candles of 5 and 15 minutes and 4 hours join their parts, and all tickers equal the single ones", async (t) => {
  const { fixture, node } = openSpot(t);
  const trades = [];
  for (let step = 0; step < 60; step++) {
    const price = 10_000 + ((step * 37) % 101);
    fixture.run(
      [
        ["bob", spot("sell", 20 + step, price, { mode: "postOnly" })],
        ["alice", spot("buy", 20 + step, price)],
      ],
      (step % 7) * 97_000 + 1,
    );
    trades.push({ timeMs: fixture.timeMs, price, size: 20 + step });
    if (step % 20 === 0) t.equal((await node.get(tickersRoute)).tickers[0].trades, step + 1);
  }
  for (const [span, minutes] of [
    ["5m", 5],
    ["15m", 15],
    ["4h", 240],
  ]) {
    const groups = Map.groupBy(trades, ({ timeMs }) => timeMs - (timeMs % (60_000 * minutes)));
    const expected = [...groups].map(([startMs, own]) => {
      const prices = own.map(({ price }) => price);
      const size = own.reduce((sum, each) => sum + each.size, 0);
      return {
        startMs,
        open: prices[0],
        high: Math.max(...prices),
        low: Math.min(...prices),
        close: prices.at(-1),
        size,
        trades: own.length,
      };
    });
    const read = async (more) => (await node.get(candlesRoute, { market: SPOT, span, ...more })).candles;
    t.same(await read({}), expected, span);
    t.same(await read({ count: 1, before: expected.at(-2).startMs + 1 }), [expected.at(-2)]);
  }
  const { height, timeMs, tickers } = await node.get(tickersRoute);
  t.equal(tickers.length, 3);
  t.same({ height, timeMs, ...tickers[0] }, await node.get(tickerRoute, { market: SPOT }));
  fixture.run([], 25 * 3_600_000);
  t.match((await node.get(tickersRoute)).tickers[0], { last: trades.at(-1).price, trades: 0 }, "a day later");
  node.stop();
});
