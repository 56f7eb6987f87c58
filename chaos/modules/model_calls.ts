/** One call of a handler or hook in the kernel's model: its bound on work, aborts, failures and rollback (MK5 to MK8). */

import { WORK_DEFAULTS } from "../../ledger/modules/limits.ts";
import type { QueryResult } from "../../ledger/modules/reader.ts";
import type { Values } from "../../types/modules/declaration.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { type HostRead, withHostReads } from "./host_reads.ts";
import { describeThrow } from "./tally.ts";

export interface Call {
  /** Such as "names.claim". */
  readonly name: string;
  readonly work: number;
  readonly isReadOnly?: boolean;
  /** GW2, GW9: whether it counts for a transaction or a block's hooks. */
  readonly countsFor?: "transaction" | "hooks" | undefined;
  /** Whether the module's reads depend on a cache, so that only its charges count as work (GW5). */
  readonly hasCache?: boolean;
  /** Only in an operation. */
  readonly sender?: string;
  readonly transaction?: string | undefined;
  readonly slot?: number;
}

export interface CallListener {
  onThrow(handler: string, error: unknown): void;
  onHostRead(handler: string, read: HostRead): void;
}

/** Runs `act`, and undoes all that it changed in the ledger model unless it returns true. */
export type Attempt = (act: () => boolean) => void;

export class ModelCalls {
  current: Call | undefined;
  workLeft = 0;
  /** GW2: what the running transaction has left. It is negative once it has asked for more. */
  allowance = Number.POSITIVE_INFINITY;
  /** GW9: the work of the hooks of this block, by module name. */
  readonly hookWork = new Map<string, number>();
  #abortCode: number | undefined;
  readonly #attempt: Attempt;
  readonly #listener: CallListener;

  constructor(attempt: Attempt, listener: CallListener) {
    this.#attempt = attempt;
    this.#listener = listener;
  }

  /** Returns the call's result code. */
  run(call: Call, handler: () => number): number {
    this.current = call;
    this.workLeft = call.work;
    this.#abortCode = undefined;
    let code: number = MODULE_CODES.handlerFailed;
    this.#attempt(() => {
      try {
        code = withHostReads((read) => this.#listener.onHostRead(call.name, read), handler);
      } catch (error) {
        if (this.#abortCode === undefined) this.#listener.onThrow(call.name, error);
      }
      code = this.#abortCode ?? code;
      return code === 0;
    });
    this.current = undefined;
    return code;
  }

  /** MK51: runs what no validator runs, read-only and without a bound on its work. */
  inspect(body: () => void): void {
    this.current = { name: "audit", work: Number.MAX_SAFE_INTEGER, isReadOnly: true };
    this.workLeft = this.current.work;
    body();
    this.current = undefined;
  }

  /** DM6: runs the handler of a query, as a node does between blocks. */
  query(name: string, handler: () => unknown): QueryResult {
    this.current = { name, work: WORK_DEFAULTS.query, isReadOnly: true };
    this.workLeft = this.current.work;
    this.#abortCode = undefined;
    let result: QueryResult = { ok: false, message: "it must return an object or undefined" };
    try {
      const output = handler();
      if (output === undefined || (typeof output === "object" && output !== null))
        result = { ok: true, output: output as Values | undefined };
    } catch (error) {
      result = { ok: false, message: describeThrow(error) };
    }
    this.current = undefined;
    return this.#abortCode === undefined ? result : { ok: false, message: "workExceeded" };
  }

  spend(work: number): void {
    if (this.current?.hasCache !== true) this.charge(work);
  }

  charge(work: number): void {
    if (work > this.workLeft) this.abort(MODULE_CODES.workExceeded);
    this.workLeft -= work;
    this.chargeAfter(work);
    if (this.current?.countsFor === "transaction" && this.allowance < 0) this.abort(MODULE_CODES.workExceeded);
  }

  chargeAfter(work: number): void {
    const { countsFor, name = "" } = this.current ?? {};
    if (countsFor === "transaction") this.allowance -= work;
    const [module = ""] = countsFor === "hooks" ? name.split(".") : [];
    if (module !== "") this.hookWork.set(module, (this.hookWork.get(module) ?? 0) + work);
  }

  /** MK6: the first code counts, even if the handler catches the exception. */
  abort(code: number): never {
    this.#abortCode ??= code;
    throw new Error(`aborted with result code ${code}`);
  }

  requireWritable(): void {
    if (this.current === undefined || this.current.isReadOnly === true) throw new TypeError("this hook cannot write");
  }
}
