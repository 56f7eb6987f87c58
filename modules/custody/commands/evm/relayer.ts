/** A relayer. CU8: it requests each withdrawal that a quorum has signed. CU9: it pays each one after the delay. It needs no trust, and
 *  several may run. */

import { ask, type ContractReader, type ContractSummary, type EvmProvider, type PendingRequest } from "../../client/contract.ts";
import type { EvmError } from "../../client/evm_error.ts";
import type { WithdrawalSignatures } from "../../client/reads.ts";
import type { Readings } from "../../node/service_metrics.ts";
import { quorumOf } from "../../wire/terms.ts";
import { type Deployment, type SignedWithdrawal, typedDataOf } from "../../wire/typed_data.ts";
import { payCall, requestCall } from "./calls.ts";
import { loadLibrary } from "./libraries.ts";
import { BATCH_MAX, createBatchSender, isRefusal } from "./sender.ts";
import { locator, type Service, type ServiceOptions } from "./service.ts";
import { CURVE_ORDER, type EvmCall, etherOf } from "./signer.ts";

export interface RelayerTimes {
  /** How long a withdrawal is left alone after the contract has refused it, or paid it. Default: one minute. */
  readonly retryMs?: number | undefined;
  /** How long a transaction may stay unmined before it is replaced at a higher fee. Default: one minute. */
  readonly minedMsMax?: number | undefined;
}

interface Step {
  readonly id: string;
  readonly name: "requested" | "paid";
  readonly data: string;
}

const RETRY_MS = 60_000;

/** A relayer, for `runService`. */
export function createRelayer(options: ServiceOptions & RelayerTimes): Service {
  const { custody, evm, signer, log, retryMs = RETRY_MS } = options;
  const locate = locator(options);
  const sender = createBatchSender(options);
  const readings: Readings = {};
  /** When to look at an open withdrawal again, by its id. */
  const retries = new Map<string, number>();
  let postponedInPass = 0;
  function postpone(id: string): void {
    retries.set(id, performance.now() + retryMs);
    postponedInPass++;
  }
  function postponeRefused({ id, name }: Omit<Step, "data">, { message }: EvmError): void {
    postpone(id);
    log(`the withdrawal ${id} cannot be ${name} now: ${message}`);
  }

  async function stepsOf(terms: Deployment, reader: ContractReader, summary: ContractSummary, records: readonly WithdrawalSignatures[]) {
    const pending = new Map<string, PendingRequest>();
    if (summary.pendingCount > 0) for await (const request of reader.pending()) pending.set(request.id, request);
    const steps: Step[] = [];
    let { available } = summary;
    let witnesses: readonly string[] | undefined;
    postponedInPass = 0;
    for (const record of records) {
      if (steps.length === BATCH_MAX || postponedInPass === BATCH_MAX) break;
      const { id, amount } = record;
      const request = pending.get(id);
      if (request !== undefined) {
        if (request.payableAtMs > summary.timeMs || amount > available || !(await isRequestOf(record, request, reader))) continue;
        // A payment that the token refuses must not hold a part of the daily limit against the others.
        const refusal = await refusalOf(evm, { to: terms.contract, data: payCall(id) });
        if (refusal !== undefined) {
          postponeRefused({ id, name: "paid" }, refusal);
          continue;
        }
        available -= amount;
        steps.push({ id, name: "paid", data: payCall(id) });
        continue;
      }
      witnesses ??= (await reader.roles()).witnesses;
      const signatures = await quorumSignaturesOf(terms, record, witnesses);
      if (signatures === undefined) continue;
      // A record stays until its payment is finalized.
      if ((await reader.withdrawalStage(id)).stage === "paid") postpone(id);
      else steps.push({ id, name: "requested", data: requestCall(record, signatures) });
    }
    return steps;
  }

  async function relay(signal: AbortSignal): Promise<void> {
    const { terms, reader } = await locate(signal);
    const records: WithdrawalSignatures[] = [];
    for await (const record of custody.open({ signal })) records.push(record);
    records.sort((left, right) => left.number - right.number);
    readings.oldest_withdrawal_timestamp_seconds = records[0] && records[0].timeMs / 1_000;
    const openIds = new Set(records.map(({ id }) => id));
    for (const id of retries.keys()) if (!openIds.has(id)) retries.delete(id);
    const summary = await reader.summary();
    readings.paused = Number(summary.isPaused);
    readings.ether_balance = await etherOf(evm, signer);
    // CU44: those that were postponed come last, and take turns.
    const retryAtMsOf = ({ id }: WithdrawalSignatures): number => retries.get(id) ?? 0;
    const ready = records
      .filter((each) => retryAtMsOf(each) <= performance.now())
      .sort((left, right) => retryAtMsOf(left) - retryAtMsOf(right));
    const steps = summary.isPaused || ready.length === 0 ? [] : await stepsOf(terms, reader, summary, ready);
    if (steps.length === 0) return;
    const refusals = await sender.send(
      terms,
      steps.map(({ data }) => data),
      signal,
    );
    for (const [index, { id, name }] of steps.entries()) {
      const refusal = refusals[index];
      retries.delete(id);
      if (refusal === undefined) log(`${name} the withdrawal ${id}`);
      else postponeRefused({ id, name }, refusal);
    }
  }

  return { tasks: { relay }, readings, failing: new Map(), log };
}

const refusalOf = (evm: EvmProvider, call: EvmCall): Promise<EvmError | undefined> =>
  ask(evm, "eth_call", call, "latest").then(
    () => undefined,
    (error: unknown) => (isRefusal(error) ? error : Promise.reject(error)),
  );

export const isSameWithdrawal = (left: SignedWithdrawal, right: SignedWithdrawal): boolean =>
  (["id", "to", "amount", "count", "logHash"] as const).every((field) => left[field] === right[field]);

/** CU43: whether the request is this record, as it is now or as it was signed before a repair took its count back. */
export async function isRequestOf(record: SignedWithdrawal, request: SignedWithdrawal, reader: ContractReader): Promise<boolean> {
  if (request.count <= record.count) return isSameWithdrawal(record, request);
  if (!isSameWithdrawal(record, { ...request, count: record.count, logHash: record.logHash })) return false;
  return (await reader.entries({ after: record.count, max: 0, at: "latest" })).logHash === record.logHash;
}

/** CU7: the chain has not checked the signatures, and one that the contract refuses would fail the whole request. Returns a quorum of the
 *  contract's list in that list's order, or undefined. */
async function quorumSignaturesOf(
  deployment: Deployment,
  record: WithdrawalSignatures,
  witnesses: readonly string[],
): Promise<readonly string[] | undefined> {
  const quorum = quorumOf(witnesses.length);
  if (record.signatures.length < quorum) return undefined;
  const bySigner = new Map<string, string>();
  for (const { signature } of record.signatures) {
    if (!/1[bc]$/.test(signature) || BigInt(`0x${signature.slice(66, 130)}`) > CURVE_ORDER / 2n) continue;
    const recovering = loadLibrary("viem/utils").recoverTypedDataAddress({ ...typedDataOf(deployment, record), signature });
    // Bytes that are no signature count for nobody.
    bySigner.set((await recovering.catch(() => "")).toLowerCase(), signature);
  }
  const valid = witnesses.flatMap((witness) => bySigner.get(witness) ?? []);
  return valid.length < quorum ? undefined : valid.slice(0, quorum);
}
