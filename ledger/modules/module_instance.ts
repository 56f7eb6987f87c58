/** A stored module with its handlers: builds the module's context, calls its factory, and checks that no handler is missing. */

import { verifyEd25519 } from "../../crypto/ed25519_noble.ts";
import { assert } from "../../types/assert.ts";
import { PROOF_GAS_MIN } from "../../types/fees/work.ts";
import type { AccountId } from "../../types/ids.ts";
import { costsIn } from "../../types/modules/costs.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import type { KeyHolder } from "../../types/sealing/key_holder.ts";
import type { Movement } from "../bank/movement_journal.ts";
import { idText } from "../tables/record_layout.ts";
import { attemptOf, meteringOf, verifierOf, workOf } from "../work/module_work.ts";
import { presentKeyOf } from "./account_keys.ts";
import type { VerifyHook } from "./certificates.ts";
import type { BlockInfo, EncodedOperation, ModuleContext } from "./context.ts";
import type { EntryStore } from "./entry_store.ts";
import type { EventLog } from "./event_log.ts";
import type { Access, Callable, Metering } from "./frame.ts";
import type { Handlers, Migration, ModuleState, PendingOperation, WorkBounds } from "./interface.ts";
import { LayoutWords } from "./layout_words.ts";
import { WORK_DEFAULTS } from "./limits.ts";
import type { Membership } from "./membership.ts";
import { BANK_CODES, type BankOptions, createBank } from "./module_bank.ts";
import { ModuleTable } from "./module_table.ts";
import type { StoredModule } from "./module_tree.ts";
import { pageTableOf } from "./page_table.ts";
import type { ProofOwner } from "./proofs.ts";
import { TableDeposits } from "./table_deposits.ts";
import type { Tenancy } from "./tenancy.ts";

/** What all modules of one ledger share. */
export interface Environment extends BankOptions {
  readonly events: EventLog;
  readonly validators: ModuleContext["validators"];
  readonly membership: Membership;
  readonly block: BlockInfo;
  /** MK19. `id` is that of the module whose account is the sender. */
  readonly isWellFormed: (operation: EncodedOperation) => boolean;
  readonly executeFor: (id: number, operation: EncodedOperation) => number;
  /** Adds one step of this module's hook to the block's use of gas (FE14). */
  readonly countStep: (id: number) => void;
  readonly isInCall: () => boolean;
  /** MK41: whether the running operation is free. */
  readonly isFree: () => boolean;
  readonly isVerified: ModuleContext["isVerified"];
  readonly isProven: ModuleContext["isProven"];
  readonly keySharing: ModuleContext["keySharing"];
  readonly isSuspended: ModuleContext["isSuspended"];
}

export interface ModuleInstance {
  readonly stored: StoredModule;
  readonly parameters: Values;
  readonly service: unknown;
  readonly reader: unknown;
  readonly tenancy: Tenancy | undefined;
  readonly funds: Handlers["funds"];
  readonly invariants: Handlers["invariants"];
  readonly callbacks: Readonly<Record<string, object>>;
  readonly callbackWorkMax: number;
  /** Of its operations and block hooks. Undefined before revision 1. */
  readonly metering: Metering | undefined;
  /** What an operation may return. */
  readonly codes: ReadonlySet<unknown>;
  /** By operation number. */
  readonly operations: readonly (Callable<Uint32Array, number> & {
    readonly input: LayoutWords;
    readonly urgent: Callable<Uint32Array, number> | undefined;
    readonly prepaid: Callable<Uint8Array, undefined> | undefined;
    readonly free: Callable<Values | undefined, undefined> | undefined;
    readonly verify: VerifyHook | undefined;
    readonly proofOwner: ProofOwner | undefined;
    /** MK28, MK44: it must be all of an open transaction. */
    readonly mustBeAlone: boolean;
  })[];
  readonly queries: ReadonlyMap<string, Callable<Values, undefined>>;
  readonly activate: Callable<Migration, undefined> | undefined;
  readonly rebuild: Callable<undefined, undefined> | undefined;
  readonly beginBlock: Callable<BlockInfo, undefined> | undefined;
  readonly beforeTransactions: Callable<BlockInfo, undefined> | undefined;
  readonly endBlock: Callable<BlockInfo, undefined> | undefined;
  readonly afterBlock: Callable<BlockInfo, undefined> | undefined;
  readonly record: Callable<readonly Movement[], undefined> | undefined;
  readonly admit: Callable<PendingOperation, undefined> | undefined;
  readonly price: Callable<number, number> | undefined;
  readonly duties: Callable<KeyHolder, undefined> | undefined;
}

/** The planned parameters as an object. Undefined if they are not the canonical encoding of the declared ones. */
export function parametersOf({ api, planned }: Pick<StoredModule, "api" | "planned">): Values | undefined {
  return planned.parameters.length === api.parameters.bytes ? api.parameters.decode(planned.parameters, 0) : undefined;
}

/** `services` holds those of the modules in `needs`, by name. Throws what the factory throws, and a TypeError for a missing handler. */
export function instantiate(
  { api, create, isPrivileged, recordsMovements, hostsPrograms, usesSealingKey, verifyProof }: ModuleState,
  stored: StoredModule,
  environment: Environment,
  services: Readonly<Record<string, unknown>>,
): ModuleInstance {
  assert(create !== undefined, "a module without a legacy placement was made by `implement`");
  const deposits = stored.stores.map((store) => TableDeposits.of(api, store, environment));
  const context = contextOf(stored, environment, deposits);
  const handlers: Handlers = create({ ...services, ...context });
  for (const table of deposits) table?.takeHook(handlers.fullness);
  const declared: WorkBounds = { ...WORK_DEFAULTS, ...handlers.work };
  for (const [name, bound] of Object.entries(declared)) {
    if (!Number.isSafeInteger(bound) || bound < 0) throw new TypeError(`${api.name}: the bound work.${name} must be a whole number`);
  }
  const { work, metering, own } = meteringOf(api, declared, context.changes);

  function callableOf(
    owner: object | undefined,
    name: string,
    access: Access,
    workMax: number,
    how?: Metering,
  ): Callable<unknown, unknown> {
    const run = (owner as Readonly<Record<string, unknown>> | undefined)?.[name];
    if (typeof run !== "function") {
      throw new TypeError(`${api.name} has no handler for ${name}; \`implement\` returns handlers under "operations" and "queries"`);
    }
    return { module: api.name, name, access, workMax, metering: how, run: run.bind(owner) as Callable<unknown, unknown>["run"] };
  }
  const hookOf = (
    name: Exclude<keyof WorkBounds, "operation" | "query" | "urgent" | "callback">,
    access: Access,
  ): Callable<unknown, unknown> | undefined =>
    handlers[name] && callableOf(handlers, name, access, work[name], name === "beginBlock" || name === "endBlock" ? metering : own);

  return {
    stored,
    parameters: context.parameters,
    service: handlers.service,
    reader: handlers.reader,
    funds: handlers.funds,
    invariants: handlers.invariants,
    tenancy: isPrivileged === true ? handlers.tenancy : undefined,
    callbacks: handlers.callbacks ?? {},
    callbackWorkMax: work.callback,
    metering,
    codes: new Set(Object.values(context.codes)),
    operations: Object.values(api.operations).map((layout) => {
      const { name } = layout;
      const verify = Object.hasOwn(handlers.verify ?? {}, name) ? handlers.verify?.[name] : undefined;
      const proofOwner =
        handlers.withProof?.includes(name) === true ? { name: api.name, verifyProof, proofWork: handlers.proofWork } : undefined;
      if (proofOwner !== undefined && context.changes.listedProofs && (costsIn(api).gas[name] ?? 0) < PROOF_GAS_MIN)
        throw new TypeError(`${api.name}.${name} has a proof, so it must declare at least ${PROOF_GAS_MIN} gas`);
      return {
        ...callableOf(handlers.operations, name, "operation", work.operation, metering),
        input: new LayoutWords(layout, name),
        urgent: Object.hasOwn(handlers.urgent ?? {}, name) ? callableOf(handlers.urgent, name, "read", work.urgent) : undefined,
        prepaid: Object.hasOwn(handlers.prepaid ?? {}, name) ? callableOf(handlers.prepaid, name, "read", work.price, own) : undefined,
        free: Object.hasOwn(handlers.free ?? {}, name) ? callableOf(handlers.free, name, "read", work.urgent, own) : undefined,
        verify,
        proofOwner,
        mustBeAlone: verify !== undefined || proofOwner !== undefined,
      };
    }),
    queries: new Map(Object.keys(api.queries).map((name) => [name, callableOf(handlers.queries, name, "read", work.query)])),
    activate: hookOf("activate", "write"),
    rebuild: hookOf("rebuild", "read"),
    beginBlock: hookOf("beginBlock", "write"),
    beforeTransactions: hostsPrograms === true ? callableOf(handlers, "beforeTransactions", "write", work.beginBlock, metering) : undefined,
    endBlock: hookOf("endBlock", "write"),
    afterBlock: handlers.afterBlock && callableOf(handlers, "afterBlock", "write", work.endBlock, metering),
    record: recordsMovements === true ? callableOf(handlers, "record", "write", work.callback, own) : undefined,
    admit: hookOf("admit", "read"),
    price: hookOf("price", "read"),
    duties: usesSealingKey === true ? callableOf(handlers, "duties", "read", work.query) : undefined,
  };
}

function contextOf(stored: StoredModule, environment: Environment, deposits: readonly (TableDeposits | undefined)[]): ModuleContext {
  const { api, stores } = stored;
  const { state, frame, block, sender } = environment;
  const parameters = parametersOf(stored);
  if (parameters === undefined) throw new TypeError(`the plan's parameters are not those that ${api.name} declares`);
  const errors = Object.fromEntries(Object.values(api.errors).map(({ name, code }) => [name, code]));
  const work = workOf(api, frame);
  const senderWords = (): Uint32Array => {
    if (frame.transaction === undefined && frame.access !== "operation") throw new TypeError("only an operation has a sender");
    return sender;
  };
  return {
    api,
    tables: Object.fromEntries(
      stores.map((store, number) => [
        store.api.name,
        new ModuleTable(store, frame, { deposits: deposits[number], changes: state.tree.changes }),
      ]),
    ),
    ...(api.database !== undefined && { pages: pageTableOf(stores.at(-1) as EntryStore, frame) }),
    validators: environment.validators,
    members: environment.membership.contextFor(work),
    bank: createBank(api.id, environment),
    ...emittersOf(api, environment),
    parameters: Object.freeze(parameters),
    // Without a prototype, a handler cannot return "toString" as an error.
    codes: Object.setPrototypeOf({ ...BANK_CODES, ...errors, ok: 0 }, null) as ModuleContext["codes"],
    block,
    chainId: state.meta.chainId,
    changes: state.tree.changes,
    isVerified: environment.isVerified,
    isProven: environment.isProven,
    keySharing: environment.keySharing,
    isSuspended: environment.isSuspended,
    keyOf: (account) => presentKeyOf(account, environment),
    verifyEd25519: verifierOf(state.options.backends?.verifyEd25519 ?? verifyEd25519, work, frame),
    sender: {
      get id() {
        return idText<AccountId>(senderWords(), 0);
      },
      get words() {
        return senderWords();
      },
      get slot() {
        return frame.transaction === undefined ? 0 : frame.slot;
      },
      get isInCall() {
        return environment.isInCall();
      },
    },
    work,
    undo: { saveAction: (target, action, value) => state.undo.saveAction(target, action, value) },
    attempt: attemptOf(api, work, { frame, undo: state.undo, countStep: environment.countStep }),
    operations: { isWellFormed: environment.isWellFormed, execute: (operation) => environment.executeFor(api.id, operation) },
  };
}

function emittersOf(api: ModuleApi, { events }: Environment): Pick<ModuleContext, "emit" | "emitWords"> {
  const emit: Record<string, (event: Values, attachment?: Uint8Array) => void> = {};
  const emitWords: Record<string, (words: Uint32Array, at: number) => void> = {};
  for (const layout of Object.values(api.events)) {
    const buffer = new LayoutWords(layout, `the event ${layout.name}`);
    emit[layout.name] = (event, attachment) => {
      buffer.encode(event);
      events.emit(api, buffer, attachment instanceof Uint8Array ? attachment : undefined);
    };
    emitWords[layout.name] = (words, at) => {
      buffer.load(words, at);
      events.emit(api, buffer);
    };
  }
  return { emit, emitWords };
}
