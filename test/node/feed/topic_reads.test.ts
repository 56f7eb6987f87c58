/** When a node reads what pages follow. The test makes the rounds. */

import t from "tap";
import { BOOK, balanceOf, createNode, idOf } from "./fixture.ts";

t.test("PF4, PF5: a round reads a book once and no idle account, and sends an account only if it differs", async (t) => {
  const account = { height: 1, available: "5", proof: "ab" };
  const { join, rounds, reads } = createNode((topic) => (topic === BOOK ? { bids: [] } : { ...account }));
  const pages = Array.from({ length: 200 }, (_, index) => join([BOOK, balanceOf(index)]));
  t.equal((await rounds(1)).length, 201);
  t.same(await rounds(20), Array(20).fill(BOOK));
  Object.assign(account, { height: 2, proof: "cd" });
  reads.noteChanged(idOf(7), 2);
  t.same([await rounds(1), pages[7].messages.length], [[BOOK, balanceOf(7)], 1]);
  Object.assign(account, { height: 3, available: "6" });
  reads.noteChanged(idOf(7), 3);
  await rounds(1);
  t.same([pages[7].messages.slice(1), pages[8].messages.length], [[[[balanceOf(7), ['{"height":3,"available":"6"}']]]], 1]);
});

t.test("PF5: a history is read until its index has the change", async (t) => {
  let toHeight = 1;
  const { join, rounds, reads } = createNode(() => ({ toHeight: toHeight++ }));
  join([`/v1/margin/accounts/${idOf(1)}/1/fills?count=50`]);
  await rounds(1);
  reads.noteChanged(idOf(1), 4);
  t.equal((await rounds(8)).length, 3);
});

t.test("PF5: what drifts is read in turn, at a fixed rate", async (t) => {
  const { join, rounds } = createNode(() => ({ height: 1 }));
  for (let index = 0; index < 200; index++) join([`/v1/modules/margin/queries/health?owner=${idOf(index)}&subaccount=1`]);
  await rounds(10);
  const first = await rounds(1);
  t.same([first.length, new Set([...first, ...(await rounds(3))]).size], [50, 200]);
});

t.test("PF6: a missing market is dropped at once, and a topic that stays busy after ten rounds", async (t) => {
  const { join, rounds } = createNode((topic) => (topic === BOOK ? null : "busy"));
  const { messages } = join([BOOK, "/v1/tickers"]);
  await rounds(10);
  t.same(messages.splice(0), [[[BOOK, null]]]);
  await rounds(1);
  t.same(messages, [[["/v1/tickers", null]]]);
});
