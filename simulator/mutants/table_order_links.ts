/** Planted bugs in order links, and in the SDK's way from an order to its proof. No simulated cluster runs that code, so each names a
 *  test. */

import type { Mutant } from "./mutant.ts";

const NODE = "test/node/orders/order_links.test.ts";
const SDK = "test/client/order_link.test.ts";
const ORDERS = "modules/markets/test/fast_orders.test.ts";

export const ORDER_LINK_MUTANTS: readonly Mutant[] = [
  {
    name: "link-result-in-wrong-lane",
    rule: "OL3",
    class: "sealing",
    file: "node/orders/open_orders.ts",
    find: "index < sealedCount",
    replace: "index <= sealedCount",
    what: "A link reports the first open transaction of a block as sealed.",
    test: NODE,
  },
  {
    name: "link-repeats-events-after-backlog",
    rule: "OL3",
    class: "replay",
    file: "node/orders/event_feeds.ts",
    find: "      if (!isDue(link, position)) return;\n",
    replace: "      if (!isDue(link, position)) return void position.sentCount--;\n",
    what: "A client that reads slowly gets a fill twice.",
    test: NODE,
  },
  {
    name: "link-queues-events-unbounded",
    rule: "OL7",
    class: "bounds",
    file: "node/orders/event_feeds.ts",
    find: " && !link.hasBacklog",
    replace: "",
    what: "A node queues all events of a block for a client that does not read.",
    test: NODE,
  },
  {
    name: "link-resumes-one-height-late",
    rule: "OL8",
    class: "catchUp",
    file: "node/orders/event_feeds.ts",
    find: "next: feed.from,",
    replace: "next: Height.next(feed.from),",
    what: "A link skips the fills of its first height.",
    test: NODE,
  },
  {
    name: "broken-link-counts-as-unsent",
    rule: "OL9",
    class: "replay",
    file: "client/links/order_link.ts",
    find: "(order.isSent ? IN_DOUBT : UNSENT)",
    replace: "UNSENT",
    what: "After a break, the SDK may report an order that the node has as one that can never run.",
    test: SDK,
  },
  {
    name: "link-ignores-retry-after",
    rule: "OL10",
    class: "bounds",
    file: "client/links/send_window.ts",
    find: " || nowMs < this.#heldUntilMs",
    replace: "",
    what: "A link sends to a busy node again at once.",
    test: SDK,
  },
  {
    name: "joined-order-gets-first-code",
    rule: "OL14",
    class: "operations",
    file: "client/links/joining.ts",
    find: "status.operationCodes.slice(first, first + count)",
    replace: "status.operationCodes.slice(0, count)",
    what: "A joined order that failed is reported with the result of another.",
    test: SDK,
  },
  {
    name: "taken-nonce-believed",
    rule: "CL26",
    class: "replay",
    file: "client/sender.ts",
    find: " && isNonceTaken({ rpc, light, sender: account.id, nonce, own: versions, signal })",
    replace: "",
    what: "A node that runs an order and says that its nonce was used gets it a second time.",
    test: ORDERS,
  },
  {
    name: "sealed-block-asks-no-header",
    rule: "CL32",
    class: "sealing",
    file: "engine/replica/blocks/final_flow.ts",
    find: " || isProofDue",
    replace: "",
    what: "On an idle chain, the proof of a sealed order waits for the heartbeat.",
    test: ORDERS,
  },
];
