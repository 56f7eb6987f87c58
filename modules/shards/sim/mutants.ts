/** Planted bugs of shards. Each names the test that must find it. The random test finds its bugs by the model's invariants. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const RANDOM = { class: "shards", test: "modules/shards/test/random.test.ts" } as const;
const RULES = { class: "shards", test: "modules/shards/test/rules.test.ts" } as const;
const FOLDER = "modules/markets/state/shards";

export const MUTANTS: readonly Mutant[] = [
  {
    ...RANDOM,
    file: `${FOLDER}/exchange.ts`,
    name: "shards-merged-as-they-finish",
    rule: "SH3",
    find: "    if (move !== undefined) {",
    replace: "    this.events.sort((left, right) => left.length - right.length);\n    if (move !== undefined) {",
    what: "The events of the shard with the least work, which finishes first, come first.",
  },
  {
    ...RULES,
    file: `${FOLDER}/moving.ts`,
    name: "orders-move-by-slot",
    rule: "SH5",
    find: "placeOf(left) - placeOf(right)",
    replace: "left - right",
    what: "Moved orders enter the target's book in the order of their slots.",
  },
  {
    ...RULES,
    file: `${FOLDER}/shard_books.ts`,
    name: "failed-chain-keeps-transfer",
    rule: "SH4",
    find: "      this.#credits.length = creditsBefore;\n",
    replace: "",
    what: "A transfer in a linked chain that fails on its shard is credited all the same.",
  },
  {
    ...RULES,
    file: `${FOLDER}/hub.ts`,
    name: "closes-with-money-on-the-way",
    rule: "SH4",
    find: " || this.queues.isAwaited(subaccount)",
    replace: "",
    what: "A subaccount can be closed in the block in which money is sent to it.",
  },
  {
    ...RULES,
    file: `${FOLDER}/shards_service.ts`,
    name: "hook-transfers-between-shards",
    rule: "SH4",
    find: "  if (isModuleAccount(sender, 0)) return CODES.noRight;\n",
    replace: "",
    what: "A shard refuses a hook's transfer, and the kernel writes that into the receipt of some transaction.",
  },
  {
    ...RULES,
    file: "ledger/fees/fee_meter.ts",
    name: "all-shards-raise-prices",
    rule: "SH14",
    find: "Math.max(onHub, ...this.#shardGas)",
    replace: "this.#counts.gas",
    what: "The gas of all shards together raises prices, so a move adds no capacity.",
  },
  {
    ...RULES,
    test: "modules/programs/test/returns.test.ts",
    file: `${FOLDER}/exchange.ts`,
    name: "program-orders-leave-the-hub",
    rule: "SH15",
    find: "market, this.#pinnedOwners())",
    replace: "market)",
    what: "A program's order moves to a shard on which the program cannot cancel it.",
  },
];
