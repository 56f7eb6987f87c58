/** TH3: errors as plain data. The runtimes' own copies lose the exit code, and the fields that show a full disk. */

import { CommandFailure, type FailureCode, failureOf } from "../../command/failure.ts";
import { MissingModulesError } from "../../types/modules/missing_modules.ts";

export interface ErrorData {
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly failureCode?: FailureCode | undefined;
  readonly cause?: ErrorData | undefined;
}

const CAUSES_MAX = 8;

export function errorToData(error: unknown, depth = 0): ErrorData {
  if (!(error instanceof Error)) return { message: String(error), fields: {} };
  const plain = Object.entries(error).filter(([, value]) => ["string", "number", "boolean"].includes(typeof value));
  return {
    message: error.message,
    fields: { ...Object.fromEntries(plain), name: error.name, stack: error.stack },
    failureCode: error instanceof CommandFailure || error instanceof MissingModulesError ? failureOf(error).code : undefined,
    cause: error.cause === undefined || depth === CAUSES_MAX ? undefined : errorToData(error.cause, depth + 1),
  };
}

export function errorFromData({ message, fields, failureCode, cause }: ErrorData): Error {
  const options = cause === undefined ? {} : { cause: errorFromData(cause) };
  return Object.assign(failureCode === undefined ? new Error(message, options) : new CommandFailure(failureCode, message, options), fields);
}
