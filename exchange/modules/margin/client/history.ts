/** Reads the history of margin accounts and perpetuals. All of it is one node's word (CL6). */

import { checkKeys } from "../../../../client/modules/errors.ts";
import type { MarketName } from "../../../client/markets/context.ts";
import { type HistoryQuery, orderHistory, readHistory, timesOf } from "../../../client/markets/history.ts";
import type { PastOrderView, TradingHistory } from "../../../client/markets/history_views.ts";
import { contractHoursRoute, fundingPaymentsRoute, marginFillsRoute, triggerHistoryRoute } from "../wire/history_routes.ts";
import type { MarginContext } from "./context.ts";
import * as views from "./history_views.ts";

export type HoursQuery = Pick<HistoryQuery, "fromMs" | "toMs" | "count">;

export interface MarginHistoryClient {
  /** The orders that have ended, also those of triggers and liquidations. */
  orderHistory(query?: HistoryQuery): Promise<TradingHistory<PastOrderView>>;
  /** Every change of the positions with its realised profit: fills, takeovers, bankruptcy, deleveraging and settlement. */
  fillHistory(query?: HistoryQuery): Promise<TradingHistory<views.MarginFillView>>;
  /** The triggers that have fired or ended. */
  triggerHistory(query?: HistoryQuery): Promise<TradingHistory<views.PastTriggerView>>;
  /** Funding by hour and position. The entries of the present hour still grow. */
  fundingHistory(query?: HistoryQuery): Promise<TradingHistory<views.FundingPaymentView>>;
  /** A perpetual's marks, funding rate and open interest by hour, the oldest first. With `fromMs` these are the first `count` hours from
   *  then on, otherwise the last. `count` is 1 to 1,000; default: 100. */
  hours(market: MarketName, query?: HoursQuery): Promise<readonly views.ContractHourView[]>;
}

export function marginHistoryClientOf(context: MarginContext): MarginHistoryClient {
  const { client } = context;
  async function accountOf(query: HistoryQuery) {
    const { owner, subaccount } = await context.accountOf(query);
    return { id: owner, subaccount };
  }
  return {
    orderHistory: async (query = {}) => orderHistory(context, { ...query, ...(await context.accountOf(query)) }),
    async fillHistory(query = {}) {
      const account = await accountOf(query);
      return readHistory(context, query, views.marginFillViewOf, async (filter) => {
        const { fills, ...page } = await client.read((rpc) => rpc.call(marginFillsRoute, { ...account, ...filter }));
        return { ...page, rows: fills };
      });
    },
    async triggerHistory(query = {}) {
      const account = await accountOf(query);
      return readHistory(context, query, views.pastTriggerViewOf, async (filter) => {
        const { triggers, ...page } = await client.read((rpc) => rpc.call(triggerHistoryRoute, { ...account, ...filter }));
        return { ...page, rows: triggers };
      });
    },
    async fundingHistory(query = {}) {
      const account = await accountOf(query);
      return readHistory(context, query, views.fundingPaymentViewOf, async (filter) => {
        const { payments, ...page } = await client.read((rpc) => rpc.call(fundingPaymentsRoute, { ...account, ...filter }));
        return { ...page, rows: payments };
      });
    },
    async hours(name, query = {}) {
      checkKeys(query, ["fromMs", "toMs", "count"], 'hours("BTC-PERP", { count: 24 })');
      const market = await context.market(name);
      const wanted = { market: market.market, ...timesOf(query), count: query.count };
      const { hours } = await client.read((rpc) => rpc.call(contractHoursRoute, wanted));
      return hours.map((each) => views.contractHourViewOf(market, each));
    },
  };
}
