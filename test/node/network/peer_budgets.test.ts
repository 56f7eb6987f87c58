/** What a validator's requests, lists and batches may cost, through the node's handlers and on a clock of the test's own. */

import t from "tap";
import { createNetworkHandlers } from "../../../node/network/handlers.ts";
import { createPeerBudgets } from "../../../node/network/peer_budgets.ts";
import { runInSlices } from "../../../node/network/time_slices.ts";

const validator = (index) => ({ type: "validator", validator: index, peer: `v${index}` });
const batchOf = (count) => new Array(count).fill(new Uint8Array(0));
const settle = () => new Promise((resolve) => setImmediate(resolve));

/** A request takes 20 ms of the main thread. */
function node({ busyShare = 0, response = { type: "status" } } = {}) {
  const state = { nowMs: 0, servedCount: 0, lists: [] };
  const sleepers = [];
  const clock = { nowMs: () => state.nowMs, sleep: () => new Promise((resolve) => sleepers.push(resolve)) };
  const budgets = createPeerBudgets({ at: () => busyShare }, clock);
  const handlers = createNetworkHandlers({
    budgets,
    submit: ({ message }) => state.lists.push(message.list.sequence),
    fromBatch: async () => true,
    ingress: { fromGossip: async () => true },
    async answer(_, onSlice) {
      state.servedCount++;
      onSlice?.(20);
      return response;
    },
  });
  /** Calls `act` every 20 ms. */
  async function run(ms, act = () => undefined) {
    for (const endMs = state.nowMs + ms; state.nowMs < endMs; state.nowMs += 20) {
      for (const wake of sleepers.splice(0)) wake();
      await act();
      await settle();
    }
  }
  /** Each peer keeps a request under way in each of 8 streams. Returns the count of responses. */
  async function askFor(ms, peers) {
    let isOver = false;
    const ask = async (from) => {
      while (!isOver && state.servedCount < 10_000) await handlers.onRequest(from, { type: "blocks" }).catch(() => undefined);
    };
    for (const from of peers) for (let stream = 0; stream < 8; stream++) void ask(from);
    await run(1_000);
    const before = state.servedCount;
    await run(ms);
    isOver = true;
    return state.servedCount - before;
  }
  return { state, budgets, handlers, run, askFor };
}

t.test("W14: validators that ask without pause get half of an idle thread together, and a quarter of a loaded one", async (t) => {
  const cases = [
    [{}, [1], 0.5],
    [{}, [1, 2, 3, 4], 0.5],
    [{ busyShare: 0.3 }, [1], 0.25],
    [{ response: { type: "transactions", transactions: [new Uint8Array(5 << 20)] } }, [1], 0.25],
  ];
  for (const [given, peers, part] of cases) {
    const taken = (20 * (await node(given).askFor(8_000, peers.map(validator)))) / 8_000;
    t.ok(Math.abs(taken - part) < 0.04, `${taken} of the thread for ${peers.length}`);
  }
});

t.test("W14: another validator is served at once meanwhile, and so are full nodes and parts; a request waits 5 s at most", async (t) => {
  const { state, handlers, run } = node({ response: { type: "block", block: { header: { bodyBytes: 2 ** 32 } } } });
  await handlers.onRequest(validator(1), { type: "block" });
  const late = t.rejects(handlers.onRequest(validator(1), { type: "block" }), /used up their share/);
  await handlers.onRequest(validator(2), { type: "block" });
  await handlers.onRequest({ type: "relay", peer: "full" }, { type: "block" });
  await handlers.onRequest(validator(1), { type: "parts" });
  await run(5_040);
  await late;
  t.equal(state.servedCount, 4);
});

t.test("W14: runInSlices reports all the time of its work", async (t) => {
  let nowMs = 0;
  const slices = [];
  function* work() {
    for (let step = 0; step < 5; step++) yield void nowMs++;
  }
  await runInSlices(
    work(),
    () => nowMs,
    (ms) => slices.push(ms),
  );
  t.same(slices, [2, 2, 1]);
});

t.test("W14: of a flood of lists the newest arrives, and an honest validator's all arrive at once", async (t) => {
  const { state, handlers, run } = node();
  const entries = new Array(1_024);
  const send = (from, sequence) => handlers.onMessage(validator(from), { type: "list", list: { sequence, entries } });
  for (let sequence = 1; sequence <= 10_000; sequence++) send(1, sequence);
  t.equal(state.lists.splice(0).length, 233, "500 ms of work");
  await run(100);
  t.same(state.lists.splice(0), [10_000]);
  await run(4_000, () => {
    for (let count = 0; count < 100; count++) send(1, 0);
    state.lists.length = 0;
    for (const sequence of [1, 2]) send(2, sequence);
    if (state.lists.length !== 2) t.fail("an honest list waits");
  });
});

/** Each peer sends `count` transactions every 20 ms, and a block finalizes `finalCount`. Returns what was taken of each in a second. */
async function takenOf(sent, finalCount) {
  const { budgets, handlers, run } = node();
  const taken = sent.map(() => 0);
  const round = async () => {
    for (const [index, [from, count]] of sent.entries())
      if (await handlers.onGossipedTransactions(from, batchOf(count))) taken[index] += count;
    budgets.noteFinal([{ header: { transactionCount: finalCount, bodyBytes: 0 } }]);
  };
  await run(4_000, round);
  taken.fill(0);
  await run(4_000, round);
  return taken.map((count) => count / 4);
}

t.test("W15: all that becomes final is taken at any rate, and validators get 2,000 a second and twice that together", async (t) => {
  const relay = (peer) => ({ type: "relay", peer });
  t.same(await takenOf([[validator(1), 4_000]], 4_000), [200_000]);
  t.same(
    await takenOf(
      ["a", "b", "c"].map((peer) => [relay(peer), 4_000]),
      4_000,
    ),
    [200_000, 200_000, 200_000],
  );
  const [honest, ...hostile] = await takenOf([[validator(1), 100], ...[2, 3, 4].map((index) => [validator(index), 1_000])], 200);
  t.equal(honest, 5_000);
  t.ok(Math.abs(hostile.reduce((sum, each) => sum + each, honest) - 22_000) <= 1_000, `${hostile}`);
  t.same(await takenOf([[relay("a"), 1_000]], 0), [2_000]);
});

t.test("W15: a validator beyond its budget still gets a few transactions through", async (t) => {
  const { handlers } = node();
  const counts = [8_192, 8_192, 8_192, 8_192, 8_192, 8_192, 8_192, 8_192, 9, 8];
  const taken = [];
  for (const count of counts) taken.push(await handlers.onGossipedTransactions(validator(1), batchOf(count)));
  t.same(taken.slice(-3), [true, false, true]);
});
