/** Planted bugs of statements. The module's tests must find each. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const RULES = { class: "statements", test: "modules/statements/test/rules.test.ts" } as const;
const REPAIRS = { class: "statements", test: "modules/statements/test/repair.test.ts" } as const;
const READER = { class: "statements", test: "modules/statements/test/reconcile.test.ts" } as const;
const JOURNAL = { ...RULES, file: "ledger/bank/movement_journal.ts" } as const;
const REPAIR = { ...REPAIRS, file: "modules/statements/commands/agent/repair.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...REPAIR,
    name: "repair-uses-second-nonce",
    rule: "BR17",
    find: "earlier?.nonce ?? nonce",
    replace: "nonce",
    what: "A repair without a result is signed again with a new nonce.",
  },
  {
    ...REPAIR,
    name: "repair-signed-before-journal",
    rule: "BR17",
    find: "    journal.put(row);\n",
    replace: "",
    what: "A repair's nonce is written only with its result.",
  },
  {
    ...REPAIR,
    name: "repair-limit-forgets-unfinished",
    rule: "BR23",
    find: 'row.state !== "failed" &&',
    replace: 'row.state === "paid" &&',
    what: "Repairs that are under way do not count against the daily limit.",
  },
  {
    ...REPAIRS,
    file: "modules/statements/books/repairable.ts",
    name: "repair-pays-lookalike",
    rule: "BR22",
    find: "if (lookalikes.has(",
    replace: "if (lookalikes.size < 0 && lookalikes.has(",
    what: "A payment that was made under a wrong reference is made again.",
  },
  {
    ...REPAIRS,
    file: "modules/statements/books/repairable.ts",
    name: "repair-pays-returned-payment",
    rule: "BR22",
    find: "keys.has(opposite)",
    replace: "keys.has(opposite) && keys.size < 0",
    what: "A payment is made although its reference also occurs in the other direction.",
  },
  {
    ...JOURNAL,
    name: "movement-survives-rollback",
    rule: "MK27",
    find: "this.#undo.saveAction(this, 0, this.#movements.length);",
    replace: "",
    what: "A movement that is rolled back is still recorded.",
  },
  {
    ...JOURNAL,
    name: "reference-sticks-to-next-movement",
    rule: "MK27",
    find: "    this.#source = undefined;\n    this.#reference = 0;",
    replace: "    this.#source = undefined;",
    what: "What a module takes gets the reference of the transfer before it.",
  },
  {
    ...JOURNAL,
    test: READER.test,
    name: "fees-not-recorded",
    rule: "BR14",
    find: "if (amount === 0n) return;",
    replace: 'if (amount === 0n || this.#kind === "fee") return;',
    what: "Fees leave a watched account without an event.",
  },
  {
    ...RULES,
    file: "ledger/bank/storage_executor.ts",
    name: "watched-account-closes",
    rule: "BR18",
    find: "    if (accounts.isWatched(slot)) return MODULE_CODES.vetoed;\n",
    replace: "",
    what: "A watched account can be closed, which resets its totals.",
  },
  {
    ...READER,
    file: "modules/statements/client/movements.ts",
    name: "movement-digest-unchecked",
    rule: "BR19",
    find: "digestOfMovement(movement) !== next.digest",
    replace: "movement.sequence !== next.count",
    what: "A node can change the reference or the payee of a movement.",
  },
  {
    ...READER,
    file: "modules/statements/commands/agent/chain_side.ts",
    name: "pruned-movements-reconcile",
    rule: "BR20",
    find: "if (short !== undefined) {",
    replace: "if (short !== undefined && graceMs < 0) {",
    what: "A node hides old breaks by claiming that it has pruned.",
  },
];
