/** CS2: which accounts can be evicted, and their eviction. CS9: the table of accounts shrinks afterwards. */

import { copyWords } from "../../../ledger/bank/amounts.ts";
import type { KernelAccess } from "../../../ledger/modules/kernel_access.ts";
import { ACCOUNT, ID_WORDS, idText, idWords } from "../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../ledger/tables/record_table.ts";
import type { Work } from "../../../ledger/work/interface.ts";
import { assert } from "../../../types/assert.ts";
import { ACCOUNT_KEY, COLD_ACCOUNT, LEAF } from "../../../types/rent/leaf.ts";
import { BUILDER_BOND_ACCOUNT, FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { REVISION_0_IDS } from "../earlier/pins.ts";
import type { Leases } from "./leases.ts";
import { addSegment, type RentContext } from "./segments.ts";

/** The executors remember the slots of these in the fee asset. */
const FIXED_IDS: readonly string[] = [FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT, BUILDER_BOND_ACCOUNT];
const KERNEL_IDS = [FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT];
const FIXED_FIRST_WORD = idWords(FEE_ACCOUNT)[0];
const COLD_ID = idWords(COLD_ACCOUNT);
const AT = { amount: LEAF.offsets.amount / 4, depositor: LEAF.offsets.depositor / 4, deposits: LEAF.offsets.deposits / 4 } as const;
const SEGMENT_AT = LEAF.offsets.segment / 4;

/** CS2: for each listed account, and for each pinned id, of which strangers can add thousands as members and builders. */
const EVICTION_WORK = 8;
const PINNED_ID_WORK = 2;

const MOVES_PER_BLOCK_MAX = 1_024;
const SLOTS_PER_BLOCK_MAX = 16_384;

/** Returns the test of an open account. It is valid during one operation or query. */
export function createEvictable(kernel: KernelAccess, leases: Leases, work?: Work): (slot: number) => boolean {
  const { accounts } = kernel.state;
  const { table } = accounts;
  const { today } = leases;
  const systemIds = kernel.state.changes.emergencyKeysPinned ? KERNEL_IDS : REVISION_0_IDS;
  const pinned = new Set([...systemIds, ...kernel.pinnedIds()]);
  work?.charge(PINNED_ID_WORK * pinned.size);
  // Few ids begin like a pinned one, and only those become text.
  const firstWords = new Set([...pinned].map((id) => idWords(id)[0]));
  const pinnedAssets = new Map<number, boolean>();
  const isOwnerPinned = kernel.ownerPins();
  const accountPins = kernel.accountPins();
  return (slot) => {
    if (leases.lapseDayOf(slot) > today || accounts.isIssuer(slot) || accounts.hasPending(slot)) return false;
    if (accounts.isWatched(slot)) return false;
    if (firstWords.has(table.word(slot, ACCOUNT.id)) && pinned.has(idText(table.words(slot), recordOffset(slot)))) return false;
    if (isOwnerPinned?.(table.words(slot), recordOffset(slot) + ACCOUNT.id) === true) return false;
    const asset = accounts.assetOf(slot);
    if (accountPins.some((isPinned) => isPinned(idText(table.words(slot), recordOffset(slot)), asset))) return false;
    if (!pinnedAssets.has(asset)) pinnedAssets.set(asset, kernel.isAssetPinned(asset));
    return pinnedAssets.get(asset) === false;
  };
}

export function evict(context: RentContext, leases: Leases, list: Uint8Array): "ok" | "badAccounts" | "nothingToEvict" | "archiveFull" {
  const { kernel, sender } = context;
  const { state, archive } = kernel;
  const { accounts } = state;
  const listed = list.length / ACCOUNT_KEY.bytes;
  if (listed === 0 || !Number.isInteger(listed)) return "badAccounts";
  if (archive.room < listed) return "archiveFull";
  const keys = new Uint32Array(list.slice().buffer);
  const leaves = new Uint32Array(listed * LEAF.words);
  context.work.charge(EVICTION_WORK * listed);
  const isEvictable = createEvictable(kernel, leases, context.work);
  const senderId = sender.words;
  const [key, coldKey] = [new Uint32Array(ACCOUNT.keyWords), Uint32Array.of(...COLD_ID, 0)];
  const amount = new Uint32Array(4);
  let at = 0;
  for (let from = 0; from < keys.length; from += ACCOUNT.keyWords) {
    copyWords(key, 0, keys, from, ACCOUNT.keyWords);
    const slot = accounts.find(key);
    if (slot === 0 || isSameId(key, senderId) || !isEvictable(slot)) continue;
    coldKey[ACCOUNT.asset] = accounts.assetOf(slot);
    // The slot of the evicted account makes up for a new one, so a full table is no obstacle.
    const cold = accounts.find(coldKey) || state.openAccount(coldKey, { isIssuer: false });
    accounts.readRest(slot, amount);
    if (!accounts.canCredit(cold, amount, 0)) continue;
    leaves.set(key, at);
    leaves.set(amount, at + AT.amount);
    leaves[at + AT.depositor] = accounts.depositorOf(slot);
    leaves[at + AT.deposits] = accounts.depositorOf(slot) === 0 ? 0 : depositsOf(kernel, key, accounts.senderOf(slot));
    leaves[at + SEGMENT_AT] = archive.length;
    const isExact = accounts.move(slot, cold, amount, 0);
    assert(isExact, "L7: a balance in range does not carry");
    accounts.close(slot);
    accounts.intake?.add(cold, amount, 0);
    at += LEAF.words;
  }
  if (at === 0) return "nothingToEvict";
  addSegment(context, new Uint8Array(leaves.buffer, 0, 4 * at));
  return "ok";
}

/** L23: an account in the fee asset holds a second deposit until its id has a nonce window. */
export const depositsOf = ({ parameters }: KernelAccess, key: Uint32Array, window: number): number =>
  key[ACCOUNT.asset] === parameters.feeAsset && window === 0 ? 2 : 1;

/** Drops the free slots at the table's end, and then moves its last accounts into the lowest free slots. The slots that this frees are dropped
 *  in the next block, since L1 is checked over the slots that a block ends with. */
export function compact({ state: { accounts, assets }, parameters }: KernelAccess): void {
  const { table } = accounts;
  accounts.dropFreeEnd(SLOTS_PER_BLOCK_MAX);
  const lowest = Math.max(0, table.count - SLOTS_PER_BLOCK_MAX);
  for (let slot = table.count - 1, moves = 0; slot > Math.max(lowest, accounts.count) && moves < MOVES_PER_BLOCK_MAX; slot--) {
    if (accounts.isFree(slot)) continue;
    // A pending transfer names the slots of its accounts.
    if (accounts.hasPending(slot)) return;
    const mayBeFixed = table.word(slot, ACCOUNT.id) === FIXED_FIRST_WORD && accounts.assetOf(slot) === parameters.feeAsset;
    if (mayBeFixed && FIXED_IDS.includes(idText(table.words(slot), recordOffset(slot)))) return;
    const moved = accounts.moveDown(slot);
    if (accounts.isIssuer(moved)) assets.setIssuerSlot(accounts.assetOf(moved), moved);
    moves++;
  }
}

function isSameId(left: Uint32Array, right: Uint32Array): boolean {
  for (let word = 0; word < ID_WORDS; word++) if (left[word] !== right[word]) return false;
  return true;
}
