/** Reads the schema during a script, and checks that a handler can use all of it (QL9). It writes nothing. */

import { authorizeHandler } from "./allowed.ts";
import type { Engine } from "./engine.ts";
import { SqlError } from "./error.ts";

export const TABLES = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'";
const VIEWS = "SELECT name FROM sqlite_schema WHERE type = 'view'";

export const namesOf = (engine: Engine, sql: string, ...values: readonly string[]): string[] =>
  engine.query(sql, ...values).map(({ name }) => name as string);

/** Without the generated columns. */
export const columnsOf = (engine: Engine, table: string): string[] => namesOf(engine, "SELECT name FROM pragma_table_info(?)", table);

export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** SQLite ignores the case of ASCII letters only. The case of other letters would depend on the runtime's version of Unicode. */
export const folded = (name: string): string => name.replace(/[A-Z]/g, (letter) => letter.toLowerCase());

/** SQLite resolves triggers, views and foreign keys only when it prepares a statement that needs them. So this prepares every kind of
 *  statement on each table and view, and runs none. Throws a SqlError. */
export function requireUsableSchema(engine: Engine): void {
  engine.authorizer = authorizeHandler;
  const views = namesOf(engine, VIEWS);
  for (const name of views) requirePrepared(engine, { name, verb: "read", sql: `SELECT * FROM ${quoted(name)}` });
  for (const name of [...namesOf(engine, TABLES), ...views]) {
    const assignments = columnsOf(engine, name).map((column) => `${quoted(column)} = NULL`);
    requirePrepared(engine, { name, verb: "insert into", sql: `INSERT INTO ${quoted(name)} DEFAULT VALUES` });
    requirePrepared(engine, { name, verb: "update", sql: `UPDATE ${quoted(name)} SET ${assignments.join()}` });
    requirePrepared(engine, { name, verb: "delete from", sql: `DELETE FROM ${quoted(name)}` });
  }
}

function requirePrepared(engine: Engine, { name, verb, sql }: Readonly<Record<"name" | "verb" | "sql", string>>): void {
  try {
    for (const statement of engine.statementsOf(sql)) engine.finalize(statement);
  } catch (error) {
    // The machine must see a lack of memory as it was thrown.
    if (!(error instanceof SqlError) || error.code === "tooBig") throw error;
    // A view needs no INSTEAD OF trigger.
    if (error.message === `cannot modify ${name} because it is a view`) return;
    throw new SqlError(
      error.code,
      `afterwards no handler could ${verb} ${name}: ${error.message}; correct the trigger, view or foreign key`,
    );
  }
}
