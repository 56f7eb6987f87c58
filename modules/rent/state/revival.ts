/** CS4: revival sets the leaf's bit and credits its owner, both or neither. */

import { AMOUNT_WORDS, writeAmount } from "../../../ledger/bank/amounts.ts";
import { refundDeposit } from "../../../ledger/bank/storage_executor.ts";
import { accountKey } from "../../../ledger/genesis_state.ts";
import type { BankCodeName } from "../../../ledger/modules/context.ts";
import { ACCOUNT } from "../../../ledger/tables/record_layout.ts";
import { assert } from "../../../types/assert.ts";
import { COLD_ACCOUNT, type ProvenLeaf } from "../../../types/rent/leaf.ts";
import { describeCode } from "../../../types/transactions/result_codes.ts";
import { depositsOf } from "./eviction.ts";
import type { Leases } from "./leases.ts";
import { type RentContext, spend } from "./segments.ts";

/** A result other than "ok" makes the kernel take everything back (MK5). */
export function revive(context: RentContext, leases: Leases, leaf: ProvenLeaf): "ok" | "badProof" | "alreadyRevived" | BankCodeName {
  const { kernel, sender, emit } = context;
  const { state, parameters } = kernel;
  const { accounts, nonces } = state;
  const result = spend(context, leaf);
  if (result !== "ok") return result;
  // AK19: the id may have become a key of another account while its money was cold.
  const key = accountKey(context.bank.accountOf(leaf.account), leaf.asset);
  const payer = leases.feeSlotOf(sender.words, 0);
  let slot = accounts.find(key);
  let spare = leaf.deposits;
  if (slot === 0) {
    const window = leaf.asset === parameters.feeAsset ? nonces.find(key) : 0;
    const needed = depositsOf(kernel, key, window);
    if (state.isAccountTableFull || (needed === 2 && state.isSenderTableFull)) return "accountTableFull";
    slot = state.openAccount(key, { isIssuer: false, sender: window, depositor: leaf.depositor });
    spare -= needed;
    // CS5: a sender that is reviving its own account to pay from gets it lapsed, and renews it once the fee is paid.
    if (payer === 0) accounts.setWord(slot, ACCOUNT.lapseDay, leases.today);
    const code = payer === 0 ? 0 : leases.payOpening(slot, payer);
    if (code !== 0) return describeCode(code) as BankCodeName;
  }
  const amount = new Uint32Array(AMOUNT_WORDS);
  writeAmount(amount, 0, leaf.amount);
  if (!accounts.canCredit(slot, amount, 0)) return "creditsOverflow";
  const cold = accounts.find(accountKey(COLD_ACCOUNT, leaf.asset));
  assert(cold !== 0 && accounts.hasFunds(cold, amount, 0), "CS4: COLD_ACCOUNT holds the amounts of all unspent leaves");
  const isExact = accounts.move(cold, slot, amount, 0);
  assert(isExact, "L7: a revived amount in range does not carry");
  if (spare > 0) {
    writeAmount(amount, 0, BigInt(spare) * parameters.accountDeposit);
    refundDeposit(state, { feeAsset: parameters.feeAsset, depositor: leaf.depositor, amount });
  }
  emit.revived(leaf);
  return "ok";
}
