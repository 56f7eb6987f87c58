/** The kernel's side of changed keys: it finds the account for which a key signs (AK1) and the key of an account (AK11), and tells the
 *  module `rekey` what only the kernel knows (AK3, AK4, AK19). */

import { assert } from "../../types/assert.ts";
import { KEY_WORK } from "../../types/fees/work.ts";
import type { AccountId } from "../../types/ids.ts";
import { rekey } from "../../types/modules/rekey.ts";
import { AMOUNT_WORDS, copyWords, isAmountZero, readInteger } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ACCOUNT, ID_WORDS, idText, idWords } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import type { ResolveKey } from "../transactions/transaction_reader.ts";
import type { DeclaredModules } from "./callbacks.ts";
import type { Dispatch } from "./dispatch.ts";
import type { Frame } from "./frame.ts";
import type { StoredModule } from "./module_tree.ts";

/** The callbacks `secondKeys` of a module that protects an account against its own key. */
export interface SecondKeys {
  secondKeyOf(account: AccountId): AccountId | undefined;
  safeAccountOf(account: AccountId): AccountId | undefined;
  /** Removes a change of the protection that is not due yet. */
  strikeWaitingChange(account: AccountId): void;
}

/** The callbacks `keyChanges` of a module with a setting that must not outlive a stolen key (AK10). */
export interface KeyChanges {
  onKeyChange(account: AccountId): void;
}

/** `senders` of the context of `rekey`. */
export interface SenderAccess extends SecondKeys, KeyChanges {
  hasNonceWindow(id: AccountId): boolean;
  /** AK19: moves what was paid to the key's own id into the account. It never fails, or a gift could block a change. */
  takeOverBalances(change: { readonly key: AccountId; readonly account: AccountId }): void;
}

/** AK19: the gas of a change pays for so many, also if statements record them. */
const BALANCES_TAKEN_OVER_MAX = 16;

interface SenderParts {
  readonly state: LedgerState;
  readonly runtime: DeclaredModules;
  readonly dispatch: Pick<Dispatch, "hooks" | "forget">;
}

export const senderAccessOf = ({ state, runtime, dispatch }: SenderParts): SenderAccess => ({
  hasNonceWindow: (id) => state.nonces.find(idWords(id)) !== 0,
  secondKeyOf: (account) => runtime.calleeOf<SecondKeys>("secondKeys")?.callbacks.secondKeyOf(account),
  safeAccountOf: (account) => runtime.calleeOf<SecondKeys>("secondKeys")?.callbacks.safeAccountOf(account),
  takeOverBalances({ key, account }) {
    for (const slot of slotsOf(state, key)) moveBalance(state, slot, account);
  },
  strikeWaitingChange: (account) => runtime.calleeOf<SecondKeys>("secondKeys")?.callbacks.strikeWaitingChange(account),
  onKeyChange(account) {
    for (const { callbacks } of runtime.calleesOf<KeyChanges>("keyChanges")) callbacks.onKeyChange(account);
    if (!state.changes.keyChangesEndAgents) return;
    state.nonces.countKeyChange(idWords(account));
    for (const module of dispatch.hooks) module.onKeyChange?.(account);
    dispatch.forget();
  },
});

/** The first open accounts of an id, in the order of their keys (L10). */
function slotsOf({ accounts }: LedgerState, id: AccountId): readonly number[] {
  const { table } = accounts;
  const slots: number[] = [];
  let slot = table.word(accounts.predecessor(accountKey(id, 0)), ACCOUNT.next);
  while (slot !== 0 && slots.length < BALANCES_TAKEN_OVER_MAX && idText(table.words(slot), recordOffset(slot)) === id) {
    slots.push(slot);
    slot = table.word(slot, ACCOUNT.next);
  }
  return slots;
}

/** An account that this opens needs no deposit and no rent, since those of the emptied one stay paid. */
function moveBalance(state: LedgerState, from: number, account: AccountId): void {
  const { accounts, nonces } = state;
  const rest = new Uint32Array(AMOUNT_WORDS);
  accounts.readRest(from, rest);
  const asset = accounts.assetOf(from);
  const key = accountKey(account, asset);
  const found = accounts.find(key);
  if (isAmountZero(rest, 0) || (found === 0 ? state.isAccountTableFull : !accounts.canCredit(found, rest, 0))) return;
  const sender = asset === state.options.genesis.parameters.feeAsset ? nonces.find(key) : 0;
  const to = found || state.openAccount(key, { isIssuer: false, sender });
  if (found === 0) accounts.setWord(to, ACCOUNT.lapseDay, accounts.table.word(from, ACCOUNT.lapseDay));
  const isExact = accounts.move(from, to, rest, 0);
  assert(isExact, "L7: a balance in range does not carry");
}

const storeOf = (modules: readonly StoredModule[], table: keyof typeof rekey.tables) =>
  modules.find(({ api }) => api.id === rekey.id && api.name === rekey.name)?.stores[rekey.tables[table].number];

/** AK11. It reads the table itself, so it sees a change earlier in the same transaction, and forgets one that is rolled back. */
export function presentKeyOf(account: AccountId, { state, frame }: { readonly state: LedgerState; readonly frame: Frame }): AccountId {
  const accounts = state.changes.presentKeys ? storeOf(state.tree.modules, "accounts") : undefined;
  if (accounts === undefined) return account;
  frame.charge(KEY_WORK);
  const slot = accounts.find(idWords(account));
  if (slot === 0) return account;
  const row = new Uint32Array(rekey.tables.accounts.value.words);
  accounts.readValue(slot, row, 0);
  return idText<AccountId>(row, 0);
}

/** Undefined on a chain without the module. It reads the table itself, so rollbacks and restores need no care. */
export function keyResolverOf(active: readonly { readonly stored: StoredModule }[]): ResolveKey | undefined {
  const modules = active.map(({ stored }) => stored);
  const keys = storeOf(modules, "keys");
  if (keys === undefined) return undefined;
  const key = new Uint32Array(ID_WORDS);
  const row = new Uint32Array(rekey.tables.keys.value.words);
  return (words, at) => {
    if (keys.count === 0) return undefined;
    copyWords(key, 0, words, at, ID_WORDS);
    const slot = keys.find(key);
    if (slot === 0) return undefined;
    keys.readValue(slot, row, 0);
    copyWords(words, at, row, 0, ID_WORDS);
    return row[ID_WORDS] === 0 ? undefined : readInteger(row, ID_WORDS + 1);
  };
}
