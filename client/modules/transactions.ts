/** Turns operations of modules into the slots of one transaction, and its receipt into a result with the declared error. */

import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import { meantHint } from "../../types/near.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../types/transactions/transaction.ts";
import type { ExecutedStatus } from "../answers.ts";
import type { FollowResult } from "../follow.ts";
import type { PreparedTransaction } from "../open.ts";
import { adviceOf, type Failure, fail } from "./failures.ts";
import type { ModuleOperation, OperationResult } from "./interface.ts";

export interface EncodedOperations {
  readonly ok: true;
  readonly slots: readonly Operation[];
  /** For each operation that was given: its first slot, and its module unless it is the kernel's. */
  readonly parts: readonly { readonly first: number; readonly api: ModuleApi | undefined }[];
}

/** The result of the operations of a linked chain that did not fail themselves. */
const LINKED_FAILED = 1;

/** `isAtomic` links each operation to the next, so that all succeed or none does. */
export function encodeOperations(
  operations: readonly (ModuleOperation | Operation)[],
  { isAtomic }: { readonly isAtomic: boolean },
): EncodedOperations | Failure {
  const slots: Operation[] = [];
  const parts: EncodedOperations["parts"][number][] = [];
  for (const [index, operation] of operations.entries()) {
    const own = "api" in operation ? slotsOf(operation) : [operation];
    if (!Array.isArray(own)) return own;
    parts.push({ first: slots.length, api: "api" in operation ? operation.api : undefined });
    const isLinked = isAtomic && index < operations.length - 1;
    slots.push(
      ...own.map((slot, at) => (isLinked && at === own.length - 1 ? { ...slot, flags: slot.flags | OPERATION_FLAG_LINKED } : slot)),
    );
  }
  return { ok: true, slots, parts };
}

function slotsOf({ api, name, input }: ModuleOperation): Operation[] | Failure {
  const layout = api.operations[name];
  if (layout === undefined) return fail("badInput", `The module "${api.name}" has no operation "${name}".`);
  const failure = checkInput(layout, input);
  if (failure !== undefined) return failure;
  const payload = new Uint8Array(layout.bytes);
  layout.encode(input as Values, payload, 0);
  return encodeLongOperation({ module: api.id, operation: layout.number, payload });
}

/** Undefined if `input` has a valid value for each field. */
export function checkInput({ name, fields, check }: Pick<Layout, "name" | "fields" | "check">, input: unknown): Failure | undefined {
  const error = check(input);
  if (error === undefined) return undefined;
  const unknown = Object.keys(Object(input) as object).find((key) => !Object.hasOwn(fields, key));
  const hint = unknown === undefined ? "" : `; there is no field "${unknown}"${meantHint(unknown, Object.keys(fields))}`;
  return fail("badInput", `${name}: ${error}${hint}`);
}

/** CL14: a module's error is named by our own declaration; only the kernel's errors are named by the node. */
export function executedResult(transaction: PreparedTransaction, status: ExecutedStatus, { parts }: EncodedOperations): OperationResult {
  const outcomes = (status.operationCodes.length === 0 ? [] : parts).map(({ first, api }) => {
    const code = status.operationCodes[first];
    const declared = Object.values(api?.errors ?? {}).find((each) => each.code === code);
    return { code, name: declared?.name ?? status.operationCodeNames[first] ?? "unknown", advice: declared?.advice };
  });
  const executed = { type: "executed", hash: transaction.hash, height: status.height, results: outcomes.map(({ name }) => name) } as const;
  if (status.code === 0) return { ok: true, ...executed, status };
  const failed = outcomes.find(({ code }) => code !== 0 && code !== LINKED_FAILED);
  const advice = failed?.advice ?? status.advice ?? "See the result codes in ledger/SPEC.md.";
  return { ok: false, reason: failed?.name ?? status.codeName, advice, ...executed, status };
}

export function unfinishedResult(
  result: Exclude<FollowResult, { type: "executed" }> & { readonly transaction: PreparedTransaction },
): OperationResult {
  const { transaction, mayHappenUntil } = result;
  return { ok: false, type: "unfinished", ...whyUnfinished(result), transaction, mayHappenUntil };
}

function whyUnfinished(result: Exclude<FollowResult, { type: "executed" }>): { readonly reason: string; readonly advice: string } {
  if (result.type === "dropped") return { reason: result.refusal.code, advice: result.refusal.advice };
  if (result.type === "aborted") return { reason: "aborted", advice: adviceOf({ type: "aborted" }) };
  const { failure } = result;
  if (failure?.type === "refused") return { reason: failure.code, advice: failure.advice };
  if (failure !== undefined) return { reason: "unanswered", advice: adviceOf(failure) };
  return {
    reason: "deadline",
    advice: "The transaction was not final in time. It may still be executed; follow its hash before you send it again.",
  };
}
