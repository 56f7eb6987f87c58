/** Proves a transaction's result, and explains it. */

import { hashedPlanOf } from "../../types/modules/hashed_plan.ts";
import { MODULE_CODE_DESCRIPTIONS, MODULE_CODES } from "../../types/modules/result_codes.ts";
import {
  OPERATION_CODE_DESCRIPTIONS,
  OPERATION_CODES,
  TRANSACTION_CODE_DESCRIPTIONS,
  TRANSACTION_CODES,
} from "../../types/transactions/result_codes.ts";
import type { ExecutedStatus } from "../answers.ts";
import { exposureOf, isSealed, MAY_BE_PUBLIC } from "../exposure.ts";
import type { FollowResult } from "../follow.ts";
import type { GenesisAnswer } from "../genesis.ts";
import { canRetry } from "../http.ts";
import type { ProvenOutcome } from "../light_client.ts";
import { createLongPoll } from "../long_polls.ts";
import type { PreparedTransaction } from "../open.ts";
import { adviceOf, type Failure, fail, unanswered, withAdvice } from "./failures.ts";
import type { Receipt, TransactionOptions } from "./interface.ts";
import type { Unprovable } from "./later_proof.ts";
import type { Node } from "./nodes.ts";
import { type Relayed, statusAt } from "./relay.ts";
import type { Session } from "./session.ts";
import type { EncodedOperations } from "./transactions.ts";

export interface Outcome extends Pick<Receipt, "status" | "proven"> {
  readonly ok: true;
}

/** What the sender knows about a transaction's operations. Without `parts`, each slot counts as one operation. */
export interface Naming extends Pick<TransactionOptions, "codes"> {
  readonly parts?: EncodedOperations["parts"];
}

interface Reported extends Pick<TransactionOptions, "signal" | "order"> {
  readonly transaction: Relayed;
  readonly status: ExecutedStatus;
}

/** CL18: proves what a node has reported. CL31: the preferred node is first asked to hold the request until it has the proof. That takes no
 *  turn among the client's questions, which a priority call may need. Whatever fails there is left to the search among all nodes. */
export async function proveReported(
  { nodes, options }: Session,
  { transaction, status, signal, order }: Reported,
): Promise<Outcome | Failure> {
  const node = await nodes.inOrder()[0]?.connect();
  if (node?.ok === true && commitsToResults(node.chain)) {
    const receipt = await createLongPoll()(options.requestDeadlineMs / 2, async (waitMs) => ({
      ok: true,
      value: await node.light.receipt(transaction.hash, { waitMs, signal, order }),
    }));
    const proven = receipt.ok && receipt.value.ok ? receipt.value.value : undefined;
    if (proven?.height === status.height && proven.codes !== undefined && isAsReported(proven.codes, status)) {
      // CL15: the next read need not ask whether this node has that block.
      if (node.progress.height < status.height) node.progress.note({ height: status.height }, performance.now());
      return { ok: true, status, proven: "result" };
    }
    // A node whose proof fails is not believed about the order either.
    order?.discard();
  }
  return nodes.ask((each) => proveResult(each, transaction, signal), signal);
}

const isAsReported = (codes: NonNullable<ProvenOutcome["codes"]>, status: ExecutedStatus): boolean =>
  codes.code === status.code && codes.operationCodes.join() === status.operationCodes.join();

/** CL18: asks one node for a result and its proof. A node that does not know the transaction is given it, since the node that reported it
 *  as executed may have lied. */
export async function proveResult(
  node: Pick<Node, "rpc" | "chain"> & { readonly light: Pick<Node["light"], "receipt"> },
  transaction: Relayed,
  signal: AbortSignal | undefined,
): Promise<Outcome | Failure> {
  const answer = await statusAt(node.rpc, transaction, { signal });
  if (!answer.ok) return asPassing(unanswered(answer.failure));
  const status = answer.value;
  if (status.type !== "executed") return fail("behind", "No node can prove that it is final.");
  const receipt = await node.light.receipt(transaction.hash);
  if (!receipt.ok) return receipt.reason === "notFinal" ? fail("behind") : asPassing(withAdvice(receipt));
  const { height, codes } = receipt.value;
  if (height !== status.height) return fail("otherBlock");
  if (codes === undefined) return commitsToResults(node.chain) ? fail("noResultProof") : { ok: true, status, proven: "inclusion" };
  return isAsReported(codes, status)
    ? { ok: true, status, proven: "result" }
    : fail("wrongRoot", "The node reported another result than it proved.");
}

/** A node that restarts must not end the wait for a proof. */
const asPassing = (failure: Failure): Failure =>
  failure.reason === "unanswered" && canRetry(failure.failure) ? fail("behind", failure.advice) : failure;

/** X59. The genesis decides, so that a node cannot avoid the proof by denying that there is one. */
const commitsToResults = ({ genesis }: GenesisAnswer): boolean =>
  genesis.markets !== undefined || (hashedPlanOf(genesis.plan)?.modules.length ?? 0) > 0;

interface Explanation {
  readonly name: string;
  readonly meaning?: string | undefined;
  readonly advice?: string | undefined;
}

function kernelExplanationOf(code: number): Explanation | undefined {
  const tables: readonly (readonly [Readonly<Record<string, number>>, Readonly<Record<string, Omit<Explanation, "name">>>])[] = [
    [OPERATION_CODES, OPERATION_CODE_DESCRIPTIONS],
    [MODULE_CODES, MODULE_CODE_DESCRIPTIONS],
    [TRANSACTION_CODES, TRANSACTION_CODE_DESCRIPTIONS],
  ];
  for (const [codes, descriptions] of tables) {
    const name = Object.keys(codes).find((each) => codes[each] === code);
    if (name !== undefined) return { name, ...descriptions[name] };
  }
  return undefined;
}

/** CL14: codes are named by the client's own tables and declarations. The node's name is used only for a code that they lack. */
export function executedResult(
  { hash, nonce, bytes = new Uint8Array(0) }: Pick<Receipt, "hash" | "nonce"> & { readonly bytes?: Uint8Array },
  { status, proven }: Outcome,
  { parts = status.operationCodes.map((_, first) => ({ first, api: undefined })), codes = {} }: Naming,
): Unprovable {
  const given = Object.entries(codes).map(([name, each]) => ({ name, ...each }));
  const outcomes = (status.operationCodes.length === 0 ? [] : parts).map(({ first, api }) => {
    const code = status.operationCodes[first] ?? Number.NaN;
    const own = [...Object.values(api?.errors ?? {}), ...given].find((each) => each.code === code);
    const known: Explanation = own ?? kernelExplanationOf(code) ?? { name: status.operationCodeNames[first] ?? "unknown" };
    return { ...known, code };
  });
  const receipt = {
    type: "executed",
    hash,
    height: status.height,
    nonce,
    results: outcomes.map(({ name }) => name),
    proven,
    status,
  } as const;
  if (isSuccess(status)) return { ok: true, ...receipt };
  const failed = outcomes.filter(({ code }) => code !== OPERATION_CODES.ok && code !== OPERATION_CODES.linkedOperationFailed);
  const cause = failed.find(({ code }) => code !== OPERATION_CODES.accountExists) ?? failed[0];
  const { name, meaning, advice }: Explanation = cause ?? kernelExplanationOf(status.code) ?? { name: status.codeName };
  const hint = advice ?? status.advice ?? "See the result codes in the manual.";
  const warned = status.operationCodes.length === 0 ? withWarning(hint, { bytes }) : hint;
  return { ok: false, reason: name, meaning, advice: warned, ...exposureOf({ bytes }), ...receipt };
}

/** For a transaction that has ended without running. A node's advice is then often to sign it again (CL49). */
export const withWarning = (advice: string, transaction: Pick<PreparedTransaction, "bytes">): string =>
  isSealed(transaction) ? `${advice} ${MAY_BE_PUBLIC}` : advice;

/** An account that somebody else opened first is open, as the sender wanted. Operations that were linked to that one have failed. */
const isSuccess = ({ code, operationCodes }: ExecutedStatus): boolean =>
  code === TRANSACTION_CODES.ok ||
  (code === TRANSACTION_CODES.operationsFailed &&
    operationCodes.length > 0 &&
    operationCodes.every((each) => each === OPERATION_CODES.ok || each === OPERATION_CODES.accountExists));

export function whyUnfinished(result: Exclude<FollowResult, { type: "executed" }>): { readonly reason: string; readonly advice: string } {
  if (result.type === "dropped") return { reason: result.refusal.code, advice: result.refusal.advice };
  if (result.type === "aborted") return { reason: "aborted", advice: adviceOf({ type: "aborted" }) };
  const { failure } = result;
  if (failure?.type === "refused") return { reason: failure.code, advice: failure.advice };
  if (failure !== undefined) return { reason: "unanswered", advice: adviceOf(failure) };
  return { reason: "deadline", advice: "The chain did not finalize it in time; `sealstone why` says what it waits for." };
}
