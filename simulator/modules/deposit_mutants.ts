/** Planted bugs in the deposits of rows (modules/revision/SPEC.md). */

import type { Mutant } from "../mutants/mutant.ts";

const DEPOSITS = "ledger/bank/row_deposits.ts";
const TABLE = "ledger/modules/table_deposits.ts";
const OPERATIONS = "ledger/transactions/operation_executor.ts";
const TEST = "modules/revision/test/deposits.test.ts";
const SCENARIO = "modules_deposits";

export const DEPOSIT_BUGS: readonly Omit<Mutant, "class">[] = [
  {
    name: "row-price-counts-the-new-row",
    rule: "RW2",
    file: TABLE,
    find: "used: this.#store.count - 1,",
    replace: "used: this.#store.count,",
    what: "The price rises one row early.",
    scenario: SCENARIO,
  },
  {
    name: "row-price-ignores-memory",
    rule: "RW3",
    file: DEPOSITS,
    find: "doublingsOf(inner), memory);",
    replace: "doublingsOf(inner));",
    what: "Many tables together fill the memory at the base price.",
    test: TEST,
  },
  {
    name: "removed-row-keeps-its-deposit",
    rule: "RW4",
    file: "ledger/modules/module_table.ts",
    find: "      this.#deposits?.release(slot);\n",
    replace: "",
    what: "Removing an entry returns nothing.",
    scenario: SCENARIO,
  },
  {
    name: "migration-keeps-the-deposits",
    rule: "RW4",
    file: TABLE,
    find: "if (isKept || depositRowsMaxOf(previous.api, store.api) === undefined) continue;",
    replace: "continue;",
    what: "The deposits of a table that a plan replaces are lost.",
    scenario: SCENARIO,
  },
  {
    name: "expired-transfer-keeps-its-deposit",
    rule: "RW4",
    file: OPERATIONS,
    find: "\n  state.deposits.release(PENDINGS_TABLE, slot - 1);",
    replace: "",
    what: "Only posting a pending transfer returns its deposit.",
    test: TEST,
  },
  {
    name: "pending-transfer-outlives-rent",
    rule: "RW4",
    file: OPERATIONS,
    find: " || (lifeMsMax ?? 0);",
    replace: ";",
    what: "A pending transfer without an expiry keeps two accounts from eviction for good.",
    test: TEST,
  },
  {
    name: "deposits-are-no-spending",
    rule: "RW5",
    file: "ledger/transactions/transaction_cost.ts",
    find: "    if (isCalled && state.deposits.isOn && mayLockDeposits(api)) return true;\n",
    replace: "",
    what: "A sender locks its balance in rows, and its further transactions cannot pay.",
    test: TEST,
  },
  {
    name: "free-operation-pays-a-deposit",
    rule: "RW6",
    file: TABLE,
    find: " && !isFree();",
    replace: ";",
    what: "A validator's duty fails when its account has no funds.",
    test: TEST,
  },
];
