/** What following a symbol costs the SDK, and what it signs around a change of the tick. The test moves the clock. */

import { setImmediate as nextTurn } from "node:timers/promises";
import t, { type Test } from "tap";
import { catalogOf } from "../../client/catalog.ts";
import { quoteLayer } from "../../client/market_operations.ts";
import { MarketsContext } from "../../client/markets/context.ts";
import { cancel } from "../../client/markets/orders.ts";
import { quote } from "../../client/markets/quotes.ts";

const assets = ["USD", "ETH"].map((symbol, asset) => ({ asset, symbol, decimals: 2, grainDigits: 0, unit: 1 }));
const marketOf = (market: number, tickValue: number) => ({ market, base: 1, quote: 0, lot: 100, tickValue, orderValueMin: 1 });

/** `steps` has each request and its response. */
async function connect(t: Test) {
  const node = { nowMs: 0, markets: [marketOf(1, 100)], steps: [], sent: [] };
  performance.now = () => node.nowMs;
  t.teardown(() => Reflect.deleteProperty(performance, "now"));
  async function respond(name: string, value: unknown) {
    node.steps.push("request");
    await nextTurn();
    node.steps.push(name);
    return { ok: true, value };
  }
  const rpc = {
    catalog: () => respond("catalog", catalogOf({ assets }, { assets, markets: node.markets })),
    call: () => respond("pretrade", { lastMarket: node.markets.length, prices: [] }),
    agent: () => respond("agent", undefined),
    subaccount: () => respond("subaccount", undefined),
  };
  const context = new MarketsContext({
    account: "11".repeat(32),
    chain: async () => ({ genesis: { assets, parameters: {} } }),
    read: async (ask) => (await ask(rpc)).value,
    send: async (operations) => node.sent.push(...operations),
  });
  await context.readCatalog();
  node.steps.length = 0;
  return { node, context };
}

t.test("X333: a cancel checks its symbol beside its other read, and once a second", async (t) => {
  const { node, context } = await connect(t);
  node.nowMs = 1_000;
  await cancel(context, { market: "ETH/USD", id: 7 });
  t.same(node.steps.splice(0), ["request", "request", "agent", "pretrade"]);
  await cancel(context, { market: "ETH/USD", id: 8 });
  t.same(node.steps, ["request", "agent"]);
});

t.test("X333: a price has the ticks of the market that its operation names", async (t) => {
  const { node, context } = await connect(t);
  node.markets.push(marketOf(2, 10));
  for (node.nowMs of [999, 1_000]) await quote(context, { market: "ETH/USD", bid: { price: "20", size: "1" } });
  const quoteOf = (market: number, price: number) => quoteLayer({ subaccount: 0, layer: 0, number: 1, market, bid: { price, size: 1 } });
  const withoutNumber = ({ reference: _, ...rest }) => rest;
  t.same(node.sent.map(withoutNumber), [quoteOf(1, 20), quoteOf(2, 200)].map(withoutNumber));
});
