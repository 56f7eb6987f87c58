/** An application's `database`: what it adds to the declaration (QL11), and the table of its pages as the engine's file (QL1). It never
 *  imports the engine, which only the application's own file does. */

import { sha256 } from "../../crypto/application_hash.ts";
import {
  type Database,
  type KeptTables,
  PAGES_DECLARATION,
  PAGES_TABLE,
  type PageFile,
  type PageTable,
  type Sql,
} from "../../types/modules/database.ts";
import type { ModuleDeclaration } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { FIRST_TABLES_MAX } from "../../types/modules/limits.ts";
import type { ModuleContext } from "./context.ts";

/** The script of one version. */
export interface SchemaStep {
  readonly version: number;
  readonly database: Database;
}

export interface DatabaseHandlers {
  /** From `sqlite()` of `sealstone/sqlite`. Handlers, hooks, queries and invariants reach it as `db`. */
  readonly database?: Database | undefined;
  /** Those of this version and the earlier ones, oldest first. */
  readonly schemaSteps?: readonly SchemaStep[] | undefined;
}

interface Previous {
  readonly database?: string | undefined;
  readonly handlers: DatabaseHandlers;
}

/** Its table, and its command. */
const OWN_NAMES = [PAGES_TABLE, "export"];

export function findDatabaseMistakes(database: unknown, { tables, operations, queries }: Readonly<Record<string, unknown>>): string[] {
  if (database === undefined) return [];
  if (!isRecord(database) || typeof database.connect !== "function")
    return ['database: expected sqlite("CREATE TABLE …"), with sqlite from "sealstone/sqlite"'];
  const taken = Object.entries({ tables, operations, queries }).flatMap(([section, declared]) =>
    OWN_NAMES.filter((name) => isRecord(declared) && name in declared).map(
      (name) => `${section}.${name}: the database has this name; choose another one`,
    ),
  );
  const isFull = isRecord(tables) && Object.keys(tables).length === FIRST_TABLES_MAX;
  return isFull ? [...taken, `tables: at most ${FIRST_TABLES_MAX - 1} fit beside a database`] : taken;
}

/** The declaration with the table of pages, and with a digest of all that decides their content. */
export function withDatabase(declaration: ModuleDeclaration, database: Database | undefined, previous?: Previous): ModuleDeclaration {
  if (database === undefined) return declaration;
  const { engine, script, discards, pagesMax } = database;
  const facts = ["sealstone/database/1", previous?.database ?? "", engine, script, discards, pagesMax];
  return {
    ...declaration,
    tables: { ...declaration.tables, [PAGES_TABLE]: PAGES_DECLARATION },
    rows: { ...declaration.rows, [PAGES_TABLE]: "operator" },
    database: sha256(JSON.stringify(facts)),
  };
}

/** QL9: a version that repeats the script of the one before has no step. */
export function databaseHandlersOf(database: Database | undefined, version: number, previous?: Previous): DatabaseHandlers {
  if (database === undefined) return {};
  const { database: before, schemaSteps = [] } = previous?.handlers ?? {};
  return { database, schemaSteps: before?.script === database.script ? schemaSteps : [...schemaSteps, { version, database }] };
}

export interface OpenDatabase {
  readonly db: Sql;
  /** The application's own tables. */
  readonly tables: ModuleContext["tables"];
  /** Runs the scripts of the versions after this one. Returns the `db` of `activate`, which may delete only what a script may (QL10). */
  migrateFrom(version: number): Sql;
}

export function openDatabase({ database, schemaSteps = [] }: DatabaseHandlers, module: ModuleContext): OpenDatabase {
  if (database === undefined) return { db: NO_DATABASE, tables: module.tables, migrateFrom: () => NO_DATABASE };
  const { [PAGES_TABLE]: _, ...tables } = module.tables;
  const file = pageFileOf(module.pages as PageTable, module, database);
  return {
    db: database.connect(file),
    tables,
    migrateFrom(from) {
      let kept: KeptTables = (table) => (database.discards.includes(table) ? undefined : table);
      for (const step of schemaSteps) if (step.version > from) kept = step.database.migrate(file, step.version);
      return database.connect(file, kept);
    },
  };
}

function pageFileOf(table: PageTable, module: ModuleContext, { pagesMax }: Database): PageFile {
  return {
    get timeMs() {
      return module.block.timeMs;
    },
    get workLeft() {
      return table.workLeft;
    },
    charge: (work) => table.charge(work),
    read: (page, target, at) => table.readPage(page, target, at),
    requireWritable: () => table.requireWritable(),
    write: (page, source, at) => table.writePage(page, source, at, pagesMax),
    halt: (error) => table.halt(error),
  };
}

function refuse(): never {
  throw new TypeError('db needs a database: add database: sqlite("CREATE TABLE …") to the application');
}

export const NO_DATABASE: Sql = { all: refuse, get: refuse, run: refuse };
