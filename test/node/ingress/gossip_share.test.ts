/** Checks of gossiped transactions: one peer's flood leaves room for the others. */

import t from "tap";
import { shareGossip } from "../../../node/ingress/gossip_share.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";

const KIB = 1_024;
const from = (name: string): Sender => ({ type: "relay", peer: name as PeerKey });
const batch = [new Uint8Array(10 * KIB)];

/** Counts what is let through; nothing is checked before `finish`. */
function bench() {
  const taken: string[] = [];
  const waiting: (() => void)[] = [];
  const offer = shareGossip((sender) => {
    taken.push(sender.type === "self" ? "self" : sender.peer);
    return new Promise((resolve) => waiting.push(() => resolve(true)));
  }, 120 * KIB);
  const count = (name: string) => taken.filter((peer) => peer === name).length;
  return { offer, count, finish: () => waiting.splice(0).forEach((done) => void done()) };
}

t.test("shareGossip: a flood of one peer gets half, of a second one a third of the whole, and the next peer has room", async (t) => {
  const { offer, count, finish } = bench();
  const answers = ["flood", "second", "honest"].flatMap((name) => {
    const repeated = name === "honest" ? 1 : 50;
    return Array.from({ length: repeated }, () => offer(from(name), batch));
  });
  t.equal(count("flood"), 6);
  t.equal(count("second"), 3);
  t.equal(count("honest"), 1);
  finish();
  t.equal((await Promise.all(answers)).filter(Boolean).length, 10, "what was dropped is not passed on");
  const again = offer(from("flood"), batch);
  t.equal(count("flood"), 7, "what was judged makes room again");
  finish();
  t.ok(await again);
});

t.test("shareGossip: small transactions, cost a check each", async (t) => {
  const { offer, count } = bench();
  const small = Array.from({ length: 61 }, () => new Uint8Array(10));
  t.notOk(await offer(from("a"), small));
  void offer(from("a"), small.slice(1));
  t.equal(count("a"), 1);
});
