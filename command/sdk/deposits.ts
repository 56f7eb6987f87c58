/** The deposits of rows, for commands that show them beside their own result. */

import type { Client } from "../../client/modules/client.ts";
import type { RowDeposits } from "../../client/modules/deposits.ts";
import { ClientError } from "../../client/modules/errors.ts";

/** Undefined if the node does not answer. The command still shows its own result. */
export async function tryDeposits(client: Client, account?: string): Promise<RowDeposits | undefined> {
  try {
    return await client.deposits({ account });
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}

/** One sentence on what new rows of these modules lock. Undefined if they lock nothing. */
export function describePrices(deposits: RowDeposits | undefined, modules: readonly string[]): string | undefined {
  const own = Object.entries(deposits?.prices ?? {}).filter(
    ([table, { units }]) => units > 0n && modules.some((name) => table.startsWith(`${name}.`)),
  );
  const prices = own.map(([table, { text }]) => `${text} in ${table}`);
  return own.length === 0 ? undefined : `Beside the fee, a new row locks a deposit until it is removed: ${prices.join(", ")}.`;
}
