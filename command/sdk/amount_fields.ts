/** How a command's JSON states the money that it has moved. */

import type { Client } from "../../client/modules/client.ts";
import { ClientError } from "../../client/modules/errors.ts";
import { formatUnits, parseUnits } from "../../types/assets/units.ts";

/** A field is null if the asset could not be looked up. */
export interface AmountFields {
  /** A decimal in whole units, such as "12.5". */
  readonly amount: string | null;
  /** In the asset's smallest units. */
  readonly units: bigint | null;
  readonly asset: number | null;
  readonly symbol: string | null;
}

/** `given` is a decimal that a transaction has used, or smallest units. `name` is a symbol or a number, by default the fee asset. The money
 *  has moved by now, so a failed lookup is no error. */
export async function amountFieldsOf(
  client: Pick<Client, "asset">,
  given: string | bigint,
  name: string | undefined,
): Promise<AmountFields> {
  const found = await client.asset(name).catch((error: unknown) => {
    if (error instanceof ClientError) return undefined;
    throw error;
  });
  const named = { asset: found?.asset ?? (/^\d+$/.test(name ?? "") ? Number(name) : null), symbol: found?.symbol ?? null };
  const decimals = found?.decimals;
  if (decimals === undefined)
    return typeof given === "string" ? { amount: given, units: null, ...named } : { amount: null, units: given, ...named };
  const units = typeof given === "string" ? parseUnits(given, decimals) : given;
  return { amount: formatUnits(units, decimals), units, ...named };
}
