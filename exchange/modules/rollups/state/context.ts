/** What the handlers of rollups share: the context, dispute time, and the module's money (OR11). */

import type { ModuleContext, TableReader, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import type { ProgramService } from "../../programs/state/service.ts";
import type { rollups } from "../api.ts";

export type Context = ModuleContext<typeof rollups> & { readonly programs: ProgramService };
export type Input<Name extends keyof typeof rollups.operations> = ValuesOf<(typeof rollups.operations)[Name]>;

export const nowOf = ({ tables }: Context): number => disputeTimeOf(tables.clock);

export const totalsOf = ({ tables }: Context) => tables.totals.get({}) ?? { staked: 0n, burnt: 0n };

export function addTotals(context: Context, { staked = 0n, burnt = 0n }): void {
  const totals = totalsOf(context);
  context.tables.totals.put({}, { staked: totals.staked + staked, burnt: totals.burnt + burnt });
}

/** Burnt money stays in the module's account for ever. */
export function takeFee(context: Context, amount: bigint): void {
  context.bank.take({ amount });
  addTotals(context, { burnt: amount });
}

export function takeStake(context: Context, amount: bigint): void {
  context.bank.take({ amount });
  addTotals(context, { staked: amount });
}

/** OR11: it cannot fail for the payee's sake, or a party could keep a dispute from ending by closing its account. */
export function payStake(context: Context, to: AccountId, amount: bigint): void {
  const { bank, tables } = context;
  addTotals(context, { staked: -amount });
  if (bank.tryPay({ to, amount }) === "ok") return;
  tables.owed.put({ account: to }, { amount: (tables.owed.get({ account: to })?.amount ?? 0n) + amount });
}

export function collect({ bank, tables, sender }: Context) {
  const owed = tables.owed.get({ account: sender.id });
  if (owed === undefined) return "nothingOwed";
  tables.owed.delete({ account: sender.id });
  bank.pay({ to: sender.id, amount: owed.amount });
  return "ok";
}

/** Up to `limit` entries of one rollup in an ordered table, from a key on. */
export const entriesFrom = <K extends { readonly rollup: number }, V>(table: TableReader<K, V>, from: K, limit: number) =>
  table.list({ from, limit }).entries.filter(({ key }) => key.rollup === from.rollup);
