/** MK37: takes the gas that long operations declare, before any operation of their transaction runs and so outside every linked chain. */

import { assert } from "../../types/assert.ts";
import { LONG_KINDS, SLOT } from "../../types/modules/long_operation.ts";
import { FEE_ACCOUNT, OPERATION_BYTES } from "../../types/transactions/transaction.ts";
import { AMOUNT_WORDS, copyWords, writeAmount } from "../bank/amounts.ts";
import type { FeeMeter } from "../fees/fee_meter.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { ModuleRuntime } from "../modules/runtime.ts";
import { ACCOUNT, ID_WORDS } from "../tables/record_layout.ts";
import { PAYLOAD } from "./transaction_bytes.ts";
import type { TransactionReader } from "./transaction_reader.ts";

interface Parts {
  readonly state: LedgerState;
  readonly runtime: ModuleRuntime;
  readonly reader: TransactionReader;
  readonly meter: FeeMeter;
}

/** For the transaction in the reader. */
export interface Prepayment {
  /** Undefined: a hook has failed. */
  declaredGas(): number | undefined;
  /** Takes what `declaredGas` has returned, and says whether the sender could pay. */
  charge(gas: number | undefined): boolean;
}

export function createPrepayment({ state, runtime, reader, meter }: Parts, feeAsset: number): Prepayment {
  const { accounts } = state;
  const slots = new Uint8Array(reader.words.buffer, 4 * PAYLOAD.operations);
  const feeKey = accountKey(FEE_ACCOUNT, feeAsset);
  const payerKey = feeKey.slice();
  const cost = new Uint32Array(AMOUNT_WORDS);

  function declaredGas(): number | undefined {
    // The reader then still has the slots of whatever this node loaded last.
    if (!reader.hasSlots) return 0;
    let gas = 0;
    for (let at = 0; at < reader.operationCount * OPERATION_BYTES; at += OPERATION_BYTES) {
      if (slots[at + SLOT.kind] !== LONG_KINDS.head) continue;
      const hook = runtime.instanceOf(slots[at + SLOT.module] as number)?.operations[slots[at + SLOT.operation] as number]?.prepaid;
      if (hook === undefined) continue;
      const declared = runtime.frame.call(hook, slots.slice(at + SLOT.headPayload, at + SLOT.payloadEnd), undefined);
      if (runtime.frame.code !== 0 || typeof declared !== "number" || declared >>> 0 !== declared) return undefined;
      gas += declared;
    }
    return gas;
  }

  function charge(gas: number | undefined): boolean {
    if (gas === undefined || gas === 0) return gas === 0;
    if (!runtime.frame.work.prepay(gas)) return false;
    writeAmount(cost, 0, BigInt(gas) * BigInt(meter.gasPrice));
    copyWords(payerKey, ACCOUNT.id, reader.words, PAYLOAD.sender, ID_WORDS);
    const [payer, payee] = [accounts.find(payerKey), accounts.find(feeKey)];
    if (!accounts.hasFunds(payer, cost, 0) || !accounts.canDebit(payer, cost, 0) || !accounts.canCredit(payee, cost, 0)) return false;
    accounts.log?.expectFee();
    accounts.journal?.label("fee", reader, 0);
    const isExact = accounts.move(payer, payee, cost, 0);
    assert(isExact, "L7: prepaid gas in range does not carry");
    return true;
  }

  return { declaredGas, charge };
}
