/** The tables of an application's SQL database, with paging and search by key. The worker reads the rows from proven pages. */

import { useEffect, useRef, useState } from "preact/hooks";
import type { SqlCell, SqlRows } from "../../../types/sqlite_file/rows.ts";
import { Missing } from "../explorer/facts.tsx";
import { Table } from "../look/table.tsx";
import { useVerdict } from "../proof/prove.ts";
import { Seal } from "../proof/seal.tsx";
import { noteFailure } from "../source.tsx";
import { numberText } from "../words.ts";
import { typedIn } from "./inputs.tsx";
import { Choice, Pager } from "./pager.tsx";
import { POLL_MS, type ShownModule } from "./shown_module.ts";
import type { SqlResult, SqlTask } from "./sql_proof.ts";
import { controlOf } from "./typed_values.ts";
import { Bytes, Text } from "./values.tsx";

interface View {
  readonly table: string | undefined;
  readonly key: readonly string[];
  readonly cursors: readonly string[];
}

export function SqlTables({ module: { node, declaration } }: { readonly module: ShownModule }) {
  const [view, setView] = useState<View>({ table: undefined, key: [], cursors: [] });
  const { table, key, cursors } = view;
  const task: SqlTask = { type: "sqlRows", declaration, request: { table, key, after: cursors.at(-1) } };
  const checked = useVerdict(node, task, JSON.stringify([node, view]), POLL_MS) as SqlResult | undefined;
  const failure = checked?.whyUnanswered;
  useEffect(() => {
    noteFailure(setView, failure);
    return () => noteFailure(setView, undefined);
  }, [failure]);
  // The names and the search stay while other rows load.
  const last = useRef<SqlRows | undefined>(undefined);
  const shown = checked?.rows;
  last.current = shown ?? last.current;
  const known = last.current;
  const chosen = table ?? known?.table;
  return (
    <section class="panel" aria-label="SQL tables">
      <header class="title">
        <h2>SQL tables</h2>
        <Choice names={known?.tables ?? []} chosen={chosen} choose={(name) => setView({ table: name, key: [], cursors: [] })} />
      </header>
      {known?.table !== undefined && known.table === chosen && (
        <Search
          key={chosen}
          rows={known}
          isSearching={key.length > 0}
          search={(typed) => setView({ table: chosen, key: typed, cursors: [] })}
        />
      )}
      {checked === undefined || failure !== undefined ? <Missing answer={undefined} what="" /> : <Rows checked={checked} view={view} />}
      <Pager cursors={cursors} next={shown?.next} setCursors={(all) => setView({ table: chosen, key, cursors: all })} />
    </section>
  );
}

interface SearchProps {
  readonly rows: SqlRows;
  readonly isSearching: boolean;
  readonly search: (key: readonly string[]) => void;
}

function Search({ rows: { table, keyColumns }, isSearching, search }: SearchProps) {
  const onSubmit = (event: SubmitEvent): void => {
    const typed = typedIn(event);
    const texts = keyColumns.map((name) => typed(controlOf(name)));
    search(texts.slice(0, texts.findLastIndex((text) => text !== "") + 1));
  };
  return (
    <form class="fields" aria-label={`Search ${table}`} onSubmit={onSubmit} onReset={() => search([])}>
      {keyColumns.map((name) => (
        <label key={name}>
          {name}
          <input name={controlOf(name)} autocomplete="off" autocapitalize="off" spellcheck={false} />
        </label>
      ))}
      <button type="submit">Search</button>
      {isSearching && <button type="reset">Show all</button>}
    </form>
  );
}

function Rows({ checked, view }: { readonly checked: SqlResult; readonly view: View }) {
  const { table, columns = [], rows } = checked.rows ?? {};
  const seal = (what: string) => <Seal checked={checked} what={what} isShort />;
  if (rows === undefined) return <p role="status">{seal("")}</p>;
  if (table === undefined)
    return (
      <p class="absent">
        The database has no {view.table === undefined ? "" : "such "}table. {seal("Its schema")}
      </p>
    );
  if (rows.length === 0) {
    const lack =
      view.cursors.length > 0 ? "No further row is here." : view.key.length > 0 ? "No row has this key." : "The table has no rows.";
    return (
      <p class="absent">
        {lack} {seal("A state without such a row")}
      </p>
    );
  }
  return (
    <>
      <Table
        label={table}
        heads={[...columns, "Proof"]}
        rows={rows.map((row) => [...row.map((cell, at) => <Cell key={columns[at]} cell={cell} />), seal("This row")])}
      />
      {checked.ok && (
        <p class="soft">After block {numberText(checked.header.executedHeight)}. The proof also shows that no row is left out.</p>
      )}
    </>
  );
}

function Cell({ cell }: { readonly cell: SqlCell }) {
  if (cell === null) return <span class="soft">NULL</span>;
  if (cell instanceof Uint8Array) return <Bytes bytes={cell} />;
  if (typeof cell !== "object") return <Text text={String(cell)} isHash />;
  return (
    <span class="soft">
      DEFAULT <Text text={cell.defaultSql} isHash={false} />
    </span>
  );
}
