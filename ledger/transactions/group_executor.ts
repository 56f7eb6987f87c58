/** Executes atomic groups of open transactions: those of a block's bundle (L21), and those of a dry run (L22). A group that fails is
 *  rolled back through the undo log, fees and nonces included. */

import type { GroupResult, ParsedTransaction, SimulatedGroup, Simulation, TransactionReceipt } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { BUNDLE_GAS_MAX } from "../../types/fees/work.ts";
import { bindsGroups } from "../../types/protocol_rules.ts";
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

type OnExecuted = (transaction: ParsedTransaction) => void;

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
    const results = groups.map(({ transactions, isAllOrNone }): SimulatedGroup => {
      let available = this.#availableOf(key);
      let gain = 0n;
      const onExecuted = (transaction: ParsedTransaction): void => {
        const before = available;
        available = this.#availableOf(key);
        // Rules 1 know no signature for a group, so a tip cannot be told from another payment.
        const mayTip = isAllOrNone && (!bindsGroups(rules) || transaction.isSignedForGroup === true);
        gain += mayTip ? available - before : this.#withinFee(available - before, transaction);
      };
      const result = isAllOrNone ? this.#runGroup(transactions, onExecuted) : this.#runEach(transactions, onExecuted);
      return { result, gain: result.isIncluded ? gain : 0n };
    });
    this.#runtime.isInDryRun = false;
    undo.rollBack();
    return results;
  }

  #runGroup(transactions: readonly ParsedTransaction[], onExecuted?: OnExecuted): GroupResult {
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
      onExecuted?.(transactions[position] as ParsedTransaction);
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
  #runEach(transactions: readonly ParsedTransaction[], onExecuted: OnExecuted): GroupResult {
    const receipts = transactions.map((transaction) => {
      const receipt = this.#executor.execute(transaction);
      onExecuted(transaction);
      return receipt;
    });
    return { isIncluded: true, receipts };
  }

  /** L22: a payment that is signed for itself reaches the payee whoever builds the block, so a builder must not bid it away. */
  #withinFee(gain: bigint, transaction: ParsedTransaction): bigint {
    if (gain <= 0n) return gain;
    const { fee, atFloors = fee } = feesOf(transaction, this.#terms);
    return gain < atFloors ? gain : atFloors;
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
