/** GW11: finds the gas and the deposits that operations need, by running them on the present state and taking everything back. */

import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { ESTIMATE_GAS_MAX, type GasEstimate, gasForWork } from "../../types/fees/work.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import { writeInteger } from "../bank/amounts.ts";
import type { CallRunner } from "../modules/remote.ts";
import type { ModuleRuntime } from "../modules/runtime.ts";
import { ID_WORDS } from "../tables/record_layout.ts";
import { PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { CostTerms } from "../transactions/transaction_cost.ts";

/** No account reaches it (L3), so no pending transfer has it. */
const UNUSED_NONCE = FREE_NONCE_MIN - 1;

/** Of an open transaction, only the sender and the operations count. Undefined before revision 1. */
export function estimateGas(
  transaction: ParsedTransaction,
  { state, dispatch: { reader }, meter }: CostTerms,
  runtime: ModuleRuntime,
): GasEstimate | undefined {
  const { work } = runtime.frame;
  if (!work.isOn) return undefined;
  assert(!state.undo.isOpen, "L22: an estimate stands between blocks");
  const calls = runtime.calls as CallRunner;
  calls.begin({ height: state.meta.height + 1, timeMs: state.meta.timeMs, rules: LATEST_RULES });
  reader.load(transaction);
  writeInteger(reader.words, PAYLOAD.nonce, UNUSED_NONCE);
  const gas = meter.gasOfLoaded();
  if (gas > ESTIMATE_GAS_MAX) return { gas, gasNeeded: gas, isComplete: false, deposit: 0n };
  const sender = reader.words.slice(PAYLOAD.sender, PAYLOAD.sender + ID_WORDS);
  const lockedBefore = state.deposits.lockedBy(sender, 0);
  state.undo.open();
  runtime.isInDryRun = true;
  work.begin(ESTIMATE_GAS_MAX);
  const left = work.left;
  const hasRun = runtime.proofs.unverified(() => calls.runRemote()) !== undefined;
  // What calls spend of their own allowances is not the sender's to pay.
  const [used, isComplete] = [left - work.left, hasRun && !work.isExceeded];
  const added = state.deposits.lockedBy(sender, 0) - lockedBefore;
  work.end();
  runtime.isInDryRun = false;
  state.undo.rollBack();
  runtime.setBlock(state.meta);
  return { gas, gasNeeded: Math.max(gas, gasForWork(used)), isComplete, deposit: added > 0n ? added : 0n };
}
