/** What holds after every block, from the tables in BigInt: margin's MC1, MC4 and MC5 with collateral, the module's custody of that
 *  collateral, the sum of the shares, and queries that equal a full scan. */

import { activeOf } from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule } from "../../../../ledger/modules/interface.ts";
import { balanceOf } from "../../margin/sim/invariants.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { lending } from "../api.ts";
import { type Books, min, sum } from "./books.ts";
import { creditOf, rateOf } from "./model.ts";

export function findViolation(ledger: Ledger, books: Books): string | undefined {
  const module = activeOf(ledger, lending) as ActiveModule;
  const slots = new Set(books.holdings.filter((holding) => !books.isPool(holding)).map(({ slot }) => slot));
  if (module.tables.holders?.count !== slots.size || [...slots].some((slot) => !module.tables.holders?.has({ slot })))
    return "X38: the table of holders differs from the holdings";
  if (module.tables.queue?.count !== books.redemptions.length) return "X113: the queue differs from the redemptions";
  return books.findError(ledger) ?? findCustodyError(ledger, books, module) ?? findPoolError(books, module);
}

/** X403, X404: debts stay within the pool's cash, and an overdraft from an earlier revision never grows. With MC1 and MC5, the module
 *  then holds the money of every account that has only cash. */
export function findOverdraft(before: Books, after: Books): string | undefined {
  for (const { asset } of after.changes.boundedPools ? before.reserves : []) {
    if (after.unlentIn(asset) < min(0n, before.unlentIn(asset)))
      return `X403: debts of ${after.debtsIn(asset)} exceed the pool's cash of ${after.poolIn(asset).cash}`;
  }
  return undefined;
}

function findCustodyError(ledger: Ledger, books: Books, { account }: ActiveModule): string | undefined {
  for (const { market, lots, spot } of books.listings) {
    if (sum(books.holdings.flatMap((each) => (each.market === market ? [each.lots] : []))) !== BigInt(lots))
      return `X38: the holdings of market ${market} do not add up to its ${lots} lots`;
    const digits =
      marketsOf(ledger)
        ?.assets()
        .find(({ asset }) => asset === spot.base)?.grainDigits ?? 0;
    const grains = sum(books.listings.flatMap((each) => (each.spot.base === spot.base ? [BigInt(each.lots) * BigInt(each.spot.lot)] : [])));
    const balance = balanceOf(ledger, { account, asset: spot.base });
    const owed = grains * 10n ** BigInt(digits);
    if (balance < owed) return `X38: the module has ${balance} of asset ${spot.base}, and owes ${owed}`;
  }
  return undefined;
}

function findPoolError(books: Books, module: ActiveModule): string | undefined {
  const answer = module.query("pools", {});
  const views = (answer.ok ? answer.output?.pools : []) as readonly Readonly<Record<string, number>>[];
  for (const [index, { asset, shares, leaving }] of books.reserves.entries()) {
    const [owned, waiting] = [books.shares, books.redemptions].map((rows) =>
      sum(rows.flatMap((row) => (row.asset === asset ? [row.shares] : []))),
    );
    if (waiting !== leaving) return `X113: ${waiting} shares wait in the pool of asset ${asset}, which counts ${leaving}`;
    if (shares > 0n && shares - leaving - (owned as bigint) < books.unit(asset))
      return `X113: the pool of asset ${asset} lacks its first unit`;
    const wanted = { debts: books.debtsIn(asset), credit: creditOf(books, asset), ratePpm: rateOf(books, asset) };
    for (const [name, value] of Object.entries(wanted))
      if (String(views[index]?.[name]) !== String(value))
        return `X39: the pool's ${name} is ${views[index]?.[name]}; the model has ${value}`;
  }
  return undefined;
}
