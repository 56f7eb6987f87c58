/** Runs a version's script as one transaction (QL9), and refuses it if it loses rows that it does not declare as discarded (QL10). */

import type { Database, PageFile, SqlRow, SqlValue } from "../types/modules/database.ts";
import { ACTIONS, authorizeScript } from "./allowed.ts";
import { settle, withEngine } from "./connection.ts";
import type { Engine } from "./engine.ts";
import { SqlError } from "./error.ts";

type Script = Pick<Database, "script" | "discards">;

interface Action {
  readonly action: number;
  readonly subject: string;
  readonly column: string;
}

interface Remains {
  /** A column that the script never copied. */
  readonly unread: string | undefined;
  /** Its indexes and triggers. */
  readonly objects: readonly SqlRow[];
  /** The counter of AUTOINCREMENT. */
  readonly sequence: SqlValue | undefined;
}

const WRITES: readonly number[] = [ACTIONS.insert, ACTIONS.update, ACTIONS.delete, ACTIONS.dropTable];
const FILLS: readonly number[] = [ACTIONS.insert, ACTIONS.update, ACTIONS.createTable];
const TABLES = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'";
const OBJECTS = "SELECT type, name FROM sqlite_schema WHERE tbl_name = ? COLLATE NOCASE AND type <> 'table' AND sql NOT NULL";
const REFERENCES = `SELECT DISTINCT name AS child, "table" AS parent, "table" COLLATE NOCASE IN (${TABLES}) AS isPresent
  FROM (${TABLES}), pragma_foreign_key_list(name)`;

export function migrate(file: PageFile, script: Script, version: number): void {
  file.requireWritable();
  withEngine(file, (engine) => {
    const outcome = engine.machine.run({ image: engine.unopened, file, workMax: file.workLeft }, () => {
      engine.open();
      engine.query("BEGIN");
      new Migration(engine).run(script);
      engine.query(`PRAGMA user_version = ${version}`);
      engine.query("COMMIT");
    });
    const { error } = outcome;
    settle(file, error ? { ...outcome, error: new SqlError(error.code, `the script of version ${version}: ${error.message}`) } : outcome);
    engine.machine.files.commit(file);
  });
}

class Migration {
  readonly #engine: Engine;
  /** By its present name, the name that a table had before the script. */
  readonly #origins: Map<string, string>;
  /** By that first name, the rows that a table had before the script first wrote to it. Other tables are never counted. */
  readonly #rowsBefore = new Map<string, number>();
  /** In lower case. */
  readonly #dropped = new Set<string>();
  /** What statements have read while they filled another table: pairs of a table's first name and a column, as JSON. */
  readonly #read = new Set<string>();
  /** By first name, what a dropped table had beside its rows. */
  readonly #remains = new Map<string, Remains>();

  constructor(engine: Engine) {
    this.#engine = engine;
    this.#origins = new Map(this.#tables().map((name) => [name, name]));
  }

  run({ script, discards }: Script): void {
    const engine = this.#engine;
    const unknown = discards.find((name) => !this.#origins.has(name));
    if (unknown !== undefined) throw new SqlError("error", `discards names ${unknown}, which is no table of the version before`);
    const actions: Action[] = [];
    engine.authorizer = (action, subject, column) => {
      actions.push({ action, subject, column });
      return authorizeScript(action, subject, column);
    };
    for (const statement of engine.statementsOf(script)) {
      for (const { action, subject } of actions) if (WRITES.includes(action)) this.#noteWrite(subject);
      const dropped = actions.find(({ action }) => action === ACTIONS.dropTable)?.subject;
      const before = actions.some(({ action }) => action === ACTIONS.alterTable) ? this.#tables() : undefined;
      if (dropped !== undefined) this.#prepareDrop(dropped);
      else this.#noteCopies(actions);
      const guarded = dropped === undefined ? this.#countDeletable(actions, discards) : [];
      // A table is rebuilt by dropping it for a copy. With foreign keys that would delete the rows that refer to it.
      engine.enforceForeignKeys(dropped === undefined);
      engine.step(statement, [], 0);
      engine.finalize(statement);
      engine.enforceForeignKeys(true);
      // Rows that a later statement inserts do not make up for these.
      for (const { table, origin, rows } of guarded) requireKept(origin, { before: rows, after: this.#count(table) });
      if (dropped !== undefined) this.#noteDrop(dropped);
      if (before !== undefined) this.#noteRename(before);
      actions.length = 0;
    }
    this.#requireRows(discards);
    this.#requireParents();
  }

  #noteWrite(table: string): void {
    const origin = this.#origins.get(table);
    if (origin !== undefined && !this.#rowsBefore.has(origin)) this.#rowsBefore.set(origin, this.#count(table));
  }

  #noteCopies(actions: readonly Action[]): void {
    const filled = actions.filter(({ action, subject }) => FILLS.includes(action) && !subject.startsWith("sqlite_"));
    for (const { action, subject, column } of actions) {
      if (action === ACTIONS.read && filled.some((each) => each.subject !== subject))
        this.#read.add(JSON.stringify([this.#origins.get(subject), column]));
    }
  }

  /** The tables that the statement may delete from, also by a cascade or a trigger, and that must keep their rows. */
  #countDeletable(actions: readonly Action[], discards: readonly string[]): { table: string; origin: string; rows: number }[] {
    const tables = new Set(actions.filter(({ action }) => action === ACTIONS.delete).map(({ subject }) => subject));
    return [...tables].flatMap((table) => {
      const origin = this.#origins.get(table);
      return origin === undefined || discards.includes(origin) ? [] : [{ table, origin, rows: this.#count(table) }];
    });
  }

  #prepareDrop(table: string): void {
    const origin = this.#origins.get(table);
    if (origin === undefined) return;
    const engine = this.#engine;
    const columns = engine.query("SELECT name FROM pragma_table_info(?)", table).map(({ name }) => name as string);
    this.#remains.set(origin, {
      unread: columns.find((column) => !this.#read.has(JSON.stringify([origin, column]))),
      objects: engine.query(OBJECTS, table),
      sequence: this.#hasSequence(table) ? engine.query("SELECT seq FROM sqlite_sequence WHERE name = ?", table)[0]?.seq : undefined,
    });
  }

  /** A table that replaces a dropped one must keep its indexes and triggers, even if it discards rows. It gets its counter. */
  #requireRebuilt(table: string, { objects, sequence }: Remains): void {
    const engine = this.#engine;
    const present = engine.query(OBJECTS, table).map(({ name }) => name);
    const lost = objects.find(({ name }) => !present.includes(name));
    if (lost !== undefined)
      throw new SqlError(
        "refused",
        `it rebuilds ${table} without the ${lost.type} ${lost.name}; create that again, or first drop it by name`,
      );
    if (sequence === undefined || !this.#hasSequence(table)) return;
    const own = engine.query("DELETE FROM sqlite_sequence WHERE name = ? RETURNING seq", table)[0]?.seq ?? 0;
    engine.query("INSERT INTO sqlite_sequence VALUES (?, max(?, ?))", table, own, sequence);
  }

  #hasSequence(table: string): boolean {
    const sql = "SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence' OR (name = ? AND sql LIKE '%AUTOINCREMENT%')";
    return this.#engine.query(sql, table).length === 2;
  }

  #noteDrop(table: string): void {
    this.#origins.delete(table);
    this.#dropped.add(table.toLowerCase());
  }

  #noteRename(before: readonly string[]): void {
    const after = this.#tables();
    const [from, to] = [before.find((name) => !after.includes(name)), after.find((name) => !before.includes(name))];
    const origin = from === undefined ? undefined : this.#origins.get(from);
    if (from === undefined || to === undefined || origin === undefined) return;
    this.#origins.delete(from);
    this.#origins.set(to, origin);
  }

  /** A table that was dropped lives on in a new one of its name. */
  #requireRows(discards: readonly string[]): void {
    const tables = this.#tables();
    for (const [origin, before] of this.#rowsBefore) {
      const heir =
        tables.find((name) => this.#origins.get(name) === origin) ?? tables.find((name) => name === origin && !this.#origins.has(name));
      const remains = this.#remains.get(origin);
      if (!discards.includes(origin)) {
        if (heir === undefined) throw lossOf(origin, `drops the table ${origin}`);
        requireKept(origin, { before, after: this.#count(heir) });
        if (remains?.unread !== undefined) throw lossOf(origin, `replaces ${origin} without copying its column ${remains.unread}`);
      }
      if (heir !== undefined && remains !== undefined) this.#requireRebuilt(heir, remains);
    }
  }

  #requireParents(): void {
    for (const { child, parent, isPresent } of this.#engine.query(REFERENCES)) {
      if (isPresent === 0) throw new SqlError("constraint", `${child} refers to the table ${parent}, which does not exist`);
      if (!this.#dropped.has((parent as string).toLowerCase())) continue;
      if (this.#engine.query("SELECT 1 FROM pragma_foreign_key_check(?) LIMIT 1", child as string).length > 0)
        throw new SqlError("constraint", `rows of ${child} refer to rows that no longer exist`);
    }
  }

  #tables(): string[] {
    return this.#engine.query(TABLES).map(({ name }) => name as string);
  }

  #count(table: string): number {
    return this.#engine.query(`SELECT count(*) AS n FROM "${table.replaceAll('"', '""')}"`)[0]?.n as number;
  }
}

function requireKept(table: string, { before, after }: { readonly before: number; readonly after: number }): void {
  if (after < before) throw lossOf(table, `keeps ${after} of the ${before} rows of ${table}`);
}

function lossOf(table: string, loss: string): SqlError {
  return new SqlError("refused", `it ${loss}; if that is meant, write sqlite(script, { discards: ["${table}"] })`);
}
