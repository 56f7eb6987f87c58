/** Planted bugs of congestion fees. The named tests and scenarios must find each. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const RULES = { class: "fees", test: "modules/fees/test/rules.test.ts" } as const;
const MODEL = { class: "fees", scenario: "fees_state_sync" } as const;
const FORECAST = { class: "fees", test: "modules/fees/test/forecast.test.ts", file: "modules/fees/forecast/forecaster.ts" } as const;
const METER = "ledger/fees/fee_meter.ts";
const EXECUTOR = "ledger/transactions/transaction_executor.ts";

export const MUTANTS: readonly Mutant[] = [
  {
    ...RULES,
    name: "unpaid-use-raises-prices",
    rule: "FE2",
    file: METER,
    find: "const part = paid >= this.cost ? USE_SCALE",
    replace: "const part = paid >= 0 ? USE_SCALE",
    what: "A transaction that paid a part of the prices counts in full, so a proposer raises prices at a discount.",
  },
  {
    ...MODEL,
    name: "excess-drains-per-block",
    rule: "FE2",
    file: "modules/fees/state/index.ts",
    find: "Math.max(0, block.timeMs - clock.timeMs)",
    replace: "100",
    what: "Each block drains the same excess, so faster blocks lower the prices.",
  },
  {
    ...RULES,
    name: "sealed-fee-depends-on-content",
    rule: "FE4",
    file: METER,
    find: "this.quoteGas(Math.max(gasLimit, contentGas), gasLimit",
    replace: "this.quoteGas(contentGas, gasLimit",
    what: "A sealed transaction is priced and counted by its content, and not by its gas limit.",
  },
  {
    ...RULES,
    name: "sealed-refused-above-floors",
    rule: "FE4",
    file: METER,
    find: "this.#reader.isSealed || this.#isUrgentKind()",
    replace: "this.#isUrgentKind()",
    what: "An ordered envelope is refused for its fee, after it has been revealed.",
  },
  {
    ...RULES,
    name: "one-cancel-pays-floors-for-all",
    rule: "FE6",
    file: METER,
    find: "SLOTS_AT + operationCount * OPERATION_BYTES, this.#parts",
    replace: "SLOTS_AT + Math.min(1, operationCount) * OPERATION_BYTES, this.#parts",
    what: "A transaction that begins with a cancel needs only the floors, whatever else it holds.",
  },
  {
    ...RULES,
    name: "open-pays-its-whole-offer",
    rule: "FE3",
    file: METER,
    find: "? Math.min(offer, this.cost) : this.cost",
    replace: "? offer : this.cost",
    what: "An open transaction pays its offer even where the prices are lower.",
  },
  {
    ...RULES,
    name: "surcharge-goes-to-builder",
    rule: "FE5",
    file: EXECUTOR,
    find: "if (payee === this.#feeSlot || fee <= meter.floorCost) return;",
    replace: "if (fee >= 0) return;",
    what: "A builder gets the surcharge, so it can raise prices for free.",
  },
  {
    ...RULES,
    name: "builder-raises-prices-with-floors",
    rule: "FE5",
    file: METER,
    find: "this.#isBuilt ? Math.min(paid, this.floorCost) : 0",
    replace: "0",
    what: "The floors that a builder pays to itself count as paid use.",
  },
  {
    ...RULES,
    name: "hooks-alone-raise-prices",
    rule: "FE14",
    file: "modules/fees/state/index.ts",
    find: "Math.min(hookGas, Math.floor((target * elapsedMs) / 2))",
    replace: "hookGas",
    what: "A hook with a step in every block holds prices high, and nobody pays for it.",
  },
  {
    ...RULES,
    name: "offer-passes-cap",
    rule: "FE16",
    test: "modules/fees/test/offers.test.ts",
    file: "client/fees.ts",
    find: "return min(cap, max(needed, affordable));",
    replace: "return max(needed, affordable);",
    what: "The SDK offers whatever a node advises.",
  },
  {
    ...FORECAST,
    name: "gate-scores-after-learning",
    rule: "FE9",
    find: "this.#grade(due.forecast, lastValue);",
    replace: "this.#grade({ ...due.forecast, mean: this.#rootOf(due) ** 2 }, lastValue);",
    what: "The gate scores a model that has already learned the outcome, and so thinks too well of it.",
  },
  {
    ...FORECAST,
    name: "gate-never-closes",
    rule: "FE9",
    find: "this.#isOn ? 1 : OPENING_RATIO",
    replace: "this.#isOn ? Number.POSITIVE_INFINITY : OPENING_RATIO",
    what: "A forecast that once beat the last value stays in use.",
  },
];
