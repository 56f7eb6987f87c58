/** Planted bugs in reserved capacity (FE6, FE7, MK20, W7). */

import type { Mutant } from "./mutant.ts";

const POOL = "engine/mempool/urgent_pool.ts";
const POOL_TEST = "test/engine/mempool/urgent_pool.test.ts";
const FLOOD = { class: "pool", scenario: "markets_flood", needs: "A backlog of many blocks, and traders with open orders." } as const;

export const URGENT_MUTANTS: readonly Mutant[] = [
  {
    ...FLOOD,
    name: "urgent-not-taken-first",
    rule: "FE6",
    file: "engine/replica/builders/build_flow.ts",
    find: "    urgent: urgent.map(({ transaction }) => transaction),\n",
    replace: "",
    what: "A proposer takes urgent transactions in order of arrival, behind the flood.",
  },
  {
    ...FLOOD,
    name: "one-cancel-makes-all-urgent",
    rule: "MK20",
    file: "ledger/modules/urgency.ts",
    find: "      // The second of two operations with one key would find nothing left to do.\n",
    replace: "      if (claim === undefined && claims.length > 0) continue;\n",
    also: [{ file: "ledger/modules/urgency.ts", find: "!hasUrgentKinds(bytes, start + OPERATIONS_AT, end, this.#parts) || ", replace: "" }],
    what: "A transaction that begins with a cancel is urgent, whatever else it holds.",
  },
  {
    ...FLOOD,
    name: "useless-cancel-is-urgent",
    rule: "FE7",
    file: "modules/markets/state/urgent_cancels.ts",
    find: "slot === 0 || orders.records",
    replace: "slot !== 0 && orders.records",
    what: "A cancel of an order that does not exist is urgent, so anybody can fill the reserve.",
  },
  {
    ...FLOOD,
    name: "urgent-overtakes-its-sender",
    rule: "FE6",
    file: POOL,
    find: "      return nonce < (firstNonces.get(sender) as number);\n",
    replace: "      return nonce >= 0;\n",
    what: "A cancel is ordered before an earlier transaction of its sender.",
  },
  {
    ...FLOOD,
    name: "urgent-leaves-its-senders-batch",
    rule: "FE6",
    file: "engine/replica/urgent_flow.ts",
    find: "if (isBehind || hasClaims[position] !== true)",
    replace: "if (hasClaims[position] !== true)",
    what: "A peer's cancel goes to the open pool, whose part of a block comes before the earlier transaction that waits in a batch.",
  },
  {
    name: "bid-without-urgent",
    rule: "FE6",
    class: "builders",
    file: "engine/replica/builders/bid_flow.ts",
    find: "[...answers, ...overdue, ",
    replace: "[...answers, ",
    what: "A builder can keep a cancel out of the chain for as long as it wins.",
    test: "test/engine/replica/urgent.test.ts",
  },
  {
    name: "one-holder-for-a-key",
    rule: "FE7",
    class: "pool",
    file: POOL,
    find: "holders.length < KEY_HOLDERS_MAX",
    replace: "holders.length === 0",
    what: "A takeover that will fail keeps out one that would succeed.",
    test: POOL_TEST,
  },
  {
    name: "replaced-urgent-frees-room",
    rule: "FE7",
    class: "bounds",
    file: POOL,
    find: 'if (typeof displaced === "object") this.#demote(displaced);',
    replace: 'if (typeof displaced === "object") this.#remove(displaced);',
    what: "A sender that keeps replacing its urgent transaction gets any number of them past admission control.",
    test: POOL_TEST,
  },
  {
    name: "urgent-check-overtakes-its-sender",
    rule: "W7",
    class: "pool",
    file: "node/ingress/transaction_ingress.ts",
    find: "pass === undefined || isBehind(parsed, queued)",
    replace: "pass === undefined",
    what: "A cancel reaches the replica before its sender's order, whose signature is still being checked.",
    test: "test/node/ingress/urgent.test.ts",
  },
];
