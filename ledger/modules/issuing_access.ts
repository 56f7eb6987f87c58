/** Implements `issuing` of a module's context: its own asset (MK29), and accounts that are opened from their first payment (MK63). */

import { assert } from "../../types/assert.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { STORAGE_DEPOSIT_ACCOUNT } from "../../types/transactions/transaction.ts";
import { AMOUNT_WORDS, writeAmount } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ASSET_DECIMALS_MAX } from "../limits.ts";
import type { IssuingAccess } from "./issuing.ts";
import type { ModuleRuntime } from "./runtime.ts";

export function issuingAccessOf(
  id: number,
  { state, runtime }: { readonly state: LedgerState; readonly runtime: ModuleRuntime },
): IssuingAccess {
  const { accounts, nonces, undo } = state;
  const { feeAsset, accountDeposit } = state.options.genesis.parameters;
  const slotOf = (account: string): number => accounts.find(accountKey(account, feeAsset));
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

  return {
    issue: (asset) => issueAsset(state, id, asset),
    openWith(payment) {
      runtime.frame.spendToWrite(0);
      try {
        return openWith(payment);
      } catch (error) {
        return runtime.frame.halt(error);
      }
    },
  };
}

/** MK29: for the module with this id. */
export function issueAsset(state: LedgerState, id: number, { asset, decimals }: Parameters<IssuingAccess["issue"]>[0]): boolean {
  if (decimals > ASSET_DECIMALS_MAX || state.assets.has(asset) || state.isAssetTableFull || state.isAccountTableFull) return false;
  const issuer = accountKey(moduleAccountOf(id), asset);
  state.assets.add({ asset, decimals, issuer, issuerSlot: state.openAccount(issuer, { isIssuer: true }) });
  return true;
}
