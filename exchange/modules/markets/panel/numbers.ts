/** Formats money, prices and percentages for the trading pages. */

import { grouped } from "../../../../client/dashboard/words.ts";
import { formatGrains, type MarketInfo, type TradedAsset } from "../../../client/catalog.ts";

export const orDash = (decimal: string | undefined): string => (decimal === undefined ? "–" : grouped(decimal));

/** Cuts an amount to about a cent. An asset in which nothing is quoted has no cent, and keeps its digits. */
export function fundsIn({ decimals, grainDigits, unit }: TradedAsset, amount: string): string {
  if (unit === 0) return grouped(amount);
  const digits = Math.max(0, decimals - grainDigits - Math.round(Math.log10(unit)) + 2);
  const [whole = "", fraction = ""] = amount.split(".");
  return grouped(`${whole}.${fraction.padEnd(digits, "0").slice(0, digits)}`.replace(/\.$|^-(?=[0.]*$)/g, ""));
}

/** For an asset that is traded and not paid with: a cent of it may be worth much, so it is shown with all its digits. */
export const uncut = (asset: TradedAsset): TradedAsset => ({ ...asset, unit: 0 });

/** Like `fundsIn`, but a fee or a payment of less than a cent is "<0.01", with its sign. */
export function smallFundsIn(asset: TradedAsset, amount: string): string {
  const cut = fundsIn(asset, amount);
  return /[1-9]/.test(cut) || !/[1-9]/.test(amount) ? cut : `${amount.startsWith("-") ? "-" : ""}<${cut.slice(0, -1)}1`;
}

export const grainsIn = (asset: TradedAsset, grains: number | bigint): string => fundsIn(asset, formatGrains(asset, grains));

/** Such as "1,250.00 USD". */
export const cashText = (asset: TradedAsset, grains: number | bigint): string => `${grainsIn(asset, grains)} ${asset.symbol}`;

/** Gives a positive number its sign, so that colour is not the only mark of a gain. */
export const signed = (text: string): string => (/^[^-]*[1-9]/.test(text) && !text.startsWith("-") ? `+${text}` : text);

/** The class that colours a gain or a loss. */
export const toneOf = (amount: number): string => (amount > 0 ? "buy" : amount < 0 ? "sell" : "");

/** Rounds an average or an index to the decimals of the market's prices. */
export const priceIn = ({ tickSize }: MarketInfo, decimal: string): string =>
  grouped(Number(decimal).toFixed(tickSize.split(".")[1]?.length ?? 0));

/** 0.0125 becomes "1.25%". What rounds to zero has no sign. */
export const percentText = (share: number, digits: number): string =>
  `${grouped((100 * share).toFixed(digits).replace(/^-(?=[0.]*$)/, ""))}%`;
