/** The histories of markets and margin on their own thread, against a node that keeps them without one. */

import { cpSync } from "node:fs";
import t from "tap";
import { MODULES } from "../../../../modules/index.ts";
import { HISTORY_THREAD_LIMITS, startHistoryThread } from "../../../../node/history/thread/start.ts";
import { createStoreReads } from "../../../../node/history/thread/store_reads.ts";
import { createLogger } from "../../../../node/operator/logger.ts";
import { createThreads } from "../../../../node/threads/threads.ts";
import { call } from "../../../../test/node/rpc/fake_core.ts";
import { orderHistoryRoute } from "../../../types/markets/history_routes.ts";
import { node as markets } from "../../markets/node/index.ts";
import { marginTopics } from "../node/routes.ts";
import { BTC, idOf } from "../sim/fixture.ts";
import { indexedFixture } from "./indexed_fixture.ts";

const ALICE = idOf("alice");
const PATHS = [
  ...["fills", "orders", "trades", "subaccounts/0"].map((list) => `/v1/accounts/${ALICE}/${list}`),
  ...["fills", "funding", "triggers"].map((list) => `/v1/margin/accounts/${ALICE}/0/${list}`),
  ...["ticker", "candles?span=5m", "fills?from=1"].map((list) => `/v1/markets/${BTC}/${list}`),
  "/v1/tickers",
  "/v1/margin/fills",
  `/v1/margin/contracts/${BTC}/hours`,
];

function tradedChain(t) {
  const { fixture, node, folder, join } = indexedFixture(t);
  for (const name of ["alice", "bob"]) fixture.open(name, 100_000);

  function trade(count) {
    for (let size = 1; size <= count; size++) {
      fixture.trade("alice", "bob", 10 * size, { market: BTC, price: 10_000 });
      fixture.second();
    }
  }

  async function joinWithThread(name, { snapshot, limits } = {}) {
    const threads = createThreads({ count: 2, modules: MODULES, log: createLogger({ level: "silent", name }).log });
    const thread = await startHistoryThread({
      threads,
      dataDirectory: `${folder}/${name}`,
      chainId: fixture.ledger.chainId,
      hasSealing: false,
      ledger: { accountsOfKeys: (keys) => keys },
      store: createStoreReads({ ...node.store, finalHeight: 10_000 }, () => undefined),
      limits: { ...HISTORY_THREAD_LIMITS, ...limits },
    });
    t.teardown(thread.stop);
    return { ...join(name, snapshot, thread), threads };
  }

  t.teardown(node.stop);
  return { fixture, node, folder, trade, joinWithThread };
}

async function everythingOf({ app, get, services }) {
  const { orders, toHeight } = await get(orderHistoryRoute, { id: ALICE });
  const paths = [...PATHS, `/v1/accounts/${ALICE}/subaccounts/0/orders/${orders[0].id}`];
  const streams = Array.from({ length: toHeight }, (_, below) => [
    markets.topics.eventsAt(services.markets, below + 1, "fill"),
    marginTopics.eventsAt(services.margin, below + 1, "marginFill"),
    markets
      .orderEvents(services.markets)
      .at(below + 1)
      ?.indicesOf(ALICE),
  ]);
  return { responses: await Promise.all(paths.map((path) => call(app, path))), streams };
}

t.test("HK1, HK2: with a queue that is always full, every route and stream gives what it gives without the thread", async (t) => {
  const { node, trade, joinWithThread } = tradedChain(t);
  trade(20);
  const threaded = await joinWithThread("threaded", { limits: { queueBytesMax: 2_048, openAsksMax: 2 } });
  threaded.follow();
  const found = await everythingOf(threaded);
  t.same(new Set(found.responses.map(({ status }) => status)), new Set([200]));
  t.equal(found.responses[0].body.fills.length, 20);
  t.same(found, await everythingOf(node));
  while (threaded.services.markets.bytes === 0) await new Promise((resolve) => setTimeout(resolve, 50));
  threaded.stop();
});

t.test("HK3: a thread that dies right after a snapshot loses nothing, and no later snapshot is taken", async (t) => {
  const { fixture, node, folder, trade, joinWithThread } = tradedChain(t);
  trade(6);
  const dying = await joinWithThread("dying");
  dying.follow();
  for (const service of Object.values(dying.services)) service.beforeSnapshot();
  cpSync(`${folder}/dying`, `${folder}/restarted`, { recursive: true });
  const snapshot = fixture.ledger.snapshot();
  dying.services.margin.history.tell(0).note(undefined);
  t.throws(() => dying.services.markets.beforeSnapshot(), /the history thread died/);
  t.match(await dying.threads.failed, { exitCode: 127, message: /^the history thread died/ });
  trade(3);
  const restarted = await joinWithThread("restarted", { snapshot });
  restarted.follow();
  t.same(await everythingOf(restarted), await everythingOf(node));
  restarted.stop();
});
