/** X310: checks after each block that the way out was open. It knows nothing of the workload, and calls no rule. */

import type { ExecutedBlock } from "../../../../../chaos/combined/operations.ts";
import { MARKET_LIMITS } from "../../../markets/limits.ts";
import { MARGIN_LIMITS } from "../../limits.ts";
import { marginOf, readTable } from "../tables.ts";
import { auctionPrices, failedTrades } from "./auctions.ts";
import { accountRemovals, accountTurns } from "./budgets.ts";
import { closingOrders } from "./closes.ts";
import { dueAuctions, dueTriggers, unfilledOrders } from "./exits.ts";
import { dueLiquidations, liquidationSizes } from "./liquidations.ts";
import { Observed, type OutcomeCheck, type Perpetual, type Setting } from "./observed.ts";
import { fundingRates, marksAndBands, midpoints } from "./prices.ts";
import { reportedTriggers, triggersAmongFills } from "./triggers.ts";

const CHECKS: Readonly<Record<string, readonly ((setting: Setting) => OutcomeCheck)[]>> = {
  X311: [accountRemovals, accountTurns],
  X312: [unfilledOrders, dueAuctions, dueTriggers],
  X313: [liquidationSizes, dueLiquidations],
  X314: [marksAndBands, fundingRates, midpoints],
  X315: [closingOrders],
  X316: [auctionPrices, failedTrades],
  X343: [reportedTriggers, triggersAmongFills],
};

const REAL_CHAIN: Setting = { limits: MARGIN_LIMITS, marketLimits: MARKET_LIMITS, hasSpareWork: false, reach: () => undefined };

export class Outcomes {
  readonly #checks: readonly { readonly rule: string; readonly check: OutcomeCheck }[];
  #perpetuals: ReadonlyMap<number, Perpetual> = new Map();

  constructor(given: Partial<Setting> = {}) {
    const setting = { ...REAL_CHAIN, ...given };
    this.#checks = Object.entries(CHECKS).flatMap(([rule, checks]) => checks.map((create) => ({ rule, check: create(setting) })));
  }

  /** Call it after each block. Describes the first violation. Before revision 2 the invariants do not hold, and nothing is checked. */
  follow(executed: ExecutedBlock): string | undefined {
    const { ledger, block } = executed;
    const module = marginOf(ledger);
    if (module === undefined || !ledger.query("changesAt", block.height).prepaidRemovals) return undefined;
    const observed = new Observed(executed, this.#perpetuals, () => readTable(module, "accounts").map(({ slot }) => slot));
    this.#perpetuals = observed.perpetuals;
    return this.#checks.flatMap(({ rule, check }) => [...check(observed)].map((violation) => `${rule}: ${violation}`))[0];
  }
}
