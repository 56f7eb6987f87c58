/** Executes atomic groups of open transactions: those of a block's bundle (L21), and those of a dry run (L22). A group that fails is
 *  rolled back through the undo log, fees and nonces included. */

import type { GroupResult, ParsedTransaction, SimulatedGroup, Simulation, TransactionReceipt } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { BUNDLE_GAS_MAX } from "../../types/fees/work.ts";
import { TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";
import { readAmount } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ACCOUNT } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import { type CostTerms, feesOf, gasOf } from "./transaction_cost.ts";
import type { TransactionExecutor } from "./transaction_executor.ts";

/** MK28, MK39: tell the operations that their fee may be rolled back. */
interface GroupFlags {
  isInGroup: boolean;
  isInDryRun: boolean;
}

export class GroupExecutor {
  readonly #state: LedgerState;
  readonly #executor: TransactionExecutor;
  readonly #runtime: GroupFlags;
  readonly #terms: CostTerms;
  /** GW7: what the groups of the running bundle or dry run may still have. */
  #gasLeft = 0;

  constructor(options: { readonly terms: CostTerms; readonly runtime: GroupFlags; readonly executor: TransactionExecutor }) {
    this.#state = options.terms.state;
    this.#executor = options.executor;
    this.#runtime = options.runtime;
    this.#terms = options.terms;
  }

  /** L21: runs the groups of a bundle, one after the other, in the block that the executor has begun. */
  runBundle(groups: readonly (readonly ParsedTransaction[])[]): readonly GroupResult[] {
    for (const group of groups) {
      assert(group.length > 0, "L21: a group of a bundle holds transactions");
      for (const { keygen } of group) assert(keygen === undefined, "L21: a bundle holds open transactions only");
    }
    this.#gasLeft = BUNDLE_GAS_MAX;
    return groups.map((group) => this.#runGroup(group));
  }

  /** L22: runs the groups in order on the current state, and rolls everything back. */
  simulate({ height, timeMs, rules, payee, groups }: Simulation): readonly SimulatedGroup[] {
    const { undo, meta } = this.#state;
    assert(height > meta.height, "L22: what is executed is not simulated");
    assert(!undo.isOpen, "L22: a simulation stands between blocks");
    const key = accountKey(payee, this.#terms.parameters.feeAsset);
    this.#executor.begin({ height, timeMs, rules });
    this.#executor.setRecipient(key);
    this.#gasLeft = BUNDLE_GAS_MAX;
    undo.open();
    this.#runtime.isInDryRun = true;
    let available = this.#availableOf(key);
    const results = groups.map(({ transactions, isAllOrNone }): SimulatedGroup => {
      const result = isAllOrNone ? this.#runGroup(transactions) : this.#runEach(transactions);
      const before = available;
      available = this.#availableOf(key);
      return { result, gain: isAllOrNone ? available - before : this.#withinFees(available - before, transactions) };
    });
    this.#runtime.isInDryRun = false;
    undo.rollBack();
    return results;
  }

  #runGroup(transactions: readonly ParsedTransaction[]): GroupResult {
    const { undo } = this.#state;
    const receipts = new Array<TransactionReceipt>(transactions.length);
    const { meter } = this.#executor;
    const forgetUse = meter.isOn ? meter.mark() : undefined;
    undo.open();
    for (let position = 0; position < transactions.length; position++) {
      this.#runtime.isInGroup = true;
      const receipt = this.#runBounded(transactions[position] as ParsedTransaction);
      this.#runtime.isInGroup = false;
      if (receipt.code !== TRANSACTION_CODES.ok) {
        forgetUse?.();
        undo.rollBack();
        return { isIncluded: false, failed: receipt, position };
      }
      receipts[position] = receipt;
    }
    undo.close();
    return { isIncluded: true, receipts };
  }

  /** GW7: a failed group pays nothing, so its gas stays counted. */
  #runBounded(transaction: ParsedTransaction): TransactionReceipt {
    const { meter } = this.#executor;
    const gas = meter.isPriced ? gasOf(transaction, meter.weights) : 0;
    if (gas > this.#gasLeft) return { hash: transaction.hash, code: TRANSACTION_CODES.gasLimitExceeded, operationCodes: [] };
    this.#gasLeft -= gas;
    return this.#executor.execute(transaction);
  }

  /** Each transaction succeeds or fails alone, as in the unencrypted part of a block. */
  #runEach(transactions: readonly ParsedTransaction[]): GroupResult {
    return { isIncluded: true, receipts: transactions.map((transaction) => this.#executor.execute(transaction)) };
  }

  /** L22: a payment in the open lane reaches the payee whoever builds the block, so a builder must not bid it away. */
  #withinFees(gain: bigint, transactions: readonly ParsedTransaction[]): bigint {
    if (gain <= 0n) return gain;
    const fees = transactions.map((each) => feesOf(each, this.#terms)).reduce((sum, { fee, atFloors = fee }) => sum + atFloors, 0n);
    return gain < fees ? gain : fees;
  }

  /** L7: what the account of this key can spend; 0 while it is not open. */
  #availableOf(key: Uint32Array): bigint {
    const { accounts } = this.#state;
    const slot = accounts.find(key);
    if (slot === 0) return 0n;
    const words = accounts.table.words(slot);
    const at = recordOffset(slot);
    const debits = readAmount(words, at + ACCOUNT.debitsPosted) + readAmount(words, at + ACCOUNT.debitsPending);
    return readAmount(words, at + ACCOUNT.creditsPosted) - debits;
  }
}
