/** `client.deposits()`: what new rows lock, and what an account has locked (RW2). */

import type { AccountId, Height } from "../../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { depositsRoute } from "../../types/rpc/deposits.ts";
import { t } from "../../types/schema/index.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { estimateGas } from "../gas.ts";
import { findOperationsError } from "../operations.ts";
import { describeUnits, type ResolveAsset } from "./assets.ts";
import { checkKeys, inputError, orThrow, show } from "./errors.ts";
import type { ModuleOperation, ReadOptions } from "./interface.ts";
import { readRpc } from "./reads.ts";
import type { Session } from "./session.ts";
import { encodeOperations } from "./transactions.ts";

export interface DepositsOptions extends ReadOptions {
  /** Default: the signing account. */
  readonly account?: string | undefined;
  /** A node tries them as the account's, and sees them. Nothing is sent. */
  readonly operations?: readonly (ModuleOperation | Operation)[] | undefined;
}

/** An amount of the fee asset, in smallest units and as in "0.001 USD". */
export interface RowDeposit {
  readonly units: bigint;
  readonly text: string;
  readonly rows: number;
}

export interface RowDeposits {
  readonly height: Height;
  /** What a record of 128 bytes locks in a table that is under half full, in smallest units. */
  readonly recordDeposit: bigint;
  /** By table: what its next row locks, and how full it is. A table that is missing takes no such deposit. */
  readonly prices: Readonly<Record<string, RowDeposit & { readonly rowsMax: number }>>;
  /** What the account has locked, and in how many rows. Undefined without an account. */
  readonly locked: RowDeposit | undefined;
  /** What `operations` would add to that now, inner bounds included. An operation that would fail adds nothing. */
  readonly needed: Omit<RowDeposit, "rows"> | undefined;
}

export async function deposits(
  { session, resolveAsset }: { readonly session: Session; readonly resolveAsset: ResolveAsset },
  options: DepositsOptions = {},
): Promise<RowDeposits> {
  checkKeys(options, ["account", "operations", "minHeight", "signal"], "deposits({ account })");
  const { account = session.signer?.id, operations, signal } = options;
  if (account !== undefined && t.account.check(account) !== undefined)
    throw inputError(`An account has 64 hex digits, not ${show(account)}.`);
  const input = { account: account as AccountId | undefined };
  const { height, recordDeposit, tables, locked } = await readRpc(session, (_, call) => call(depositsRoute, input, { signal }), options);
  const asset = await resolveAsset();
  const amountOf = (units: bigint, rows: number): RowDeposit => ({ units, text: describeUnits(units, asset), rows });
  const prices = tables.map(({ table, deposit, rows, rowsMax }) => [table, { ...amountOf(deposit, rows), rowsMax }] as const);
  const units = operations && (await depositOf(session, { sender: input.account, operations, isFree: recordDeposit === 0n }, options));
  return {
    height,
    recordDeposit,
    prices: Object.fromEntries(prices),
    locked: locked && amountOf(locked.amount, locked.rows),
    needed: units === undefined ? undefined : { units, text: describeUnits(units, asset) },
  };
}

async function depositOf(
  session: Session,
  {
    sender,
    operations,
    isFree,
  }: { sender: AccountId | undefined; operations: NonNullable<DepositsOptions["operations"]>; isFree: boolean },
  options: ReadOptions,
): Promise<bigint> {
  if (sender === undefined) throw inputError("To try operations, give `account`, or create the client with one.");
  const { slots } = orThrow(encodeOperations(operations, { isAtomic: true }), { what: "The operations cannot be tried" });
  const error = findOperationsError(slots, TRANSACTION_OPERATIONS_MAX);
  if (error !== undefined) throw inputError(`The operations cannot be tried: ${error}`);
  if (isFree) return 0n;
  const { signal } = options;
  const { chain } = orThrow(await session.nodes.ask(async (node) => ({ ok: true as const, chain: node.chain }), signal), {
    what: "The request failed",
  });
  const request = { chainId: chain.chainId, sender, operations: slots, signal };
  return (await readRpc(session, (rpc) => estimateGas({ rpc, ...request }), options)).deposit;
}
