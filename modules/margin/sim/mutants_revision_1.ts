/** Planted bugs in the budgets and charges that revision 1 gives margin. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const TEST = "modules/margin/test/bounded_blocks.test.ts";

/** `file` is named without folder and ending. */
export const BUGS_OF_REVISION_1: readonly Omit<Mutant, "class">[] = [
  {
    name: "bankruptcies-without-bound",
    rule: "X131",
    file: "losses",
    find: "      if (left <= 0) return false;\n",
    replace: "",
    what: "One block passes any number of accounts to the funds.",
    test: TEST,
  },
  {
    name: "deleveraging-without-bound",
    rule: "X131",
    file: "losses",
    find: "smallest(keys, countMax)",
    replace: "smallest(keys, keys.length)",
    what: "One block deleverages any number of positions.",
    test: TEST,
  },
  {
    name: "liquidated-before-top-up",
    rule: "X131",
    file: "liquidation",
    find: "    topUpLate(store, account);\n",
    replace: "",
    what: "An account that had no turn among the top-ups is liquidated although it has money.",
    test: TEST,
  },
  {
    name: "offers-scanned-for-free",
    rule: "X131",
    file: "accounts",
    find: "    store.context.work.charge(offersWorkOf(store));\n",
    replace: "",
    what: "A refused offer computes the margin of all others without a charge.",
    test: TEST,
  },
  {
    name: "large-accounts-order-for-free",
    rule: "X132",
    file: "clearing",
    find: "      chargeLargeAccount(store, accountAt(slot), flags);\n",
    replace: "",
    what: "A block can hold any number of orders from the largest portfolios.",
    test: TEST,
  },
];
