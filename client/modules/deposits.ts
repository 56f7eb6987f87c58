/** `client.deposits()`: what new rows lock, and what an account has locked (RW2). */

import type { AccountId, Height } from "../../types/ids.ts";
import { depositsRoute } from "../../types/rpc/deposits.ts";
import { t } from "../../types/schema/index.ts";
import { describeUnits, type ResolveAsset } from "./assets.ts";
import { checkKeys, inputError, show } from "./errors.ts";
import type { ReadOptions } from "./interface.ts";
import { readRpc } from "./reads.ts";
import type { Session } from "./session.ts";

export interface DepositsOptions extends ReadOptions {
  /** Default: the signing account. */
  readonly account?: string | undefined;
}

/** An amount of the fee asset, in smallest units and as in "0.001 USD". */
export interface RowDeposit {
  readonly units: bigint;
  readonly text: string;
  readonly rows: number;
}

export interface RowDeposits {
  readonly height: Height;
  /** By table: what its next row locks, and how full it is. A table that is missing takes no such deposit. */
  readonly prices: Readonly<Record<string, RowDeposit & { readonly rowsMax: number }>>;
  /** What the account has locked, and in how many rows. Undefined without an account. */
  readonly locked: RowDeposit | undefined;
}

export async function deposits(
  { session, resolveAsset }: { readonly session: Session; readonly resolveAsset: ResolveAsset },
  options: DepositsOptions = {},
): Promise<RowDeposits> {
  checkKeys(options, ["account", "minHeight", "signal"], "deposits({ account })");
  const { account = session.signer?.id, signal } = options;
  if (account !== undefined && t.account.check(account) !== undefined)
    throw inputError(`An account has 64 hex digits, not ${show(account)}.`);
  const input = { account: account as AccountId | undefined };
  const { height, tables, locked } = await readRpc(session, (_, call) => call(depositsRoute, input, { signal }), options);
  const asset = await resolveAsset();
  const amountOf = (units: bigint, rows: number): RowDeposit => ({ units, text: describeUnits(units, asset), rows });
  const prices = tables.map(({ table, deposit, rows, rowsMax }) => [table, { ...amountOf(deposit, rows), rowsMax }] as const);
  return { height, prices: Object.fromEntries(prices), locked: locked && amountOf(locked.amount, locked.rows) };
}
