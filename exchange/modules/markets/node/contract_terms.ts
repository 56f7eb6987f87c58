/** What `/v1/markets` says of a contract. The module that clears it tells that through its query `contracts`, if it has one. */

import type { NodeCore } from "../../../../node/rpc/core.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { SeriesTerms } from "../../../types/markets/series_symbols.ts";
import { options } from "../../options/api.ts";
import type { CurrentMarkets } from "./service.ts";

/** The fields that such a query must have in each row. `symbol` is that of the price feed. */
interface Row extends Readonly<Record<"market" | "sizeDecimals" | "takerPpm" | "makerPpm" | "rebatePpm", number>> {
  readonly symbol: string;
  readonly isIsolated?: boolean;
  readonly fund?: { readonly subaccount: number };
}

/** The terms by market. */
export function contractTermsOf({ declared }: NodeCore, markets: readonly { readonly clearing?: number | undefined }[]) {
  const clearings = new Set(markets.map(({ clearing }) => clearing));
  const rows = (declared?.active ?? []).flatMap((module) => {
    const result = clearings.has(module.api.id) && "contracts" in module.api.queries ? module.query("contracts", {}) : undefined;
    return result?.ok === true ? ((result.output as { readonly contracts: readonly Row[] } | undefined)?.contracts ?? []) : [];
  });
  return new Map(
    rows.map(({ market, symbol: feed, sizeDecimals, takerPpm, makerPpm, rebatePpm, isIsolated, fund }) => [
      market,
      { feed, sizeDecimals, takerPpm, makerPpm: makerPpm - rebatePpm, ...(isIsolated === true && { isolatedFund: fund?.subaccount }) },
    ]),
  );
}

/** X132: what a clearing module may charge for one order of a subaccount. Undefined unless one has claimed it. */
export function orderWorkOf({ declared }: NodeCore, { owner, number }: SubaccountId): number | undefined {
  for (const module of declared?.active ?? []) {
    const result = "orderWork" in module.api.queries ? module.query("orderWork", { owner, subaccount: number }) : undefined;
    const work = result?.ok === true ? (result.output as { readonly work?: unknown } | undefined)?.work : undefined;
    if (typeof work === "number") return work;
  }
  return undefined;
}

/** X105: undefined unless the market is a dated future or an option. It gets no `contract`, or older clients would show a perpetual. */
export function seriesTermsOf({ declared }: NodeCore, market: number): SeriesTerms | undefined {
  const module = declared?.active.find(({ api }) => api.id === options.id && api.name === options.name);
  const row = module?.tables.series?.get({ market }) as SeriesTerms | undefined;
  if (row === undefined) return undefined;
  const { perpetual, kind, strike, expiryMs } = row;
  return { perpetual, kind, strike, expiryMs, ...module?.tables.ceilings?.get({ perpetual, expiryMs }) };
}

/** Undefined unless the market is a perpetual in auction. Other references lag or are estimates, so no limit should follow them. */
export function auctionMarkOf({ reader, timeMs }: Pick<CurrentMarkets, "reader" | "timeMs">, market: number, core: NodeCore) {
  if (reader.market(market)?.clearing === undefined) return undefined;
  const conditions = reader.conditions({ market, timeMs });
  return conditions?.auction === undefined || seriesTermsOf(core, market) !== undefined ? undefined : conditions.reference;
}
