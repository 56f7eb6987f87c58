/** What the network brings while the parts that take it are still being made. */

import t from "tap";
import { type ArrivalHandlers, createArrivals } from "../../../node/network/arrivals.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import type { Message } from "../../../types/message.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";

const peer = "a" as PeerKey;
const from: Sender = { type: "relay", peer };
const numbered = (number: number): Message => ({ type: "transactions", transactions: [Uint8Array.of(number)] });

/** Writes down what it is told, and answers. */
function receiver(): { readonly told: string[]; readonly handlers: ArrivalHandlers } {
  const told: string[] = [];
  const note = (name: string) => () => void told.push(name);
  return {
    told,
    handlers: {
      onMessage: (_from, message) => void told.push(`message ${message.type === "transactions" ? message.transactions[0]?.[0] : ""}`),
      async onGossipedTransactions() {
        told.push("gossip");
        return true;
      },
      async onRequest(_from, request) {
        told.push(`request ${request.type}`);
        return { type: "transactions", transactions: [] };
      },
      onPeerStatus: note("status"),
      onPeerGone: note("gone"),
      onValidatorLink: note("link"),
      onDuplicateNode: note("rival"),
      onEvent: note("event"),
      wantsGossip: () => false,
      busyShare: () => 0.5,
    },
  };
}

t.test("createArrivals: what comes before there is a receiver, reaches it in order and is answered", async (t) => {
  const { told, handlers: to } = receiver();
  const { handlers, deliverTo } = createArrivals();
  handlers.onEvent({ code: "listening", detail: "", peer: undefined });
  handlers.onValidatorLink(ValidatorIndex.of(1), true);
  const gossip = handlers.onGossipedTransactions(from, []);
  handlers.onMessage(from, numbered(1));
  const answer = handlers.onRequest(from, { type: "transactions", hashes: [] });
  handlers.onPeerGone(peer);
  t.same([told, handlers.wantsGossip(), handlers.busyShare()], [[], true, 0]);
  deliverTo(to);
  t.same([handlers.wantsGossip(), handlers.busyShare()], [false, 0.5]);
  handlers.onMessage(from, numbered(2));
  t.same(told, ["event", "link", "gossip", "message 1", "request transactions", "gone", "message 2"]);
  t.equal(await gossip, true);
  t.same(await answer, { type: "transactions", transactions: [] });
});

t.test("createArrivals: more messages than may wait, the first are kept and no other event is lost", async (t) => {
  const { told, handlers: to } = receiver();
  const { handlers, deliverTo } = createArrivals();
  for (let count = 0; count < 2_000; count++) handlers.onMessage(from, numbered(count % 256));
  handlers.onPeerGone(peer);
  deliverTo(to);
  t.equal(told.length, 1_024 + 1);
  t.equal(told.at(-1), "gone");
  handlers.onMessage(from, numbered(7));
  t.equal(told.at(-1), "message 7", "nothing is dropped once they are taken");
});
