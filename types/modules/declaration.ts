/** `defineModule`: the one declaration of a module, from which its bytes, routes, client and commands are derived.
 *  Numbers follow the order of declaration, so a later version adds operations, tables, events and errors only at the end. */

import { isTrailing } from "../schema/fields.ts";
import type { Shape } from "../schema/index.ts";
import { encodeUtf8 } from "../schema/utf8.ts";
import { acceptingEarlier } from "./added_parameters.ts";
import { type Addition, findAdditionMistakes, previousDeclarationOf } from "./additions.ts";
import { type CostDeclaration, type Costs, costsOf } from "./costs.ts";
import { DeclarationError, findCostMistakes, findMistakes } from "./declaration_check.ts";
import { createLayout, type Fields, type Layout } from "./layout.ts";
import type { LegacyPlacement } from "./legacy.ts";
import { ERROR_CODE_FIRST, FIRST_TABLES_MAX, TABLE_DEPTH_DEFAULT } from "./limits.ts";
import type { Maturity } from "./maturity.ts";

export { DeclarationError } from "./declaration_check.ts";
export type { Fields, Layout, Values } from "./layout.ts";

export type Named<T> = Readonly<Record<string, T>>;

export interface TableDeclaration {
  /** Empty for a table with a single entry. */
  readonly key: Fields;
  readonly value: Fields;
  /** The table holds fewer than 2^depth records of 128 bytes. 24 when left out. */
  readonly depth?: number;
  /** Keeps the entries in key order, so that the absence of a key can be proved. */
  readonly ordered?: boolean;
}

/** UP18: what becomes of the rows of a table that the next version changes or lacks. "migrated": its `activate` copies each into
 *  the table of the same name. "rewritten": it reads them all, and decides what to keep and where. */
export type TableFate = "migrated" | "rewritten" | "discarded";

export interface QueryDeclaration {
  /** A route of its own, such as `/v1/lending/:owner`. Each `:name` is a field of `input`. */
  readonly path?: string;
  readonly input: Fields;
  readonly output: Shape;
}

export interface ModuleDeclaration extends CostDeclaration {
  /** From 1 to 255, and unique on a chain. */
  readonly id: number;
  readonly name: string;
  /** From 1. An upgrade plan names the version that it activates. */
  readonly version: number;
  /** MK70: by version, what it has appended to the one before. The same handlers run all these versions. */
  readonly added?: Readonly<Record<number, Addition>>;
  /** UP18: each table of the version before that this one changes or lacks. It is no part of the hash. */
  readonly replaces?: Named<TableFate> | undefined;
  /** MK60: shown to users, and no part of the hash. Every module of this project has one. */
  readonly maturity?: Maturity | undefined;
  /** Earlier modules whose services this one uses. */
  readonly needs?: readonly ModuleApi[];
  /** Their values stand in the plan that activates the module. */
  readonly parameters?: Fields;
  readonly tables?: Named<TableDeclaration>;
  readonly operations?: Named<Fields>;
  readonly events?: Named<Fields>;
  /** For each error, what the sender can do about it. */
  readonly errors?: Named<string>;
  readonly queries?: Named<QueryDeclaration>;
  /** QL11: for an application with a database, a hash of its scripts and its engine. Its last table then holds the pages. */
  readonly database?: string | undefined;
  /** Only for modules that are older than the module tree: the root fields and operation kinds that they keep. */
  readonly legacy?: LegacyPlacement;
}

export interface TableApi<T extends TableDeclaration = TableDeclaration> {
  readonly name: string;
  readonly number: number;
  readonly key: Layout<T["key"]>;
  readonly value: Layout<T["value"]>;
  readonly depth: number;
  readonly ordered: boolean;
}

export interface ErrorApi {
  readonly name: string;
  /** From 128. Other modules use the same codes for their own errors. */
  readonly code: number;
  readonly advice: string;
}

export interface QueryApi<Q extends QueryDeclaration = QueryDeclaration> {
  readonly name: string;
  readonly number: number;
  readonly path: string | undefined;
  readonly input: Q["input"];
  readonly output: Q["output"];
}

type Section = "parameters" | "tables" | "operations" | "events" | "errors" | "queries";

/** One section of a declaration; empty where it is left out. */
export type SectionOf<D, S extends Section> = S extends keyof D ? NonNullable<D[S]> : Record<never, never>;

type Layouts<S> = { readonly [K in keyof S]: S[K] extends Fields ? Layout<S[K]> : never };
type TableApis<S> = { readonly [K in keyof S]: S[K] extends TableDeclaration ? TableApi<S[K]> : never };
type QueryApis<S> = { readonly [K in keyof S]: S[K] extends QueryDeclaration ? QueryApi<S[K]> : never };

/** A checked declaration with its numbers and layouts. Each record iterates in the order of declaration. */
export interface ModuleApi {
  readonly id: number;
  readonly name: string;
  readonly version: number;
  /** UP19: the version that this one replaces, if the versions between the two were dropped. 0 for none. */
  readonly follows?: number | undefined;
  readonly replaces?: Named<TableFate> | undefined;
  readonly maturity?: Maturity | undefined;
  readonly needs: readonly ModuleApi[];
  readonly parameters: Layout;
  readonly tables: Named<TableApi>;
  readonly operations: Named<Layout>;
  readonly events: Named<Layout>;
  readonly errors: Named<ErrorApi>;
  readonly queries: Named<QueryApi>;
  readonly database?: string | undefined;
  /** RE2: of an application, by operation. Like the outputs of queries, their shapes are no part of the hash. */
  readonly replies?: Named<Shape> | undefined;
  readonly legacy: LegacyPlacement | undefined;
  readonly costs: Costs;
  /** A node has loaded it from the file of `--application`. */
  readonly isApplication?: true;
  /** MK70: the versions that are derived from `added`, ascending. */
  readonly earlier?: readonly ModuleApi[];
  /** CL14: earlier versions with declarations and handlers of their own, which a client with this declaration can use too. */
  readonly includes?: readonly ModuleApi[];
  /** What validators must agree on, for the declaration's hash. Queries, maturity, the wording of errors and further tables
   *  (MK15) are not part of it. */
  readonly bytes: Uint8Array;
}

/** The `ModuleApi` of one declaration, with its names and types. Generic code takes `A extends ModuleApi` and indexes `A["tables"]`. */
export interface ApiOf<D extends ModuleDeclaration> {
  readonly id: D["id"];
  readonly name: D["name"];
  readonly version: number;
  readonly replaces?: Named<TableFate> | undefined;
  readonly maturity?: Maturity | undefined;
  readonly needs: D extends { readonly needs: infer N extends readonly ModuleApi[] } ? N : readonly [];
  readonly parameters: Layout<D extends { readonly parameters: infer P extends Fields } ? P : Record<never, never>>;
  readonly tables: TableApis<SectionOf<D, "tables">>;
  readonly operations: Layouts<SectionOf<D, "operations">>;
  readonly events: Layouts<SectionOf<D, "events">>;
  readonly errors: { readonly [K in keyof SectionOf<D, "errors">]: ErrorApi };
  readonly queries: QueryApis<SectionOf<D, "queries">>;
  readonly legacy: D extends { readonly legacy: infer L extends LegacyPlacement } ? L : undefined;
  readonly costs: Costs;
  readonly earlier?: readonly ModuleApi[];
  readonly bytes: Uint8Array;
}

/** Checks a declaration and computes its numbers and layouts. Throws a `DeclarationError` that names every mistake. */
export function defineModule<const D extends ModuleDeclaration>(declaration: D): ApiOf<D> {
  return apiOf(declaration, findMistakes(declaration)) as unknown as ApiOf<D>;
}

/** `mistakes`: those that were found outside `added`. */
function apiOf(declaration: ModuleDeclaration, mistakes: string[]): ModuleApi {
  if (mistakes.length === 0) mistakes.push(...findAdditionMistakes(declaration));
  if (mistakes.length > 0) throw new DeclarationError(declaration, mistakes);
  const { id, name, version, maturity, replaces, needs = [], legacy } = declaration;
  const previous = previousDeclarationOf(declaration);
  const earlier = previous && declaredVersionsOf(apiOf(previous, findCostMistakes(previous)));
  const parameters = createLayout("parameters", 0, declaration.parameters ?? {});
  const api = {
    id,
    name,
    version,
    maturity,
    needs,
    parameters: acceptingEarlier(parameters, earlier?.map((each) => each.parameters) ?? []),
    tables: numbered(declaration.tables, tableOf),
    operations: numbered(declaration.operations, createLayout),
    events: numbered(declaration.events, createLayout),
    errors: numbered(declaration.errors, (name, number, advice) => ({ name, code: ERROR_CODE_FIRST + number, advice })),
    queries: numbered(declaration.queries, (name, number, { path, input, output }) => ({ name, number, path, input, output })),
    legacy,
    costs: costsOf(declaration),
    ...(replaces && { replaces }),
    ...(declaration.database !== undefined && { database: declaration.database }),
    ...(earlier && { earlier }),
  };
  return { ...api, bytes: canonicalBytes(api) };
}

/** All versions that the same code runs, ascending: those before the declared one (MK70), or with a legacy placement those after it (UP11). */
export function declaredVersionsOf(api: ModuleApi): readonly ModuleApi[] {
  const later = Array.from({ length: (api.legacy?.versionLatest ?? api.version) - api.version }, (_, index) => {
    const next = { ...api, version: api.version + index + 1 };
    return { ...next, bytes: canonicalBytes(next) };
  });
  return [...(api.earlier ?? []), api, ...later];
}

function numbered<T, R>(section: Named<T> | undefined, make: (name: string, number: number, entry: T) => R): Named<R> {
  const record = Object.fromEntries(Object.entries(section ?? {}).map(([name, entry], number) => [name, make(name, number, entry)]));
  // Without a prototype, a lookup by a user's text cannot find `constructor` or `toString`.
  return Object.setPrototypeOf(record, null) as Named<R>;
}

function tableOf(name: string, number: number, { key, value, depth = TABLE_DEPTH_DEFAULT, ordered = false }: TableDeclaration): TableApi {
  return { name, number, key: createLayout(name, number, key), value: createLayout(name, number, value), depth, ordered };
}

/** The UTF-8 of a JSON text that has only lists, strings, integers and booleans, and therefore one spelling. */
function canonicalBytes(api: Omit<ModuleApi, "bytes">): Uint8Array {
  const fieldsOf = ({ fields }: Layout): unknown[] =>
    Object.entries(fields).map(([name, { kind }]) => {
      const detail = "bytesMax" in kind ? kind.bytesMax : "values" in kind ? kind.values : 0;
      return [name, isTrailing({ kind }) ? "trailingBytes" : kind.type, detail, kind.isIndexed === true];
    });
  const layoutsOf = (layouts: Named<Layout>): unknown[] => Object.values(layouts).map((layout) => [layout.name, fieldsOf(layout)]);
  const tables = Object.values(api.tables).map(({ name, key, value, depth, ordered }) => [
    name,
    fieldsOf(key),
    fieldsOf(value),
    depth,
    ordered,
  ]);
  const head = ["sealstone/declaration/1", api.id, api.name, api.version, api.needs.map(({ id }) => id)];
  const sections = [
    fieldsOf(api.parameters),
    tables.slice(0, FIRST_TABLES_MAX),
    layoutsOf(api.operations),
    layoutsOf(api.events),
    Object.keys(api.errors),
    ...(api.database === undefined ? [] : [["database", api.database]]),
  ];
  return encodeUtf8(JSON.stringify([...head, ...sections]));
}
