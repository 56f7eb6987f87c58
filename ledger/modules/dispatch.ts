/** The hooks of the running modules, arranged for execution: finding the handler of an operation or a transaction is one array lookup (L27). */

import { type Queries, TRANSACTION_KINDS } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { GAS_KIND, PART_KIND } from "../../types/fees/work.ts";
import type { OpenModule } from "../ledger_state.ts";
import { idWords } from "../tables/record_layout.ts";
import type { Routing } from "../transactions/routing.ts";
import { isKernelOperation } from "../transactions/transaction_bytes.ts";
import type { TransactionReader } from "../transactions/transaction_reader.ts";
import type { DeclaredModules } from "./callbacks.ts";
import type { FeeHandler, ModuleHooks, OperationHandler, TransactionHandler } from "./hooks.ts";

const KIND_COUNT = 256;

export class Dispatch {
  readonly reader: TransactionReader;
  /** In the order of the module list. */
  readonly hooks: ModuleHooks[] = [];
  /** By operation kind. */
  readonly operations = new Array<OperationHandler | undefined>(KIND_COUNT).fill(undefined);
  /** By the first byte of a transaction. */
  readonly transactions = new Array<TransactionHandler | undefined>(KIND_COUNT).fill(undefined);
  /** The ids of the accounts that cannot send, as words. */
  readonly reservedAccounts: Uint32Array[] = [];
  readonly queries: Partial<Queries> = {};
  readonly routing: Routing = { router: undefined, position: 0 };
  fees: FeeHandler | undefined;
  readonly #caching: OperationHandler[] = [];
  readonly #byName = new Map<string, ModuleHooks>();
  readonly #declared: DeclaredModules;

  constructor(reader: TransactionReader, declared: DeclaredModules) {
    this.reader = reader;
    this.#declared = declared;
  }

  /** Starts those of the state's open modules that do not run yet, and again those in `restarted`. The executors keep the arrays. */
  start(modules: readonly OpenModule[], restarted: readonly string[] = []): void {
    for (const name of restarted) this.#byName.delete(name);
    for (const list of [this.hooks, this.reservedAccounts, this.#caching]) list.length = 0;
    for (const handlers of [this.operations, this.transactions]) handlers.fill(undefined);
    this.fees = undefined;
    for (const { api, store } of modules) {
      const hooks = this.#byName.get(api.name) ?? store.start(this.reader, this.#declared);
      this.#byName.set(api.name, hooks);
      this.hooks.push(hooks);
      const { operationKinds = [], transactionKinds = [] } = api.legacy ?? {};
      const isKernels =
        operationKinds.some((kind) => isKernelOperation(kind) || kind === GAS_KIND || kind === PART_KIND) ||
        transactionKinds.some((kind) => kind <= TRANSACTION_KINDS.keygen);
      assert(!isKernels, "L27: no module claims the kernel's own kinds");
      for (const kind of operationKinds) claim(this.operations, kind, hooks.operations);
      for (const kind of transactionKinds) claim(this.transactions, kind, hooks.transactions?.get(kind));
      if (hooks.operations?.forget !== undefined) this.#caching.push(hooks.operations);
      if (hooks.reservedAccount !== undefined) this.reservedAccounts.push(idWords(hooks.reservedAccount));
      assert(this.fees === undefined || hooks.fees === undefined, "L27: one module takes part in the fee step");
      this.fees ??= hooks.fees;
      Object.assign(this.queries, hooks.queries);
    }
  }

  /** Undefined: no module of this name runs, or it has no read interface. */
  service(name: string): unknown {
    return this.#byName.get(name)?.service;
  }

  /** The service that the declared module with this id gets. Undefined: no module of this name runs. */
  serviceFor(name: string, id: number): unknown {
    const hooks = this.#byName.get(name);
    return hooks?.serviceFor?.(id) ?? hooks?.service;
  }

  /** Tells the operation handlers that their cached lookups are stale. */
  forget(): void {
    for (let index = 0; index < this.#caching.length; index++) (this.#caching[index] as OperationHandler).forget?.();
  }
}

function claim<Handler>(handlers: (Handler | undefined)[], kind: number, handler: Handler | undefined): void {
  assert(handlers[kind] === undefined, "L27: a kind belongs to one module");
  handlers[kind] = handler;
}
