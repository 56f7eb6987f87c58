/** Planted bugs that make honest validators differ in their verdicts on a block, or reach none (FF13). */

import type { Mutant } from "./mutant.ts";

const BODY_FLOW = "engine/replica/blocks/body_flow.ts";
const PEER_CHOICE = "node/network/peer_choice.ts";
const VERDICT_TEST = "test/engine/replica/blocks/one_verdict.test.ts";
const FETCH_TEST = "test/node/network/missing_transactions.test.ts";

const MUTANTS: readonly Omit<Mutant, "rule" | "class">[] = [
  {
    name: "restart-from-newest-snapshot",
    file: "node/machine/recovery_start.ts",
    find: "  if (finalHead === undefined) return;\n",
    replace: "  if (finalHead === undefined || finalHead.height > 0) return;\n",
    what: "A restart begins with the newest snapshot, and cannot validate a bid against the state before it.",
    scenario: "fast-lone-vote-and-restart",
  },
  {
    name: "restart-forgets-builders",
    file: "engine/replica/blocks/recovery.ts",
    find: "  replayed.history.push({ blockHash, header, bid, changes });\n",
    replace: "",
    what: "A replay does not rebuild the builders' history.",
    scenario: "verdicts_after_restarts",
  },
  {
    name: "verdict-never-taken-up",
    file: BODY_FLOW,
    find: '  if (verdict === "later") context.blocks.awaitingEarlier.add(body);\n',
    replace: "",
    what: "A validator that cannot validate a block yet never tries again.",
    scenario: "verdicts_after_restarts",
  },
  {
    name: "bid-against-present-state",
    file: "engine/replica/builders/bid_flow.ts",
    find: "  const cover = validateCover(builders, bid, header);\n",
    replace: '  const cover = header.executedHeight < context.application.height ? "invalid" : validateCover(builders, bid, header);\n',
    what: "A validator that has executed more than a header names calls its bid invalid.",
    scenario: "verdicts_after_restarts",
  },
  {
    name: "gas-by-present-weights",
    file: BODY_FLOW,
    find: "context.blocks.execution.gasCounterAt(header.executedHeight)",
    replace: 'context.application.query("gasCounter")',
    what: "A voter counts a block's gas with the weights of its own height.",
    test: VERDICT_TEST,
  },
  {
    name: "leader-gas-by-present-weights",
    file: "engine/replica/builders/build_flow.ts",
    find: "context.blocks.execution.gasCounterAt(effect.executedHeight)",
    replace: 'context.application.query("gasCounter")',
    what: "A leader fills its block by other weights than its voters count with.",
    test: VERDICT_TEST,
  },
  {
    name: "restart-forgets-snapshot-root",
    file: "engine/replica/blocks/recovery.ts",
    find: "  if (restored.height > 0) roots.push(restored);\n",
    replace: "  remember(restored.height);\n",
    what: "A node that restarts after state sync lacks the root of its snapshot.",
    test: VERDICT_TEST,
  },
  {
    name: "any-transactions-end-request",
    file: PEER_CHOICE,
    find: " && request.hashes.includes(hashTransaction(first))",
    replace: "",
    what: "A peer ends a request for missing transactions by sending others.",
    test: FETCH_TEST,
  },
  {
    name: "transactions-from-same-peers",
    file: PEER_CHOICE,
    find: "below(peers.length - ATTEMPTS_MAX + 1)",
    replace: "0",
    what: "A repeated request for missing transactions can go to the same peers for ever.",
    test: FETCH_TEST,
  },
];

export const VERDICT_MUTANTS: readonly Mutant[] = MUTANTS.map((mutant) => ({ ...mutant, rule: "FF13", class: "bodies" }));
