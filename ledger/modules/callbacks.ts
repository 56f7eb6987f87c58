/** MK18: lets a module with a legacy placement call back into a declared module, which may then use its tables, bank and events. */

import { AssertionError } from "../../types/assert.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { describeCode } from "../../types/transactions/result_codes.ts";
import type { UndoLog } from "../tables/undo_log.ts";
import type { BlockInfo } from "./context.ts";
import type { Callable, Frame } from "./frame.ts";
import type { ModuleInstance } from "./module_instance.ts";

/** A callback has aborted or thrown. What it wrote is still there, so this halts the node unless an undo scope takes it back. */
export class CallbackFailure extends AssertionError {}

/** One entry of a module's `callbacks`. It is valid until the next plan is applied. */
export class Callee<Callbacks> {
  readonly callbacks: Callbacks;
  readonly #frame: Frame;
  readonly #undo: UndoLog;
  readonly #writing: Callable<(argument: never) => unknown, never>;
  readonly #reading: Callable<(argument: never) => unknown, never>;

  constructor({ stored, callbacks, callbackWorkMax: workMax }: ModuleInstance, name: string, frame: Frame, undo: UndoLog) {
    this.callbacks = callbacks[name] as Callbacks;
    this.#frame = frame;
    this.#undo = undo;
    this.#writing = { module: stored.api.name, name, access: "write", workMax, run: (body, argument) => body(argument) };
    this.#reading = { ...this.#writing, access: "read" };
  }

  /** Runs `body`, which uses the callbacks. Inside another call it is part of that one. Throws CallbackFailure. */
  run<R>(body: () => R): R {
    if (this.#frame.access !== undefined) return body();
    const result = this.#frame.call(this.#writing, body, undefined as never);
    if (this.#frame.code === 0) return result as R;
    throw new CallbackFailure(`MK18: ${this.#writing.module}.${this.#writing.name} ended with ${describeCode(this.#frame.code)}`);
  }

  /** Runs `body` as one operation in its own undo scope. Returns its result code, or that of its abort or failure (MK6, MK8). */
  operate<A>(body: (argument: A) => number, argument: A): number {
    this.#undo.open();
    const result = this.#frame.call(this.#writing, body, argument as never);
    const code = this.#frame.code || (result as number);
    if (code === 0) this.#undo.close();
    else this.#undo.rollBack();
    return code;
  }

  /** Runs `body` like a hook (MK14): if it aborts or throws, it is rolled back and reported. */
  runAsHook(body: (callbacks: Callbacks) => void): void {
    const code = this.operate((callbacks) => {
      body(callbacks);
      return 0;
    }, this.callbacks);
    if (code !== 0 && code !== MODULE_CODES.handlerFailed)
      this.#frame.report(this.#writing, `the callback was aborted with ${describeCode(code)}`);
  }

  /** Asks a question that cannot write. A failure counts as false. */
  ask(question: (callbacks: Callbacks) => boolean): boolean {
    return this.#frame.call(this.#reading, question, this.callbacks as never) === true && this.#frame.code === 0;
  }
}

/** What a module with a legacy placement sees of the declared ones. */
export interface DeclaredModules {
  /** The callbacks with this name of the module with this id, or else of the first module that has them. */
  calleeOf<Callbacks>(name: string, id?: number): Callee<Callbacks> | undefined;
  /** In the order of the module list. */
  calleesOf<Callbacks>(name: string): readonly Callee<Callbacks>[];
  /** For a service, whose work counts for its caller (MK7). */
  readonly frame: Pick<Frame, "spend" | "spendToWrite" | "isHalted">;
  readonly block: BlockInfo;
}
