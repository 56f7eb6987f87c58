/** The prices at which a repair values other assets. The operators name them, since a thief may have set those of the markets. */

import { symbols } from "../../../../../types/assets/symbols.ts";
import { InputError, parseDecimal } from "../../../../../types/assets/units.ts";
import type { MarketsReader } from "../../../../types/markets/markets.ts";
import { type ReadLedger, rowsIn } from "../wind_down/tables.ts";
import { type Comparison, changesOf, overviewOf, type Price } from "./gains.ts";

/** Each pair is a symbol or an asset's number, and the price of one whole unit. Throws InputError. */
export function pricesOf(ledger: ReadLedger, pairs: readonly (readonly [string, string])[]): readonly Price[] {
  const own = overviewOf(ledger);
  const named = rowsIn(ledger, symbols, "assets");
  const prices = new Map<number, Price>();
  for (const [name, text] of pairs) {
    const asset = named.find(({ symbol }) => symbol.toUpperCase() === name.toUpperCase())?.asset ?? Number(name);
    const [found] = ledger.query("assets", { from: asset, count: 1 });
    if (found?.asset !== asset) throw new InputError(`the chain has no asset ${name}`);
    if (asset === own.asset || prices.has(asset)) throw new InputError(`${name} has a price already`);
    const { numerator, denominator } = parseDecimal(text, `the price of ${name}`);
    prices.set(asset, { asset, value: numerator * 10n ** BigInt(own.decimals), per: denominator * 10n ** BigInt(found.decimals) });
  }
  return [...prices.values()];
}

/** The markets' assets that have changed hands and have no price. Their sellers would seem to have gained all that they were paid. */
export function unpricedOf(comparison: Comparison): readonly string[] {
  const { now, prices } = comparison;
  const priced = new Set([overviewOf(now), ...prices].map(({ asset }) => asset));
  const names = new Map(rowsIn(now, symbols, "assets").map(({ asset, symbol }) => [asset, symbol]));
  const traded = (now.service("markets") as MarketsReader | undefined)?.assets() ?? [];
  return traded
    .filter(({ asset }) => !priced.has(asset) && [...changesOf(comparison, asset).values()].some((change) => change !== 0n))
    .map(({ asset }) => names.get(asset) ?? `${asset}`);
}
