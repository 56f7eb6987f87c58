/** A watcher. It pauses the contract for a request without a record (CU83), and audits the books, where it pauses for a deficit (CU111). */

import { type ContractSummary, isOperating, PAGE_MAX, type PendingRequest } from "../../client/contract.ts";
import { EvmError } from "../../client/evm_error.ts";
import type { Readings } from "../../node/service_metrics.ts";
import { hasPhases, returnsTransfers } from "../../versions.ts";
import { isReturnId, moveIdOf } from "../../wire/log.ts";
import { isDeficitToPause, pauseReasonOf } from "../../wire/pausing.ts";
import type { Deployment } from "../../wire/typed_data.ts";
import { auditCustody, type CustodyAudit, lineageOf } from "./audit.ts";
import { pauseCall } from "./calls.ts";
import { followMoves } from "./following.ts";
import { UNLIMITED } from "./moving.ts";
import { type BatchSender, createBatchSender } from "./sender.ts";
import { collect, locator, type Service, type ServiceOptions } from "./service.ts";
import { addressOfSigner, etherOf } from "./signer.ts";
import { carryOver, proveAll, type Watched } from "./verdicts.ts";

export interface WatcherOptions extends ServiceOptions {
  /** Where the contract is. With it, a watcher that starts while its Sealstone node is down can still pause. */
  readonly deployment?: Deployment | undefined;
  /** How long one pass waits for proofs. Default: an eighth of the contract's delay, and at most 30 seconds. */
  readonly proofsMsMax?: number | undefined;
  /** How long it bears a request about which its node proves nothing. Default: half of the contract's delay. */
  readonly graceMs?: number | undefined;
  /** The first contract moves its funds by a request without a record. It lets that one pass if it pays this address, and follows it. */
  readonly successor?: string | undefined;
}

/** What the two tasks share. */
interface Shared {
  readonly readings: Readings;
  /** Once it is known, a pause needs no Sealstone node. */
  deployment: Deployment | undefined;
  /** The module's contract and its predecessors. The first contract's successor is among them once a plan has named it. */
  lineage: readonly string[];
  readonly sender: BatchSender;
}

const PROOFS_MS_MAX = 30_000;
/** A pause has priority, so its fee rises sooner than a relayer's. */
const MINED_MS_MAX = 25_000;
/** A block of this age is no sign of lag, however short the contract's delay is. */
const BLOCK_AGE_MS_MIN = 60_000;
/** One pass may fail because the provider has gone down, whatever the list holds. */
const FAILED_PASSES_MIN = 2;

/** A watcher, for `runService`. */
export function createWatcher(options: WatcherOptions): Service {
  const sender = createBatchSender({ ...options, minedMsMax: MINED_MS_MAX });
  const shared: Shared = { readings: {}, deployment: options.deployment, lineage: [], sender };
  const tasks = { watch: watchTask(options, shared), audit: auditTask(options, shared) };
  return { tasks, readings: shared.readings, failing: new Map(), log: options.log };
}

function watchTask(options: WatcherOptions, shared: Shared) {
  const { custody, evm, log } = options;
  const { readings, sender } = shared;
  let watched: readonly Watched[] = [];
  let returnIds = new Set<string>();
  /** CU41: the last pass has had a pause mined, or a void has forestalled it. */
  let hasSentPause = false;
  /** CU45: the passes that have begun on a long list of requests since the last one that has finished. */
  let unfinished: { readonly sinceMs: number; readonly passes: number } | undefined;

  return async (signal: AbortSignal): Promise<void> => {
    shared.deployment ??= await custody.terms({ signal });
    const successors = [options.successor ?? [], shared.lineage].flat();
    const { deployment, reader, summary } = await followMoves(evm, shared.deployment, { successors, signal });
    const { isPaused, pendingCount, payDelayMs, timeMs } = summary;
    const { graceMs = payDelayMs / 2, proofsMsMax = Math.min(payDelayMs / 8, PROOFS_MS_MAX) } = options;
    // The time of the last block stands still while the EVM node lags, or no block is made.
    const nowMs = Math.max(timeMs, Date.now());
    readings.paused = Number(isPaused);
    const payableCount = !isPaused && isOperating(summary) ? pendingCount : 0;
    unfinished = payableCount > PAGE_MAX ? { sinceMs: unfinished?.sinceMs ?? nowMs, passes: (unfinished?.passes ?? 0) + 1 } : undefined;
    if (unfinished !== undefined && unfinished.passes > FAILED_PASSES_MIN && nowMs >= unfinished.sinceMs + payDelayMs / 4) {
      const [error] = await sender.send(deployment, [pauseCall("0")], signal);
      if (error !== undefined) throw error;
      return log(`sent a pause: ${pendingCount} requests are pending, and they cannot be read in time`);
    }
    const requests = payableCount > 0 ? await collect(reader.pending(), signal) : [];
    // CU64: a return has no record. The first contract would pay such an id from the customers' money.
    const returns = returnsTransfers(summary.version) ? requests.filter(({ id }) => isReturnId(id)) : [];
    for (const { id, to, amount } of returns) if (!returnIds.has(id)) log(`the request ${id} returns ${amount} smallest units to ${to}`);
    returnIds = new Set(returns.map(({ id }) => id));
    readings.pending_returns = returnIds.size;
    watched = carryOver(
      watched,
      requests.filter((each) => !returnIds.has(each.id) && !isMove(each, summary, options)),
      nowMs,
    );
    const unmatched = () => watched.filter(({ verdict }) => verdict !== "genuine");
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(proofsMsMax)]);
    const [proofs] = await Promise.allSettled([proveAll(unmatched(), { custody, reader, summary, nowMs, signal: deadline })]);
    // A watcher that is being stopped has not looked.
    signal.throwIfAborted();
    readings.unmatched_requests = unmatched().length;
    const overdue = pauseReasonOf(watched, { nowMs, payDelayMs, graceMs });
    if (overdue === undefined) hasSentPause = false;
    else {
      const { id } = overdue.request;
      const [error] = await sender.send(deployment, [pauseCall(hasSentPause ? "0" : id)], signal);
      // CU41: stolen keys can void the named request at once, and then the pause already fails at its estimate.
      if (error !== undefined && (await reader.withdrawalStage(id)).stage === "voided") hasSentPause = true;
      const why = overdue.verdict === "forged" ? "the chain has none that matches" : "the node is down or behind";
      if (error === undefined) log(`sent a pause: no record is proven for the request ${id}; ${why}`);
      else if (error.code !== "paused") throw error;
      hasSentPause ||= error === undefined;
    }
    unfinished = undefined;
    if (proofs.status === "rejected") throw proofs.reason;
    requireRecent(summary);
  };
}

/** CU67: until the owner has closed deposits and named the movers, only stolen keys would sign this request. */
const isMove = ({ id, to }: PendingRequest, { version, depositMin }: ContractSummary, { successor }: WatcherOptions): boolean =>
  !hasPhases(version) && depositMin === UNLIMITED && to === successor?.toLowerCase() && id === moveIdOf(to);

const isLagging = ({ timeMs, payDelayMs }: ContractSummary): boolean => Date.now() - timeMs > Math.max(payDelayMs / 4, BLOCK_AGE_MS_MIN);

/** CU42: without this, a watcher that sees no new request would look healthy. */
function requireRecent(summary: ContractSummary): void {
  const seconds = Math.round((Date.now() - summary.timeMs) / 1_000);
  if (isLagging(summary)) throw new EvmError("behind", `The EVM node's latest block is ${seconds} s old, so new requests go unseen.`);
}

function auditTask(options: WatcherOptions, shared: Shared) {
  const { custody, evm, signer, log, deployment: given } = options;
  const { readings } = shared;
  const locate = locator(options);
  let problems = "";
  return async (signal: AbortSignal): Promise<void> => {
    readings.ether_balance = await etherOf(evm, signer);
    const { terms } = await locate(signal);
    const lineage = await lineageOf(evm, terms);
    const isRelated = async ({ evmChainId, contract }: Deployment): Promise<boolean> =>
      evmChainId === terms.evmChainId &&
      (lineage.includes(contract.toLowerCase()) || (await lineageOf(evm, { evmChainId, contract })).includes(terms.contract));
    if (given !== undefined && !(await isRelated(given)))
      throw new EvmError(
        "badInput",
        `This watcher watches another contract than the module's, ${terms.contract} on chain ${terms.evmChainId}.`,
      );
    shared.lineage = lineage;
    const found = await auditCustody({ custody, evm, signal });
    const { chain, contract } = found;
    readings.books_agree = Number(found.booksAgree);
    readings.settings_agree = Number(found.settingsAgree);
    readings.token_frozen = Number(found.isFrozen);
    readings.change_proposed = Number(contract.proposed !== undefined);
    readings.exit_proposed = Number(contract.phase !== "open");
    readings.payments_held = Number(contract.heldUntilMs !== undefined);
    readings.may_pause = Number(contract.watchers.includes(addressOfSigner(signer)));
    readings.credits_stopped = Number(chain.stoppedBy.length > 0);
    readings.under_repair = Number(chain.isUnderRepair);
    readings.log_alarms = chain.alarms;
    if (found.problems.join(" ") !== problems) log(found.problems.join(" ") || "the audit finds no problem any more");
    problems = found.problems.join(" ");
    if (readings.may_pause === 0 || !(await hasProvenDeficit(found, options, signal))) return;
    const [error] = await shared.sender.send(terms, [pauseCall("0")], signal);
    if (error === undefined) log(`sent a pause: the module has a proven deficit of ${chain.deficit.text}`);
    else if (error.code !== "paused") throw error;
  };
}

/** CU111: both chains must show it, and neither node may lag. */
async function hasProvenDeficit({ booksAgree, chain, contract }: CustodyAudit, { custody }: WatcherOptions, signal: AbortSignal) {
  if (booksAgree || contract.isPaused || !isOperating(contract) || isLagging(contract)) return false;
  // CU20: the first contract's move counts as a deficit until the plan.
  if (!hasPhases(contract.version) && contract.depositMin === UNLIMITED) return false;
  if (!isDeficitToPause({ ...contract, deficit: chain.deficit.units, isUnderRepair: chain.isUnderRepair })) return false;
  const { value: deficit, timeMs } = await custody.proveDeficit({ minHeight: chain.height, signal });
  return deficit > 0n && Date.now() - timeMs <= BLOCK_AGE_MS_MIN;
}
