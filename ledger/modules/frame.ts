/** The call of a handler or hook that is under way: it counts work (MK7), ends the call on an abort (MK6), and tells a module's
 *  failure from one of the host or the kernel (MK8). One frame serves a whole ledger. */

import { AssertionError } from "../../types/assert.ts";
import type { TransactionHash } from "../../types/ids.ts";
import type { ModuleFailure } from "../../types/modules/event.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { describeCode } from "../../types/transactions/result_codes.ts";
import { WorkMeter } from "../work/work_meter.ts";
import { discardPromise } from "./discard_promise.ts";
import { BLOCK_FAILURES_MAX, FAILURE_LENGTH_MAX } from "./limits.ts";

/** An operation may write and has a sender. A hook that may write has none. */
export type Access = "read" | "write" | "operation";

/** GW2, GW5: how the work of a call counts from revision 1 on. */
export interface Metering {
  readonly module: number;
  readonly hasCache: boolean;
  /** limited: the call ends where the allowance does. counted: it uses the allowance, and goes on beyond it. own: only its bound applies. */
  readonly counts: "limited" | "counted" | "own";
}

/** A handler or hook, with what the kernel needs to call it. */
export interface Callable<A = never, B = never, R = unknown> {
  readonly module: string;
  readonly name: string;
  readonly access: Access;
  readonly workMax: number;
  readonly metering?: Metering | undefined;
  readonly run: (first: A, second: B) => R;
}

/** Unwinds a handler. It is made once, because a stack trace costs more than most operations. */
const ABORT = new Error("The kernel has ended this handler. Do not catch this error.");

/** How V8 reports that it has run out of stack or memory. It is anchored, because other messages may quote a sender's text. */
const HOST_FAILURE =
  /^(Maximum call stack size exceeded$|Array buffer allocation failed$|WebAssembly\.\S+ (Out of|could not allocate) memory)/;

export class Frame {
  /** Undefined between calls. */
  access: Access | undefined;
  workLeft = 0;
  readonly work = new WorkMeter();
  /** MK20: the signatures that modules have checked in this process. No block depends on it. */
  signatureCount = 0;
  /** GW5: the running code has a cache, so nothing of MK7 counts. */
  isCached = false;
  #counts: Metering["counts"] = "own";
  /** After a call: 0 if it returned, otherwise the code of its abort, or `handlerFailed`. */
  code = 0;
  /** After a call that threw: the stack. */
  stack = "";
  /** The transaction of the running operation. */
  transaction: TransactionHash | undefined;
  /** RE1: where that operation begins in it. */
  slot = 0;
  #failures: ModuleFailure[] = [];
  /** What `halt` was given. */
  #fatal: { readonly error: unknown } | undefined;

  /** Whether `halt` was called. Nobody may then contain the error. */
  get isHalted(): boolean {
    return this.#fatal !== undefined;
  }

  /** The most that `spend` accepts now. */
  get spendable(): number {
    return this.#counts === "limited" ? Math.min(this.workLeft, this.work.left) : this.workLeft;
  }

  /** Returns what the callable returned, which counts only if `code` is 0 afterwards. */
  call<A, B, R>(callable: Callable<A, B, R>, first: A, second: B): R | undefined {
    this.access = callable.access;
    this.workLeft = callable.workMax;
    this.code = 0;
    const { metering } = callable;
    const { isCached, work } = this;
    const counts = this.#counts;
    this.isCached = metering?.hasCache === true;
    this.#counts = metering?.counts ?? "own";
    const owner = metering === undefined || metering.counts === "own" ? work.owner : work.claim(metering.module);
    let result: R | undefined;
    try {
      result = callable.run(first, second);
      if (discardPromise(result))
        throw new TypeError(`${callable.module}.${callable.name} returned a promise, but execution is synchronous`);
    } catch (error) {
      this.#contain(callable, error);
    } finally {
      this.access = undefined;
      this.isCached = isCached;
      this.#counts = counts;
      work.owner = owner;
    }
    if (this.#fatal !== undefined) throw this.#fatal.error;
    return result;
  }

  /** MK19: runs a step of the call under way. Returns false if it returns false, aborts or throws. The call goes on either way. */
  attempt(owner: Pick<Callable, "module" | "name">, step: () => boolean): boolean {
    let isKept = false;
    try {
      isKept = step() === true;
    } catch (error) {
      this.#contain(owner, error);
    }
    if (this.#fatal !== undefined) throw this.#fatal.error;
    const { code } = this;
    if (code !== 0 && code !== MODULE_CODES.handlerFailed && !this.work.isExceeded) this.reportAbort(owner, "step", code);
    this.code = 0;
    return isKept && code === 0;
  }

  /** MK19: runs whole calls from within a hook, which then goes on with the work that it had left. */
  suspend<R>(calls: () => R): R {
    const { access, workLeft } = this;
    const result = calls();
    this.access = access;
    this.workLeft = workLeft;
    this.code = 0;
    return result;
  }

  #contain(owner: Pick<Callable, "module" | "name">, error: unknown): void {
    if (error instanceof AssertionError || (error instanceof RangeError && HOST_FAILURE.test(error.message))) throw error;
    if (this.code === 0) this.fail(owner, textOf(error));
  }

  /** For an error in the middle of a write of the kernel. The call throws it even if the handler catches it, because the state is torn. */
  halt(error: unknown): never {
    this.#fatal ??= { error };
    throw error;
  }

  /** Marks the last call as failed, and reports it. */
  fail(callable: Pick<Callable, "module" | "name">, message: string): void {
    this.code = MODULE_CODES.handlerFailed;
    this.stack = message;
    this.report(callable, message);
  }

  report({ module, name }: Pick<Callable, "module" | "name">, message: string, facts?: Pick<ModuleFailure, "abort" | "droppedPlan">): void {
    if (this.#failures.length >= BLOCK_FAILURES_MAX) return;
    const failure = { module, handler: name, transaction: this.transaction, message: message.slice(0, FAILURE_LENGTH_MAX) };
    this.#failures.push({ ...failure, ...facts });
  }

  reportAbort(owner: Pick<Callable, "module" | "name">, part: NonNullable<ModuleFailure["abort"]>["part"], code: number): void {
    const result = describeCode(code);
    this.report(owner, `${part === "step" ? "a" : "the"} ${part} was aborted with ${result}`, { abort: { part, result } });
  }

  /** What was reported since the last time. */
  takeFailures(): readonly ModuleFailure[] {
    const failures = this.#failures;
    this.#failures = [];
    return failures;
  }

  /** Call before each read. */
  spend(work: number): void {
    if (this.access === undefined) throw new TypeError("tables, bank and events can be used only while a handler or hook runs");
    if (this.code !== 0) this.abort(MODULE_CODES.workExceeded);
    if (!this.isCached) this.#count(work);
  }

  /** GW4: work that counts in a module with a cache too. */
  charge(work: number): void {
    if (this.access === undefined) return this.work.add(work);
    if (this.code !== 0) this.abort(MODULE_CODES.workExceeded);
    this.#count(work);
  }

  #count(work: number): void {
    if (work > this.workLeft) this.abort(MODULE_CODES.workExceeded);
    if (this.#counts === "counted") this.work.add(work);
    else if (this.#counts === "limited" && !this.work.take(work)) this.abort(MODULE_CODES.workExceeded);
    this.workLeft -= work;
  }

  /** Call before each write. */
  spendToWrite(work: number): void {
    if (this.access === "read") throw new TypeError("a query and the hooks admit, price and rebuild cannot change the state");
    this.spend(work);
  }

  abort(code: number): never {
    this.code ||= code;
    throw ABORT;
  }
}

function textOf(thrown: unknown): string {
  if (thrown instanceof Error) return String(thrown.stack ?? thrown.message);
  return typeof thrown === "string" ? thrown : `a value of type ${typeof thrown} was thrown`;
}
