/** Ticks, lots and grains as Hyperliquid's decimal strings, and back (HG4). */

import type { Step } from "../../../client/units.ts";
import { lotOf, type MarketTerms, type TradedAsset, tickOf } from "../../client/catalog.ts";
import { grainOf } from "../../types/markets/listing.ts";

const DECIMALS_MAX = 18;

/** Such as "100.0" or "-0.25". What does not end, as an average may, is cut off after `decimals`. */
export function decimalOf(numerator: bigint, denominator: bigint, decimals = DECIMALS_MAX): string {
  const scaled = ((numerator < 0n ? -numerator : numerator) * 10n ** BigInt(decimals)) / denominator;
  const digits = scaled.toString().padStart(decimals + 1, "0");
  const fraction = digits.slice(-decimals).replace(/0+$/, "");
  return `${numerator < 0n && scaled > 0n ? "-" : ""}${digits.slice(0, -decimals)}.${fraction || "0"}`;
}

export const ratioOf = (part: number, total: number): string => (total === 0 ? "0.0" : decimalOf(BigInt(part), BigInt(total), 12));

const stepsOf = (count: number | bigint, { numerator, denominator }: Step): string => decimalOf(BigInt(count) * numerator, denominator);

export const priceOf = (market: MarketTerms, ticks: number): string => stepsOf(ticks, tickOf(market));
export const sizeOf = (market: MarketTerms, lots: number): string => stepsOf(lots, lotOf(market));
export const moneyOf = (asset: TradedAsset, grains: number | bigint): string => stepsOf(grains, grainOf(asset));

/** With at least the decimals of the tick, such as "10.00". */
export function paddedPrice(market: MarketTerms, price: string): string {
  const [, decimals = ""] = priceOf(market, 1).split(".");
  return price.padEnd(price.indexOf(".") + 1 + decimals.length, "0");
}

/** The price of `ticks / count`. */
export function averageOf(market: MarketTerms, { ticks, count }: Readonly<Record<"ticks" | "count", number>>): string {
  const { numerator, denominator } = tickOf(market);
  return decimalOf(BigInt(ticks) * numerator, BigInt(count) * denominator, 12);
}

export function ticksOf(market: MarketTerms, price: string, rounding: "down" | "up" | "nearest"): number {
  const { numerator, denominator } = inSteps(price, tickOf(market));
  const added = { down: 0n, up: denominator - 1n, nearest: denominator / 2n }[rounding];
  return Number((numerator + added) / denominator);
}

/** Undefined unless the size is a whole number of lots. */
export function lotsOf(market: MarketTerms, size: string): number | undefined {
  const { numerator, denominator } = inSteps(size, lotOf(market));
  return numerator % denominator === 0n ? Number(numerator / denominator) : undefined;
}

/** HG5: n if a lot is 10^-n, and otherwise undefined. */
export function sizeDecimalsOf(market: MarketTerms): number | undefined {
  const { numerator, denominator } = lotOf(market);
  const lotsInOne = String(denominator / numerator);
  return denominator % numerator === 0n && /^10*$/.test(lotsInOne) ? lotsInOne.length - 1 : undefined;
}

function inSteps(text: string, step: Step): Step {
  const [integer, fraction = ""] = text.split(".");
  return { numerator: BigInt(integer + fraction) * step.denominator, denominator: 10n ** BigInt(fraction.length) * step.numerator };
}
