/** The rows of money that moves without a trade: between wallets, and through custody. */

import type { LoggedMovement } from "../../../../ledger/bank/movement_log.ts";
import { toHex } from "../../../../types/bytes.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import {
  BUILDER_BOND_ACCOUNT,
  FEE_ACCOUNT,
  MEMBER_BOND_ACCOUNT,
  STORAGE_DEPOSIT_ACCOUNT,
} from "../../../../types/transactions/transaction.ts";
import { custody } from "../../../modules/custody/api.ts";
import { decimalOf } from "../decimals.ts";
import type { RowContext } from "./context.ts";
import { activeOf, type EventOf } from "./modules.ts";
import type { Asset } from "./terms.ts";

const SYSTEM_ACCOUNTS = [
  [MARKETS_ACCOUNT, "markets"],
  [BUILDER_BOND_ACCOUNT, "builders"],
  [MEMBER_BOND_ACCOUNT, "members"],
  [STORAGE_DEPOSIT_ACCOUNT, "storage"],
] as const;

export function noteMovements({ ledger, terms, balances, batch }: RowContext, movements: readonly LoggedMovement[]): void {
  let names: ReadonlyMap<string, string> | undefined;
  let fees: { readonly asset: Asset; paid: bigint } | undefined;
  for (const { payer, payee, asset: id, decimals, amount, isFee, transaction = null } of movements) {
    if (amount === 0n) continue;
    const asset = { id, symbol: terms.symbolOf(id), decimals };
    const from = balances.change("wallet", { owner: payer, number: 0 }, asset);
    const to = balances.change("wallet", { owner: payee, number: 0 }, asset);
    const cause = isFee ? "fees" : "transferred";
    from.balance -= amount;
    from[cause] -= amount;
    to.balance += amount;
    to[cause] += amount;
    if (isFee) {
      fees ??= { asset, paid: 0n };
      fees.paid += amount;
      continue;
    }
    names ??= new Map([...SYSTEM_ACCOUNTS, ...ledger.modules.active.map(({ account, api }) => [account, api.name] as const)]);
    batch.append("transfers", {
      sender: payer,
      recipient: payee,
      kind: names.get(payee) ?? names.get(payer) ?? (payee === FEE_ACCOUNT ? "fee" : "payment"),
      amount: decimalOf(amount, decimals),
      asset: asset.symbol,
      transaction_hash: transaction,
    });
  }
  if (fees === undefined) return;
  const { asset, paid } = fees;
  batch.addFees({ source: "transaction", asset: asset.symbol, asset_id: asset.id, paid: decimalOf(paid, asset.decimals) });
}

export function noteCustody({ ledger, terms, batch }: RowContext, event: EventOf<typeof custody>): void {
  const { id, symbol: asset, decimals } = terms.asset(activeOf(ledger, custody)?.parameters.asset as number);
  const format = (units: bigint): string => decimalOf(units, decimals);
  if (event.name === "deposited") {
    batch.append("deposits", { account: event.account, amount: format(event.amount), asset, entry: event.entry, undone_height: null });
  } else if (event.name === "withheld" || event.name === "reimbursed") {
    const { account, entry, name: status } = event;
    const payer = event.name === "reimbursed" ? event.by : null;
    batch.append("withholdings", { account, entry, status, amount: format(event.amount), asset, payer, undone_height: null });
  } else if (event.name === "repaired") {
    for (const table of ["deposits", "withdrawals", "withholdings"]) {
      const sql = `UPDATE ${table} SET undone_height = $1 WHERE height < $1 AND entry > $2 AND undone_height IS NULL`;
      batch.updates.push({ sql, values: [batch.height, event.count] });
    }
  } else if (event.name === "withdrawn" || event.name === "cancelled" || event.name === "paid" || event.name === "refunded") {
    const fee = event.name === "withdrawn" ? format(event.fee) : null;
    batch.append("withdrawals", {
      account: event.account,
      withdrawal_id: event.id,
      status: event.name === "withdrawn" ? "requested" : event.name,
      amount: event.name === "cancelled" ? null : format(event.amount),
      fee,
      asset,
      address: event.name === "withdrawn" ? `0x${toHex(event.to)}` : null,
      entry: event.name === "paid" ? event.entry : null,
      undone_height: null,
      transaction_hash: event.transaction,
    });
    if (fee !== null) batch.addFees({ source: "withdrawal", asset, asset_id: id, paid: fee, revenue: fee });
  }
}
