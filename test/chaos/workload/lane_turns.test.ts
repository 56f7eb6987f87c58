/** The auditor's order of a sealed lane, from the trace events that real processes leave. */

import t from "tap";
import type { Sets } from "../../../chaos/checks/sets.ts";
import type { TraceEventOf } from "../../../chaos/trace/events.ts";
import { type ChainBlock, createFinalChain } from "../../../chaos/workload/final_chain.ts";
import { createLaneTurns } from "../../../chaos/workload/lane_turns.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { LATEST_RULES } from "../../../types/protocol_rules.ts";

t.test("LN8: a saved block's lists order its lane, although nobody has reported the proposal", async (t) => {
  const transactions = [0, 1, 2].map((byte) => Uint8Array.of(byte));
  const ids = transactions.map((bytes) => hashTransaction(bytes));
  const entries = ids.map((id, feeClass) => ({ id, feeClass, sizeClass: 0, expiryHeight: 9 }));
  const header = { height: 1, epoch: 0, rules: LATEST_RULES, sealedCount: 3, listsRoot: "" };
  const durable = {
    blocks: [{ blockHash: "b", block: { header, transactions, lists: [{ entries }, { entries }] } }],
    finality: [{ height: 1, blockHash: "b" }],
  };
  const chain = createFinalChain(() => undefined);
  chain.noteSaved({ durable } as unknown as TraceEventOf<"saved">);
  const turns = createLaneTurns({ countOf: () => 4 } as unknown as Sets, { submitted: new Map() });
  t.same(turns.of(chain.next() as ChainBlock), ids.toReversed(), "the highest fee class runs first");
});
