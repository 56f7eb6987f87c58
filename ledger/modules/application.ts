/** `defineApplication`: a user's state machine, as one module whose handlers take and return objects. It has no runtime of its own:
 *  `applicationState` gives it to the kernel like any other module. Loads in browsers, and without the ledger. */

import { AssertionError } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import { costsIn, type RowRule } from "../../types/modules/costs.ts";
import type { Sql } from "../../types/modules/database.ts";
import {
  type ApiOf,
  DeclarationError,
  defineModule,
  type Fields,
  type ModuleApi,
  type ModuleDeclaration,
  type Named,
  type QueryDeclaration,
  type TableDeclaration,
  type TableFate,
  type Values,
} from "../../types/modules/declaration.ts";
import { findMistakes, isRecord } from "../../types/modules/declaration_check.ts";
import { FIRST_TABLES_MAX, MODULE_ID_MAX } from "../../types/modules/limits.ts";
import type { Maturity } from "../../types/modules/maturity.ts";
import { meantHint } from "../../types/near.ts";
import type { InferShape, Shape } from "../../types/schema/index.ts";
import type { BankCodeName, Members, ModuleContext, ObjectBank, ObjectTable, TableReader, ValuesOf } from "./context.ts";
import { type DatabaseHandlers, databaseHandlersOf, findDatabaseMistakes, openDatabase, withDatabase } from "./database.ts";
import type { Liability } from "./funds.ts";
import { decoded, type Handlers, implement, type Migration, type ModuleState } from "./interface.ts";
import { findReplacesMistakes, migrateAll } from "./migration.ts";
import { findReplyMistakes, replying, withReplyEvent } from "./replies.ts";
import { fittedOutput, withFittedOutputs } from "./sql_output.ts";

type Tables = Named<TableDeclaration>;
type None = Record<never, never>;

/** What a query may read: the state after the last executed block. */
export interface QueryContext<T extends Tables = Tables, V extends Fields = Fields> {
  readonly height: number;
  /** The block's time in ms since 1970. It is the same on every validator, which `Date.now()` is not. */
  readonly timeMs: number;
  /** From the genesis, or from the last plan that named the application. */
  readonly parameters: Values<V>;
  readonly tables: { readonly [K in keyof T]: TableReader<Values<T[K]["key"]>, Values<T[K]["value"]>> };
  readonly bank: Pick<ObjectBank, "account" | "feeAsset" | "balanceOf">;
  /** The application's `database`. A query can only read it. */
  readonly db: Sql;
}

/** What a hook may read and change while a block is executed. */
export interface HookContext<T extends Tables = Tables, E extends Named<Fields> = Named<Fields>, V extends Fields = Fields>
  extends QueryContext<T, V> {
  readonly tables: { readonly [K in keyof T]: ObjectTable<Values<T[K]["key"]>, Values<T[K]["value"]>> };
  readonly bank: ObjectBank;
  readonly members: Members;
  readonly emit: { readonly [K in keyof E]: (event: Values<E[K]>) => void };
  /** `left` is the work that this call may still do, in about one unit for each record read or written. `charge` counts computation, in
   *  units of about 1 µs: call it before a long loop. */
  readonly work: Pick<ModuleContext["work"], "left" | "charge">;
}

export interface OperationContext<
  T extends Tables = Tables,
  E extends Named<Fields> = Named<Fields>,
  V extends Fields = Fields,
  Reply = never,
> extends HookContext<T, E, V> {
  /** The account that signed the transaction and pays its fee. */
  readonly sender: AccountId;
  /** Gives the caller the result that `replies` declares for this operation. Call it once, before you return "ok". */
  readonly reply: (value: Reply) => void;
}

/** The readers of all tables of a declaration. */
export type TableReaders<A extends ModuleApi> = {
  readonly [K in keyof A["tables"]]: TableReader<ValuesOf<A["tables"][K]["key"]>, ValuesOf<A["tables"][K]["value"]>>;
};

export interface PreviousVersion<P extends ModuleApi> {
  /** 0 on a chain that starts with this version. */
  readonly fromVersion: number;
  /** The tables of the previous version; none on a chain that starts with this one. */
  readonly previous: Partial<TableReaders<P>>;
}

export interface ApplicationHandlers<
  T extends Tables = Tables,
  O extends Named<Fields> = Named<Fields>,
  E extends Named<Fields> = Named<Fields>,
  Errors extends Named<string> = Named<string>,
  Q extends Named<QueryDeclaration> = Named<QueryDeclaration>,
  P extends ModuleApi = ModuleApi,
  V extends Fields = Fields,
  R extends Named<Shape> = None,
> extends DatabaseHandlers {
  /** One handler for each operation. Any result but "ok", and any throw, rolls the operation back. */
  readonly execute: {
    readonly [K in keyof O]: (
      input: Values<O[K]>,
      context: OperationContext<T, E, V, K extends keyof R ? InferShape<R[K]> : never>,
    ) => "ok" | (keyof Errors & string) | BankCodeName;
  };
  /** One handler for each query. It returns undefined for "not found". */
  readonly respond?: {
    readonly [K in keyof Q]: (input: Values<Q[K]["input"]>, context: QueryContext<T, V>) => InferShape<Q[K]["output"]> | undefined;
  };
  /** Runs once, when this version becomes active: to write first entries, or to migrate the tables of the previous version. */
  readonly activate?: (context: HookContext<T, E, V> & PreviousVersion<P>) => void;
  readonly beginBlock?: (context: HookContext<T, E, V>) => void;
  readonly endBlock?: (context: HookContext<T, E, V>) => void;
  /** By name, what must hold after every block. Each returns true, or else false or a message. Test chains, the simulator, chaos and
   *  measured testnets check them, without a bound on their work. A validator never does. */
  readonly invariants?: Named<(context: QueryContext<T, V>) => boolean | string>;
  /** All that the application's account must hold, from its tables. It is checked like an invariant, and allows for gifts. */
  readonly liabilities?: (context: Omit<QueryContext<T, V>, "bank">) => Iterable<Liability>;
}

export interface ApplicationDeclaration<Name, T, O, E, Errors, Q, P, V, R> {
  /** The name under which the client, the commands and the routes show the application. */
  readonly name: Name;
  /** 255 when left out. */
  readonly id?: number;
  /** 1 when left out. */
  readonly version?: number;
  /** MK60: shown by `sealstone module` and `upgrade plan`. It is no part of the hash, so it can change without an upgrade. */
  readonly maturity?: Maturity;
  /** The version that this one replaces on a running chain. Nodes need it to execute the blocks before the upgrade. */
  readonly previous?: P;
  /** The version before this one, if a chain has dropped its plan. Nodes need it unchanged, to drop that plan again when they replay. */
  readonly dropped?: DefinedApplication;
  /** Each table of `previous` that this version changes or lacks: "migrated" if `activate` copies all its rows, "rewritten" if
   *  it filters, merges or moves them, "discarded" if they are to be deleted. An upgrade that leaves one out is refused. It is no
   *  part of the hash. */
  readonly replaces?: Named<TableFate>;
  /** MK91: settings such as the first administrator. The genesis gives their values, and so does each plan. Up to 1,024 bytes. */
  readonly parameters?: V;
  /** They are `ordered` unless they say otherwise, so that a client can also prove that a key is absent. */
  readonly tables?: T;
  /** Who pays for the rows of each table. In one that is left out, the sender of a new row locks a deposit until the row is deleted. */
  readonly rows?: NoInfer<{ readonly [K in keyof T]?: RowRule }>;
  readonly operations: O;
  /** For each operation that returns something, its shape. It takes the same types as the output of a query. */
  readonly replies?: R;
  readonly events?: E;
  /** For each error, what the sender can do about it. */
  readonly errors?: Errors;
  readonly queries?: Q;
  /** The gas of each operation's worst ordinary case, from 1 to 16,384. One gas buys 8 work. 128 when left out. */
  readonly gas?: { readonly [K in keyof NoInfer<O>]?: number };
  /** The work of `beginBlock` and `endBlock` together in one block, up to 262,144. When left out, each has 65,536. */
  readonly hookWork?: number;
}

/** A client takes it as it takes any module's declaration. */
export type DefinedApplication<A extends ModuleApi = ModuleApi> = A & {
  readonly handlers: ApplicationHandlers;
  readonly previous: DefinedApplication | undefined;
  readonly dropped?: DefinedApplication | undefined;
};

/** GW9: how far a hook may go beyond `hookWork`, to finish what it has begun. */
const STEP_WORK = 1_024;
const HOOKS = ["activate", "beginBlock", "endBlock", "liabilities"] as const;
const SECTIONS = ["tables", "operations", "events", "errors", "queries"] as const;
const KEYS = [
  "id",
  "name",
  "version",
  "maturity",
  "previous",
  "dropped",
  "replaces",
  "parameters",
  ...SECTIONS,
  "gas",
  "rows",
  "hookWork",
  "replies",
  "execute",
  "respond",
  "invariants",
  "database",
  ...HOOKS,
];

/** Defines an application from its tables, operations and handlers. Checks the declaration and its handlers. Throws a `DeclarationError`
 *  that names every mistake. */
export function defineApplication<
  const Name extends string,
  O extends Named<Fields>,
  T extends Tables = None,
  E extends Named<Fields> = None,
  Errors extends Named<string> = None,
  Q extends Named<QueryDeclaration> = None,
  P extends DefinedApplication = DefinedApplication,
  V extends Fields = None,
  R extends Named<Shape> = None,
>(
  definition: ApplicationDeclaration<Name, T, O, E, Errors, Q, P, V, R> & NoInfer<ApplicationHandlers<T, O, E, Errors, Q, P, V, R>>,
): DefinedApplication<
  ApiOf<{ id: number; name: Name; version: number; parameters: V; tables: T; operations: O; events: E; errors: Errors; queries: Q }> & {
    readonly replies?: R;
  }
> {
  if (!isRecord(definition as unknown)) throw new DeclarationError(definition, findMistakes(definition));
  const { id = MODULE_ID_MAX, version = 1, previous, execute, respond = {}, activate, beginBlock, endBlock, ...rest } = definition;
  const { invariants = {}, liabilities, dropped, database, replies, ...sections } = rest;
  const declaration = { ...sections, id, version };
  const mistakes = [
    ...findMistakes(declaration, KEYS, FIRST_TABLES_MAX),
    ...findHandlerMistakes({ declared: sections.operations, section: "operations", handlers: execute, place: "execute" }),
    ...findHandlerMistakes({ declared: sections.queries, section: "queries", handlers: respond, place: "respond" }),
    ...HOOKS.flatMap((hook) => (definition[hook] === undefined ? [] : findFunctionMistakes(definition[hook], hook))),
    ...findInvariantMistakes(invariants),
    ...findReplyMistakes(definition),
    ...findDatabaseMistakes(database, sections),
    ...findPreviousMistakes({ previous, dropped }, declaration),
  ];
  if (mistakes.length > 0) throw new DeclarationError(declaration, mistakes);
  const handlers = { execute, respond, activate, beginBlock, endBlock, invariants, liabilities };
  Object.assign(handlers, databaseHandlersOf(database, version, previous));
  if (database !== undefined) Object.assign(handlers, { respond: withFittedOutputs(respond, sections.queries ?? {}) });
  const tables = mapValues(sections.tables ?? ({} as Tables), (table) => ({ ...table, ordered: table.ordered ?? true }));
  const events = withReplyEvent(sections.events, { replies, previous });
  const next = defineModule(withDatabase({ ...declaration, tables, events } as ModuleDeclaration, database, previous));
  // UP18: a table that is left out is no mistake here, since a chain may have taken this version already.
  const untrue = findReplacesMistakes({ ...(previous && { previous }), next }, { hasActivate: activate !== undefined });
  if (untrue.length > 0) throw new DeclarationError(declaration, untrue);
  return {
    ...next,
    ...(Object.keys(replies ?? {}).length > 0 && { replies }),
    handlers,
    previous,
    ...(dropped && { dropped, follows: previous?.version ?? 0 }),
  } as never;
}

/** Recognises an application by its shape, since it may come from another copy of this package. */
export function isApplication(value: unknown): value is DefinedApplication {
  return isRecord(value) && isRecord(value.handlers) && isRecord(value.handlers.execute) && isRecord(value.operations) && "bytes" in value;
}

/** The application and the versions before it, oldest first. */
export function versionsOf(application: DefinedApplication): DefinedApplication[] {
  const before = application.dropped ?? application.previous;
  return before === undefined ? [application] : [...versionsOf(before), application];
}

/** The module that runs these handlers in the ledger. */
export function applicationState(api: ModuleApi, handlers: ApplicationHandlers): ModuleState {
  handlers.database?.load();
  return implement(api, (module: ModuleContext): Handlers => {
    const { bank, emit, work, parameters, members, block } = module;
    const { db, tables, migrateFrom } = openDatabase(handlers, module);
    const context = (): HookContext => ({ height: block.height, timeMs: block.timeMs, tables, bank, emit, work, db, parameters, members });
    const { execute, respond = {}, activate, beginBlock, endBlock, invariants = {}, liabilities } = handlers;
    const fit: typeof fittedOutput = handlers.database === undefined ? (_, output) => output : fittedOutput;
    const hasHookWork = module.changes.pricedWork && costsIn(api).hookWork !== undefined;
    const start = ({ fromApi: _, ...migration }: Migration): void => {
      const guarded = migrateFrom(migration.fromVersion);
      activate?.({ ...context(), db: guarded, ...migration });
    };
    const migrate = (migration: Migration): void =>
      module.changes.namedReplacements ? migrateAll({ api, tables }, migration, start) : start(migration);
    return {
      ...(hasHookWork && { work: { beginBlock: STEP_WORK, endBlock: STEP_WORK } }),
      operations: mapValues(execute, (handler, name) =>
        decoded(
          module,
          name,
          contained(
            replying(module, { name, shape: api.replies?.[name] }, (input, reply) =>
              handler(input, { ...context(), sender: module.sender.id, reply: (value) => reply(fit(api.replies?.[name], value)) }),
            ),
          ),
        ),
      ),
      queries: mapValues(respond, (handler) => contained((input: Values) => handler(input, context()))),
      // PQ2: a node runs queries on the pages of a certified state too.
      ...(handlers.database && { reader: handlers }),
      invariants: mapValues(invariants, (holds) => () => holds(context())),
      funds: { liabilities: () => liabilities && [...liabilities(context())] },
      ...((activate ?? handlers.database) && { activate: contained(migrate) }),
      ...(beginBlock && { beginBlock: contained(() => beginBlock(context())) }),
      ...(endBlock && { endBlock: contained(() => endBlock(context())) }),
    };
  });
}

/** MK8: functions of this package assert on their arguments, and an application may pass them a sender's input. That fails the handler
 *  and must not halt the node. An assertion in a write of the kernel still does, through `Frame.halt`. */
function contained<Input, Output>(handler: (input: Input) => Output): (input: Input) => Output {
  return (input) => {
    try {
      return handler(input);
    } catch (error) {
      throw error instanceof AssertionError ? new TypeError(`a function was called with a bad argument: ${error.stack}`) : error;
    }
  };
}

export function mapValues<T, R>(record: Named<T>, convert: (value: T, name: string) => R): Named<R> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, convert(value, name)]));
}

function findHandlerMistakes(given: Readonly<Record<"declared" | "handlers", unknown> & Record<"section" | "place", string>>): string[] {
  const { declared, handlers, section, place } = given;
  if (!isRecord(handlers)) return [`${place}: expected an object with a function for each of the ${section}`];
  const names = isRecord(declared) ? Object.keys(declared) : [];
  const missing = names.filter((name) => !Object.hasOwn(handlers, name));
  return [
    ...missing.map((name) => `${place}.${name}: is missing; add ${name}(input, context) { … } or remove ${section}.${name}`),
    ...Object.entries(handlers).flatMap(([name, handler]) =>
      names.includes(name)
        ? findFunctionMistakes(handler, `${place}.${name}`)
        : [`${place}.${name}: is not declared in ${section}${meantHint(name, missing) || "; declare it there or remove it"}`],
    ),
  ];
}

function findFunctionMistakes(handler: unknown, place: string): string[] {
  if (typeof handler !== "function") return [`${place}: expected a function`];
  if (Object.prototype.toString.call(handler) === "[object Function]") return [];
  return [
    `${place}: is async or a generator, but execution is synchronous; make it a plain function, and put outside data into an operation`,
  ];
}

function findInvariantMistakes(invariants: unknown): string[] {
  if (!isRecord(invariants)) return ["invariants: expected an object with a function for each invariant"];
  return Object.entries(invariants).flatMap(([name, holds]) => findFunctionMistakes(holds, `invariants.${name}`));
}

function findPreviousMistakes(
  given: Readonly<Record<"previous" | "dropped", DefinedApplication | undefined>>,
  { id, name, version }: Pick<ModuleApi, "id" | "name" | "version">,
): string[] {
  for (const [key, earlier] of Object.entries(given)) {
    if (earlier === undefined) continue;
    if (!isApplication(earlier)) return [`${key}: expected what defineApplication returned for the earlier version`];
    if (earlier.id !== id || earlier.name !== name) return [`${key}: is "${earlier.name}" with id ${earlier.id}; keep that name and id`];
  }
  const { previous, dropped } = given;
  if (dropped !== undefined && dropped.previous?.version !== previous?.version)
    return ["previous: must be the same as that of dropped, since the chain still runs that version"];
  const before = dropped ?? previous;
  if (before === undefined || version === before.version + 1) return [];
  return [`version: must be ${before.version + 1}, one more than that of ${dropped === undefined ? "previous" : "dropped"}`];
}
