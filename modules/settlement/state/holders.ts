/** X119: who owns the part of an asset that lies outside subaccounts. */

import { asciiBytes, fromHex, toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { margin } from "../../../types/margin/margin.ts";
import { moduleAccountOf } from "../../../types/modules/table_layout.ts";
import { COLD_ACCOUNT } from "../../../types/rent/leaf.ts";
import { settlement } from "../api.ts";
import type { Context } from "./context.ts";

interface Holder {
  readonly account: AccountId;
  readonly amount: bigint;
}

const RESERVED_PREFIX = toHex(asciiBytes("sealstone "));
const MODULE_DIGITS = 7;
const MODULE_PREFIX = moduleAccountOf(0).slice(0, -2 * MODULE_DIGITS);
const GIVE_ASSET_WORD = settlement.tables.offers.value.offsets.giveAsset / 4;
export const NOBODY = toHex<AccountId>(new Uint8Array(32));

/** Nobody can sign for the accounts of the kernel and of modules. */
export const isReserved = (account: AccountId): boolean => account.startsWith(RESERVED_PREFIX);

/** Whether a record would now find some of the asset where it cannot tell the owners. */
export const omitsHolders = ({ bank }: Context, asset: number): boolean =>
  asset === bank.feeAsset || [COLD_ACCOUNT, moduleAccountOf(margin.id)].some((account) => bank.balanceOf({ account, asset }) > 0n);

/** All that is issued of an asset, and what its owners have outside subaccounts. */
export function holdersOf(context: Context, asset: number): { readonly supply: bigint; readonly holders: ReadonlyMap<AccountId, bigint> } {
  const owned = new Map<AccountId, bigint>();
  let supply = 0n;
  for (const held of context.bank.holdersOf(asset)) {
    supply += held.amount;
    let left = held.amount;
    for (const { account, amount } of ownersBehind(context, held, asset)) {
      // A custodian cannot claim more than it has.
      if (amount <= 0n || amount > left || isReserved(account)) continue;
      owned.set(account, (owned.get(account) ?? 0n) + amount);
      left -= amount;
    }
  }
  return { supply, holders: owned };
}

function ownersBehind(context: Context, held: Holder, asset: number): readonly Holder[] {
  if (held.account === context.bank.account) return [...lockedInOffers(context, asset), ...owedIn(context, asset)];
  if (!held.account.startsWith(MODULE_PREFIX)) return [held];
  return context.markets.ownersIn(Number(String.fromCharCode(...fromHex(held.account).subarray(-MODULE_DIGITS))), asset);
}

function* lockedInOffers({ tables: { offers } }: Context, asset: number): Iterable<Holder> {
  const key = new Uint32Array(2);
  for (let slot = offers.next(0); slot !== 0; slot = offers.next(slot)) {
    if (offers.word(slot, GIVE_ASSET_WORD) !== asset) continue;
    offers.readKey(slot, key, 0);
    const offer = offers.get({ offer: (key[0] as number) + (key[1] as number) * 2 ** 32 });
    if (offer !== undefined) yield { account: offer.maker, amount: offer.giveAmount };
  }
}

function* owedIn({ tables: { owed } }: Context, asset: number): Iterable<Holder> {
  for (let page = owed.list({ limit: 256, from: { asset, account: NOBODY } }); ; page = owed.list({ limit: 256, cursor: page.cursor })) {
    for (const { key, value } of page.entries) {
      if (key.asset !== asset) return;
      yield { account: key.account, amount: value.amount };
    }
    if (page.cursor === undefined) return;
  }
}
