/** What a validator that has just been linked is told: our latest messages, oldest first, and no more than a view's worth. */

import t from "tap";
import { createLatestMessages, LATEST_MESSAGES_MAX } from "../../../node/driver/latest_messages.ts";
import { createNetworkHandlers } from "../../../node/network/handlers.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import type { Message } from "../../../types/message.ts";

const numbered = (number: number): Message => ({ type: "transactions", transactions: [Uint8Array.of(number)] });

t.test("createLatestMessages: keeps the newest, oldest first", async (t) => {
  const latest = createLatestMessages();
  for (let number = 0; number < LATEST_MESSAGES_MAX + 3; number++) latest.note(numbered(number));
  t.same(
    latest.all(),
    Array.from({ length: LATEST_MESSAGES_MAX }, (_, index) => numbered(index + 3)),
  );
});

t.test("onValidatorLink: a link that comes up is reported, one that goes down is not", async (t) => {
  const reported: ValidatorIndex[] = [];
  const handlers = createNetworkHandlers({
    submit: () => t.fail("a link is no input of the machine"),
    fromBatch: async () => true,
    ingress: { fromGossip: () => Promise.reject(new Error("no gossip here")) },
    answer: () => Promise.reject(new Error("no request here")),
    activity: { onNetworkEvent: () => undefined, onUnreadable: () => undefined },
    onLinkUp: (validator) => reported.push(validator),
    onLinksChanged: () => undefined,
    onDuplicateNode: () => undefined,
    onBid: () => t.fail("no bid here"),
    onProposal: () => t.fail("no proposal here"),
    wantsGossip: () => true,
    busyShare: () => 0,
  });
  handlers.onValidatorLink(ValidatorIndex.of(2), true);
  handlers.onValidatorLink(ValidatorIndex.of(2), false);
  t.same(reported, [2]);
});
