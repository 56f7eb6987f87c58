/** The interface between the kernel and a module: `implement` turns a declaration and its handlers into a `ModuleState`, and
 *  `createLedger` takes a list of these. The rules stand in SPEC.md. */

import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import type { Fullness } from "../../types/modules/rows.ts";
import type { InferShape } from "../../types/schema/index.ts";
import type { KeyHolder } from "../../types/sealing/key_holder.ts";
import type { Priority } from "../../types/transactions/priority.ts";
import type { Movement } from "../bank/movement_journal.ts";
import type { VerifyHook } from "./certificates.ts";
import type { BankCodeName, BlockInfo, ModuleContext, ResultCode, TableReader, ValuesOf } from "./context.ts";
import { discardPromise } from "./discard_promise.ts";
import { widenContext } from "./earlier_version.ts";
import type { Funds } from "./funds.ts";
import type { LegacyState } from "./legacy.ts";
import type { Tenancy } from "./tenancy.ts";

export type { VerifyHook } from "./certificates.ts";
export type * from "./context.ts";
export type * from "./reader.ts";
export type { Priority };

/** One module, in the versions that its declaration describes (MK70). A list holds every version that its chain has run or will run. */
export interface ModuleState {
  readonly api: ModuleApi;
  /** Builds the handlers. Runs at every activation of a plan and after a restore, and must not touch the tables: `rebuild` may. */
  readonly create?: ((context: ModuleContext) => Handlers) | undefined;
  /** In place of `create`, for a module whose declaration has a `legacy` placement (L28). */
  readonly legacy?: LegacyState | undefined;
  /** MK25: it has an archive, finds `kernel` in its context, and may have `tenancy` among its handlers. */
  readonly isPrivileged?: boolean;
  /** MK27: it finds `watching` in its context, and has `record` among its handlers. */
  readonly recordsMovements?: boolean;
  /** MK29 to MK31: it finds `remote` in its context. */
  readonly actsForPeers?: boolean;
  /** MK29, MK63: it finds `issuing` in its context. */
  readonly issuesAsset?: boolean;
  /** AK3, AK4: it finds `senders` in its context. */
  readonly changesKeys?: boolean;
  /** OG5: it finds `accounts` in its context. */
  readonly opensAccounts?: boolean;
  /** X331, X550: it finds `issuers` in its context. */
  readonly changesIssuers?: boolean;
  /** MK42: it may have `duties` among its handlers. */
  readonly usesSealingKey?: boolean;
  /** MK44: the validation result for a job of `isProven`, for a ledger without `proofVerifiers`. */
  readonly verifyProof?: ((job: Uint8Array) => boolean) | undefined;
  /** MK38: it finds `hosting` in its context, and may have `beforeTransactions` among its hooks. */
  readonly hostsPrograms?: boolean;
}

/** MK7: the most work that one call may do. A unit is about one record read or written. */
export type WorkBounds = Readonly<
  Record<"operation" | "query" | "activate" | "beginBlock" | "endBlock" | "rebuild" | "admit" | "price" | "urgent" | "callback", number>
>;

/** What `activate` learns about the version that it replaces. */
export interface Migration {
  /** 0: the module was not active. Equal to the own version: the plan changes only the parameters. */
  readonly fromVersion: number;
  /** The declaration of that version. */
  readonly fromApi?: ModuleApi | undefined;
  /** The plan repeats the parameters of that version, and leaves those that were appended at zero. */
  readonly keepsParameters?: boolean;
  /** The tables of that version. A table with the same name and declaration in both versions is kept, and all others start empty. */
  readonly previous: Readonly<Record<string, TableReader>>;
}

/** An operation of any kind that is about to run. The object is reused, so a hook must not keep it. */
export interface PendingOperation {
  /** The kind of its first slot; 128 for an operation of a declared module. */
  readonly kind: number;
  /** Of a long operation; otherwise both are 0. */
  readonly module: number;
  readonly operation: number;
  /** From `at`: the payload of a long operation, otherwise the 16 words of the slot. */
  readonly words: Uint32Array;
  readonly at: number;
}

/** MK42: a free operation that a validator owes since the block at `height`. */
export interface Duty {
  readonly operation: string;
  readonly sequence: number;
  readonly height: number;
  /** Returns the arguments, or undefined if there are none. It runs outside the hook, so it can use no table. */
  readonly make: () => Values | undefined;
}

/** Hooks run in the order of the module list (MK14). */
export interface Hooks {
  /** Runs before `beginBlock` at the height of a plan that names the module. If it fails, the whole plan is dropped (UP6). */
  activate?(migration: Migration): void;
  /** MK72: runs before `activate` when a plan raises the version by a step of `added`, and in its place if the plan keeps the parameters. */
  migrate?(migration: Migration): void;
  /** Builds what the module keeps in memory from its tables. Read-only. Runs after every `create`. */
  rebuild?(): void;
  /** MK36: a module with periods advances its dispute time here. */
  beginBlock?(block: BlockInfo): void;
  /** MK38: runs after every module's `beginBlock`, with that hook's bound of work. Ignored unless the module hosts programs. */
  beforeTransactions?(block: BlockInfo): void;
  endBlock?(block: BlockInfo): void;
  /** Runs after every module's `endBlock`, with that hook's bound of work. It must move no money, so that all balances are final (MK21). */
  afterBlock?(block: BlockInfo): void;
  /** Returns false to fail the operation with `vetoed`. Read-only. It is never asked about an upgrade plan. */
  admit?(operation: PendingOperation): boolean;
  /** The fee of a transaction of so many slots, given what the chain's parameters and earlier modules ask. Read-only. */
  price?(fee: number, slots: number): number;
  /** Bounds that differ from WORK_DEFAULTS. From revision 1 on, the transaction's allowance replaces that of `operation` (GW2). */
  readonly work?: Partial<WorkBounds>;
}

type ErrorNameOf<A extends ModuleApi> = (keyof A["errors"] & string) | BankCodeName;

/** Returns the query's output, or undefined for "not found". Read-only. */
export type QueryHandler<Q> = Q extends { readonly input: infer I; readonly output: infer O extends ModuleApi["queries"][string]["output"] }
  ? (input: ValuesOf<{ fields: I }>) => InferShape<O> | undefined
  : never;

/** A section that the declaration leaves empty needs no handlers. */
type Section<Name extends string, T> = keyof T extends never ? { readonly [K in Name]?: T } : { readonly [K in Name]: T };

export type Handlers<A extends ModuleApi = ModuleApi> = Hooks & {
  /** What later modules that name this one in `needs` find in their context, under this module's name. */
  readonly service?: unknown;
  /** What `Ledger.service` returns under this module's name, for its node part. It must not change the state. */
  readonly reader?: unknown;
  /** MK50: left out, the module holds no money between blocks. */
  readonly funds?: Funds;
  /** MK51: those of an application. Each returns true if it holds. */
  readonly invariants?: Readonly<Record<string, () => unknown>>;
  /** MK25: ignored unless the module is privileged. */
  readonly tenancy?: Tenancy;
  /** MK27: ignored unless the module records movements. It runs last in each block, and must not move money. */
  readonly record?: (movements: readonly Movement[]) => void;
  /** MK18: by name, what a module with a legacy placement may call, such as the markets' `clearing`. */
  readonly callbacks?: Readonly<Record<string, object>>;
  /** MK20: the operations that can have priority. Each hook gets the handler's arguments and sender, with the last executed block as its
   *  block, and returns undefined unless the operation would succeed and have an effect now. Read-only. */
  readonly urgent?: { readonly [K in keyof A["operations"]]?: (words: Uint32Array, at: number) => Priority | undefined };
  /** MK37: the operations that declare gas. Each hook gets the first 50 bytes of the payload, unchecked, and returns the gas. Read-only. */
  readonly prepaid?: { readonly [K in keyof A["operations"]]?: (head: Uint8Array) => number };
  /** MK28: the operations that carry certificates. A handler learns the result from `isVerified` of its context. */
  readonly verify?: { readonly [K in keyof A["operations"]]?: VerifyHook };
  /** MK41: the operations that can be free. Each hook gets the handler's arguments and sender, and returns the sequence number under
   *  which the operation is free now, if it is. Read-only. */
  readonly free?: { readonly [K in keyof A["operations"]]?: (input: ValuesOf<A["operations"][K]>) => number | undefined };
  /** MK42: ignored unless the module uses the sealing key. Read-only, and no block depends on it. */
  readonly duties?: (holder: KeyHolder) => readonly Duty[];
  /** RW2: for a table with deposits, a second bound that a new row with this key counts against, such as one bridge's. Read-only. */
  readonly fullness?: { readonly [K in keyof A["tables"]]?: (key: ValuesOf<A["tables"][K]["key"]>) => Fullness };
  /** MK44: the operations whose handlers may call `isProven`. */
  readonly withProof?: readonly (keyof A["operations"] & string)[];
  /** GW16: the work of verifying one of their proofs, if that is more than its gas buys. */
  readonly proofWork?: number;
} & Section<
    "operations",
    /** The arguments stand from word `at`, at the offsets of the declaration. The kernel has checked that they are canonical. */
    { readonly [K in keyof A["operations"]]: (words: Uint32Array, at: number) => ResultCode<ErrorNameOf<A>> }
  > &
  Section<"queries", { readonly [K in keyof A["queries"]]: QueryHandler<A["queries"][K]> }>;

/** The state side of a module. A module with `needs` names their services in the type of its context:
 *  `implement(lending, ({ oracles }: ModuleContext<typeof lending> & { oracles: OracleService }) => …)`. */
export function implement<A extends ModuleApi, Context extends ModuleContext<A> = ModuleContext<A>>(
  api: A,
  create: (context: Context) => NoInfer<Handlers<A>>,
): ModuleState {
  const untyped = create as unknown as NonNullable<ModuleState["create"]>;
  return { api, create: api.earlier === undefined ? untyped : (context) => withMigration(untyped(widenContext(context, api)), context) };
}

/** MK72. Parameters such as a venue's first keys may long be out of date, so a plan that only raises the version must not apply them again. */
function withMigration(handlers: Handlers, { api }: ModuleContext): Handlers {
  return {
    ...handlers,
    activate(migration) {
      const isRaise = api.earlier?.at(-1)?.version === migration.fromVersion;
      if (isRaise) handlers.migrate?.(migration);
      if (!isRaise || migration.keepsParameters !== true) handlers.activate?.(migration);
    },
  };
}

/** MK20: the object form of a hook `urgent`. */
export function decodedPriority<A extends ModuleApi, K extends keyof A["operations"] & string>(
  { api }: { readonly api: A },
  name: K,
  hook: (input: ValuesOf<A["operations"][K]>) => Priority | undefined,
): (words: Uint32Array, at: number) => Priority | undefined {
  const layout = api.operations[name] as ModuleApi["operations"][string];
  return (words, at) =>
    hook(layout.decode(new Uint8Array(words.buffer, words.byteOffset, words.byteLength), 4 * at) as ValuesOf<A["operations"][K]>);
}

/** The object form of an operation's handler: it takes decoded arguments, and returns "ok" or the name of an error. */
export function decoded<A extends ModuleApi, K extends keyof A["operations"] & string>(
  { api, codes }: { readonly api: A; readonly codes: ModuleContext<A>["codes"] },
  name: K,
  handler: (input: ValuesOf<A["operations"][K]>) => "ok" | ErrorNameOf<A>,
): (words: Uint32Array, at: number) => ResultCode<ErrorNameOf<A>> {
  const layout = api.operations[name] as ModuleApi["operations"][string];
  return (words, at) => {
    const input = layout.decode(new Uint8Array(words.buffer, words.byteOffset, words.byteLength), 4 * at);
    const result: unknown = handler(input as ValuesOf<A["operations"][K]>);
    if (typeof result === "string" && result in codes) return codes[result as "ok"];
    const got = typeof result === "string" ? `"${result}"` : discardPromise(result) ? "a promise" : typeof result;
    throw new TypeError(`${api.name}.${name} must return "ok" or the name of a declared error, and returned ${got}`);
  };
}
