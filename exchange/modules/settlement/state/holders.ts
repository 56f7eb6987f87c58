/** X119: who owned the part of an asset that lay outside subaccounts at its record. The count takes several blocks. Meanwhile each change
 *  of a holding that it has not reached is subtracted from the owner's claim, so adding what the count finds gives the recorded amount. */

import type { Holder } from "../../../../ledger/modules/interface.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { isInColdOrMargin } from "../earlier/holders.ts";
import type { Context, Payment } from "./context.ts";

const RESERVED_PREFIX = toHex(asciiBytes("sealstone "));
export const NOBODY = toHex<AccountId>(new Uint8Array(32));

/** Nobody can sign for the accounts of the kernel and of modules. */
export const isReserved = (account: AccountId): boolean => account.startsWith(RESERVED_PREFIX);

/** Whether a record would now find some of the asset where it cannot tell the owners. */
export function omitsHolders({ bank, markets, changes }: Context, asset: number): boolean {
  if (asset === bank.feeAsset || markets.shards.grainsAway(asset) > 0) return true;
  if (!changes.dividendsAskModules) return isInColdOrMargin(bank, asset);
  return bank.custodyOf(asset).some(({ owners }) => owners === undefined);
}

/** Call at the record. */
export function beginCount(context: Context, asset: number): void {
  const { tables, bank, changes } = context;
  tables.payouts.put({ asset }, { next: NOBODY, isCounted: false });
  // `countHolders` subtracts all changes of this block, but those of earlier hooks belong to the record.
  if (changes.recordsAfterHooks) for (const change of bank.changesOf([asset])) addToClaim(context, change);
  for (const custody of bank.custodyOf(asset)) {
    let left = custody.amount;
    for (const { account, amount } of custody.owners?.() ?? []) {
      // A custodian cannot claim more than it has.
      if (amount <= 0n || amount > left) continue;
      addToClaim(context, { asset, account, amount });
      left -= amount;
    }
  }
}

/** Call when the block's balances are final. */
export function countHolders(context: Context): void {
  const { tables, bank, limits, attempt } = context;
  if (tables.payouts.count === 0) return;
  const counts = tables.payouts.list({ limit: limits.payoutsMax }).entries.filter(({ value }) => !value.isCounted);
  if (counts.length === 0) return;
  for (const change of bank.changesOf(counts.map(({ key }) => key.asset))) noteChange(context, change);
  // GW9: expiring offers must not keep the first count from going on.
  for (const [turn, { key, value }] of counts.slice(0, limits.turnsMax).entries())
    attempt(() => countPage(context, key.asset, value.next), { cannotWait: turn === 0 });
}

/** The module keeps so much more, or below 0 less, for an owner. */
export function addToEscrow(context: Context, change: Payment): void {
  const { escrow } = context.tables;
  const key = { asset: change.asset, account: change.account };
  const amount = (escrow.get(key)?.amount ?? 0n) + change.amount;
  if (amount === 0n) escrow.delete(key);
  else escrow.put(key, { amount });
  noteChange(context, change);
}

function noteChange(context: Context, { asset, account, amount }: Payment): void {
  const payout = context.tables.payouts.get({ asset });
  if (payout?.isCounted === false && account >= payout.next) addToClaim(context, { asset, account, amount: -amount });
}

/** The accounts and the escrow advance together, as far as the shorter of their pages goes. */
function countPage(context: Context, asset: number, from: AccountId): true {
  const { tables, bank, limits } = context;
  const { holders, next: nextAccount } = bank.holdersOf(asset, { from, limit: limits.holdingsMax, accountsMax: limits.accountsMax });
  const { entries, cursor } = tables.escrow.list({ from: { asset, account: from }, limit: limits.holdingsMax });
  const kept: Holder[] = entries.flatMap(({ key, value }) => (key.asset === asset ? [{ ...key, ...value }] : []));
  const [following] = cursor === undefined ? [] : tables.escrow.list({ cursor, limit: 1 }).entries;
  // Undefined sorts last.
  const [next] = [nextAccount, following?.key.asset === asset ? following.key.account : undefined].sort();
  for (const holder of [...holders, ...kept]) if (next === undefined || holder.account < next) addToClaim(context, { ...holder, asset });
  tables.payouts.put({ asset }, { next: next ?? NOBODY, isCounted: next === undefined });
  return true;
}

function addToClaim({ tables: { claims } }: Context, { asset, account, amount }: Payment): void {
  if (isReserved(account)) return;
  const held = BigInt.asUintN(128, (claims.get({ asset, account })?.held ?? 0n) + amount);
  if (held === 0n) claims.delete({ asset, account });
  else claims.put({ asset, account }, { held });
}
