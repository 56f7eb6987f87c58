/** `defineChaos`: what the author of an application adds for `simulate`, `chaos` and `testnet`. It is no part of the declaration, so it
 *  changes no hash, and no validator runs it. Loads in browsers, and without the ledger. */

import type { AccountId } from "../../types/ids.ts";
import type { Sql } from "../../types/modules/database.ts";
import { DeclarationError, type ModuleApi, type Named } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { meantHint } from "../../types/near.ts";
import { type DefinedApplication, isApplication, type TableReaders } from "./application.ts";
import type { ValuesOf } from "./context.ts";

/** Seeded, so that a run repeats. */
export interface Random {
  /** A whole number from `min` to `max`, both included. */
  between(min: number, max: number): number;
  chance(probability: number): boolean;
  /** Undefined if the list is empty. */
  pick<Item>(items: readonly [Item, ...Item[]]): Item;
  pick<Item>(items: readonly Item[]): Item | undefined;
  /** 32 bytes in hex, as for a salt. */
  hash(): string;
}

/** A copy of the application's tables after one block. */
export interface ApplicationState<A extends ModuleApi = ModuleApi> {
  readonly height: number;
  readonly timeMs: number;
  readonly tables: TableReaders<A>;
  /** Its database, for reading. */
  readonly db: Sql;
}

export type WorkloadOperation<A extends ModuleApi = ModuleApi> = {
  [K in keyof A["operations"] & string]: {
    readonly sender: AccountId;
    readonly operation: K;
    readonly input: ValuesOf<A["operations"][K]>;
  };
}[keyof A["operations"] & string];

export type BlockEvent<A extends ModuleApi = ModuleApi> = {
  [K in keyof A["events"] & string]: { readonly name: K; readonly fields: ValuesOf<A["events"][K]> };
}[keyof A["events"] & string];

/** On a cluster the state is some blocks old, as a real client's is. */
export interface WorkloadContext<A extends ModuleApi = ModuleApi, Memory = unknown> extends ApplicationState<A> {
  readonly random: Random;
  /** The funded accounts that the run can sign for: six in `simulate` and `chaos`. The search also sends as any other account. */
  readonly accounts: readonly [AccountId, ...AccountId[]];
  /** What `memory` has returned for this chain. */
  readonly memory: Memory;
}

/** One block, which may hold several operations. */
export interface BlockChange<A extends ModuleApi = ModuleApi> {
  readonly before: ApplicationState<A>;
  readonly after: ApplicationState<A>;
  /** In the order of execution. `result` is "ok" or the name of an error. Those that another operation's failure undid are left out. */
  readonly operations: readonly (WorkloadOperation<A> & { readonly result: string })[];
  readonly events: readonly BlockEvent<A>[];
}

export interface ChaosDefinition<A extends ModuleApi = ModuleApi, Memory = unknown> {
  /** The application's parameters in a run whose scenario gives none. Left out: each account is one of `accounts`, and the rest is drawn. */
  readonly parameters?: ((context: Pick<WorkloadContext, "accounts">) => ValuesOf<A["parameters"]>) | undefined;
  /** Creates what the workload remembers, such as secrets. Each chain gets its own, which a variable of the file would not. */
  readonly memory?: (() => Memory) | undefined;
  /** Returns the next operations, at most 64. They are sent among drawn ones, and any of them may fail or come late. */
  readonly workload?: ((context: WorkloadContext<A, Memory>) => readonly WorkloadOperation<A>[]) | undefined;
  /** By name, what must be true of at least one block. Otherwise the run is inconclusive. */
  readonly sometimes?: Named<(block: BlockChange<A>) => boolean> | undefined;
  /** By name, what must be true of every block. Each returns true, or else false or a message. */
  readonly properties?: Named<(block: BlockChange<A>) => boolean | string> | undefined;
}

export interface DefinedChaos extends ChaosDefinition {
  readonly application: Pick<ModuleApi, "name" | "version">;
}

const FUNCTIONS = ["parameters", "memory", "workload"];
const SECTIONS = ["sometimes", "properties"];
const SECTION_ENTRIES_MAX = 256;

/** Export the result as `chaos`, from the application's file or from `NAME.chaos.ts` beside it. Throws a `DeclarationError` that names
 *  every mistake. */
export function defineChaos<A extends DefinedApplication, Memory = undefined>(
  application: A,
  definition: ChaosDefinition<NoInfer<A>, Memory>,
): DefinedChaos {
  if (!isApplication(application)) throw new TypeError("defineChaos takes what defineApplication returns, and then the definition");
  const mistakes = isRecord(definition as unknown)
    ? Object.entries(definition).flatMap(([key, value]) => findKeyMistakes(key, value))
    : ["chaos: expected an object such as { workload, sometimes, properties }"];
  if (mistakes.length > 0) throw new DeclarationError(application, mistakes);
  return { ...(definition as ChaosDefinition), application: { name: application.name, version: application.version } };
}

function findKeyMistakes(key: string, value: unknown): string[] {
  const place = `chaos.${key}`;
  const keys = [...FUNCTIONS, ...SECTIONS];
  if (!keys.includes(key)) return [`${place}: is not one of ${keys.join(", ")}${meantHint(key, keys)}`];
  if (value === undefined) return [];
  if (FUNCTIONS.includes(key)) return findFunctionMistakes(value, place);
  if (!isRecord(value)) return [`${place}: expected an object with a function for each name`];
  const entries = Object.entries(value);
  if (entries.length > SECTION_ENTRIES_MAX) return [`${place}: may have ${SECTION_ENTRIES_MAX} entries at most`];
  return entries.flatMap(([name, each]) => findFunctionMistakes(each, `${place}.${name}`));
}

function findFunctionMistakes(value: unknown, place: string): string[] {
  if (Object.prototype.toString.call(value) === "[object Function]") return [];
  return [`${place}: expected a plain function, which is neither async nor a generator`];
}
