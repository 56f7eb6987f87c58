/** MK50: the module holds the escrows, the bond of each claim, the stake of each dispute, its debts, and what it has burnt. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import { stakeOf } from "../wire/terms.ts";
import { type Context, totalsOf } from "./context.ts";

export function fundsOf(context: Context): Funds {
  const { tables } = context;
  const bondOf = (rollup: number): bigint => tables.rollups.get({ rollup })?.bond ?? 0n;
  return {
    *liabilities() {
      for (const { asset, held } of rowsOf(tables.escrows)) yield { asset, amount: held };
      for (const { rollup, claimant } of rowsOf(tables.claims)) yield { amount: bondOf(rollup), owner: claimant };
      for (const { rollup, challenger } of rowsOf(tables.disputes)) yield { amount: stakeOf(bondOf(rollup)), owner: challenger };
      for (const { amount, account } of rowsOf(tables.owed)) yield { amount, owner: account };
      yield { amount: totalsOf(context).burnt };
    },
  };
}
