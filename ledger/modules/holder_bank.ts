/** MK21: tells a module who has an asset, a page at a time, and what the present block has changed of that. It never writes. */

import type { AccountId } from "../../types/ids.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { OPERATION_CODES as CODES } from "../../types/transactions/result_codes.ts";
import type { AccountStore } from "../bank/account_store.ts";
import { readAmount } from "../bank/amounts.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ACCOUNT, ID_WORDS, idText, idWords, RECORD_WORDS } from "../tables/record_layout.ts";
import { BEFORE_WORDS, recordOffset } from "../tables/record_table.ts";
import type { Holder, HolderBank } from "./context.ts";
import type { Frame } from "./frame.ts";
import type { Funds } from "./funds.ts";

const CALL_WORK = 2;

export interface HolderBankOptions {
  readonly state: LedgerState;
  readonly frame: Frame;
  /** MK50: of the declared module with this id. */
  readonly fundsOf: (id: number) => Funds | undefined;
}

/** `ownId` is that of the module that gets the bank. */
export function createHolderBank(ownId: number, { state, frame, fundsOf }: HolderBankOptions): HolderBank {
  const { accounts, assets, tree } = state;
  const issuerOf = (asset: number): AccountId => {
    frame.spend(CALL_WORK);
    if (!assets.has(asset)) frame.abort(CODES.assetNotFound);
    return assets.describe(asset).issuer;
  };
  return {
    issuerOf,
    supplyOf(asset) {
      const slot = accounts.find(Uint32Array.of(...idWords(issuerOf(asset)), asset));
      return -postedAt(accounts.table.words(slot), recordOffset(slot));
    },
    holdersOf(asset, page) {
      frame.spend(CALL_WORK + page.limit + (page.accountsMax >> 6));
      return pageOfHolders(accounts, asset, page);
    },
    custodyOf(asset) {
      frame.spend(CALL_WORK + tree.modules.length);
      const ids = tree.modules.flatMap(({ api: { id, legacy } }) => (id === ownId || legacy !== undefined ? [] : [id]));
      return ids
        .sort((left, right) => left - right)
        .flatMap((id) => {
          const [account, funds] = [moduleAccountOf(id), fundsOf(id)];
          const slot = accounts.find(Uint32Array.of(...idWords(account), asset));
          const amount = slot === 0 ? 0n : postedAt(accounts.table.words(slot), recordOffset(slot));
          return amount > 0n ? [{ account, amount, owners: funds?.ownersOf?.bind(funds, asset) }] : [];
        });
    },
    changesOf(marked) {
      const changes = changesOf(accounts, new Set(marked));
      frame.spend(CALL_WORK + changes.length);
      return changes;
    },
  };
}

const postedAt = (words: Uint32Array, at: number): bigint =>
  readAmount(words, at + ACCOUNT.creditsPosted) - readAmount(words, at + ACCOUNT.debitsPosted);

/** It follows the chain of keys (L10), because slots move between blocks (CS9). */
export function pageOfHolders(
  accounts: AccountStore,
  ...[asset, { from, limit, accountsMax }]: Parameters<HolderBank["holdersOf"]>
): ReturnType<HolderBank["holdersOf"]> {
  const { table } = accounts;
  const holders: Holder[] = [];
  const hasSameId = (left: number, right: number): boolean => {
    for (let word = 0; word < ID_WORDS; word++) if (table.word(left, word) !== table.word(right, word)) return false;
    return true;
  };
  let last = accounts.predecessor(Uint32Array.of(...idWords(from), 0));
  for (let read = 0, slot = table.word(last, ACCOUNT.next); slot !== 0; read++, last = slot, slot = table.word(slot, ACCOUNT.next)) {
    const [words, at] = [table.words(slot), recordOffset(slot)];
    if ((read >= accountsMax || holders.length >= limit) && !hasSameId(last, slot)) return { holders, next: idText<AccountId>(words, at) };
    const amount = words[at + ACCOUNT.asset] === asset ? postedAt(words, at) : 0n;
    if (amount > 0n) holders.push({ account: idText<AccountId>(words, at), amount });
  }
  return { holders, next: undefined };
}

/** The table's dirty slots include those of this node's dry runs. So only differences count, and they are sorted. */
function changesOf(accounts: AccountStore, marked: ReadonlySet<number>): ReturnType<HolderBank["changesOf"]> {
  const { table } = accounts;
  const sums = new Map<string, { readonly asset: number; readonly account: AccountId; amount: bigint }>();
  const add = (words: Uint32Array, at: number, { sign, idOf }: { readonly sign: bigint; readonly idOf: () => AccountId }): void => {
    const asset = words[at + ACCOUNT.asset] as number;
    const held = marked.has(asset) ? postedAt(words, at) : 0n;
    if (held <= 0n) return;
    const account = idOf();
    const sum = sums.get(account + asset) ?? { asset, account, amount: 0n };
    sum.amount += sign * held;
    sums.set(account + asset, sum);
  };
  for (let index = 0; index < table.dirty.count; index++) {
    const slot = table.dirty.items[index] as number;
    const idOf = (): AccountId => idText(table.words(slot), recordOffset(slot));
    add(table.words(slot), recordOffset(slot), { sign: 1n, idOf });
    const formerId = accounts.formerIds.get(slot);
    const then = (index + 1) * BEFORE_WORDS - RECORD_WORDS;
    add(table.before as Uint32Array, then, { sign: -1n, idOf: formerId === undefined ? idOf : () => idText(formerId, 0) });
  }
  return [...sums.values()]
    .filter(({ amount }) => amount !== 0n)
    .sort((left, right) => left.asset - right.asset || (left.account < right.account ? -1 : 1));
}
