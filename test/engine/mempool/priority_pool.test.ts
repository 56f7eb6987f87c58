/** The priority pool over a set that stands for the open pool. */

import t from "tap";
import { GROUP_TRANSACTIONS_MAX, KEY_HOLDERS_MAX, PriorityPool, SENDER_TRANSACTIONS_MAX } from "../../../engine/mempool/priority_pool.ts";
import { TRANSACTION_GAS } from "../../../types/fees/work.ts";

function open() {
  const pooled = new Set();
  const noncesOf = (sender) => [...pooled].filter((each) => each.sender === sender).map(({ nonce }) => nonce);
  const urgent = new PriorityPool({ isPooled: (transaction) => pooled.has(transaction), noncesOf });
  let count = 0;
  const make = (sender, length = 100) => ({ hash: `${sender} ${count}`, sender, nonce: count++, bytes: new Uint8Array(length) });
  const ordinary = (transaction) => ({ ok: pooled.add(transaction).has(transaction), evicted: [] });
  function add(sender, { key = `key ${count}`, rank = 0, group = "cancels", part = "self", length } = {}) {
    const transaction = make(sender, length);
    urgent.add({ transaction, part, sinceMs: 0 }, [{ group, key, rank }], () => ordinary(transaction));
    return transaction;
  }
  const hasRoom = (sender, { group = "cancels", part = "self", key = "new", rank = 0 } = {}) =>
    urgent.roomFor(make(sender), [{ group, key, rank }], part) !== undefined;
  const select = (limits = {}) =>
    urgent.select({ countMax: 10_000, bytesMax: 1e7, isExcluded: () => false, ...limits }).map(({ transaction }) => transaction);
  return { urgent, pooled, make, ordinary, add, hasRoom, select };
}
const sendersOf = (transactions) => transactions.map(({ sender }) => sender).join("");

t.test("FE7: a key has one holder for each sender, and a higher rank replaces it", async (t) => {
  const { add, select, urgent } = open();
  const [, second] = [1, 2, 2, 1].map((rank) => add("a", { key: "feed", rank }));
  t.same(select(), [second], "the replaced report holds up nothing");
  t.same(urgent.totals, { admitted: 2, demoted: 1 });
});

t.test("FE7: a takeover that came first keeps no other out, and a larger one displaces the smallest of a full key", async (t) => {
  const { add, select, hasRoom } = open();
  for (const [rank, sender] of [..."abcd"].entries()) add(sender, { key: "victim", rank: rank === 0 ? 9 : rank });
  t.equal(select().length, KEY_HOLDERS_MAX);
  t.notOk(hasRoom("e", { key: "victim", rank: 1 }));
  add("e", { key: "victim", rank: 2 });
  t.equal(sendersOf(select()), "acde");
});

t.test("FE7: replacing one's own transactions uses up the sender's room until they leave the pool", async (t) => {
  const { add, hasRoom, pooled, urgent } = open();
  for (let rank = 0; rank < SENDER_TRANSACTIONS_MAX; rank++) add("a", { key: "feed", rank });
  t.notOk(hasRoom("a", { key: "feed", rank: 1_000 }));
  pooled.clear();
  urgent.recheck(() => true);
  t.ok(hasRoom("a", { key: "feed" }));
  t.equal(urgent.count, 0);
});

t.test("FE7: many senders fill their group and part, and no other", async (t) => {
  const { add, hasRoom, urgent } = open();
  for (let sender = 0; sender < 12; sender++) while (hasRoom(`${sender}`)) add(`${sender}`);
  t.ok(hasRoom("newcomer"), "heavy senders leave room");
  for (let sender = 12; hasRoom(`${sender}`); sender++) add(`${sender}`);
  t.equal(urgent.count, GROUP_TRANSACTIONS_MAX);
  t.notOk(urgent.has(add("late").hash));
  t.ok(hasRoom("reporter", { group: "oracles" }));
  t.ok(hasRoom("late", { part: 2 }));
});

t.test("FE7: what has lost its effect frees its key", async (t) => {
  const { add, hasRoom, select, urgent } = open();
  const [dead, live] = [add("a", { key: "order" }), add("a")];
  t.notOk(hasRoom("a", { key: "order" }));
  urgent.recheck((transaction) => transaction !== dead);
  t.ok(hasRoom("a", { key: "order" }));
  t.same(select(), [live]);
});

t.test("FE6: half of a block, in equal parts, with groups and senders in turn", async (t) => {
  const { add, select } = open();
  for (let index = 0; index < 20; index++) add("x", { part: 3 });
  for (const sender of "aaaaaab") add(sender);
  add("r", { group: "oracles" });
  t.equal(sendersOf(select({ countMax: 16 })), "xxxxaabr");
  t.equal(sendersOf(select({ bytesMax: 1_200 })), "xxxabr");
  t.equal(sendersOf(select({ countMax: 8, isExcluded: ({ sender }) => sender === "x" })), "aabr");
});

t.test("FE6: costly operations come first only with half of a block's gas, and leave cancels their place", async (t) => {
  const { add, select } = open();
  for (const [sender, options] of [
    ["a", { group: "states" }],
    ["x", { group: "states", part: 3 }],
    ["c", {}],
  ])
    for (let index = 0; index < 6; index++) add(sender, options).operationCount = 1;
  t.equal(sendersOf(select({ gasOf: ({ sender }) => TRANSACTION_GAS + (sender === "c" ? 1 : 16_385) })), "aaxxcccccc");
});

t.test("FE6: a priority transaction waits for its sender's earlier ordinary one, and not for a later one", async (t) => {
  const { add, make, ordinary, pooled, select, urgent } = open();
  const earlier = make("a");
  ordinary(earlier);
  const cancel = add("a");
  ordinary(make("a"));
  t.same([select(), urgent.mayOvertake(cancel)], [[], false]);
  pooled.delete(earlier);
  t.same([select(), urgent.mayOvertake(cancel)], [[cancel], true]);
});
