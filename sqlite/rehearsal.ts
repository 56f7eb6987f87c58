/** QL13: tries a script on its application's schema without rows, before anybody signs its plan. No chain runs this file. */

import { type Engine, sharedEngine } from "./engine.ts";
import { lossOf } from "./error.ts";
import { Migration, type Script } from "./migration.ts";
import type { Drop } from "./rebuild.ts";
import { folded, namesOf } from "./schema.ts";

const COLUMNS = "SELECT name FROM pragma_table_xinfo(?)";
const LISTED_CLAUSES = `WITH columns AS (SELECT lower(name) AS name, dflt_value, hidden FROM pragma_table_xinfo(?1))
  SELECT 'the DEFAULT of the column ' || name AS name FROM columns WHERE dflt_value NOT NULL
  UNION ALL SELECT 'the expression of the generated column ' || name FROM columns WHERE hidden
  UNION ALL SELECT 'STRICT' FROM pragma_table_list(?1) WHERE strict`;
/** A comment, a quoted text or name, a word, or any other character. */
const TOKEN = /--[^\n]*|\/\*.*?(?:\*\/|$)|(['"`])(?:(?!\1).|\1\1)*\1|\[[^\]]*\]|[\w$\P{ASCII}]+|\S/gsu;

/** The earlier scripts have run on the chain, so their rebuilds are not compared. */
export function findScriptError(earlier: readonly Script[], next: Script): string | undefined {
  const engine = sharedEngine();
  const run = { image: engine.unopened, file: undefined, workMax: Number.POSITIVE_INFINITY };
  return engine.machine.run(run, () => {
    engine.open();
    engine.query("BEGIN");
    for (const { script, discards } of earlier) new Migration(engine, discards, { isSchemaOnly: true, record: () => ignore }).run(script);
    new Migration(engine, next.discards, { isSchemaOnly: true, record: (drop) => recordClauses(engine, drop) }).run(next.script);
  }).error?.message;
}

const ignore = (): void => undefined;

function recordClauses(engine: Engine, { table, origin, isDiscarded }: Drop): (replacement: string) => void {
  if (isDiscarded) return ignore;
  const before = clausesOf(engine, table);
  return (replacement) => {
    const after = clausesOf(engine, replacement);
    const lost = before.find((clause) => !after.includes(clause));
    if (lost !== undefined) throw lossOf(origin, `rebuilds ${origin} without ${lost}`);
  };
}

/** As a message names them. No pragma lists CHECK and COLLATE, so those come from the table's text. */
function clausesOf(engine: Engine, table: string): string[] {
  const clauses = namesOf(engine, LISTED_CLAUSES, table);
  const columns = namesOf(engine, COLUMNS, table).map(folded);
  const [sql = ""] = namesOf(engine, "SELECT sql AS name FROM sqlite_schema WHERE type = 'table' AND name = ?", table);
  const tokens = (folded(sql).match(TOKEN) ?? []).filter((token) => !/^(--|\/\*)/.test(token));
  /** The token before each open bracket. */
  const brackets: (string | undefined)[] = [];
  /** The columns are defined first, in their order. */
  let column = 0;
  for (const [at, token] of tokens.entries()) {
    if (token === "(") brackets.push(tokens[at - 1]);
    else if (token === ")") brackets.pop();
    else if (brackets.length === 1 && token === ",") column++;
    else if (brackets.length === 1 && token === "collate") clauses.push(`the COLLATE of the column ${columns[column]}`);
    else if (brackets[1] === "check" && tokens[at + 1] !== "(" && columns.includes(nameOf(token)))
      clauses.push(`a CHECK on the column ${nameOf(token)}`);
  }
  return clauses;
}

const nameOf = (token: string): string => (/^["`[]/.test(token) ? token.slice(1, -1).replaceAll(/(["`])\1/g, "$1") : token);
