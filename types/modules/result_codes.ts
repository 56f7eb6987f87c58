/** Result codes of long operations (MK4). Codes below 128 mean the same for every module. Codes from 128 are local to the operation's
 *  module, so naming one takes the module's declaration. */

import type { Operation } from "../transactions/transaction.ts";
import type { ErrorApi, ModuleApi } from "./declaration.ts";
import { ERROR_CODE_FIRST } from "./limits.ts";
import { operationRunsOf } from "./long_operation.ts";
import { KERNEL_ID } from "./upgrade_plan.ts";

export const MODULE_CODES = {
  malformedRun: 87,
  moduleInactive: 88,
  unknownOperation: 89,
  malformedArguments: 90,
  vetoed: 91,
  workExceeded: 92,
  tableFull: 93,
  handlerFailed: 94,
} as const;
export type ModuleCodeName = keyof typeof MODULE_CODES;

export const MODULE_CODE_DESCRIPTIONS: Readonly<Record<ModuleCodeName, { readonly meaning: string; readonly advice: string }>> = {
  malformedRun: {
    meaning: "The slots do not form one long operation.",
    advice: "Send a head and exactly the continuations that its length needs.",
  },
  moduleInactive: { meaning: "The module is not active on this chain.", advice: "Wait for the upgrade plan that activates it." },
  unknownOperation: {
    meaning: "The active version of the module has no such operation.",
    advice: "Use the declaration of the active version.",
  },
  malformedArguments: {
    meaning: "The arguments are not encoded as the module declares.",
    advice: "Use the declaration of the active version.",
  },
  vetoed: { meaning: "A module of this chain does not admit the operation.", advice: "See the rules of the chain's modules." },
  workExceeded: {
    meaning: "The operation takes more work than its transaction's gas buys, or than the block has left.",
    advice: "Add a gas slot with what POST /v1/gas says is needed, split it, or send it again later.",
  },
  tableFull: { meaning: "A table of the module holds no more entries.", advice: "Try again when entries have been deleted." },
  handlerFailed: {
    meaning: "The module's code threw an error, and the operation was rolled back.",
    advice: "Report it to the module's author. The node's log has the stack.",
  },
};

/** The local codes of the kernel's own operation, which submits an upgrade plan (UP3). */
export const PLAN_CODES = {
  planNotAlone: 128,
  planSequence: 129,
  planTooLate: 130,
  planVersion: 131,
  planQuorum: 132,
  planSignature: 133,
} as const;
export type PlanCodeName = keyof typeof PLAN_CODES;

export const PLAN_HINTS: Readonly<Record<PlanCodeName, string>> = {
  planNotAlone: "Submit the plan as the only operation of its transaction.",
  planSequence: "The sequence must be one more than that of the last accepted plan. Correct it, and collect new signatures.",
  planTooLate: "The plan's height has been reached. Choose a later one, and collect new signatures.",
  planVersion: "An active module goes to its next version, or keeps its version and declaration and gets other parameters.",
  planQuorum: "The signers hold at most two thirds of the current validators' weight. Collect more signatures.",
  planSignature: "A signature is not of this plan on this chain. Have that validator sign again.",
};

const PLAN_ERRORS: readonly ErrorApi[] = Object.entries(PLAN_CODES).map(([name, code]) => ({
  name,
  code,
  advice: PLAN_HINTS[name as PlanCodeName],
}));

/** The name and hint of a local code. Undefined for a common code, and if `apis` lacks the module or the error. */
export function localErrorOf(code: number, module: number, apis: readonly ModuleApi[]): ErrorApi | undefined {
  if (code < ERROR_CODE_FIRST) return undefined;
  const errors = module === KERNEL_ID ? PLAN_ERRORS : apis.flatMap((api) => (api.id === module ? Object.values(api.errors) : []));
  return errors.findLast((error) => error.code === code);
}

/** `localErrorOf` for each slot of a transaction, given the codes of its receipt. */
export function localErrorsOf(slots: readonly Operation[], codes: readonly number[], apis: readonly ModuleApi[]): (ErrorApi | undefined)[] {
  return operationRunsOf(slots).flatMap(({ first, count, long }) =>
    new Array<ErrorApi | undefined>(count).fill(long && localErrorOf(codes[first] ?? 0, long.module, apis)),
  );
}
