/** Planted bugs in the rules that revision 1 gives margin. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const TEST = "modules/margin/test/bounded_blocks.test.ts";
const PROFITS_TEST = "modules/margin/test/profits.test.ts";
const FUNDING_TEST = "modules/margin/test/funding_and_deleveraging.test.ts";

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
  {
    name: "profit-leaves-at-first-turn",
    rule: "X160",
    file: "profits",
    find: "Math.min(own, account.paidIn + (isFrozen ? 0 : account.waiting))",
    replace: "isFrozen ? Math.min(own, account.paidIn) : own",
    what: "Profit that comes just before a turn does not wait.",
    test: PROFITS_TEST,
  },
  {
    name: "lost-deposit-still-counts",
    rule: "X160",
    file: "fills",
    find: "    noteEquity(store, account, side.equityAfter(contract, size, price));\n",
    replace: "",
    what: "A loss to a second account saves up a right for later profit.",
    test: PROFITS_TEST,
  },
  {
    name: "freeze-releases-profit",
    rule: "X161",
    file: "profits",
    find: "1_000 * due < frozenUntilMs",
    replace: "false",
    what: "The guardian's freeze has no effect.",
    test: PROFITS_TEST,
  },
  {
    name: "fresh-order-sets-funding",
    rule: "X162",
    file: "impact",
    find: " || block.timeMs - order.restedMs < IMPACT_REST_MS",
    replace: "",
    what: "An order sets the rate before anybody could trade with it.",
    test: FUNDING_TEST,
  },
  {
    name: "refused-order-sets-funding",
    rule: "X162",
    file: "impact",
    find: " && order.isAllowed(covered)",
    replace: "",
    what: "An order that its own loss limit refuses sets the rate.",
    test: FUNDING_TEST,
  },
  {
    name: "lowest-return-deleveraged-first",
    rule: "X163",
    file: "losses",
    find: "(RETURN_MAX - returnOf(position))",
    replace: "returnOf(position)",
    what: "Deleveraging spares the most leveraged winners.",
    test: FUNDING_TEST,
  },
];
