/** What a node answers about markets, from a real ledger: every answer fits its description, and what is proven is believed by the client. */

import t, { type Test } from "tap";
import { createEventSource, type EventFilter } from "../../../../node/events/source.ts";
import { siblingsOfEntry } from "../../../../node/history/receipts/entry_trees.ts";
import type { StoredBlock } from "../../../../node/rpc/core.ts";
import { ALICE, BOB, CAROL } from "../../../../test/ledger/ledger_fixture.ts";
import { findError } from "../../../../test/node/rpc/described.ts";
import { appOf, call, fakeCore, isFailure, judges, type NodeChange } from "../../../../test/node/rpc/fake_core.ts";
import { hostedWith } from "../../../../test/support/modules.ts";
import { Height } from "../../../../types/ids.ts";
import { verifyFill, verifyHoldings, verifyMarketEvent } from "../../../client/market_proof.ts";
import { createRpc } from "../../../client/market_rpc.ts";
import { leastOrderIn } from "../commands/raw_text.ts";
import { eventJson, streamedEvents } from "../node/event_json.ts";
import { type MarketBlock, MarketEvents } from "../node/event_store.ts";
import { createMarketRecorder } from "../node/recorder.ts";
import { startMarkets } from "../node/service.ts";
import { marketsOf } from "../state/index.ts";
import { CASH, COIN, GRAINS, MARKET, MarketFixture, PARAMETERS } from "./market_fixture.ts";
import { place, TradedNode } from "./traded_node.ts";

judges.push(findError);
t.teardown(() => judges.pop());

/** Bob waits with two orders, Alice takes both and a part of nothing; Carol quotes. */
async function tradedNode(test: Test): Promise<TradedNode> {
  const node = new TradedNode(test);
  node.fixture.open();
  // The recorder was not told of the first blocks: it begins behind a gap, as a node does that was given a snapshot.
  node.run({ open: [[BOB, place("sell", { id: 1, price: 100, size: 10 }), place("sell", { id: 2, price: 104, size: 5 })]] });
  const quote = {
    type: "quote",
    subaccount: 0,
    market: MARKET,
    layer: 3,
    bid: 90,
    bidSize: 7,
    ask: 120,
    askSize: 8,
    tillMs: 0,
    number: 1,
  } as const;
  node.run({ sealed: [[ALICE, place("buy", { id: 7, price: 110, size: 12 })]], open: [[CAROL, quote]] });
  node.run({ open: [[BOB, { type: "cancel", subaccount: 0, market: MARKET, id: 2, openSize: 0 }]] });
  await node.indexed();
  return node;
}

function coreOf(node: TradedNode): NodeChange {
  const { replica } = fakeCore();
  const { height } = node.fixture.ledger;
  return { services: node.services(), replica: { ...replica, executedHeight: height, provenHeight: height } };
}

t.test("GET /v1/markets, book, candles: terms, prices and trades", async (t) => {
  const node = await tradedNode(t);
  const app = appOf(coreOf(node));
  t.match((await call(app, "/v1/markets")).body, { markets: [{ market: MARKET, base: COIN, quote: CASH, bid: 90, ask: 120 }] });
  const listed = await createRpc({
    baseUrl: "http://node",
    deadlineMs: 5_000,
    fetch: async (url, init) => app.request(url, init),
  }).markets();
  const [terms] = listed.ok ? listed.value.markets : [];
  t.match(terms, { orderValueMin: 100, bandPpm: 100_000 });
  t.match(terms && leastOrderIn(terms), /^In market 1, price · size · 1 must reach 100 grains of asset 2;/);
  t.match((await call(app, `/v1/markets/${MARKET}/book?depth=5`)).body, {
    height: 5,
    bids: [{ price: 90, size: 7, orders: 1 }],
    asks: [{ price: 120, size: 8, orders: 1 }],
  });
  const { candles } = (await call(app, `/v1/markets/${MARKET}/candles?span=1d`)).body as { candles: unknown };
  t.match(candles, [{ open: 100, high: 104, low: 100, close: 104, size: 12, trades: 2 }]);
  const { fills } = (await call(app, `/v1/markets/${MARKET}/fills`)).body as { fills: readonly { height: number }[] };
  t.match(fills, [{ price: 100, size: 10 }, { price: 104 }]);
  t.match((await call(app, `/v1/markets/${MARKET}/fills?from=${(fills[0]?.height ?? 0) + 1}`)).body, { toHeight: 5, fills: { length: 0 } });
  for (const what of ["book", "candles", "fills"])
    isFailure(t, await call(app, `/v1/markets/9/${what}`), { status: 404, code: "notFound" });
  isFailure(t, await call(app, "/v1/markets/1/candles?span=2m"), {
    status: 400,
    code: "badRequest",
    message: /1s, 1m, 5m, 15m, 1h, 4h, 1d/,
  });
  isFailure(t, await call(appOf(), "/v1/markets"), { status: 404, code: "notFound", message: /no markets/ });
  isFailure(t, await call(appOf({ services: node.services({ history: undefined }) }), `/v1/accounts/${ALICE}/fills`), {
    status: 404,
    code: "notFound",
    message: /keeps no history/,
  });
  node.stop();
});

t.test("X10: GET /v1/accounts/:id/agent: whom it serves, and what it may do", async (t) => {
  const node = new TradedNode(t);
  node.fixture.open();
  const ask = (key: string) => call(appOf(coreOf(node)), `/v1/accounts/${key}/agent`);
  node.run({ open: [[CAROL, { type: "agentServe", owner: BOB, subaccount: 0 }]] });
  t.match((await ask(CAROL)).body, { serves: { owner: BOB, number: 0 }, rights: "none" });
  node.run({ open: [[BOB, { type: "agentSet", subaccount: 0, key: CAROL, rights: "trade", market: MARKET, tillMs: 0 }]] });
  t.match((await ask(CAROL)).body, { rights: "trade", market: MARKET, tillMs: 0 });
  isFailure(t, await ask(BOB), { status: 404, code: "notFound", message: /nobody's agent/ });
  isFailure(t, await ask("bob"), { status: 400, code: "badRequest" });
  node.stop();
});

t.test("X61: orders and trades are found after their end, with what was filled, at which price, for which fee", async (t) => {
  const node = await tradedNode(t);
  const app = appOf(coreOf(node));
  const orderOf = async (owner: string, id: number) => (await call(app, `/v1/accounts/${owner}/subaccounts/0/orders/${id}`)).body;
  const average = (10 * 100 + 2 * 104) / 12;
  t.match(await orderOf(ALICE, 7), { status: "filled", side: "buy", filledSize: 12, averagePrice: average, openSize: 0 });
  t.match(await orderOf(BOB, 1), { status: "filled", side: "sell", filledSize: 10, averagePrice: 100 });
  t.match(await orderOf(BOB, 2), { status: "gone", why: "cancelled", filledSize: 2, openSize: 3 });
  isFailure(t, await call(app, `/v1/accounts/${BOB}/subaccounts/0/orders/3`), { status: 404, code: "notFound", message: /up to height 5/ });
  // The id is free again, and means another order.
  node.run({ open: [[BOB, place("sell", { id: 1, price: 150, size: 4 })]] });
  await node.indexed();
  t.match(await orderOf(BOB, 1), { status: "open", filledSize: 0, averagePrice: null, openSize: 4 });
  const first = (await call(app, `/v1/accounts/${BOB}/fills?count=1`)).body as { next: string };
  t.match(first, {
    fills: [{ price: 104, size: 2, taker: "buy", buyer: { owner: ALICE, id: 7 }, seller: { owner: BOB, id: 2, left: 3 } }],
  });
  t.match((await call(app, `/v1/accounts/${BOB}/fills?before=${first.next}`)).body, { fills: [{ price: 100, size: 10 }], next: null });
  node.stop();
});

t.test("X60: verifyHoldings, verifyMarketEvent: the client believes what a certified root proves, and nothing else", async (t) => {
  const node = await tradedNode(t);
  const app = appOf(coreOf(node));
  const rpc = createRpc({ baseUrl: "http://node", deadlineMs: 5_000, fetch: async (url, init) => app.request(url, init) });
  const shown = await rpc.subaccount({ owner: ALICE, number: 0 });
  if (!shown.ok) throw new Error(shown.failure.type);
  const { certified, holdings } = shown.value;
  const proven = verifyHoldings({ owner: ALICE, number: 0, certified }, node.trust);
  t.match(proven, { ok: true, value: holdings.map(({ asset, free, reserved }) => ({ asset, free, reserved })) });
  t.equal(holdings.find(({ asset }) => asset === COIN)?.free, GRAINS + 12 * (node.fixture.markets.market(MARKET)?.lot ?? 0));
  t.match(verifyHoldings({ owner: BOB, number: 0, certified }, node.trust), { ok: false, reason: "wrongSubaccount" });
  const fills = await rpc.fills({ account: ALICE });
  const [fill] = fills.ok ? fills.value.fills : [];
  if (fill === undefined) throw new Error("Alice has traded");
  const event = await rpc.marketEvent(fill);
  if (!event.ok) throw new Error(event.failure.type);
  t.match(verifyMarketEvent(event.value, node.trust), {
    ok: true,
    value: { height: fill.height, index: fill.index, event: { type: "fill", price: fill.price, size: fill.size } },
  });
  t.match(verifyFill(fill, event.value, node.trust), { ok: true });
  const other = fills.ok ? fills.value.fills[1] : undefined;
  if (other === undefined) throw new Error("Alice has traded twice");
  const reported = [
    other,
    { ...fill, price: fill.price - 1 },
    { ...fill, buyer: { ...fill.buyer, fee: fill.buyer.fee + 1 } },
    { ...fill, index: 9 },
  ];
  for (const lie of reported) t.match(verifyFill(lie, event.value, node.trust), { ok: false, reason: "otherEvent" });
  for (const at of [40, 200, 1_500, event.value.proof.length - 1]) {
    const proof = event.value.proof.slice();
    proof[at] = (proof[at] as number) ^ 1;
    t.match(verifyMarketEvent({ ...event.value, proof }, node.trust), { ok: false }, `byte ${at}`);
  }
  node.stop();
});

t.test(
  "X61: createEventSource: events of markets by market and account, each once after a reconnect in the middle of a height",
  async (t) => {
    const node = await tradedNode(t);
    const first = fakeCore().blockAt(Height.of(1)) as StoredBlock;
    const stored = { ...first, block: { ...first.block, header: { ...first.block.header, height: Height.of(4) } } };
    const source = createEventSource(fakeCore({ ...coreOf(node), blockAt: () => stored }), hostedWith(node.services()));
    const all: EventFilter = { types: ["fill", "rested", "gone", "block"], account: undefined, filters: [], after: undefined };
    const reported = (filter: Partial<EventFilter>): readonly string[] =>
      source.eventsAt(Height.of(4), { ...all, ...filter })?.map(({ type, id }) => `${type} ${id ?? ""}`) ?? [];
    t.same(reported({}), ["rested 4.0", "rested 4.1", "fill 4.2", "fill 4.3", "block "]);
    t.same(reported({ after: { height: Height.of(4), index: 2 } }), ["fill 4.3", "block "]);
    t.same(reported({ account: CAROL }), ["rested 4.0", "rested 4.1", "block "]);
    t.same(reported({ filters: [["market", 2]] }), ["block "]);
    node.stop();
  },
);

t.test("createMarketRecorder: a file that cannot be written holds up no block, and has all of them later", async (t) => {
  const fixture = new MarketFixture({ revision: 0 });
  const events = MarketEvents.open({ file: `${t.testdir()}/markets.sqlite`, chainId: fixture.ledger.chainId });
  const keepNode = events.keepNode.bind(events);
  let isFull = true;
  events.keepNode = (...node) => {
    if (isFull) throw new Error("the disk is full");
    keepNode(...node);
  };
  const warnings: unknown[] = [];
  const log = { warn: (...words: unknown[]) => void warnings.push(words) };
  const recorder = createMarketRecorder({ events, oldestHeight: () => Height.of(1), log, waitingBytesMax: 2 ** 26 });
  const runTo = (height: number): void => {
    while (fixture.ledger.height < height) {
      const block = fixture.block({});
      recorder.prepare(block.height, () => fixture.ledger.query("historyEdge"));
      recorder.note(block, fixture.ledger.execute(block), marketsOf(fixture.ledger));
    }
    recorder.flush();
  };
  runTo(2);
  t.equal(events.height, 0);
  isFull = false;
  runTo(250);
  t.equal(events.height, 250);
  // Behind height 255 nodes over 256 heights are complete.
  isFull = true;
  runTo(260);
  isFull = false;
  runTo(261);
  t.equal(events.height, 261);
  t.equal(warnings.length, 2);
  recorder.stop();
});

t.test(
  "createMarketRecorder: a file that cannot be written for long, keeps a bounded part in memory, and goes on behind a gap",
  async (t) => {
    const fixture = new MarketFixture({ revision: 0 }).open();
    const events = MarketEvents.open({ file: `${t.testdir()}/markets.sqlite`, chainId: fixture.ledger.chainId });
    const write = events.write.bind(events);
    let isFull = false;
    events.write = (blocks) => {
      if (isFull) throw new Error("the disk is full");
      write(blocks);
    };
    const log = { warn: () => undefined };
    let oldest = 1;
    const recorder = createMarketRecorder({ events, oldestHeight: () => Height.of(oldest), log, waitingBytesMax: 10_000 });
    const runTo = (height: number): void => {
      while (fixture.ledger.height < height) {
        const block = fixture.block({ open: [[BOB, place("sell", { id: fixture.ledger.height })]] });
        recorder.prepare(block.height, () => fixture.ledger.query("historyEdge"));
        recorder.note(block, fixture.ledger.execute(block), marketsOf(fixture.ledger));
      }
    };
    runTo(5);
    recorder.flush();
    isFull = true;
    runTo(60);
    t.equal(events.height, 5);
    t.equal(recorder.height, 60);
    const { first } = recorder;
    t.ok(first > 50, `${first}`);
    isFull = false;
    runTo(61);
    recorder.flush();
    t.same([events.height, recorder.blockAt(Height.of(61))?.height], [5, 61], "HK8: it is paused, and streams go on");
    oldest = 7;
    recorder.flush();
    t.same([events.first, events.height, recorder.first], [first, 61, first]);
    const [rested] = streamedEvents(events.blockAt(Height.of(61)) as MarketBlock, (slot) => recorder.nameOf(slot, Height.of(61)));
    t.match(rested && eventJson(rested), { owner: BOB });
    t.ok(siblingsOfEntry(events, { height: 61, count: 62 }), "trades behind the gap can be proven");
    recorder.stop();
  },
);

t.test("createMarketRecorder: what was written is there after a restart, and blocks that are replayed are not told twice", async (t) => {
  const folder = t.testdir();
  const node = new TradedNode(t, { folder });
  node.fixture.open();
  node.run({ open: [[BOB, place("sell", { id: 1 })]] });
  node.run({ open: [[ALICE, place("buy", { id: 1, size: 4 })]] });
  await node.indexed();
  node.stop();
  const again = new TradedNode(t, { folder, fixture: node.fixture });
  again.run({ open: [[ALICE, place("buy", { id: 1, size: 6 })]] });
  await again.indexed();
  t.equal(again.history.first, 3);
  t.same(
    again.history.trades(BOB, { before: undefined, count: 9 }).map(({ block, index }) => `${block.height}.${index}`),
    ["5.0", "4.0"],
  );
  t.match(again.history.candles({ market: MARKET, span: "1d", beforeMs: 2 ** 52, count: 9 }), [{ trades: 2, size: 10 }]);
  again.stop();
});

t.test("X8: startMarkets: with other markets in the configuration, nothing is kept of what happened with the old ones", async (t) => {
  const dataDirectory = t.testdir();
  const fixture = new MarketFixture({ revision: 0 }).open();
  const { ledger } = fixture;
  const log = { info: () => undefined, warn: (...reported: unknown[]) => t.fail(JSON.stringify(reported)) };
  const store = { finality: () => undefined, oldestHeight: Height.of(1) };
  const start = (bandPpm: number) => {
    const configured = { fromHeight: 3, parameters: { ...PARAMETERS, bandPpm } };
    const chain = { genesis: {}, chainId: ledger.chainId, ledger, certified: () => undefined, configured };
    return startMarkets({ ...chain, dataDirectory, keepsHistory: true, store, log });
  };
  const first = start(5);
  const block = fixture.block({ open: [[BOB, place("sell", { id: 1 })]] });
  first.beforeBlock(block.height);
  first.onExecuted(block, ledger.execute(block));
  first.stop();
  for (const [bandPpm, count] of [
    [5, 1],
    [6, undefined],
  ] as const) {
    const again = start(bandPpm);
    t.equal(again.current.history.eventsAt(block.height, "rested")?.length, count);
    again.stop();
  }
});
