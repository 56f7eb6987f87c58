/** Planted bugs in what builders pay and when they are suspended. Bugs in bidding are in `simulator/mutants/table_builders.ts`. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const SETTLING = "modules/builders/state/builder_executor.ts";

export const MUTANTS: readonly Mutant[] = [
  {
    name: "bond-not-taken",
    rule: "L19",
    class: "builders",
    file: SETTLING,
    find: "    builders.takeBond(slot, this.#amount, 0);\n",
    replace: "",
    what: "A builder's record keeps what the proposer was paid.",
    scenario: "builders_broken_bundles",
  },
  {
    name: "paid-only-for-good-bundles",
    rule: "B7",
    class: "builders",
    file: SETTLING,
    find: "paid: this.#pay(built, built.value) };",
    replace: "paid: built.failed ? 0n : this.#pay(built, built.value) };",
    what: "A builder whose bundle cannot be read owes nothing.",
    needs: "A bundle that does not open.",
    scenario: "builders_byzantine",
  },
  {
    name: "boxed-builder-builds",
    rule: "B8",
    class: "builders",
    file: "modules/builders/state/builder_store.ts",
    find: "bond >= bondMin && height > boxedUntil && ",
    replace: "bond >= bondMin && boxedUntil >= 0 && ",
    what: "The penalty box keeps nobody from building.",
    needs: "Three bundles of one builder that do not open.",
    scenario: "builders_byzantine",
  },
  {
    name: "bundle-fees-to-fee-account",
    rule: "L19",
    class: "builders",
    file: SETTLING,
    find: "    return recipient;\n",
    replace: "    return recipient.slice().fill(0);\n",
    what: "The builder's recipient gets no fees of bundle and tail.",
    scenario: "builders_broken_bundles",
  },
  {
    name: "share-whatever-comes-in",
    rule: "L26",
    class: "builders",
    file: SETTLING,
    find: "brought >= gain ? amount : (amount * brought) / gain",
    replace: "brought >= 0n ? amount : (amount * brought) / gain",
    what: "A builder pays for tips that never came.",
    needs: "A promise out of what does not come in.",
    scenario: "builders_empty_promises",
  },
  {
    name: "spent-bond-keeps-its-record",
    rule: "L17",
    class: "builders",
    file: SETTLING,
    find: "if (isSpent && ",
    replace: "if (false && ",
    what: "A proposer that bids to itself can fill the table of builders.",
    test: "modules/builders/test/full_table.test.ts",
  },
];
