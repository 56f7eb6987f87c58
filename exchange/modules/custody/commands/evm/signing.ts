/** CU7: a witness signs the withdrawals that it can prove at its Sealstone node. CU110: it signs each one in its turn. */

import { type EvmProvider, readContract } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import type { OpenWithdrawal } from "../../client/reads.ts";
import { signableOf } from "../../wire/signing_order.ts";
import { typedDataOf } from "../../wire/typed_data.ts";
import { entriesBetween } from "./audit.ts";
import { createRechecks } from "./rechecks.ts";
import { collect, eachOf, type Locate, type Located } from "./service.ts";
import { whyUnpayable } from "./token.ts";
import type { VoidingOptions } from "./voiding.ts";

type Payments = Awaited<ReturnType<typeof paymentsAt>>;

const SIGNED_AT_ONCE_MAX = 256;

export function signTask({ custody, signer, account, log }: VoidingOptions, providers: readonly EvmProvider[], locate: Locate) {
  const unpayable = createRechecks<boolean>();

  return async (signal: AbortSignal): Promise<void> => {
    const located = await locate(signal);
    const { terms, status } = located;
    const { round, height } = status;
    const unsignedIds = new Set((await collect(custody.open({ unsignedBy: account, signal }))).map(({ id }) => id));
    if (unsignedIds.size === 0) return;
    const open = (await collect(custody.open({ signal }))).sort((left, right) => left.number - right.number);
    // The contract is read last, so that it shows every payment whose record is gone.
    const payments = await readPayments(providers, located, signal);
    const { summary, isSettled } = payments;
    const queue = open.filter(({ id }) => !isSettled(id));
    // While all of them fit, none can hold up another.
    const contested = queue.reduce((sum, { amount }) => sum + amount, 0n) > summary.available ? queue : [];
    const [checks] = await Promise.allSettled([unpayable.run(contested, { summary, signal }, (each) => isUnpayable(each, payments))]);
    const signable = signableOf(open, { ...summary, isSettled, isUnpayable: (id) => unpayable.resultOf(id) === true });
    await eachOf(signable.filter(({ id }) => unsignedIds.has(id)).slice(0, SIGNED_AT_ONCE_MAX), signal, async ({ id }) => {
      // The list is the node's word, so only the proven record is signed. One from before this round may have been repaired since.
      const { value: record } = await custody.proveWithdrawal(id, { minHeight: height, signal });
      if (record === undefined) return;
      const signature = await signer.signTypedData(typedDataOf(terms, record));
      if ((await custody.sign({ id, round, signature }, { signal })) !== "known") log(`signed the withdrawal ${id}`);
    });
    if (checks.status === "rejected") throw checks.reason;
  };
}

/** A provider's lie can only change the order, so the first one that responds will do. */
async function readPayments(providers: readonly EvmProvider[], located: Located, signal: AbortSignal): Promise<Payments> {
  let failure: unknown;
  for (const evm of providers) {
    try {
      return await paymentsAt(evm, located, signal);
    } catch (error) {
      if (!(error instanceof EvmError)) throw error;
      failure ??= error;
    }
  }
  throw failure;
}

/** The contract's latest state, and which ids it has paid or voided by entries that the module has not applied. */
async function paymentsAt(evm: EvmProvider, { terms, status }: Located, signal: AbortSignal) {
  const reader = readContract(evm, terms);
  const summary = await reader.summary();
  const settledIds = new Set<string>();
  for await (const { kind, subject } of entriesBetween(reader, { from: status.count, to: summary.count, signal }))
    if (kind === "payment" || kind === "void") settledIds.add(subject);
  return { evm, reader, summary, contract: terms.contract, isSettled: (id: string): boolean => settledIds.has(id) };
}

async function isUnpayable(record: OpenWithdrawal, { evm, reader, summary, contract }: Payments): Promise<boolean> {
  if ((await whyUnpayable(evm, { ...summary, contract }, record)) !== undefined) return true;
  // On version 1 of the module, stolen keys could use up an id before its record was made.
  return ["paid", "voided"].includes((await reader.withdrawalStage(record.id)).stage);
}
