/** The amounts of offers and dividends, as users write and read them. */

import { formatUnits, parseUnits } from "../../types/assets/units.ts";
import { asInput } from "./assets.ts";
import type { Client } from "./client.ts";
import { inputError, show } from "./errors.ts";

/** A decimal with its asset, such as "100 ACME" or "12.50 asset 7", or else an asset with a count of its smallest units. */
export type AmountInput = string | { readonly asset: string | number; readonly units: bigint };

export interface AmountView {
  readonly asset: number;
  readonly symbol: string;
  /** In smallest units. */
  readonly units: bigint;
  /** For people, such as "12.5 USD". */
  readonly text: string;
}

export async function parseAmount(client: Client, given: AmountInput, name: string): Promise<AmountView> {
  const [, decimal, symbol] = (typeof given === "string" && /^\s*(\S+)\s+(\S.*?)\s*$/.exec(given)) || [];
  const named = typeof given === "object" && typeof given?.units === "bigint" ? given : undefined;
  if (named === undefined && symbol === undefined)
    throw inputError(`\`${name}\` is an amount and its asset, such as "12.50 USD", not ${show(given)}.`);
  const { asset, decimals } = await client.asset(named?.asset ?? symbol ?? "");
  if (named === undefined && decimals === undefined)
    throw inputError(`Nothing proves the decimals of asset ${asset}. Give \`${name}\` as { asset, units }, in smallest units.`);
  const units = named?.units ?? asInput(() => parseUnits(decimal ?? "", decimals ?? 0));
  if (units <= 0n || units >= 2n ** 128n) throw inputError(`\`${name}\` must be above 0 and below 2^128 smallest units.`);
  return amountViewOf(client, asset, units);
}

export async function amountViewOf(client: Client, asset: number, units: bigint): Promise<AmountView> {
  const { symbol, decimals } = await client.asset(asset);
  const text = decimals === undefined ? `${units} smallest units of ${symbol}` : `${formatUnits(units, decimals)} ${symbol}`;
  return { asset, symbol, units, text };
}
