/** Margin in a node: the history of its accounts, and metrics by which a venue watches its contracts, funds and liquidations. */

import type { NodeModule } from "../../../../node/modules/interface.ts";
import { MARGIN_FILE, MARGIN_REWINDING } from "./history_store.ts";
import { type AssetTotals, type Contract, queryMargin } from "./queries.ts";
import { marginRoutes, marginTopics } from "./routes.ts";
import { type MarginNodeService, startMargin } from "./service.ts";
import { triggerEventOf } from "./trigger_log.ts";

const GAUGES: readonly (readonly [name: string, help: string, read: (contract: Contract) => number])[] = [
  [
    "live",
    "1 while a contract has a valid index and is not halted, otherwise 0.",
    (each) => Number(each.status === "live" && !each.isHalted),
  ],
  ["breaker", "1 while the circuit breaker makes a contract trade in auctions, otherwise 0.", (each) => Number(each.breakerUntilMs > 0)],
  ["open_interest_lots", "Lots that the longs of a contract hold.", (each) => each.openInterest],
  [
    "open_interest_max_lots",
    "The cap on a contract's open interest, at its mark, less what its series use.",
    (each) => each.openInterestMax,
  ],
  [
    "initial_rate_rise_ratio",
    "What open interest, that of series included, adds to a contract's initial rate.",
    (each) => (each.currentInitialPpm - each.initialPpm) / 1e6,
  ],
  [
    "tick_maintenance_ratio",
    "One tick as a share of a lot's maintenance margin. Above 0.1, positions can only shrink.",
    (each) => (each.mark === 0 ? 0 : 1e6 / (each.mark * each.maintenancePpm)),
  ],
  ["fund_equity_grains", "Equity of a contract's insurance fund.", (each) => each.fund.equity],
  ["fund_floor_grains", "Equity below which a fund's position is deleveraged.", (each) => each.fund.floor],
];

/** They are part of the state, so they count from the module's activation on. */
const COUNTERS: readonly (readonly [name: string, help: string, field: keyof AssetTotals])[] = [
  ["liquidated", "Fills of orders that liquidate an account, since the module was activated.", "liquidated"],
  ["taken_over", "Takeovers, since the module was activated.", "takenOver"],
  ["bankrupt", "Accounts that passed to the insurance funds, since the module was activated.", "bankrupt"],
  ["fund_paid_grains", "What those accounts lacked at the new marks.", "fundPaid"],
  ["deleveraged", "Positions that deleveraging cut, since the module was activated.", "deleveraged"],
];

export const node: NodeModule<MarginNodeService> = {
  start: startMargin,
  fileKinds: ["margin"],
  databases: [MARGIN_FILE],
  recorded: { isDue: ({ modules }) => modules.some(({ name }) => name === "margin"), rewinding: MARGIN_REWINDING },
  routes: marginRoutes,
  topics: marginTopics,
  triggerEvents: ({ triggers: { at, first }, history }) => ({
    at: (height, account) => at(height, account)?.map(triggerEventOf),
    first: () => Math.min(first, history?.call.heights.first ?? first),
  }),
  addMetrics({ gauge, counter }, { core }) {
    for (const [name, help, read] of GAUGES) {
      const samples = () =>
        queryMargin(core, "contracts")?.contracts.map((each) => [{ market: `${each.market}`, feed: each.symbol }, read(each)] as const);
      gauge(`margin_${name}`, help, samples, ["market", "feed"]);
    }
    for (const [name, help, field] of COUNTERS) {
      const samples = () => queryMargin(core, "totals")?.assets.map((each) => [{ asset: `${each.asset}` }, each[field]] as const);
      counter(`margin_${name}`, help, samples, ["asset"]);
    }
    gauge("margin_profits_frozen", "1 while no profit is released for withdrawal, otherwise 0.", () => {
      const terms = queryMargin(core, "profitTerms");
      return terms && Number(terms.frozenUntilMs > 0);
    });
    gauge("margin_accounts", "Margin accounts.", () => queryMargin(core, "totals")?.accounts);
  },
};
