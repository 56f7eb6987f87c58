/** Serves the routes that read the markets: terms, books and candles, a subaccount's holdings and orders, and trades. */

import type { Asked } from "../../../../node/history/keeper.ts";
import type { ModuleView } from "../../../../node/modules/interface.ts";
import { absent, failureResponse, notFound } from "../../../../node/rpc/http/errors.ts";
import { type HandlerResult, type ServedRoute, serve } from "../../../../node/rpc/http/serve.ts";
import { Height } from "../../../../types/ids.ts";
import { HUB } from "../../../../types/markets/root_limits.ts";
import { isLaterVersion } from "../../../../types/modules/version_numbers.ts";
import type { InputOf, Route } from "../../../../types/rpc/route.ts";
import { parseEventPosition } from "../../../../types/rpc/values.ts";
import { subaccountProofCodec } from "../../../types/markets/market_proof.ts";
import { ALL_MARKETS, SENT_ORDER_ID_FIRST } from "../../../types/markets/markets.ts";
import { pretradeRoute } from "../../../types/markets/pretrade_route.ts";
import {
  agentRoute,
  bookRoute,
  candlesRoute,
  fillsRoute,
  latestFillsRoute,
  marketsRoute,
  orderRoute,
  subaccountRoute,
  tickerRoute,
} from "../../../types/markets/routes.ts";
import { candlesOf } from "./candles.ts";
import { auctionMarkOf, contractTermsOf, seriesTermsOf } from "./contract_terms.ts";
import { fillJson } from "./event_json.ts";
import type { MarketHistory } from "./market_history.ts";
import { createPretrade } from "./pretrade.ts";
import type { CurrentMarkets, MarketsService } from "./service.ts";

/** The latest trades of a market come from so many heights. */
const LATEST_HEIGHTS_MAX = 64;

export const NO_MARKETS = absent("markets", "this chain has no markets", "ask a chain that has some");
const NO_SUBACCOUNT = absent("subaccount", "there is no such subaccount", "open it first, or name its owner and number");
const NO_AGENT = absent("agent", "this account is nobody's agent", "it becomes one by the operation agentServe");
const NO_MARKET = absent("market", "there is no such market", "see /v1/markets");
export const NO_HISTORY = notFound(
  "this node keeps no history of the markets",
  'ask another node; its operator may have switched it off ("rpc.history" of the configuration)',
);
const NOT_PROVEN = { proof: null, header: null, certificate: null } as const;

export type MarketsView = ModuleView<MarketsService>;

/** Returns a `serve` whose handlers get the markets and the last executed height, and that responds "notFound" where there are no markets.
 *  A handler reads the state before its first `await`, since a block may execute then. */
export function servingMarkets(view: MarketsView) {
  return <R extends Route>(
    route: R,
    handler: (input: InputOf<R>, markets: CurrentMarkets, height: Height) => HandlerResult<R> | Promise<HandlerResult<R>>,
  ): ServedRoute =>
    serve(route, (input) => {
      const markets = view.service?.current;
      return markets === undefined ? failureResponse(NO_MARKETS) : handler(input, markets, view.core.replica.executedHeight);
    });
}

export const marketRoutes = (view: MarketsView): readonly ServedRoute[] => [...routesOfMarkets(view), ...routesOfAccounts(view)];

function routesOfMarkets(view: MarketsView): readonly ServedRoute[] {
  const serveMarkets = servingMarkets(view);
  return [
    serveMarkets(marketsRoute, (_, current, height) => listMarkets(current, height, view.core)),
    serveMarkets(bookRoute, (input, { reader, timeMs }, height) => {
      const book = reader.book(input);
      if (book === undefined) return failureResponse(NO_MARKET);
      const mark = auctionMarkOf({ reader, timeMs }, input.market, view.core);
      return { height, timeMs, ...book, mark, shard: reader.sharding?.shardOf(input.market) };
    }),
    serveMarkets(tickerRoute, async ({ market }, { reader, timeMs, history }, height) => {
      if (history === undefined) return failureResponse(NO_HISTORY);
      if (reader.market(market) === undefined) return failureResponse(NO_MARKET);
      const [ticker, knownFromMs] = await Promise.all([
        tickerOf({ reader, timeMs, history }, market),
        history.tradesFromMs({ height, timeMs }),
      ]);
      return { height, timeMs, ...ticker, knownFromMs };
    }),
    serveMarkets(candlesRoute, async ({ market, span, count, before = Number.MAX_SAFE_INTEGER }, { reader, timeMs, history }, height) => {
      if (history === undefined) return failureResponse(NO_HISTORY);
      if (reader.market(market) === undefined) return failureResponse(NO_MARKET);
      return {
        market,
        span,
        candles: (await candlesOf(history, { market, span, beforeMs: before, count })).map(({ market: _, ...candle }) => candle),
        knownFromMs: await history.tradesFromMs({ height, timeMs }),
      };
    }),
    serveMarkets(latestFillsRoute, async ({ market, from, count }, { reader, history }, toHeight) => {
      if (history === undefined) return failureResponse(NO_HISTORY);
      if (reader.market(market) === undefined) return failureResponse(NO_MARKET);
      const fromHeight = Height.of(Math.max(from, toHeight - LATEST_HEIGHTS_MAX + 1));
      return { toHeight, fills: (await history.latestFills({ market, fromHeight, toHeight, count })).map(fillJson) };
    }),
  ];
}

/** A market's figures for the last 24 hours (X62). */
export async function tickerOf(
  { reader, timeMs, history }: Pick<CurrentMarkets, "reader" | "timeMs"> & { readonly history: Asked<MarketHistory> },
  market: number,
) {
  const book = reader.book({ market, depth: 1 });
  const best = { bid: book?.bids[0]?.price ?? null, ask: book?.asks[0]?.price ?? null };
  const conditions = reader.conditions({ market, timeMs });
  return { market, ...best, ...(await history.day({ market, timeMs })), conditions };
}

/** X11, X25: each market with its limits for new orders and its best prices. */
function listMarkets({ reader, timeMs }: CurrentMarkets, height: Height, core: MarketsView["core"]) {
  const contracts = contractTermsOf(core, reader.markets());
  const { venue, subaccountFee, orderUnitsMin, bandPpm, feeLevels } = reader.parameters;
  const assets = reader.assets();
  const units = new Map(assets.map(({ asset, unit }) => [asset, unit]));
  const markets = reader.markets().map((terms) => {
    const book = reader.book({ market: terms.market, depth: 1 });
    const orderValueMin = orderUnitsMin * (units.get(terms.quote) ?? 0);
    const conditions = reader.conditions({ market: terms.market, timeMs });
    const best = { bid: book?.bids[0]?.price ?? null, ask: book?.asks[0]?.price ?? null };
    const series = terms.clearing === undefined ? undefined : seriesTermsOf(core, terms.market);
    return { ...terms, conditions, orderValueMin, bandPpm, ...best, contract: contracts.get(terms.market), series };
  });
  return {
    height,
    markets,
    assets,
    feeLevels,
    version: isLaterVersion(reader.version) ? reader.version : undefined,
    venue,
    orderUnitsMin,
    subaccountFee,
    bandPpm,
  };
}

function routesOfAccounts(view: MarketsView): readonly ServedRoute[] {
  const serveMarkets = servingMarkets(view);
  const pretradeOf = createPretrade(view);
  return [
    serveMarkets(pretradeRoute, (input, current, height) => ({ height, ...pretradeOf(input, current, height) })),
    // Anybody may ask which subaccount an agent serves, and with which rights (X10).
    serveMarkets(agentRoute, ({ id }, { reader }, height) => {
      const agent = reader.agent(id);
      if (agent === undefined) return failureResponse(NO_AGENT);
      const { serves, rights, market, tillMs } = agent;
      return { height, serves, rights, market: market === ALL_MARKETS ? null : market, tillMs };
    }),
    serveMarkets(subaccountRoute, async ({ id: owner, number, fast }, markets, height) => {
      const { reader, timeMs, history } = markets;
      const subaccount = reader.subaccount({ owner, number });
      if (subaccount === undefined) return failureResponse(NO_SUBACCOUNT);
      const certified = markets.certified({ fast });
      const proof = certified?.markets.proveSubaccount({ owner, number });
      const proven = certified &&
        proof && { proof: subaccountProofCodec.encode(proof), header: certified.header, certificate: certified.certificate };
      const open = reader.openOrders({ owner, number });
      const shardHoldings = reader.sharding?.holdingsOf({ owner, number }).filter(({ shard }) => shard !== HUB);
      const times = await history?.placedTimes(open.map(({ place }) => place));
      const orders = open.map((order, index) => ({ ...order, placedMs: times?.[index] ?? null }));
      return { height, timeMs, ...subaccount, shardHoldings, orders, ...(proven ?? NOT_PROVEN) };
    }),
    serveMarkets(orderRoute, async ({ id: owner, number, order: id, from }, { history, accounts }) => {
      if (history === undefined) return failureResponse(NO_HISTORY);
      const name = { owner, number, id };
      const [indexedHeight, outcome] = await Promise.all([
        history.indexedHeight,
        id < SENT_ORDER_ID_FIRST ? history.order(name, from) : accounts?.sentOrder(name),
      ]);
      if (outcome !== undefined) return { id, ...outcome };
      const message = `this node knows no such order up to height ${indexedHeight}`;
      return failureResponse(absent("order", message, "a new one is found a moment after its block"));
    }),
    serveMarkets(fillsRoute, async ({ id: account, before, count }, { history }) => {
      if (history === undefined) return failureResponse(NO_HISTORY);
      const wanted = { before: before === undefined ? undefined : parseEventPosition(before), count };
      const [toHeight, trades] = await Promise.all([history.indexedHeight, history.trades(account, wanted)]);
      const last = trades.length < count ? undefined : trades.at(-1);
      const next = last === undefined ? null : `${last.block.height}.${last.index}`;
      return { account, toHeight, fills: trades.map(fillJson), next };
    }),
  ];
}
