/** The reference of the back office's tables and views. */

import { code, fenced, pageOf, prose, table } from "../../../../scripts/docs/reference/markdown.ts";
import { HISTORY_COLUMNS, SCHEMA_VERSION, TABLES, type Table } from "../../../integrations/indexer/database/tables.ts";
import { VIEWS } from "../../../integrations/indexer/database/views.ts";

const PLAIN_SQL = { sum: (column: string) => `sum(${column})`, day: (column: string) => `date(${column})` };

export function indexTablesPage(): string {
  return pageOf("Tables of the index", "exchange/integrations/indexer/database/", [
    prose(
      `[The back office](../venue/back-office.md) writes these tables, in schema ${SCHEMA_VERSION}. In PostgreSQL, a decimal is a ` +
        "`numeric` and a time a `timestamptz`. In SQLite both are text, such as `-0.25` and `2026-03-31T12:00:00.000Z`.",
    ),
    "Each *history* begins with these columns, which are its key:",
    columnsOf(Object.entries(HISTORY_COLUMNS)),
    "## Tables",
    ...Object.entries<Table>(TABLES).flatMap(([name, { about, columns, key }]) => {
      const isHistory = "seq" in columns;
      return [
        `### ${name}`,
        prose(`${about} ${isHistory ? "It is a history." : `Key: ${key.map(code).join(", ")}.`}`),
        columnsOf(Object.entries(columns).slice(isHistory ? key.length : 0)),
      ];
    }),
    "## Views",
    ...Object.entries(VIEWS).flatMap(([name, { about, select }]) => [`### ${name}`, prose(about), fenced(select(PLAIN_SQL))]),
  ]);
}

const columnsOf = (columns: readonly (readonly [string, Table["columns"][string]])[]): string =>
  table(
    ["Column", "Type", "Meaning"],
    columns.map(([name, { type, isNullable, about }]) => [code(name), isNullable ? `${type} or NULL` : type, about]),
  );
