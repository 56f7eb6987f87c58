/** Planted bugs of rollups. The simulator must find those of the chain's side, and the module's tests those that need a rare state. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const SIMULATED = { class: "rollups", scenario: "rollups_halt" } as const;
const TESTED = { class: "rollups", test: "modules/rollups/test/rules.test.ts" } as const;
const DISPUTES = "modules/rollups/state/disputes.ts";
const STEP = "modules/rollups/replica/step.ts";

export const MUTANTS: readonly Mutant[] = [
  {
    ...SIMULATED,
    file: "modules/rollups/state/context.ts",
    name: "halt-runs-rollup-clocks",
    rule: "OR7",
    find: "({ tables }: Context): number => disputeTimeOf(tables.clock);",
    replace: "({ block }: Context): number => block.timeMs;",
    what: "Periods and chess clocks count block time, so they run out during a halt.",
  },
  {
    ...SIMULATED,
    file: "crypto/rollups/tree.ts",
    name: "pruned-subtree-reads-as-empty",
    rule: "OR5",
    find: 'throw new IncompleteWitness("the witness lacks a key that the step touches");',
    replace: 'return { type: "leaf", bytes: new Uint8Array(96), hash: undefined };',
    what: "A key under a pruned subtree reads as zeros, so a claimant can hide a nonce and drop the call.",
  },
  {
    ...SIMULATED,
    file: "types/rollups/terms.ts",
    name: "midpoint-off-by-one",
    rule: "OR7",
    find: "Math.floor((high - low) / 2)",
    replace: "Math.floor((high - low - 1) / 2)",
    what: "The midpoint of two steps is their beginning, so a bisection makes no progress.",
  },
  {
    ...SIMULATED,
    file: DISPUTES,
    name: "won-dispute-confirms-claim",
    rule: "OR8",
    find: "{ ...claim, disputes: claim.disputes - 1 }",
    replace: "{ ...claim, disputes: 0, endsMs: 0 }",
    what: "A claim can be confirmed once it has won one dispute.",
  },
  {
    ...SIMULATED,
    file: "modules/rollups/state/batches.ts",
    name: "batch-skips-inbox",
    rule: "OR3",
    find: '  if (count > 0 && isOverdue(context, rollup, record.taken + inbox)) return "inboxOverdue";\n',
    replace: "",
    what: "The sequencer can post calls while inbox entries are overdue.",
  },
  {
    ...SIMULATED,
    file: "modules/rollups/state/exits.ts",
    name: "exit-pays-twice",
    rule: "OR9",
    find: '  if (isPaid(context, rollup, entry)) return "alreadyPaid";\n',
    replace: "",
    what: "An outbox entry is paid each time that it is proven.",
  },
  {
    ...SIMULATED,
    file: STEP,
    name: "failed-call-keeps-deposit",
    rule: "OR4",
    find: "  if (amount > 0n) draft.append({ to: sender, asset, amount }, (key) => key);\n",
    replace: "",
    what: "The deposit of a call that fails is not refunded.",
  },
  {
    ...TESTED,
    file: DISPUTES,
    name: "witness-of-another-root",
    rule: "OR8",
    find: " || rootOfTree(before.tree) !== dispute.lowRoot",
    replace: "",
    what: "The one step may start from any tree.",
  },
  {
    ...TESTED,
    file: "modules/rollups/state/claims.ts",
    name: "batches-freed-under-claim",
    rule: "OR10",
    find: "entriesFrom(tables.claims, { ...key, claim: 0 }, 1)[0]?.value.fromBatches ?? record.finalBatches",
    replace: "record.finalBatches",
    what: "Final batches are freed while an older claim still has to be defended with them.",
  },
];
