/** Serves the history of accounts (X230), their agents (X231), and the tickers of all markets (X62). */

import { failureResponse } from "../../../../node/rpc/http/errors.ts";
import type { ServedRoute } from "../../../../node/rpc/http/serve.ts";
import {
  AGENTS_LISTED_MAX,
  agentsRoute,
  orderHistoryRoute,
  tickersRoute,
  tradeHistoryRoute,
} from "../../../types/markets/history_routes.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { type MarketsView, NO_HISTORY, servingMarkets, tickerOf } from "./routes.ts";

export function historyRoutes(view: MarketsView): readonly ServedRoute[] {
  const serveMarkets = servingMarkets(view);
  return [
    serveMarkets(tickersRoute, async (_, { reader, timeMs, history }, height) => {
      if (history === undefined) return failureResponse(NO_HISTORY);
      const tickers = await Promise.all(reader.markets().map(({ market }) => tickerOf({ reader, timeMs, history }, market)));
      return { height, timeMs, knownFromMs: await history.tradesFromMs({ height, timeMs }), tickers };
    }),
    serveMarkets(agentsRoute, ({ id, subaccount }, { reader, timeMs }, height) => {
      const own = reader.agentsOf(id).filter(({ serves }) => serves.number === (subaccount ?? serves.number));
      const agents = own.slice(0, AGENTS_LISTED_MAX).map(({ key, serves, rights, market, tillMs }) => ({
        key,
        subaccount: serves.number,
        rights,
        market: market === ALL_MARKETS ? null : market,
        tillMs,
      }));
      return { height, timeMs, agents };
    }),
    serveMarkets(orderHistoryRoute, ({ id: owner, subaccount: number, ...filter }, { accounts }) =>
      accounts === undefined ? failureResponse(NO_HISTORY) : accounts.orders({ owner, number }, filter),
    ),
    serveMarkets(tradeHistoryRoute, ({ id: owner, subaccount: number, ...filter }, { accounts }) =>
      accounts === undefined ? failureResponse(NO_HISTORY) : accounts.trades({ owner, number }, filter),
    ),
  ];
}
