/** A relayer. CU8: it requests each withdrawal that a quorum has signed. CU9: it pays each one after the delay. CU61: it sends the
 *  voids that a quorum has signed. It needs no trust, and several may run. */

import { ask, type ContractSummary, isOperating, type PendingRequest } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import type { VoidSignatures, WithdrawalSignatures } from "../../client/reads.ts";
import type { Readings } from "../../node/service_metrics.ts";
import { quorumOf } from "../../wire/terms.ts";
import { type SignedWithdrawal, typedDataOf, voidTypedDataOf } from "../../wire/typed_data.ts";
import { payCall, requestCall, voidCall } from "./calls.ts";
import { loadLibrary, type TypedData } from "./libraries.ts";
import { asItemError, BATCH_MAX, createBatchSender, GWEI } from "./sender.ts";
import { collect, type Located, locator, type Service, type ServiceOptions } from "./service.ts";
import { CURVE_ORDER, etherOf } from "./signer.ts";
import { whyUnpayable } from "./token.ts";

export interface RelayerOptions extends ServiceOptions {
  /** How long a withdrawal is left alone after it has failed, or was settled. Default: one minute. */
  readonly retryMs?: number | undefined;
  /** How long a transaction may stay unmined before it is replaced at a higher fee. Default: one minute. */
  readonly minedMsMax?: number | undefined;
  /** The most that it pays for one gas, in wei. Default: 100 gwei on Ethereum, and no fixed cap elsewhere. */
  readonly gasPriceMax?: bigint | undefined;
}

interface Call {
  readonly type: "requested" | "paid" | "voided";
  readonly id: string;
  readonly data: string;
}

/** settled: the record stays until the contract's entry is finalized. */
type Step =
  Call | { readonly type: "waiting" } | { readonly type: "settled" } | { readonly type: "unpayable" | "failed"; readonly why: string };

interface Pass extends Located, Pick<ServiceOptions, "custody" | "evm"> {
  readonly summary: ContractSummary;
  readonly witnesses: readonly string[];
  readonly pending: ReadonlyMap<string, PendingRequest>;
  readonly voids: ReadonlyMap<string, VoidSignatures>;
  /** What the daily limit leaves after the payments of this pass. */
  available: bigint;
}

const RETRY_MS = 60_000;
/** Other chains price gas in other coins, so no number fits them all. */
export const ETHEREUM = { chainId: 1, gasPriceMax: 100n * GWEI } as const;

/** A relayer, for `runService`. */
export function createRelayer(options: RelayerOptions): Service {
  const { custody, evm, signer, log, retryMs = RETRY_MS, gasPriceMax } = options;
  const locate = locator(options);
  const gasPriceMaxOn = (chainId: number) => gasPriceMax ?? (chainId === ETHEREUM.chainId ? ETHEREUM.gasPriceMax : undefined);
  const sender = createBatchSender({ ...options, gasPriceMaxOn });
  const readings: Readings = {};
  /** When to look at an open withdrawal again, by its id. */
  const retries = new Map<string, { readonly atMs: number; readonly isUnpayable?: boolean }>();

  async function callsOf(pass: Pass, records: readonly WithdrawalSignatures[], signal: AbortSignal): Promise<readonly Call[]> {
    const calls: Call[] = [];
    let postponed = 0;
    for (const record of records) {
      if (calls.length === BATCH_MAX || postponed === BATCH_MAX) break;
      signal.throwIfAborted();
      const step = await stepOf(record, pass).catch((error: unknown): Step => ({ type: "failed", why: asItemError(error).message }));
      if ("data" in step) calls.push(step);
      else if (step.type !== "waiting") {
        postponed++;
        retries.set(record.id, { atMs: performance.now() + retryMs, isUnpayable: step.type === "unpayable" });
        if (step.type !== "settled") log(`the withdrawal ${record.id} cannot be paid now: ${step.why}`);
        // Further failures must not use up the provider's limit before these calls are sent.
        if (step.type !== "settled" && calls.length > 0) break;
      }
    }
    return calls;
  }

  async function relay(signal: AbortSignal): Promise<void> {
    const located = await locate(signal);
    const records = (await collect(custody.open({ signal }))).sort((left, right) => left.number - right.number);
    const openIds = new Set(records.map(({ id }) => id));
    for (const id of retries.keys()) if (!openIds.has(id)) retries.delete(id);
    // One that nobody can pay would hide every real stall.
    const payable = records.filter(({ id }) => retries.get(id)?.isUnpayable !== true);
    readings.oldest_withdrawal_timestamp_seconds = payable[0] && payable[0].timeMs / 1_000;
    readings.unpayable_withdrawals = records.length - payable.length;
    const summary = await located.reader.summary();
    readings.paused = Number(summary.isPaused);
    readings.ether_balance = await etherOf(evm, signer);
    // CU44: those that were postponed come last, and take turns.
    const retryAtMsOf = ({ id }: WithdrawalSignatures): number => retries.get(id)?.atMs ?? 0;
    const ready = records
      .filter((each) => retryAtMsOf(each) <= performance.now())
      .sort((left, right) => retryAtMsOf(left) - retryAtMsOf(right));
    if (ready.length === 0 || !isOperating(summary)) return;
    const calls = await callsOf(await passOf(options, { ...located, summary }, signal), ready, signal);
    if (calls[0] === undefined) return;
    // If this batch is not mined, another call leads the next one.
    retries.set(calls[0].id, { atMs: performance.now() });
    const errors = await sender.send(
      located.terms,
      calls.map(({ data }) => data),
      signal,
    );
    for (const [index, { id, type }] of calls.entries()) {
      const error = errors[index];
      if (error === undefined) retries.delete(id);
      else retries.set(id, { atMs: performance.now() + retryMs });
      log(error === undefined ? `${type} the withdrawal ${id}` : `the withdrawal ${id} cannot be ${type} now: ${error.message}`);
    }
  }

  return { tasks: { relay }, readings, failing: new Map(), log };
}

async function passOf({ custody, evm }: ServiceOptions, located: Located & Pick<Pass, "summary">, signal: AbortSignal): Promise<Pass> {
  const { summary } = located;
  const pending = new Map<string, PendingRequest>();
  if (summary.pendingCount > 0) for await (const request of located.reader.pending()) pending.set(request.id, request);
  const { witnesses } = await located.reader.roles();
  const voids = new Map<string, VoidSignatures>();
  if (located.status.canVoid) for await (const each of custody.voids({ signal })) voids.set(each.id, each);
  return { ...located, custody, evm, witnesses, pending, voids, available: summary.available };
}

async function stepOf(record: WithdrawalSignatures, pass: Pass): Promise<Step> {
  const { terms, summary, witnesses, pending } = pass;
  const { id } = record;
  const voiding = pass.voids.get(id);
  const againstIt = voiding && (await quorumSignaturesOf(voidTypedDataOf(terms, id), voiding.signatures, witnesses));
  if (againstIt !== undefined)
    return (await isSettled(id, pass)) ? { type: "settled" } : { type: "voided", id, data: voidCall(id, againstIt) };
  if (summary.isPaused || voiding?.isCancelled === true) return { type: "waiting" };
  const request = pending.get(id);
  if (request !== undefined) return paymentOf(record, request, pass);
  const signatures = await quorumSignaturesOf(typedDataOf(terms, record), record.signatures, witnesses);
  if (signatures === undefined) return { type: "waiting" };
  if (await isSettled(id, pass)) return { type: "settled" };
  return (await unpayableOf(record, pass)) ?? { type: "requested", id, data: requestCall(record, signatures) };
}

async function paymentOf(record: WithdrawalSignatures, request: PendingRequest, pass: Pass): Promise<Step> {
  const { evm, terms, summary } = pass;
  const { id, amount } = record;
  if (request.payableAtMs > summary.timeMs || amount > pass.available) return { type: "waiting" };
  if (!(await isRequestOf(record, request, pass))) return { type: "waiting" };
  // A payment that fails must not hold a part of the daily limit against the others.
  const result = await ask(evm, "eth_call", { to: terms.contract, data: payCall(id) }, "latest").catch(asItemError);
  if (result instanceof EvmError) return { type: "unpayable", why: result.message };
  pass.available -= amount;
  return { type: "paid", id, data: payCall(id) };
}

const isSettled = async (id: string, { reader }: Pass): Promise<boolean> =>
  ["paid", "voided"].includes((await reader.withdrawalStage(id)).stage);

/** It only saves the gas of a request, so one that the node cannot assess is requested. */
async function unpayableOf(record: WithdrawalSignatures, { evm, terms, summary }: Pass): Promise<Step | undefined> {
  const why = await whyUnpayable(evm, { ...summary, contract: terms.contract }, record).catch(asItemError);
  return typeof why === "string" ? { type: "unpayable", why } : undefined;
}

export const isSameWithdrawal = (left: SignedWithdrawal, right: SignedWithdrawal): boolean =>
  (["id", "to", "amount", "count", "logHash"] as const).every((field) => left[field] === right[field]);

/** CU43: whether the request is this record, as it is now or as it was signed before a repair changed its count. */
export async function isRequestOf(
  record: SignedWithdrawal,
  request: SignedWithdrawal,
  { custody, reader, summary }: Pick<Pass, "custody" | "reader" | "summary">,
): Promise<boolean> {
  // The predecessor may have paid this record, and stolen keys can keep the module from learning that.
  if (record.count < (summary.firstCount ?? 0)) return false;
  if (request.count === record.count) return isSameWithdrawal(record, request);
  if (!isSameWithdrawal(record, { ...request, count: record.count, logHash: record.logHash })) return false;
  if (request.count < record.count && (await custody.status()).repairs === 0) return false;
  const { logHash } = await reader.entries({ after: record.count, max: 0, at: "latest" });
  if (logHash === undefined) throw new EvmError("behind", "The EVM node's log ends before the record's count.");
  return logHash === record.logHash;
}

/** CU7: the chain has not checked the signatures, and one that the contract refuses would fail the whole request. Returns a quorum of the
 *  contract's list in that list's order, or undefined. */
async function quorumSignaturesOf(
  message: TypedData,
  posted: WithdrawalSignatures["signatures"],
  witnesses: readonly string[],
): Promise<readonly string[] | undefined> {
  const quorum = quorumOf(witnesses.length);
  if (posted.length < quorum) return undefined;
  const bySigner = new Map<string, string>();
  for (const { signature } of posted) {
    if (!/1[bc]$/.test(signature) || BigInt(`0x${signature.slice(66, 130)}`) > CURVE_ORDER / 2n) continue;
    const recovering = loadLibrary("viem/utils").recoverTypedDataAddress({ ...message, signature });
    // Bytes that are no signature count for nobody.
    bySigner.set((await recovering.catch(() => "")).toLowerCase(), signature);
  }
  const valid = witnesses.flatMap((witness) => bySigner.get(witness) ?? []);
  return valid.length < quorum ? undefined : valid.slice(0, quorum);
}
