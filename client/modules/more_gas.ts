/** GW12: after `workExceeded`, finds the gas that is missing, and whether the operations may be sent again. GW18: sends again
 *  what a block had no work for. */

import { GAS_KIND, gasSlot, SLOT_GAS_MAX } from "../../types/fees/work.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { OPERATION_CODES, TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { canTakeGasSlot, estimateGas, extraGasOf } from "../gas.ts";
import { unanswered } from "./failures.ts";
import type { OperationResult, TransactionOptions } from "./interface.ts";
import type { Session } from "./session.ts";

/** How often the operations are sent again. */
const REPEATS_MAX = 2;
/** The margin of a first repeat, if the operations use a database. An estimate misses a page split that another call has done since, or
 *  will leave to this one. */
const SPLIT_GAS = 128;
const UNEVEN_WORK = "The operations needed more gas than they had, as when a page of the database splits.";
const FULL_BLOCKS_MAX = 8;
const WAS_SEALED = "They were sealed and are public now, so they were not sent again. An open transaction gets its gas by itself.";

interface Sending {
  readonly session: Session;
  readonly slots: readonly Operation[];
  readonly options: TransactionOptions;
  readonly usesDatabase?: boolean;
  /** Sends these slots with a new nonce. */
  send(slots: readonly Operation[]): Promise<OperationResult>;
  /** Proves the result of what `send` has sent last. */
  prove(): Promise<OperationResult>;
  /** Of what `send` has sent last. */
  wasSealed(): boolean;
}

export async function sendWithGas(sending: Sending): Promise<OperationResult> {
  const { session, slots, options } = sending;
  const isFeeFixed = (options.fee ?? session.options.fee ?? "advised") !== "advised";
  const mayRepeat = options.nonce === undefined && options.urgent !== true && !isFeeFixed && canTakeGasSlot(slots, { isSealed: true });
  let sent = await sendUntilRun(sending, slots);
  for (let repeats = 0; ; repeats++) {
    if (!lacksWork(sent)) return sent;
    // A node that only claims the failure could read a sealed content from the estimate, or have the operations run twice.
    const result: OperationResult = sent.proven === "none" ? await sending.prove() : sent;
    if (!lacksWork(result)) return result;
    const codes = result.status.operationCodes;
    const undone = slots.filter(({ kind }, at) => kind !== GAS_KIND && codes[at] !== OPERATION_CODES.ok);
    const estimate = await estimateAt(session, undone, options.signal);
    const lacking = estimate === undefined ? 0 : extraGasOf(estimate);
    const extra = Math.min(SLOT_GAS_MAX, lacking + (sending.usesDatabase === true ? SPLIT_GAS * 4 ** repeats : 0));
    if (extra === 0) return result;
    const isComplete = estimate?.isComplete !== false;
    const needs =
      estimate === undefined || lacking === 0
        ? UNEVEN_WORK
        : `The operations that failed need ${isComplete ? "" : "more than "}${estimate.gasNeeded} gas, and have ${estimate.gas}.`;
    const advice = `${needs} ${isComplete ? `Send them again with gasSlot(${extra}) as the last operation.` : "Split them."}`;
    const hasNoneRun = result.proven === "result" && undone.length === slots.length;
    // Others could trade ahead of a content that is public now.
    if (sending.wasSealed()) return Object.assign(result, { advice: `${advice} ${WAS_SEALED}` });
    if (!mayRepeat || !isComplete || !hasNoneRun || repeats === REPEATS_MAX) return Object.assign(result, { advice });
    sent = await sendUntilRun(sending, [...slots, gasSlot(extra)]);
    if (sent.type === "notSent") return Object.assign(result, { advice: `${advice} That was not possible (${sent.reason}).` });
  }
}

async function sendUntilRun(sending: Sending, slots: readonly Operation[]): Promise<OperationResult> {
  let sent = await sending.send(slots);
  for (let blocks = 1; blocks < FULL_BLOCKS_MAX && sending.options.nonce === undefined && wasBlockFull(sent); blocks++) {
    // Its content is public now, so others could trade ahead of it.
    if (sending.wasSealed()) break;
    // A node that only claims it could have the operations run twice.
    const result: OperationResult = sent.proven !== "none" ? sent : await sending.prove();
    if (!wasBlockFull(result) || result.proven !== "result") return result;
    sent = await sending.send(slots);
  }
  return sent;
}

const wasBlockFull = (result: OperationResult): result is Extract<OperationResult, { type: "executed"; ok: false }> =>
  result.type === "executed" && !result.ok && result.status.code === TRANSACTION_CODES.blockFull;

const lacksWork = (result: OperationResult): result is Extract<OperationResult, { type: "executed"; ok: false }> =>
  result.type === "executed" && !result.ok && result.status.operationCodes.includes(MODULE_CODES.workExceeded);

/** A transaction that was executed is public, so this reveals nothing. Undefined: no node has given an estimate. */
async function estimateAt({ nodes, signer }: Session, operations: readonly Operation[], signal: AbortSignal | undefined) {
  if (signer === undefined || operations.length === 0) return undefined;
  const answer = await nodes.ask(async ({ rpc, chain: { chainId } }) => {
    const estimate = await estimateGas({ rpc, chainId, sender: signer.id, operations, signal });
    return estimate.ok ? estimate : unanswered(estimate.failure);
  }, signal);
  return answer.ok ? answer.value : undefined;
}
