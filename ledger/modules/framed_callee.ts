/** MK18: runs the callbacks of a declared module in the kernel's frame. */

import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { describeCode } from "../../types/transactions/result_codes.ts";
import type { UndoLog } from "../tables/undo_log.ts";
import { uncounted } from "../work/module_work.ts";
import { CallbackFailure, type Callee } from "./callbacks.ts";
import type { Callable, Frame } from "./frame.ts";
import type { ModuleInstance } from "./module_instance.ts";

export class FramedCallee<Callbacks> implements Callee<Callbacks> {
  readonly callbacks: Callbacks;
  readonly #frame: Frame;
  readonly #undo: UndoLog;
  readonly #writing: Callable<(argument: never) => unknown, never>;
  /** GW2: only a call with an undo scope can end where the allowance does. */
  readonly #operating: Callable<(argument: never) => unknown, never>;
  readonly #reading: Callable<(argument: never) => unknown, never>;

  constructor({ stored, callbacks, callbackWorkMax: workMax, metering }: ModuleInstance, name: string, frame: Frame, undo: UndoLog) {
    const own = callbacks[name] as object;
    this.callbacks = (metering?.hasCache === true ? uncounted(own, frame) : own) as Callbacks;
    this.#frame = frame;
    this.#undo = undo;
    this.#operating = { module: stored.api.name, name, access: "write", workMax, metering, run: (body, argument) => body(argument) };
    this.#writing = { ...this.#operating, metering: metering && { ...metering, counts: "counted" } };
    this.#reading = { ...this.#writing, access: "read" };
  }

  run<R>(body: () => R): R {
    if (this.#frame.access !== undefined) return body();
    const result = this.#frame.call(this.#writing, body, undefined as never);
    if (this.#frame.code === 0) return result as R;
    throw new CallbackFailure(`${this.#writing.module}.${this.#writing.name} ended with ${describeCode(this.#frame.code)}`);
  }

  operate<A>(body: (argument: A) => number, argument: A): number {
    this.#undo.open();
    const result = this.#frame.call(this.#operating, body, argument as never);
    const code = this.#frame.code || (result as number);
    if (code === 0) this.#undo.close();
    else this.#undo.rollBack();
    return code;
  }

  runAsHook(body: (callbacks: Callbacks) => void): void {
    const code = this.operate((callbacks) => {
      body(callbacks);
      return 0;
    }, this.callbacks);
    if (code !== 0 && code !== MODULE_CODES.handlerFailed) this.#frame.reportAbort(this.#writing, "callback", code);
  }

  ask(question: (callbacks: Callbacks) => boolean): boolean {
    return this.#frame.call(this.#reading, question, this.callbacks as never) === true && this.#frame.code === 0;
  }
}
