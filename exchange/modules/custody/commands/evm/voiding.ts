/** CU86: when a witness agrees to void a withdrawal. The contract settles an id only once, so a wrong void costs only the withdrawal's fee. */

import { voidTypedDataOf } from "../../wire/typed_data.ts";
import { createRechecks } from "./rechecks.ts";
import { collect, eachOf, type Locate, type ServiceOptions } from "./service.ts";
import { whyUnpayable } from "./token.ts";

export interface VoidingOptions extends ServiceOptions {
  /** That of its client. */
  readonly account: string;
}

/** A witness's tasks that sign voids: of withdrawals that their owners have cancelled, and of those that cannot be paid. */
export function voidingTasks({ custody, evm, signer, account, log }: VoidingOptions, locate: Locate) {
  const checks = createRechecks<boolean>();

  async function open(signal: AbortSignal) {
    const { status, terms, reader } = await locate(signal);
    if (!status.canVoid || status.openCount === 0) return undefined;
    const voids = await collect(custody.voids({ signal }));
    const signedIds = new Set(voids.filter(({ signatures }) => signatures.some(({ witness }) => witness === account)).map(({ id }) => id));
    async function sign(id: string, why: string): Promise<void> {
      // A void of an id that has no record yet could block a later withdrawal.
      if ((await custody.proveWithdrawal(id, { minHeight: status.height, signal })).value === undefined) return;
      const signature = await signer.signTypedData(voidTypedDataOf(terms, id));
      if ((await custody.signVoid({ id, round: status.round, signature }, { signal })) !== "known") log(`signed the void of ${id}. ${why}`);
    }
    return { terms, reader, voids, signedIds, sign };
  }

  async function cancel(signal: AbortSignal): Promise<void> {
    const pass = await open(signal);
    if (pass === undefined) return;
    const cancelled = pass.voids.filter(({ id, isCancelled }) => isCancelled && !pass.signedIds.has(id));
    await eachOf(cancelled, signal, ({ id }) => pass.sign(id, "Its owner has cancelled it."));
  }

  async function refund(signal: AbortSignal): Promise<void> {
    const pass = await open(signal);
    if (pass === undefined) return;
    const summary = await pass.reader.summary();
    const records = (await collect(custody.open({ signal }))).filter(({ id }) => !pass.signedIds.has(id));
    await checks.run(records, { summary, signal }, async (record) => {
      const why = await whyUnpayable(evm, { ...summary, contract: pass.terms.contract }, record);
      if (why !== undefined && checks.resultOf(record.id) === true) await pass.sign(record.id, why);
      return why !== undefined;
    });
  }

  return { cancel, refund };
}
