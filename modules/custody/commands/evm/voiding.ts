/** CU86: when a witness agrees to void a withdrawal. The contract settles an id only once, so a wrong void costs only the withdrawal's fee. */

import { voidTypedDataOf } from "../../wire/typed_data.ts";
import { collect, eachOf, type Locate, type ServiceOptions } from "./service.ts";
import { whyUnpayable } from "./token.ts";

export interface VoidingOptions extends ServiceOptions {
  /** That of its client. */
  readonly account: string;
}

interface Check {
  readonly atMs: number;
  readonly why: string | undefined;
}

/** In one pass. Each takes up to four calls to the provider. */
const CHECKS_MAX = 8;

/** A witness's tasks that sign voids: of withdrawals that their owners have cancelled, and of those that cannot be paid. */
export function voidingTasks({ custody, evm, signer, account, log }: VoidingOptions, locate: Locate) {
  const checks = new Map<string, Check>();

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
    if (pass === undefined) return checks.clear();
    const summary = await pass.reader.summary();
    const nowMs = Math.max(summary.timeMs, Date.now());
    const records = (await collect(custody.open({ signal }))).filter(({ id }) => !pass.signedIds.has(id));
    const openIds = new Set(records.map(({ id }) => id));
    for (const id of checks.keys()) if (!openIds.has(id)) checks.delete(id);
    const checkedMsOf = ({ id }: { readonly id: string }): number => checks.get(id)?.atMs ?? 0;
    const due = records
      .filter((record) => nowMs - checkedMsOf(record) >= summary.payDelayMs)
      .sort((left, right) => checkedMsOf(left) - checkedMsOf(right));
    await eachOf(due.slice(0, CHECKS_MAX), signal, async (record) => {
      const before = checks.get(record.id)?.why;
      // A check that fails has had its turn, and changes nothing else.
      checks.set(record.id, { atMs: nowMs, why: before });
      const why = await whyUnpayable(evm, { ...summary, contract: pass.terms.contract }, record);
      checks.set(record.id, { atMs: nowMs, why });
      if (why !== undefined && before !== undefined) await pass.sign(record.id, why);
    });
  }

  return { cancel, refund };
}
