/** X460: which subaccount holds a product unless its owner names one. The SDK, the commands, the pages and the gateways all ask here.
 *  The numbers are fixed, so that two programs of one owner agree without a search. It is pure, and loads no codec. */

import type { MarketInfo } from "../../../client/catalog.ts";
import type { Product } from "../wire/query_outputs.ts";
import { MARGIN_SUBACCOUNT } from "./terms.ts";

/** What margin can be for, beside one contract. "options" includes dated futures. */
export const PURPOSES = ["perpetuals", "options", "collateral"] as const;
export type Purpose = (typeof PURPOSES)[number];

/** The products' own subaccounts lie above this, and so above the numbers that people choose, and those of vaults. */
const SEGREGATED_FROM = 1_000;
const SEGREGATED_SUBACCOUNTS = { options: 1_001, collateral: 1_002 } as const;
/** An isolated contract adds the number of its insurance fund, which a new tick and a new listing keep. */
export const ISOLATED_SUBACCOUNTS_FROM = 2_000;

/** `first` is what subaccount 1 holds under segregated margin, and undefined under portfolio margin. What it holds from before a switch
 *  stays in use there until it is gone. */
export function subaccountFor(purpose: Purpose | Pick<MarketInfo, "series" | "isolatedFund">, first?: readonly Product[]): number {
  if (typeof purpose === "object") {
    // Only a covered series has a ceiling, and it never shares an account with the others.
    if (purpose.series !== undefined) return purpose.series.ceiling === undefined ? MARGIN_SUBACCOUNT : SEGREGATED_SUBACCOUNTS.options;
    return purpose.isolatedFund === undefined ? MARGIN_SUBACCOUNT : ISOLATED_SUBACCOUNTS_FROM + purpose.isolatedFund;
  }
  if (purpose === "perpetuals" || first === undefined) return MARGIN_SUBACCOUNT;
  return first.some((product) => purposeOf(product) === purpose) ? MARGIN_SUBACCOUNT : SEGREGATED_SUBACCOUNTS[purpose];
}

export const isolatedIn = (markets: readonly MarketInfo[]): readonly MarketInfo[] =>
  markets.filter(({ isolatedFund, series }) => isolatedFund !== undefined && series === undefined);

/** X461: where else than in subaccount 1 orders in these markets lie by default. */
export const subaccountsBesideFirst = (markets: readonly MarketInfo[]): readonly number[] =>
  [...new Set(markets.map((market) => subaccountFor(market)))].filter((subaccount) => subaccount !== MARGIN_SUBACCOUNT);

/** What `subaccountFor` keeps this subaccount for: a purpose, or the symbol of an isolated contract. */
export const purposeOfSubaccount = (subaccount: number, markets: readonly MarketInfo[]): string | undefined =>
  PURPOSES.find((purpose) => subaccountFor(purpose, []) === subaccount) ??
  isolatedIn(markets).find((market) => subaccountFor(market) === subaccount)?.symbol;

/** X461: whoever looks at subaccount 1 also sees those that products have to themselves. */
export const isShownWith = (subaccount: number, shown: number): boolean =>
  subaccount === shown || (shown === MARGIN_SUBACCOUNT && subaccount > SEGREGATED_FROM);

/** X425: whether the last day of a switch ends something in an account that holds these. */
export const needsPortfolioMargin = (products: readonly Product[] = []): boolean =>
  products.includes("portfolioSeries") || (products.includes("collateral") && products.length > 1);

const purposeOf = (product: Product): Purpose => (product === "perpetuals" || product === "collateral" ? product : "options");
