/** MK50: whose the unpaid part of a dividend is. It reads every holder, so only audits and a wind-down use it. */

import { type Liability, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { Holder } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Context } from "./context.ts";
import { type Dividend, grainOf } from "./dividends.ts";
import { isReserved, NOBODY } from "./holders.ts";

type Row = Dividend & { readonly asset: number };

const ALL = 2 ** 32;

/** Before the record, the present holders count. The issuer gets the rest, as in X53 (dividends). */
export function* unpaidOf(context: Context, dividend: Row): Iterable<Liability> {
  const { asset, payAsset, end } = dividend;
  const supply = end === 0 ? context.bank.supplyOf(asset) : dividend.supply;
  let { left } = dividend;
  for (const { account, amount: held } of [...inSubaccounts(context, dividend), ...inClaims(context, dividend)]) {
    if (held === 0n || isReserved(account)) continue;
    const amount = (dividend.amount * held) / supply;
    left -= amount;
    yield { asset: payAsset, amount, owner: account };
  }
  yield { asset: payAsset, amount: left, owner: context.bank.issuerOf(asset) };
}

/** X118: the notes, and the holdings without one that the payout has not passed. */
function inSubaccounts(context: Context, { asset, cursor, end }: Row): readonly Holder[] {
  const { tables, markets } = context;
  const range = end === 0 ? { from: 1, until: markets.holdingsEnd() } : { from: cursor, until: end };
  const unnoted = markets.holdingsOf(asset, { ...range, limit: ALL }).found.filter(({ slot }) => !tables.notes.has({ asset, slot }));
  const notes = rowsOf(tables.notes).filter((each) => each.asset === asset);
  return [...notes, ...unnoted].map(({ owner, grains }) => ({ account: owner, amount: BigInt(grains) * grainOf(context, asset) }));
}

/** X119: the claims, as they will be when the count is complete. */
function inClaims({ tables, bank }: Context, { asset, end }: Row): readonly Holder[] {
  const held = new Map<AccountId, bigint>();
  const add = ({ account, amount }: Holder) => held.set(account, BigInt.asUintN(128, (held.get(account) ?? 0n) + amount));
  for (const each of rowsOf(tables.claims)) if (each.asset === asset) add({ account: each.account, amount: each.held });
  if (end === 0) for (const { owners } of bank.custodyOf(asset)) for (const each of owners?.() ?? []) add(each);
  const { next: from = NOBODY, isCounted = false } = tables.payouts.get({ asset }) ?? {};
  if (!isCounted) {
    for (const each of bank.holdersOf(asset, { from, limit: ALL, accountsMax: ALL }).holders) add(each);
    for (const each of rowsOf(tables.escrow)) if (each.asset === asset && each.account >= from) add(each);
  }
  return Array.from(held, ([account, amount]) => ({ account, amount }));
}
