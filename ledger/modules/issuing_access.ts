/** Implements `issuing` of a module's context: its own asset (MK29), accounts that are opened from their first payment (MK63), and
 *  what its version 2 needs to take false money back (MK79). */

import { assert } from "../../types/assert.ts";
import { VENUE_MODULE_ID } from "../../types/markets/declaration.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { STORAGE_DEPOSIT_ACCOUNT } from "../../types/transactions/transaction.ts";
import { AMOUNT_WORDS, writeAmount } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { Dispatch } from "./dispatch.ts";
import type { PendingOperation } from "./interface.ts";
import type { DailyLimits, InsuranceFunds, IssuingAccess } from "./issuing.ts";
import { remoteAccessOf } from "./remote_access.ts";
import type { ModuleRuntime } from "./runtime.ts";

interface Parts {
  readonly state: LedgerState;
  readonly runtime: ModuleRuntime;
  readonly dispatch: Dispatch;
}

export function issuingAccessOf(id: number, parts: Parts): IssuingAccess {
  const { state, runtime, dispatch } = parts;
  const { call, issue } = remoteAccessOf(id, { state, runtime, reader: dispatch.reader });
  let isRunningAs = false;
  const { accounts, nonces, undo } = state;
  const { feeAsset, accountDeposit } = state.options.genesis.parameters;
  const slotOf = (account: string, asset = feeAsset): number => accounts.find(accountKey(account, asset));
  const words = new Uint32Array(AMOUNT_WORDS);

  function move({ payer, payee }: { readonly payer: number; readonly payee: number }, amount: bigint): boolean {
    if (amount === 0n) return true;
    writeAmount(words, 0, amount);
    if (payer === 0 || !accounts.hasFunds(payer, words, 0)) return false;
    if (!accounts.canDebit(payer, words, 0) || !accounts.canCredit(payee, words, 0)) return false;
    const isExact = accounts.move(payer, payee, words, 0);
    assert(isExact, "L7: an amount in range does not carry");
    return true;
  }

  const openWith: IssuingAccess["openWith"] = ({ to, amount }) => {
    const key = accountKey(to, feeAsset);
    const known = nonces.find(key);
    if (state.payees.isOnlyKey(key, 0)) return undefined;
    if (accounts.find(key) !== 0 || state.isAccountTableFull || (known === 0 && state.isSenderTableFull)) return undefined;
    const deposit = known === 0 ? 2n * accountDeposit : accountDeposit;
    undo.open();
    // L23: a deposit names its payer by the nonce window.
    const sender = known || nonces.add(key, 0);
    const slot = state.openAccount(key, { isIssuer: false, sender, depositor: deposit === 0n ? 0 : sender });
    const isPaid =
      move({ payer: slotOf(moduleAccountOf(id)), payee: slot }, amount) &&
      move({ payer: slot, payee: slotOf(STORAGE_DEPOSIT_ACCOUNT) }, deposit) &&
      (runtime.tenancy?.payOpening(slot, slot) ?? 0) === 0;
    if (isPaid) undo.close();
    else undo.rollBack();
    return isPaid ? deposit + (runtime.tenancy?.openingRent ?? 0n) : undefined;
  };

  const seize: IssuingAccess["seize"] = ({ from, asset, amount }) => {
    const isMoved = move({ payer: slotOf(from, asset), payee: slotOf(moduleAccountOf(id), asset) }, amount);
    if (isMoved) accounts.intake?.addSeizure({ account: from, asset, amount });
    return isMoved;
  };

  return {
    issue,
    openWith: (payment) => write(runtime, () => openWith(payment)),
    seize: (debt) => debt.from !== moduleAccountOf(id) && write(runtime, () => seize(debt)),
    seizeFromFund: (debit) => runtime.calleeOf<InsuranceFunds>("insuranceFunds")?.callbacks.pay(moduleAccountOf(id), debit) ?? 0n,
    runAs(sender, slots) {
      isRunningAs = true;
      try {
        const run = (): number => call({ sender, nonce: 0, slots }).code;
        return runtime.calleeOf<DailyLimits>("dailyLimits")?.callbacks.without(run) ?? run();
      } finally {
        isRunningAs = false;
        // The markets remember the subaccount of the last sender.
        dispatch.forget();
      }
    },
    get isRunningAs() {
      return isRunningAs;
    },
    isGuardian: () => venueOf(runtime)?.isGuardian?.() === true,
    successorOf: (account) => venueOf(runtime)?.successorOf?.(account) ?? account,
    describe: (operation) => describe(parts, operation),
  };
}

const venueOf = (runtime: ModuleRuntime) =>
  runtime.instanceOf(VENUE_MODULE_ID)?.service as Partial<Pick<IssuingAccess, "isGuardian" | "successorOf">> | undefined;

/** MK8: an error in the middle of moving funds halts the node. */
function write<Result>({ frame }: ModuleRuntime, change: () => Result): Result {
  frame.spendToWrite(0);
  try {
    return change();
  } catch (error) {
    return frame.halt(error);
  }
}

function describe({ runtime, dispatch }: Parts, { kind, module, operation }: PendingOperation) {
  const declared = runtime.instanceOf(module)?.operations[operation];
  if (declared === undefined) return { name: "", isUrgent: dispatch.operations[kind]?.urgent?.kinds.includes(kind) === true };
  return { name: `${declared.module}.${declared.name}`, isUrgent: declared.urgent !== undefined || declared.free !== undefined };
}
