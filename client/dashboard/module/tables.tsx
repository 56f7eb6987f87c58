/** The declared tables of a module, with paging and search by key. The browser verifies each row that it shows. */

import { useState } from "preact/hooks";
import { PAGES_TABLE } from "../../../types/modules/database.ts";
import type { Fields, TableApi } from "../../../types/modules/declaration.ts";
import { KEY_PREFIX, PAGE_COUNT_MAX } from "../../../types/rpc/module_routes.ts";
import { t } from "../../../types/schema/index.ts";
import { type JsonObject, objectOf } from "../../json.ts";
import { Missing } from "../explorer/facts.tsx";
import { useResponse } from "../explorer/use_response.ts";
import { Table } from "../look/table.tsx";
import { useVerdict } from "../proof/prove.ts";
import { Seal } from "../proof/seal.tsx";
import { countOf } from "../words.ts";
import { Inputs, typedIn } from "./inputs.tsx";
import { Choice, Pager } from "./pager.tsx";
import type { RowTask } from "./row_proof.ts";
import { POLL_MS, ROWS_PER_PAGE, type ShownModule } from "./shown_module.ts";
import { controlOf, queryOf, valuesOf } from "./typed_values.ts";
import { Value } from "./values.tsx";

const listPage = t.object({
  height: t.u64,
  entries: t.list(t.object({ key: t.json, value: t.json }), PAGE_COUNT_MAX),
  next: t.nullable(t.string),
  rows: t.optional(t.u64),
});
const oneEntry = t.object({ height: t.u64, value: t.nullable(t.json) });

interface TableProps {
  readonly module: ShownModule;
  readonly table: TableApi;
}

/** `query` gives the first fields of the key, or with `key` all of them. */
interface Search {
  readonly query: string;
  readonly key?: unknown;
}

export function Tables({ module }: { readonly module: ShownModule }) {
  const { tables, database } = module.api;
  const names = Object.keys(tables).filter((name) => database === undefined || name !== PAGES_TABLE);
  const [chosen, choose] = useState(names[0]);
  const table = tables[chosen ?? ""];
  if (table === undefined) return null;
  return (
    <section class="panel" aria-label="Tables">
      <header class="title">
        <h2>Tables</h2>
        <Choice names={names} chosen={chosen} choose={choose} />
      </header>
      <SearchedTable key={chosen} module={module} table={table} />
    </section>
  );
}

function SearchedTable({ module, table }: TableProps) {
  const [search, setSearch] = useState<Search | undefined>(undefined);
  const [error, setError] = useState("");
  const onSubmit = (event: SubmitEvent): void => {
    const found = searchOf(table, typedIn(event));
    setError(typeof found === "string" ? found : "");
    if (typeof found !== "string") setSearch(found);
  };
  const onReset = (): void => {
    setError("");
    setSearch(undefined);
  };
  return (
    <>
      {table.key.bytes > 0 && (
        <form class="fields" aria-label={`Search ${table.name}`} onSubmit={onSubmit} onReset={onReset}>
          <Inputs fields={table.key.fields} isOptional />
          <button type="submit">Search</button>
          {search !== undefined && <button type="reset">Show all</button>}
        </form>
      )}
      <p role="status" class="failed">
        {error}
      </p>
      {search?.key === undefined ? (
        <Rows key={search?.query} module={module} table={table} prefix={search?.query} />
      ) : (
        <FoundRow module={module} table={table} search={search} />
      )}
    </>
  );
}

/** Undefined if nothing is typed, and a message if what is typed names no rows. */
function searchOf({ key, ordered }: TableApi, typed: (name: string) => string): Search | string | undefined {
  const all = Object.entries(key.fields);
  const count = all.findLastIndex(([name]) => typed(controlOf(name)) !== "") + 1;
  if (count === 0) return undefined;
  // Only an ordered table keeps the rows with a common prefix together.
  const given: Fields = Object.fromEntries(ordered ? all.slice(0, count) : all);
  const read = valuesOf(given, typed);
  if ("error" in read) return read.error;
  if (ordered && count < all.length) return { query: queryOf(given, read.values, KEY_PREFIX) };
  return { query: queryOf(given, read.values), key: key.schema.write(read.values) };
}

function Rows({ module, table, prefix }: TableProps & { readonly prefix: string | undefined }) {
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const after = cursors.at(-1);
  const query = [`count=${ROWS_PER_PAGE}`, prefix, after && `after=${encodeURIComponent(after)}`].filter(Boolean).join("&");
  const page = useResponse(`${module.base}/tables/${table.name}?${query}`, listPage.read, POLL_MS);
  return (
    <>
      {page ? <RowTable module={module} table={table} {...page} /> : <Missing answer={page} what="such page of this table" />}
      {page && (
        <p class="soft">
          {page.entries.length === 0 && (prefix ?? after) !== undefined && "No row is here. "}
          {page.rows !== undefined && `The table has ${countOf(page.rows, "row")}.`}
        </p>
      )}
      <Pager cursors={cursors} next={page?.next} setCursors={setCursors} />
    </>
  );
}

function FoundRow({ module, table, search: { query, key } }: TableProps & { readonly search: Search }) {
  const found = useResponse(`${module.base}/tables/${table.name}/entry?${query}`, oneEntry.read, POLL_MS);
  if (!found) return <Missing answer={found} what="such table" />;
  const { height, value } = found;
  if (value !== null) return <RowTable module={module} table={table} height={height} entries={[{ key, value }]} />;
  return (
    <p class="absent">
      No row has this key. <RowSeal module={module} table={table} height={height} entry={{ key, value }} />
    </p>
  );
}

type Entry = RowTask["entry"];

function RowTable({ module, table, height, entries }: TableProps & { readonly height: number; readonly entries: readonly Entry[] }) {
  const cellsOf = (fields: Fields, json: JsonObject = {}) =>
    Object.entries(fields).map(([name, field]) => <Value key={name} schema={field} json={json[name]} />);
  return (
    <Table
      label={table.name}
      heads={[...Object.keys(table.key.fields), ...Object.keys(table.value.fields), "Proof"]}
      keys={entries.map(({ key }) => JSON.stringify(key))}
      rows={entries.map((entry) => [
        ...cellsOf(table.key.fields, objectOf(entry.key)),
        ...cellsOf(table.value.fields, objectOf(entry.value)),
        <RowSeal key="Proof" module={module} table={table} height={height} entry={entry} />,
      ])}
    />
  );
}

function RowSeal({ module, table, height, entry }: TableProps & { readonly height: number; readonly entry: Entry }) {
  const task: RowTask = { type: "row", declaration: module.declaration, table: table.name, height, entry };
  const checked = useVerdict(module.node, task, JSON.stringify(entry));
  return <Seal checked={checked} what={entry.value === null ? "A state without this key" : "This row"} isShort />;
}
