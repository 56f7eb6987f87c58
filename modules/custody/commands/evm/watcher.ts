/** A watcher. CU11: it pauses the contract if a request has no proven record after half of its delay. It also audits the books. */

import { type ContractReader, type PendingRequest, readContract } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import { firstLogHashOf } from "../../crypto/hashes.ts";
import type { Readings } from "../../node/service_metrics.ts";
import type { Deployment } from "../../wire/typed_data.ts";
import { auditCustody } from "./audit.ts";
import { pauseCall } from "./calls.ts";
import { isRequestOf, isSameWithdrawal } from "./relayer.ts";
import { createBatchSender } from "./sender.ts";
import { eachOf, locator, type Service, type ServiceOptions } from "./service.ts";
import { addressOfSigner, etherOf } from "./signer.ts";

export interface WatcherOptions extends ServiceOptions {
  /** Where the contract is. With it, a watcher that starts while its Sealstone node is down can still pause. */
  readonly deployment?: Deployment | undefined;
  /** How long one pass waits for proofs. Default: an eighth of the contract's delay, and at most 30 seconds. */
  readonly proofsMsMax?: number | undefined;
}

const PROOFS_MS_MAX = 30_000;
/** A pause has priority, so its fee rises sooner than a relayer's. */
const MINED_MS_MAX = 25_000;
/** A block of this age is no sign of lag, however short the contract's delay is. */
const BLOCK_AGE_MS_MIN = 60_000;

/** A watcher, for `runService`. */
export function createWatcher(options: WatcherOptions): Service {
  const { custody, evm, signer, log } = options;
  const locate = locator(options);
  const sender = createBatchSender({ ...options, minedMsMax: MINED_MS_MAX });
  const readings: Readings = {};
  /** The proven records of requests that are still pending, by id. */
  let cleared = new Map<string, PendingRequest>();
  const isCleared = (request: PendingRequest): boolean => {
    const known = cleared.get(request.id);
    return known !== undefined && isSameWithdrawal(known, request);
  };

  /** A node that is behind or down proves nothing, and so clears nothing. */
  const prove = (requests: readonly PendingRequest[], reader: ContractReader, signal: AbortSignal): Promise<void> =>
    eachOf(requests, signal, async (request) => {
      const { value: record } = await custody.proveWithdrawal(request.id, { signal });
      if (record !== undefined && (await isRequestOf(record, request, reader))) cleared.set(request.id, request);
    });

  /** CU41: the last pass has had a pause mined. */
  let hasSentPause = false;

  async function watch(signal: AbortSignal): Promise<void> {
    const deployment = options.deployment ?? (await locate(signal)).terms;
    const reader = readContract(evm, deployment);
    const { isPaused, pendingCount, payDelayMs, timeMs } = await reader.summary();
    readings.paused = Number(isPaused);
    const requests: PendingRequest[] = [];
    if (pendingCount > 0 && !isPaused) for await (const request of reader.pending()) requests.push(request);
    cleared = new Map(requests.filter(isCleared).map((request) => [request.id, request]));
    const deadline = AbortSignal.timeout(options.proofsMsMax ?? Math.min(payDelayMs / 8, PROOFS_MS_MAX));
    const unproven = requests.filter((request) => !isCleared(request)).sort((left, right) => left.payableAtMs - right.payableAtMs);
    const [proofs] = await Promise.allSettled([prove(unproven, reader, AbortSignal.any([signal, deadline]))]);
    // A watcher that is being stopped has not looked.
    signal.throwIfAborted();
    const unmatched = unproven.filter((request) => !isCleared(request));
    readings.unmatched_requests = unmatched.length;
    // The time of the last block stands still while the EVM node lags, or no block is made.
    const overdue = unmatched.filter(({ payableAtMs }) => Math.max(timeMs, Date.now()) >= payableAtMs - payDelayMs / 2);
    // The newest of them is the last that can be paid, and the pause must name one that is still pending.
    const id = overdue.at(-1)?.id;
    if (id === undefined) hasSentPause = false;
    else {
      const [refusal] = await sender.send(deployment, [pauseCall(hasSentPause ? "0" : id)], signal);
      if (refusal === undefined) log(`sent a pause: no record is proven for the request ${id}`);
      else if (refusal.code !== "paused") throw refusal;
      hasSentPause ||= refusal === undefined;
    }
    if (proofs.status === "rejected") throw proofs.reason;
    // CU42: without this, a watcher that sees no new request would look healthy.
    const ageMs = Date.now() - timeMs;
    if (ageMs > Math.max(payDelayMs / 4, BLOCK_AGE_MS_MIN))
      throw new EvmError("behind", `The EVM node's latest block is ${Math.round(ageMs / 1_000)} s old, so new requests go unseen.`);
  }

  let problems = "";
  async function audit(signal: AbortSignal): Promise<void> {
    readings.ether_balance = await etherOf(evm, signer);
    const { chain, contract, ...found } = await auditCustody({ custody, evm, signal });
    if (options.deployment !== undefined && firstLogHashOf(options.deployment) !== firstLogHashOf(chain))
      throw new EvmError(
        "badInput",
        `This watcher watches another contract than the module's, ${chain.contract} on chain ${chain.evmChainId}.`,
      );
    readings.books_agree = Number(found.booksAgree);
    readings.settings_agree = Number(found.settingsAgree);
    readings.change_proposed = Number(contract.proposed !== undefined);
    readings.may_pause = Number(contract.watchers.includes(addressOfSigner(signer)));
    readings.log_alarms = chain.alarms;
    if (found.problems.join(" ") !== problems) log(found.problems.join(" ") || "the audit finds no problem any more");
    problems = found.problems.join(" ");
  }

  return { tasks: { watch, audit }, readings, failing: new Map(), log };
}
