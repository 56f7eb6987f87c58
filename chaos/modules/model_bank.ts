/** A module's bank in the kernel's model (MK12). It collects all conditions that fail and takes the lowest code. */

import type { BankCodeName, ObjectBank, WordBank } from "../../ledger/modules/interface.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { t } from "../../types/schema/index.ts";
import { OPERATION_CODES } from "../../types/transactions/result_codes.ts";
import { isFunded } from "../workload/ledger_model_records.ts";
import type { ModelContext, Transfer } from "../workload/module_model.ts";
import type { ModelCalls } from "./model_calls.ts";
import { bytesOfWords } from "./model_table_access.ts";

export const BANK_CODE_NAMES: readonly BankCodeName[] = [
  "assetNotFound",
  "sameAccount",
  "payerNotFound",
  "payeeNotFound",
  "insufficientFunds",
  "debitsOverflow",
  "creditsOverflow",
  "accountTableFull",
];

const RANGE = 2n ** 128n;
const WORK = 2;

const accountOf = (id: number): AccountId => toHex(asciiBytes(`sealstone module account ${String(id).padStart(7, "0")}`));

export const isModuleAccount = (account: string): boolean => account.startsWith(accountOf(0).slice(0, 2 * 28));

export interface BankOptions {
  readonly id: number;
  readonly ledger: ModelContext;
  readonly calls: ModelCalls;
  readonly onTransfer: (transfer: Transfer) => void;
}

export function createModelBank(options: BankOptions): ObjectBank & WordBank {
  const { ledger, calls } = options;
  const account = accountOf(options.id);
  const { feeAsset } = ledger.genesis.parameters;
  const move = (transfer: Transfer): "ok" | BankCodeName => tryTransfer(transfer, account, options);
  const orAbort = (result: "ok" | BankCodeName): void => void (result === "ok" || calls.abort(OPERATION_CODES[result]));
  const amountAt = (words: Uint32Array, at: number): bigint => t.u128.decode(bytesOfWords(words, at, 4), 0) as bigint;
  const take: ObjectBank["take"] = ({ amount, asset = feeAsset }) => {
    const payer = calls.current?.sender;
    if (payer === undefined) throw new TypeError("bank.take works only in an operation");
    orAbort(move({ payer, payee: account, asset, amount }));
  };
  const tryPay: ObjectBank["tryPay"] = ({ to, amount, asset = feeAsset }) => move({ payer: account, payee: to, asset, amount });
  return {
    account,
    feeAsset,
    take,
    tryPay,
    pay: (movement) => orAbort(tryPay(movement)),
    open({ asset }) {
      requireValid("bank.open", t.u32.check(asset));
      calls.requireWritable();
      calls.spend(WORK);
      const decimals = ledger.storage.decimalsOf(asset) ?? calls.abort(OPERATION_CODES.assetNotFound);
      if (ledger.storage.account(account, asset) === undefined) ledger.storage.open({ id: account, asset });
      return { decimals };
    },
    balanceOf({ account: id, asset = feeAsset }) {
      requireValid("bank.balanceOf", t.account.check(id) ?? t.u32.check(asset));
      calls.spend(WORK);
      const held = ledger.storage.account(id, asset);
      return held === undefined ? 0n : held.creditsPosted - held.debitsPosted - held.debitsPending;
    },
    takeWords: (asset, amount, at) => take({ asset, amount: amountAt(amount, at) }),
    tryPayWords: (to, toAt, asset, amount, at) =>
      OPERATION_CODES[tryPay({ to: toHex(bytesOfWords(to, toAt, 8)), asset, amount: amountAt(amount, at) })],
  };
}

function tryTransfer(transfer: Transfer, own: string, { ledger, calls, onTransfer }: BankOptions): "ok" | BankCodeName {
  const { storage } = ledger;
  const { asset, amount } = transfer;
  requireValid("the bank", t.u128.check(amount) ?? t.u32.check(asset) ?? t.account.check(transfer.payee));
  calls.requireWritable();
  calls.spend(WORK);
  if (amount === 0n) return "ok";
  const [payer, payee] = [storage.account(transfer.payer, asset), storage.account(transfer.payee, asset)];
  const fails: Readonly<Record<BankCodeName, boolean>> = {
    assetNotFound: !storage.hasAsset(asset),
    sameAccount: transfer.payer === transfer.payee,
    payerNotFound: payer === undefined && transfer.payer !== own,
    payeeNotFound: payee === undefined && transfer.payee !== own,
    insufficientFunds: payer === undefined || !isFunded(payer, amount),
    debitsOverflow: payer !== undefined && payer.debitsPosted + payer.debitsPending + amount >= RANGE,
    creditsOverflow: payee !== undefined && payee.creditsPosted + payee.creditsPending + amount >= RANGE,
    // It takes millions of accounts.
    accountTableFull: false,
  };
  const failed = BANK_CODE_NAMES.find((name) => fails[name]);
  if (failed !== undefined || payer === undefined) return failed ?? "insufficientFunds";
  ledger.move({ payer, payee: payee ?? storage.open({ id: own, asset }) }, amount);
  onTransfer(transfer);
  return "ok";
}

function requireValid(what: string, error: string | undefined): void {
  if (error !== undefined) throw new TypeError(`${what}: ${error}`);
}
