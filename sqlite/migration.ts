/** Runs a version's script as one transaction (QL9), and refuses it if it loses rows that it does not declare as discarded (QL10). */

import type { Database, PageFile } from "../types/modules/database.ts";
import { ACTIONS, authorizeScript } from "./allowed.ts";
import { settle, withEngine } from "./connection.ts";
import type { Engine } from "./engine.ts";
import { SqlError } from "./error.ts";

type Script = Pick<Database, "script" | "discards">;

const WRITES: readonly number[] = [ACTIONS.insert, ACTIONS.update, ACTIONS.delete, ACTIONS.dropTable];
const TABLES = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'";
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

  constructor(engine: Engine) {
    this.#engine = engine;
    this.#origins = new Map(this.#tables().map((name) => [name, name]));
  }

  run({ script, discards }: Script): void {
    const engine = this.#engine;
    const unknown = discards.find((name) => !this.#origins.has(name));
    if (unknown !== undefined) throw new SqlError("error", `discards names ${unknown}, which is no table of the version before`);
    const actions: { readonly action: number; readonly subject: string }[] = [];
    engine.authorizer = (action, subject) => {
      actions.push({ action, subject });
      return authorizeScript(action, subject);
    };
    for (const statement of engine.statementsOf(script)) {
      for (const { action, subject } of actions) if (WRITES.includes(action)) this.#noteWrite(subject);
      const dropped = actions.find(({ action }) => action === ACTIONS.dropTable)?.subject;
      const before = actions.some(({ action }) => action === ACTIONS.alterTable) ? this.#tables() : undefined;
      // A table is rebuilt by dropping it for a copy. With foreign keys that would delete the rows that refer to it.
      engine.enforceForeignKeys(dropped === undefined);
      engine.step(statement, [], 0);
      engine.finalize(statement);
      engine.enforceForeignKeys(true);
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
      if (discards.includes(origin)) continue;
      const heir =
        tables.find((name) => this.#origins.get(name) === origin) ?? tables.find((name) => name === origin && !this.#origins.has(name));
      const after = heir === undefined ? undefined : this.#count(heir);
      if (after !== undefined && after >= before) continue;
      const loss = after === undefined ? `drops the table ${origin}` : `keeps ${after} of the ${before} rows of ${origin}`;
      throw new SqlError("refused", `it ${loss}; if that is meant, write sqlite(script, { discards: ["${origin}"] })`);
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
