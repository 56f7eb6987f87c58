/** MK12: moves money between a module's own account and the sender or a payee, by the same transfers as everybody else (L1). */

import { assert } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import { createLayout } from "../../types/modules/layout.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { t } from "../../types/schema/index.ts";
import { OPERATION_CODES as CODES, describeCode } from "../../types/transactions/result_codes.ts";
import { copyWords, isAmountZero } from "../bank/amounts.ts";
import type { LedgerState } from "../ledger_state.ts";
import { decodeAccountRecord } from "../proofs/account_proof.ts";
import { ACCOUNT, ID_WORDS, idWords } from "../tables/record_layout.ts";
import type { BankCodeName, HolderBank, KeyBank, ObjectBank, WordBank } from "./context.ts";
import type { Frame } from "./frame.ts";
import { createHolderBank, type HolderBankOptions } from "./holder_bank.ts";
import { LayoutWords } from "./layout_words.ts";

export const BANK_CODES: Readonly<Record<BankCodeName, number>> = {
  assetNotFound: CODES.assetNotFound,
  sameAccount: CODES.sameAccount,
  payerNotFound: CODES.payerNotFound,
  payeeNotFound: CODES.payeeNotFound,
  insufficientFunds: CODES.insufficientFunds,
  debitsOverflow: CODES.debitsOverflow,
  creditsOverflow: CODES.creditsOverflow,
  accountTableFull: CODES.accountTableFull,
};

const BANK_WORK = 2;
/** The arguments of the object form. They start like the key of an account. */
const MOVEMENT = createLayout("movement", 0, { account: t.account, asset: t.u32, amount: t.u128 });
const AMOUNT_AT = MOVEMENT.offsets.amount / 4;

export interface BankOptions extends HolderBankOptions {
  readonly feeAsset: number;
  /** The id of the running operation's sender. */
  readonly sender: Uint32Array;
}

export function createBank(id: number, options: BankOptions): ObjectBank & WordBank & HolderBank & KeyBank {
  const { state, frame, feeAsset, sender } = options;
  const { accounts, assets } = state;
  const account = moduleAccountOf(id);
  const ownId = idWords(account);
  const key = new Uint32Array(ACCOUNT.keyWords);
  const movement = new LayoutWords(MOVEMENT, "bank");

  /** Leaves the key in `key`. */
  function find(ids: Uint32Array, at: number, asset: number): number {
    copyWords(key, ACCOUNT.id, ids, at, ID_WORDS);
    key[ACCOUNT.asset] = asset;
    return accounts.find(key);
  }

  function isOwn(ids: Uint32Array, at: number): boolean {
    for (let word = 0; word < ID_WORDS; word++) if (ids[at + word] !== ownId[word]) return false;
    return true;
  }

  /** A slot of 0 stands for the module's account, which is not open yet and whose key is in `key`. */
  function move(payer: number, payee: number, amount: Uint32Array, at: number): number {
    if (payer === 0 || !accounts.hasFunds(payer, amount, at)) return CODES.insufficientFunds;
    if (!accounts.canDebit(payer, amount, at)) return CODES.debitsOverflow;
    if (payee !== 0 && !accounts.canCredit(payee, amount, at)) return CODES.creditsOverflow;
    if (payee === 0 && state.isAccountTableFull) return CODES.accountTableFull;
    try {
      const isExact = accounts.move(payer, payee || state.openAccount(key, { isIssuer: false }), amount, at);
      assert(isExact, "L7: a module's transfer in range does not carry");
    } catch (error) {
      frame.halt(error);
    }
    return CODES.ok;
  }

  function takeWords(asset: number, amount: Uint32Array, at: number): void {
    frame.spendToWrite(BANK_WORK);
    if (frame.access !== "operation") throw new TypeError("bank.take needs a sender, so it works only in an operation");
    if (isAmountZero(amount, at)) return;
    if (!assets.has(asset)) frame.abort(CODES.assetNotFound);
    const payer = find(sender, 0, asset);
    const code = payer === 0 ? CODES.payerNotFound : move(payer, find(ownId, 0, asset), amount, at);
    if (code !== CODES.ok) frame.abort(code);
    accounts.intake?.add(find(ownId, 0, asset), amount, at);
  }

  function tryPayWords(to: Uint32Array, toAt: number, asset: number, amount: Uint32Array, at: number): number {
    frame.spendToWrite(BANK_WORK);
    if (isAmountZero(amount, at)) return CODES.ok;
    if (!assets.has(asset)) return CODES.assetNotFound;
    if (isOwn(to, toAt)) return CODES.sameAccount;
    const payee = find(to, toAt, asset);
    return payee === 0 || state.payees.isOnlyKey(to, toAt) ? CODES.payeeNotFound : move(find(ownId, 0, asset), payee, amount, at);
  }

  function payCode({ to, amount, asset = feeAsset }: { readonly to: AccountId; readonly amount: bigint; readonly asset?: number }): number {
    const words = movement.encode({ account: to, asset, amount });
    return tryPayWords(words, 0, asset, words, AMOUNT_AT);
  }

  return {
    ...createHolderBank(id, options),
    account,
    feeAsset,
    open({ asset }) {
      movement.encode({ account, asset, amount: 0n });
      frame.spendToWrite(BANK_WORK);
      if (!assets.has(asset)) frame.abort(CODES.assetNotFound);
      if (find(ownId, 0, asset) === 0) openOwn(state, frame, key);
      return { decimals: assets.describe(asset).decimals };
    },
    accountOf: (id) => state.payees.accountOf(id),
    takeWords,
    tryPayWords,
    take: ({ amount, asset = feeAsset }) => takeWords(asset, movement.encode({ account, asset, amount }), AMOUNT_AT),
    tryPay: (payment) => describeCode(payCode(payment)) as "ok" | BankCodeName,
    pay(payment) {
      const code = payCode(payment);
      if (code !== CODES.ok) frame.abort(code);
    },
    balanceOf({ account: owner, asset = feeAsset }) {
      const words = movement.encode({ account: owner, asset, amount: 0n });
      frame.spend(BANK_WORK);
      const slot = find(words, 0, asset);
      return slot === 0 ? 0n : decodeAccountRecord(accounts.table.record(slot)).available;
    },
  };
}

function openOwn(state: LedgerState, frame: Frame, key: Uint32Array): void {
  if (state.isAccountTableFull) frame.abort(CODES.accountTableFull);
  try {
    state.openAccount(key, { isIssuer: false });
  } catch (error) {
    frame.halt(error);
  }
}

const MODULE_ID_PREFIX = idWords(moduleAccountOf(0)).subarray(0, ID_WORDS - 1);

/** Is the id at word `at` in the range of the modules' accounts? */
export function isModuleAccount(ids: Uint32Array, at: number): boolean {
  for (let word = 0; word < MODULE_ID_PREFIX.length; word++) if (ids[at + word] !== MODULE_ID_PREFIX[word]) return false;
  return true;
}
