/** Planted bugs in the budgets and fees that revision 1 gives the markets. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

/** No simulated cluster has enough orders to reach a budget. */
const TEST = "modules/markets/test/bounded_blocks.test.ts";

export const BUGS_OF_REVISION_1: readonly Omit<Mutant, "class">[] = [
  {
    name: "settling-without-charge",
    rule: "X132",
    file: "modules/markets/state/cancel_marks.ts",
    find: "this.#settledLeft -= this.#clear(subaccount);",
    replace: "this.#clear(subaccount);",
    what: "Marked subaccounts settle without a bound, so one block can end all orders.",
    test: TEST,
  },
  {
    name: "forced-orders-need-cancels",
    rule: "X132",
    file: "modules/markets/state/room.ts",
    find: "if (!isForced || this.forcedTrades <= 0) return false;",
    replace: "return false;",
    what: "Whoever uses up a block's cancels stops liquidations with one expired order.",
    test: TEST,
  },
  {
    name: "silent-orders-revived",
    rule: "X132",
    file: "modules/markets/state/order_executor.ts",
    find: "changes.boundedTrading) marks.cancelAll(subaccount, WHOLE);",
    replace: "false) marks.cancelAll(subaccount, WHOLE);",
    what: "A new cancelAfter lets the orders trade again that waited for their turn to end.",
    test: TEST,
  },
  {
    name: "taker-cancels-without-bound",
    rule: "X132",
    file: "modules/markets/state/room.ts",
    find: "if (this.cancelsLeft === 0) return false;",
    replace: "",
    what: "One taker can end all expired orders of a book.",
    test: TEST,
  },
  {
    name: "emptied-market-trades",
    rule: "X132",
    file: "modules/markets/state/market_runner.ts",
    find: "if (endingReason !== 0) {",
    replace: "if (endingReason < 0) {",
    what: "Orders that wait to end with their market still trade.",
    test: TEST,
  },
  {
    name: "midpoint-weighs-nothing",
    rule: "X132",
    file: "modules/markets/state/trading.ts",
    find: "else if (isWeighted) step.room.freeWeight -= step.weight - 1;",
    replace: "",
    what: "One sealed order of a large account meets thousands of small ones, beyond the block's work.",
    test: "modules/margin/test/block_budget.test.ts",
  },
  {
    name: "sales-need-a-contract",
    rule: "X74",
    file: "modules/markets/state/room.ts",
    find: " || (hasSale && salesWithoutContracts)",
    replace: "",
    what: "A chain without a contract market never sells collateral to the book.",
    test: "modules/lending/test/lending.test.ts",
  },
  {
    name: "eviction-stops-at-crowded",
    rule: "X133",
    file: "modules/markets/state/evictions.ts",
    find: "tooMany + Math.floor((ordersMax - ordersCrowded) / 8)",
    replace: "tooMany",
    what: "Whoever refills first keeps the order table full.",
    test: TEST,
  },
  {
    name: "holdings-stay-free",
    rule: "X134",
    file: "modules/markets/state/market_executor.ts",
    find: " || this.payForHoldings(used, this.#words)",
    replace: "",
    what: "The table of holdings can be filled for the price of gas.",
    test: TEST,
  },
  {
    name: "holdings-on-shards-stay-free",
    rule: "X134",
    file: "modules/markets/state/shards/hub.ts",
    find: ".closed.holdings >= this.#state.limits.freeHoldingsMax",
    replace: ".closed.holdings >= this.#state.limits.holdingsMax",
    what: "A shard's table of holdings can be filled for the price of gas.",
    test: "modules/shards/test/rules.test.ts",
  },
];
