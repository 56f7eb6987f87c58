/** Runs a version's script as one transaction (QL9), and refuses it if it loses what it does not declare as discarded (QL10). */

import type { Database, KeptTables, PageFile } from "../types/modules/database.ts";
import { ACTIONS, authorizeScript } from "./allowed.ts";
import { settle, withEngine } from "./connection.ts";
import type { Engine } from "./engine.ts";
import { lossOf, SqlError } from "./error.ts";
import { completeRebuild, type Drop, recordTable } from "./rebuild.ts";
import { folded, namesOf, quoted, requireUsableSchema, TABLES } from "./schema.ts";

export type Script = Pick<Database, "script" | "discards">;

/** What differs between a chain and a rehearsal. */
interface Mode {
  /** Statements that only read or write rows are left out, and `CREATE TABLE … AS SELECT` leaves its table empty. */
  readonly isSchemaOnly: boolean;
  /** Called before a table is dropped. Its result is given the table's replacement when the script ends, and may throw a SqlError. */
  record(drop: Drop): (replacement: string) => void;
}

interface DroppedTable {
  readonly origin: string;
  complete(replacement: string): void;
}

const SCHEMA_ACTIONS = Object.entries(ACTIONS).flatMap(([name, action]) => (/^(create|drop|alter)/.test(name) ? action : []));
const REFERENCES = `SELECT DISTINCT name AS child, "table" AS parent FROM (${TABLES}), pragma_foreign_key_list(name)`;

export function migrate(file: PageFile, script: Script, version: number): KeptTables {
  file.requireWritable();
  return withEngine(file, (engine) => {
    const outcome = engine.machine.run({ image: engine.unopened, file, workMax: file.workLeft }, () => {
      engine.open();
      engine.query("BEGIN");
      const migration = new Migration(engine, script.discards, chainModeOf(engine));
      migration.run(script.script);
      engine.query(`PRAGMA user_version = ${version}`);
      engine.query("COMMIT");
      return migration.kept;
    });
    const { error } = outcome;
    const kept = settle(
      file,
      error ? { ...outcome, error: new SqlError(error.code, `the script of version ${version}: ${error.message}`) } : outcome,
    );
    engine.machine.files.commit(file);
    return kept;
  });
}

const chainModeOf = (engine: Engine): Mode => ({
  isSchemaOnly: false,
  record(drop) {
    const recorded = recordTable(engine, drop);
    return (replacement) => completeRebuild(engine, replacement, recorded);
  },
});

export class Migration {
  readonly #engine: Engine;
  readonly #mode: Mode;
  readonly #discards: readonly string[];
  /** By its present name, the name that a table had before the script. */
  readonly #origins: Map<string, string>;
  /** The tables from before the script that it has dropped. */
  readonly #dropped: DroppedTable[] = [];
  /** Folded names. A foreign key to one of them may have lost its rows. */
  readonly #droppedParents = new Set<string>();

  constructor(engine: Engine, discards: readonly string[], mode: Mode) {
    this.#engine = engine;
    this.#mode = mode;
    this.#discards = discards;
    this.#origins = new Map(this.#tables().map((name) => [name, name]));
  }

  readonly kept: KeptTables = (table) => {
    const origin = this.#origins.get(table);
    return origin === undefined || this.#discards.includes(origin) ? undefined : origin;
  };

  run(script: string): void {
    const engine = this.#engine;
    const unknown = this.#discards.find((name) => !this.#origins.has(name));
    if (unknown !== undefined) throw new SqlError("error", `discards names ${unknown}, which is no table of the version before`);
    const subjects = new Map<number, string>();
    engine.authorizer = (action, subject) => {
      subjects.set(action, subject);
      return authorizeScript(action, subject);
    };
    engine.keepRows(this.kept);
    for (const statement of engine.statementsOf(script)) {
      const dropped = subjects.get(ACTIONS.dropTable);
      const altered = subjects.get(ACTIONS.alterTable);
      const before = altered === undefined ? undefined : this.#tables();
      if (dropped !== undefined) this.#noteDrop(dropped);
      // A table is rebuilt by dropping it for a copy. With foreign keys that would delete the rows that refer to it.
      engine.enforceForeignKeys(dropped === undefined);
      // SQLite would refuse to rename the copy, since views and triggers name a table that is missing until then.
      engine.renameWithoutViews(altered !== undefined && this.#mayBeCopy(altered));
      if (!this.#mode.isSchemaOnly || SCHEMA_ACTIONS.some((action) => subjects.has(action))) engine.step(statement, [], 0);
      engine.finalize(statement);
      engine.enforceForeignKeys(true);
      if (before !== undefined) this.#noteRename(before);
      const filled = this.#mode.isSchemaOnly && subjects.has(ACTIONS.select) ? subjects.get(ACTIONS.createTable) : undefined;
      if (filled !== undefined) engine.query(`DELETE FROM ${quoted(filled)}`);
      subjects.clear();
    }
    for (const dropped of this.#dropped) this.#replace(dropped);
    requireUsableSchema(engine);
    this.#requireParentRows();
  }

  #noteDrop(table: string): void {
    const origin = this.#origins.get(table);
    if (origin !== undefined)
      this.#dropped.push({ origin, complete: this.#mode.record({ table, origin, isDiscarded: this.#discards.includes(origin) }) });
    this.#origins.delete(table);
    this.#droppedParents.add(folded(table));
  }

  #noteRename(before: readonly string[]): void {
    const after = this.#tables();
    const [from, to] = [before.find((name) => !after.includes(name)), after.find((name) => !before.includes(name))];
    if (from === undefined || to === undefined) return;
    if (this.#droppedParents.has(folded(from))) this.#droppedParents.add(folded(to));
    const origin = this.#origins.get(from);
    this.#origins.delete(from);
    if (origin !== undefined) this.#origins.set(to, origin);
  }

  /** Whether the script has created the table, and a dropped one still lacks its replacement. */
  #mayBeCopy(table: string): boolean {
    return !this.#origins.has(table) && this.#dropped.some((dropped) => this.#findReplacement(dropped) === undefined);
  }

  /** A table that was dropped lives on in a new one of its name. */
  #findReplacement({ origin }: DroppedTable): string | undefined {
    return namesOf(this.#engine, `${TABLES} AND name = ? COLLATE NOCASE`, origin).find((name) => !this.#origins.has(name));
  }

  #replace(dropped: DroppedTable): void {
    const { origin } = dropped;
    const table = this.#findReplacement(dropped);
    if (table !== undefined) {
      dropped.complete(table);
      this.#origins.set(table, origin);
    } else if (!this.#discards.includes(origin)) throw lossOf(origin, `drops the table ${origin}`);
  }

  #requireParentRows(): void {
    for (const { child, parent } of this.#engine.query(REFERENCES)) {
      if (!this.#droppedParents.has(folded(parent as string))) continue;
      if (this.#engine.query("SELECT 1 FROM pragma_foreign_key_check(?) LIMIT 1", child as string).length > 0)
        throw new SqlError("constraint", `rows of ${child} refer to rows that no longer exist`);
    }
  }

  #tables(): string[] {
    return namesOf(this.#engine, TABLES);
  }
}
