/** Creates and migrates the tables (IX5), and reads the cursor. */

import { usageFailure } from "../../../../command/failure.ts";
import type { Database, Dialect } from "./database.ts";
import { type RowOf, SCHEMA_VERSION, TABLES, type Table } from "./tables.ts";
import { VIEWS } from "./views.ts";

export type Progress = RowOf<"progress">;

interface Schema {
  readonly version: number;
  readonly tables: Readonly<Record<string, Table>>;
}

/** Brings the database to this schema in one transaction. It refuses that of another chain or a later release, and changes nothing then. */
export function migrate(database: Database, chainId: string, schema: Schema = { version: SCHEMA_VERSION, tables: TABLES }): Promise<void> {
  const { dialect } = database;
  return database.transaction("write", async () => {
    const found = await findProgress(database);
    if (found !== undefined) requireChain(found, chainId);
    const from = found?.schema_version ?? 0;
    if (from > schema.version) throw laterSchema(from);
    if (from === schema.version) return;
    const tables = Object.entries(schema.tables).flatMap(([name, table]) => stepsOf(name, table, { from, dialect }));
    const views = Object.entries(VIEWS).flatMap(([name, { select }]) => dialect.replaceView(name, select(dialect)));
    for (const statement of [...tables, ...views]) await database.query(statement);
    if (found === undefined) await database.insert("progress", [{ chain_id: chainId, schema_version: schema.version, height: -1 }]);
    else await database.query("UPDATE progress SET schema_version = $1", [schema.version]);
  });
}

/** Throws CommandFailure "usage" unless the database has an index in this release's schema or an earlier one. IX5: reports and the check
 *  read only what the first schema has. */
export async function readProgress(database: Database): Promise<Progress> {
  const found = await findProgress(database);
  if (found === undefined) throw usageFailure("this database has no index. Write it with `sealstone index`");
  if (found.schema_version > SCHEMA_VERSION) throw laterSchema(found.schema_version);
  return found;
}

export function requireChain({ chain_id: own }: Progress, chainId: string): void {
  if (own !== chainId) throw usageFailure(`this index is of chain ${own}, and the node runs ${chainId}. Name another node or database`);
}

async function findProgress(database: Database): Promise<Progress | undefined> {
  const tables = await database.query(database.dialect.findTable, ["progress"]);
  if (tables.length === 0) return undefined;
  return (await database.query("SELECT chain_id, schema_version, height, time FROM progress"))[0] as Progress | undefined;
}

const laterSchema = (version: number) => usageFailure(`a later release has migrated this index to schema ${version}. Use that release`);

function stepsOf(name: string, table: Table, { from, dialect }: { readonly from: number; readonly dialect: Dialect }): readonly string[] {
  const { key, indexes = [], since = 1 } = table;
  const columns = Object.entries(table.columns).map(([column, { type, isNullable, since: added = since }]) => ({
    added,
    definition: `${column} ${dialect.types[type]}${isNullable === true || added > since ? "" : " NOT NULL"}`,
  }));
  if (since <= from)
    return columns.flatMap(({ added, definition }) => (added > from ? `ALTER TABLE ${name} ADD COLUMN ${definition}` : []));
  const definitions = columns.map(({ definition }) => definition).join(", ");
  return [
    `CREATE TABLE ${name} (${definitions}, PRIMARY KEY (${key.join(", ")})) ${dialect.tableOptions(table)}`,
    ...indexes.map((indexed) => `CREATE INDEX ${name}_by_${indexed[0]} ON ${name} (${indexed.join(", ")})`),
  ];
}
