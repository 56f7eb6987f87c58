/** MK18: how a module with a legacy placement calls back into a declared module, which may then use its tables, bank and events. */

import { AssertionError } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { LegacyWork } from "../work/interface.ts";
import type { BlockInfo } from "./context.ts";

/** A callback has aborted or thrown. What it wrote is still there, so this halts the node unless an undo scope takes it back. */
export class CallbackFailure extends AssertionError {}

/** One entry of a module's `callbacks`. It is valid until the next plan is applied. */
export interface Callee<Callbacks> {
  readonly callbacks: Callbacks;
  /** Runs `body`, which uses the callbacks. Inside another call it is part of that one. Throws CallbackFailure. */
  run<R>(body: () => R): R;
  /** Runs `body` as one operation in its own undo scope. Returns its result code, or that of its abort or failure (MK6, MK8). */
  operate<A>(body: (argument: A) => number, argument: A): number;
  /** Runs `body` like a hook (MK14): if it aborts or throws, it is rolled back and reported. */
  runAsHook(body: (callbacks: Callbacks) => void): void;
  /** Asks a question that cannot write. A failure counts as false. */
  ask(question: (callbacks: Callbacks) => boolean): boolean;
}

/** What a module with a legacy placement sees of the declared ones. */
export interface DeclaredModules {
  /** The callbacks with this name of the module with this id, or else of the first module that has them. */
  calleeOf<Callbacks>(name: string, id?: number): Callee<Callbacks> | undefined;
  /** In the order of the module list. */
  calleesOf<Callbacks>(name: string): readonly Callee<Callbacks>[];
  /** For a service, whose work counts for its caller (MK7). */
  readonly frame: { spend(work: number): void; spendToWrite(work: number): void; abort(code: number): never; readonly isHalted: boolean };
  readonly block: BlockInfo;
  /** GW4, GW9: ask once, and keep it. */
  workOf(api: ModuleApi): LegacyWork;
  /** OG4: in a consortium, the member for which an account is a writer. */
  readonly environment: { readonly membership: { writesFor(account: AccountId): AccountId | undefined } };
  /** MK30: a program or another chain is running the operation. */
  readonly isInCall: boolean;
}
