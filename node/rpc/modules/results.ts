/** Names the result codes of a receipt. A code from 128 belongs to the module of its operation, so naming it takes the transaction's content. */

import type { Height } from "../../../types/ids.ts";
import { ERROR_CODE_FIRST } from "../../../types/modules/limits.ts";
import { localErrorsOf, MODULE_CODE_DESCRIPTIONS } from "../../../types/modules/result_codes.ts";
import { OPERATION_CODE_DESCRIPTIONS, OPERATION_CODES, TRANSACTION_CODE_DESCRIPTIONS } from "../../../types/transactions/result_codes.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { type BlockContents, slotsOf, type TransactionContent } from "../../history/contents.ts";
import { declarationsOf } from "../../modules/declarations.ts";
import { ask } from "../../threads/ask.ts";
import type { NodeCore } from "../core.ts";

export interface NamedResults {
  readonly codeName: string;
  readonly operationCodeNames: readonly string[];
  /** For the first failure; undefined on a chain that has never had an upgrade plan. */
  readonly advice: string | undefined;
  /** For the failure of one slot, under the same condition. */
  hintAt(position: number): string | undefined;
}

const HINTS = new Map<string, { readonly advice: string }>(
  Object.entries({ ...TRANSACTION_CODE_DESCRIPTIONS, ...OPERATION_CODE_DESCRIPTIONS, ...MODULE_CODE_DESCRIPTIONS }),
);

/** The contents of an executed block; undefined if this node does not have it. */
export async function contentsAt(core: Pick<NodeCore, "blockAt" | "contents">, height: Height): Promise<BlockContents | undefined> {
  const { block, operation } = (await ask(core, "blockAt", height)) ?? {};
  return block && operation && core.contents?.({ block, operation });
}

export const hasModuleCode = (operationCodes: readonly number[]): boolean => operationCodes.some((code) => code >= ERROR_CODE_FIRST);

/** `content` is called only for a receipt with a module's own code, since reading a sealed transaction means decrypting it. */
export function nameResults(
  core: Pick<NodeCore, "declared" | "describeCode">,
  { code, operationCodes }: { readonly code: number; readonly operationCodes: readonly number[] },
  content: () => TransactionContent | undefined,
): NamedResults {
  const apis = code === 0 ? undefined : declarationsOf(core.declared);
  const bytes = apis !== undefined && hasModuleCode(operationCodes) ? content()?.operations : undefined;
  const slots = slotsOf(bytes ?? new Uint8Array(0));
  const all = Array.from({ length: slots.length }, (_, index) => slots.at(index) as Operation);
  // Of several versions, `localErrorsOf` prefers the last one.
  const local = localErrorsOf(all, operationCodes, apis?.toReversed() ?? []);
  const codeName = core.describeCode(code);
  const operationCodeNames = operationCodes.map((each, position) => local[position]?.name ?? core.describeCode(each));
  const hintAt = (position: number): string | undefined => {
    if (apis === undefined || !operationCodes[position]) return undefined;
    return (local[position] ?? HINTS.get(operationCodeNames[position] ?? ""))?.advice;
  };
  const first = operationCodes.findIndex((each) => each !== 0 && each !== OPERATION_CODES.linkedOperationFailed);
  return { codeName, operationCodeNames, advice: apis && (hintAt(first) ?? HINTS.get(codeName)?.advice), hintAt };
}
