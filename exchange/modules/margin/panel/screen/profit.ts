/** Values an account, and sums its realized profit over time. It is pure. Money is in scaled base units of one quote asset. */

import type { Catalog, TradedAsset } from "../../../../client/catalog.ts";
import type { Ticker } from "../../../markets/panel/responses.ts";
import type { OwnedAccount } from "../../client/context.ts";
import type { FundingPayment, MarginFill } from "../../wire/history_routes.ts";
import { mainGrainsOf, type Own } from "./own.ts";

export interface Worth extends Readonly<Record<"main" | "spot" | "margin", number>> {
  /** The symbols of what is held and left out, because no spot market has a last price for it in the quote asset. */
  readonly unpriced: readonly string[];
}

/** `net` = `realized` − `fees` + `funding`. */
export interface Profit extends Readonly<Record<"realized" | "fees" | "funding" | "net" | "volume", number>> {
  /** The running sum of `net`, the oldest first. */
  readonly curve: readonly { readonly timeMs: number; readonly sum: number }[];
}

export function worthOf(
  own: Own,
  quote: TradedAsset,
  venue: { readonly catalog: Catalog; readonly tickers: ReadonlyMap<number, Ticker> },
  accounts: readonly OwnedAccount[] = [],
): Worth {
  const { catalog, tickers } = venue;
  const unpriced = new Set<string>();
  function inQuote(asset: TradedAsset, grains: number): number {
    if (asset.asset === quote.asset || grains === 0) return grains;
    const market = catalog.markets.findLast(
      (each) => !each.isContract && each.base.asset === asset.asset && each.quote.asset === quote.asset,
    );
    const last = market && tickers.get(market.market)?.last;
    if (market && last) return Math.floor((grains / market.lot) * last * market.tickValue);
    unpriced.add(asset.symbol);
    return 0;
  }
  const sumOf = (grainsOf: (asset: TradedAsset) => number): number =>
    catalog.traded.reduce((sum, asset) => sum + inQuote(asset, grainsOf(asset)), 0);
  const main = sumOf((asset) => mainGrainsOf(own, asset));
  const spot = sumOf(({ asset }) => own.holdings.reduce((sum, each) => (each.asset === asset ? sum + each.free + each.reserved : sum), 0));
  const healths = [own, ...accounts.filter(({ subaccount }) => subaccount !== own.subaccount)].map(({ health }) => health);
  const margin = sumOf(({ asset }) => healths.reduce((sum, each) => sum + (each?.asset === asset ? each.equity : 0), 0));
  return { main, spot, margin, unpriced: [...unpriced] };
}

/** What a takeover or a bankruptcy has paid or taken counts as realized. An hour's funding counts at the end of the hour, or now. */
export function profitOf(
  history: { readonly fills: readonly MarginFill[]; readonly payments: readonly FundingPayment[] },
  catalog: Catalog,
  nowMs: number,
): Profit {
  const { fills, payments } = history;
  const total = <Entry>(entries: readonly Entry[], of: (entry: Entry) => number): number =>
    entries.reduce((sum, each) => sum + of(each), 0);
  const changes = [
    ...fills.map(({ timeMs, profit, payment, fee }) => ({ timeMs, grains: profit + payment - fee })).reverse(),
    ...payments.map(({ startMs, paid }) => ({ timeMs: Math.min(nowMs, startMs + 3_600_000), grains: -paid })),
  ].sort((left, right) => left.timeMs - right.timeMs);
  let net = 0;
  const curve = changes.map(({ timeMs, grains }) => {
    net += grains;
    return { timeMs, sum: net };
  });
  const tickValues = new Map(catalog.markets.map(({ market, tickValue }) => [market, tickValue]));
  return {
    realized: total(fills, ({ profit, payment }) => profit + payment),
    fees: total(fills, ({ fee }) => fee),
    funding: total(payments, ({ paid }) => -paid),
    volume: total(fills, ({ market, price, size }) => price * size * (tickValues.get(market) ?? 0)),
    net,
    curve,
  };
}
