/** Planted bugs in the markets (X1 to X27). They are found by comparing ledger and model on random operations, without a cluster. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";
import { BUGS_OF_REVISION_1 } from "./mutants_revision_1.ts";
import { BUGS_OF_VERSION_2 } from "./mutants_version_2.ts";

const ACCOUNTS = "modules/markets/state/account_executor.ts";
const BLOCK = "modules/markets/state/market_block.ts";
const ORDERS = "modules/markets/state/order_executor.ts";
const RUNNER = "modules/markets/state/market_runner.ts";
const TRADING = "modules/markets/state/trading.ts";

type MarketsMutant = Omit<Mutant, "class">;

const BUGS: readonly MarketsMutant[] = [
  {
    name: "cancels-after-takers",
    rule: "X22",
    file: BLOCK,
    find: "if (status !== STATUS.ended && status !== STATUS.entering) continue;",
    replace: "if (status !== STATUS.entering) continue;",
    what: "What was cancelled stands in the book while takers take.",
  },
  {
    name: "quotes-enter-in-the-order-of-the-block",
    rule: "X22",
    file: BLOCK,
    find: "    inOrderOfEntry(entering, { records, height: this.#context.height });\n",
    replace: "",
    what: "New orders enter the book as the block has them, so whoever orders it sells first places.",
  },
  {
    name: "equal-orders-by-slot",
    rule: "X22",
    file: "modules/markets/state/entry_order.ts",
    find: "turnOf(records.get(slot, ORDER.subaccount), height)",
    replace: "(turnOf(height, height), records.get(slot, ORDER.subaccount))",
    what: "Of equal orders that of the older subaccount always enters first.",
  },
  {
    name: "open-takers-first",
    rule: "X21",
    file: TRADING,
    find: "      this.#takeAll(sealed);\n",
    replace: "      this.#takeAll(open);\n      this.#takeAll(sealed);\n",
    what: "Open takers take before sealed ones, so whoever sees a price first is served first.",
  },
  {
    name: "meeting-at-the-limit",
    rule: "X24",
    file: TRADING,
    find: "price: middle.price, taker",
    replace: "price: step.priceOf(buyer), taker",
    what: "Sealed takers meet at the price that the buyer would pay at most.",
  },
  {
    name: "fee-rounded-up",
    rule: "X27",
    file: "modules/markets/state/fee_schedule.ts",
    find: "ppm >= 0 ? mulDivFloor(value, ppm, PPM)",
    replace: "ppm >= 0 ? Math.ceil((value * ppm) / PPM)",
    what: "Fees are rounded up.",
  },
  {
    name: "rebate-above-the-fee",
    rule: "X27",
    file: "modules/markets/state/fee_schedule.ts",
    find: "-mulDivFloor(value, -ppm, PPM)",
    replace: "-mulDivFloor(value, -ppm, PPM / 1_000)",
    what: "A maker gets more than its taker pays.",
  },
  {
    name: "reserve-kept-after-the-end",
    rule: "X14",
    file: "modules/markets/state/order_store.ts",
    find: "else this.#reserve(slot, -this.needOf(slot));\n",
    replace: "else if (reason !== 4) this.#reserve(slot, -this.needOf(slot));\n",
    what: "What an immediateOrCancel order reserved and did not need stays reserved.",
  },
  {
    name: "less-keeps-its-place",
    rule: "X23",
    file: BLOCK,
    find: "&& size === words[at + ORDER.size]",
    replace: "&& size >= (words[at + ORDER.size] as number)",
    what: "A quote that is made smaller keeps its place, so a large size holds it for a small one.",
  },
  {
    name: "late-quote-counts",
    rule: "X17",
    file: ORDERS,
    find: "    if (number < least) return CODES.quoteTooOld;\n",
    replace: "",
    what: "A quote that arrives late brings its old price back.",
  },
  {
    name: "sales-count-at-their-own-price",
    rule: "X11",
    file: "modules/markets/state/order_terms.ts",
    find: "isSell && ask !== 0 ? Math.min(price, ask) : price",
    replace: "price",
    what: "Sell orders far above the market fill the chain's room for orders, and cost next to nothing.",
  },
  {
    name: "unconfirmed-sales-stay",
    rule: "X11",
    file: BLOCK,
    find: "const tooMany = orders.records.count - limits.ordersCrowded;",
    replace: "const tooMany = orders.records.count - limits.ordersMax;",
    what: "Orders to sell what nobody buys take all of the chain's room for orders.",
  },
  {
    name: "looks-in-vain-are-free",
    rule: "X26",
    file: TRADING,
    find: "    room.vainLooks -= looks;\n",
    replace: "",
    what: "Orders of fillOrKill that never trade make every block look through the book for each of them.",
  },
  {
    name: "quote-crosses",
    rule: "X17",
    file: TRADING,
    find: "slidesLast || !this.#crosses(order)",
    replace: "slidesLast || !this.#crosses(order) || (step.flagsOf(order) & ORDER_FLAG_QUOTE) !== 0",
    what: "A quote that would take rests across the book.",
  },
  {
    name: "fill-or-kill-fills-in-part",
    rule: "X14",
    file: TRADING,
    find: "      if (reason !== undefined) return step.drop(order, reason);\n",
    replace: "",
    what: "A fillOrKill order takes what there is.",
  },
  {
    name: "trades-past-its-time",
    rule: "X26",
    file: "modules/markets/state/resting_orders.ts",
    find: "  if (tillMs !== 0 && tillMs <= step.timeMs) return GONE_REASONS.time;\n",
    replace: "",
    what: "An order whose time is over still trades.",
    also: [{ file: BLOCK, find: "      orders.end(slot, GONE_REASONS.time);\n", replace: "" }],
  },
  {
    name: "own-orders-trade",
    rule: "X23",
    file: TRADING,
    find: " ?? (step.haveOneOwner(taker, resting) ? GONE_REASONS.sameOwner : undefined)",
    replace: "",
    what: "An owner trades with itself, and makes volume for lower fees.",
  },
  {
    name: "rests-beyond-the-band",
    rule: "X25",
    file: TRADING,
    find: "return step.drop(order, GONE_REASONS.band);",
    replace: "return step.rest(order);",
    what: "What the band keeps from trading rests across the book.",
  },
  {
    name: "agent-withdraws",
    rule: "X10",
    file: ACCOUNTS,
    find: "    const subaccount = this.#party.findOwn(this.#numberOf(at));\n    if (subaccount === 0) return CODES.subaccountNotFound;\n    if (!this.#state.marks.settle(subaccount))",
    replace:
      "    this.#party.authorize(this.#numberOf(at), { right: AGENT_RIGHTS.trade, market: ALL_MARKETS, nowMs: 0 });\n    const { subaccount } = this.#party;\n    if (subaccount === 0) return CODES.subaccountNotFound;\n    if (!this.#state.marks.settle(subaccount))",
    what: "An agent withdraws the money of whom it serves.",
  },
  {
    name: "agent-trades-without-right",
    rule: "X10",
    file: "modules/markets/state/party.ts",
    find: "agents.get(slot, AGENT.number) !== number || agents.get(slot, AGENT.rights) < right",
    replace: "agents.get(slot, AGENT.number) !== number || right < 0",
    what: "Whoever says that it serves somebody trades with that money.",
  },
  {
    name: "undone-order-stays",
    rule: "X16",
    file: "modules/markets/state/arrivals.ts",
    find: "    (action === ACTION_SEALED ? this.sealed : this.open).count--;\n",
    replace: "    if (action === ACTION_OPEN) this.sealed.count = Math.max(0, this.sealed.count - 1);\n",
    what: "Taking an open order back takes the last sealed one out of the line instead.",
  },
  {
    name: "restored-queue-by-slot",
    rule: "X23",
    file: RUNNER,
    find: "(places[left] as number) - (places[right] as number)",
    replace: "left - right",
    what: "After a restore, orders stand in line as their records lie.",
  },
  {
    name: "open-size-not-asked",
    rule: "X16",
    file: ORDERS,
    find: "    if (openSize !== 0 && openSize !== orders.records.get(slot, ORDER.size)) return CODES.openSizeDiffers;\n",
    replace: "",
    what: "Replacing an order that was filled in part trades more than was meant.",
  },
  {
    name: "silence-does-not-end",
    rule: "X18",
    file: BLOCK,
    find: "      subaccounts.setInteger(slot, SUBACCOUNT.cancelAfter, 0);\n",
    replace: "",
    what: "Once a subaccount was silent, its new orders never trade.",
  },
];

export const MUTANTS: readonly Mutant[] = [...BUGS, ...BUGS_OF_VERSION_2, ...BUGS_OF_REVISION_1].map((bug) => ({
  ...bug,
  class: "markets",
}));
