/** Which encrypted calls share a ciphertext, and when it leaves. Timers are replaced, so that no test waits or measures. */

import { setImmediate as turnEnd } from "node:timers/promises";
import t from "tap";
import { canShareCiphertext, createSealedJoiner } from "../../client/links/sealed_joining.ts";
import { linked, transfer } from "../../client/operations.ts";
import { cancelOrder, placeOrder } from "../../exchange/client/market_operations.ts";

function openJoiner(t, verdict = (_calls, _how) => undefined) {
  const sent = [];
  const timers = [];
  t.capture(performance, "now", () => 1_000);
  t.capture(globalThis, "setTimeout", (act, ms) => void timers.push({ act, ms }) ?? 1);
  const join = createSealedJoiner((calls, how) => {
    const { promise, resolve } = Promise.withResolvers();
    const reason = verdict(calls, how);
    if (reason !== undefined) return Promise.resolve({ type: "notSent", reason });
    sent.push({ names: calls.map(({ name }) => name), end: () => resolve({ type: "executed" }) });
    return promise;
  });
  return {
    join: (name, more = {}) => join({ name, slotCount: 1, ...more }),
    names: () => sent.map(({ names }) => names),
    sent,
    timers,
  };
}

t.test("OL16: a lone order leaves in its turn, and those behind a pending one leave together after 50 ms", async (t) => {
  const { join, names, sent, timers } = openJoiner(t);
  const first = join("a");
  await turnEnd();
  sent[0].end();
  await first;
  void join("b");
  await turnEnd();
  t.strictSame([names(), timers], [[["a"], ["b"]], []], "nothing was pending");
  for (const name of ["c", "d"]) {
    void join(name);
    await turnEnd();
  }
  t.strictSame([names().length, timers.map(({ ms }) => ms)], [2, [50]]);
  timers[0].act();
  t.strictSame(names()[2], ["c", "d"]);
  void join("full", { slotCount: 63 });
  await turnEnd();
  t.strictSame(names()[3], ["full"], "a full ciphertext has nothing to wait for");
});

t.test("OL16: a ciphertext has at most 63 slots, and a group is never parted", async (t) => {
  const { join, names } = openJoiner(t);
  const group = {};
  void Promise.all([join("a", { slotCount: 61 }), join("entry", { group }), join("b"), join("stop", { group, slotCount: 2 })]);
  await turnEnd();
  t.strictSame(names(), [["a"], ["entry", "stop", "b"]]);
});

t.test("OL16: too much gas halves a ciphertext, and an outage fails all at once", async (t) => {
  const { join, names } = openJoiner(t, (calls, { gasMax }) => (100 * calls.length > gasMax ? "tooManyOperations" : undefined));
  const group = {};
  for (const name of "abcdefg") void join(name, name > "d" ? { group } : {});
  await turnEnd();
  t.strictSame(names().sort(), [["a", "b"], ["c"], ["d"], ["e", "f", "g"]]);

  let attempts = 0;
  const failing = createSealedJoiner(async () => ({ type: "notSent", reason: "unanswered", attempt: ++attempts }));
  t.match(await Promise.all([failing({ slotCount: 1 }), failing({ slotCount: 1 })]), [{ attempt: 1 }, { attempt: 1 }]);
});

t.test("OL16: what could fail its neighbours is not joined", async (t) => {
  const order = placeOrder({ market: 1, side: "buy", price: 1, size: 1, id: 1 });
  const amendment = linked([cancelOrder({ market: 1, id: 1 }), order]);
  const payment = transfer({ to: "0".repeat(64), asset: 0, amount: 1n });
  const lists = [amendment, amendment.slice(0, 1), [{ ...order, asset: -1 }], [payment], []];
  t.strictSame(lists.map(canShareCiphertext), [true, false, false, false, false]);
});
