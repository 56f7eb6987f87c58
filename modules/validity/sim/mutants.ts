/** Planted bugs of validity. The simulator must find those of state and circuit. Tests find those that need a real proof, or a search for
 *  balances that fit one challenge. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const SIMULATED = { class: "validity", scenario: "validity_plan_members" } as const;
const CIRCUIT = { ...SIMULATED, file: "crypto/validity/circuit.ts", rule: "ZK7" } as const;
const SETTLE = { ...SIMULATED, file: "modules/validity/state/settle.ts", rule: "ZK6" } as const;
const EXIT = { ...SIMULATED, file: "modules/validity/state/accounts.ts", rule: "ZK8" } as const;
const TESTED = { class: "validity", test: "modules/validity/test/rollup.test.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...CIRCUIT,
    name: "private-amount-unchecked",
    find: "      field.requireWidth(amount, AMOUNT_BITS);\n",
    replace: "",
    what: "An amount has no range check, so a payer takes money by paying a negative one.",
  },
  {
    ...CIRCUIT,
    name: "private-payee-unchecked",
    find: "      field.requireWidth(payee, ID_BITS);\n",
    replace: "",
    what: "A payee has no range check, so the operator opens a sheet as other transfers.",
  },
  {
    ...CIRCUIT,
    name: "private-balance-unchecked",
    find: "    field.requireWidth(newBalance, BALANCE_BITS);\n",
    replace: "",
    what: "A new balance has no range check, so a payer overdraws.",
  },
  {
    ...CIRCUIT,
    name: "private-sheet-unopened",
    find: "    field.requireEqual(hashSheet(field, salt, transfers), place.sheet);\n",
    replace: "",
    what: "The circuit does not compare the transfers with the signed hash.",
  },
  {
    ...CIRCUIT,
    name: "private-credits-unchecked",
    find: "  field.requireEqual(paid, credited);\n",
    replace: "",
    what: "Credits need not equal the transfers.",
  },
  {
    ...TESTED,
    file: "crypto/validity/statement.ts",
    name: "challenge-omits-new-balances",
    rule: "ZK7",
    find: "[BigInt(rollup), ...inputs]",
    replace: '[BigInt(rollup), ...inputs.filter((_, at) => PLACE_INPUTS[at % PLACE_INPUTS.length] !== "newValue")]',
    what: "The challenge z omits the new balances, so an operator chooses them after it knows z.",
  },
  {
    ...SETTLE,
    file: "crypto/validity/statement.ts",
    name: "private-withdrawal-kept",
    find: " - (sheet?.withdrawal ?? 0n)",
    replace: "",
    what: "A withdrawal is paid and not taken from the balance.",
  },
  {
    ...SETTLE,
    file: "types/validity/batch.ts",
    name: "account-twice-in-batch",
    find: "place.id <= (",
    replace: "place.id < (",
    what: "An account appears twice in a batch, and its second place undoes what the first has paid.",
  },
  {
    ...SETTLE,
    name: "sheet-replayed",
    find: "{ ...account, value, salt, waiting, lastSheet }",
    replace: "{ ...account, value, salt, waiting }",
    what: "A settled sheet is not remembered, so the operator settles it again.",
  },
  {
    ...SETTLE,
    name: "absorbed-more-than-waits",
    find: '  if (absorbed > account.waiting) return "staleBatch";\n',
    replace: "",
    what: "A batch absorbs deposits that were never made.",
  },
  {
    ...SETTLE,
    name: "batch-names-exited-account",
    rule: "ZK8",
    find: "account.isExiting && disputeTimeOf",
    replace: "false && disputeTimeOf",
    what: "A batch names an account after the delay of its exit.",
  },
  {
    ...EXIT,
    name: "private-exit-too-early",
    find: '  if (disputeTimeOf(tables.clock) < account.exitAtMs) return "exitTooEarly";\n',
    replace: "",
    what: "An owner leaves before the delay, and spoils the proof under way.",
  },
  {
    ...EXIT,
    name: "private-exit-forgets-deposits",
    find: "const amount = account.waiting + (",
    replace: "const amount = (",
    what: "An exit leaves the waiting deposits in the escrow.",
  },
  {
    ...TESTED,
    file: "crypto/validity/proof_codec.ts",
    name: "codec-passes-large-scalar",
    rule: "ZK2",
    find: "numberOfBytes(scalar) < MODULUS",
    replace: "numberOfBytes(scalar) < COORDINATE_MODULUS",
    what: "The codec passes a scalar that is out of range, which aborts the verifier.",
  },
  {
    class: "validity",
    name: "admission-serves-twice",
    rule: "ZK14",
    file: "modules/validity/state/accounts.ts",
    find: "  else tables.owners.delete(admission);\n",
    replace: "",
    what: "An admitted account gets its id again after an exit, so its old sheets hold again.",
    needs: "An admission by the operator.",
    test: "modules/validity/test/limits.test.ts",
  },
];
