/** A form for each declared query of a module. Only the node has the code of a query, so its output is that node's word. */

import { useState } from "preact/hooks";
import type { QueryApi } from "../../../types/modules/declaration.ts";
import { integerOf, objectOf } from "../../json.ts";
import { type Lookup, lookUp } from "../ask.ts";
import { sourceName } from "../source.tsx";
import { numberText } from "../words.ts";
import { Inputs, typedIn } from "./inputs.tsx";
import type { ShownModule } from "./shown_module.ts";
import { queryOf, valuesOf } from "./typed_values.ts";
import { Fields } from "./values.tsx";

type Outcome = { readonly error: string } | { readonly source: string; readonly found: Lookup } | "running";

export function Queries({ module }: { readonly module: ShownModule }) {
  const queries = Object.values(module.api.queries);
  if (queries.length === 0) return null;
  return (
    <section class="panel" aria-label="Queries">
      <h2>Queries</h2>
      {queries.map((query, index) => (
        <details key={query.name} class="member" open={index === 0}>
          <summary>{query.name}</summary>
          <QueryForm base={module.base} query={query} />
        </details>
      ))}
    </section>
  );
}

function QueryForm({ base, query }: { readonly base: string; readonly query: QueryApi }) {
  const [outcome, setOutcome] = useState<Outcome | undefined>(undefined);
  const onSubmit = (event: SubmitEvent): void => {
    const read = valuesOf(query.input, typedIn(event));
    if (outcome === "running") return;
    if ("error" in read) return setOutcome(read);
    const source = sourceName.value;
    setOutcome("running");
    void lookUp(`${base}/queries/${query.name}?${queryOf(query.input, read.values)}`).then((found) => setOutcome({ source, found }));
  };
  return (
    <form aria-label={query.name} onSubmit={onSubmit}>
      <div class="fields">
        <Inputs fields={query.input} />
        <button type="submit">Run</button>
      </div>
      <div role="status">{outcome === "running" ? "Running…" : outcome && <Output query={query} outcome={outcome} />}</div>
    </form>
  );
}

function Output({ query, outcome }: { readonly query: QueryApi; readonly outcome: Exclude<Outcome, "running"> }) {
  if ("error" in outcome) return <p class="failed">{outcome.error}</p>;
  const { source, found } = outcome;
  const response = found.type === "found" ? objectOf(found.json) : undefined;
  if (response === undefined)
    return (
      <p class="failed">
        {source} {found.type === "failed" ? found.why : "has no such query, or refuses its input"}.
      </p>
    );
  const output = objectOf(response.output);
  return (
    <>
      {output === undefined ? <p>The query found nothing.</p> : <Fields schemas={query.output} json={output} />}
      <p class="soft">
        {source} reports this after block {numberText(integerOf(response.height) ?? 0)}. It is not verified.
      </p>
    </>
  );
}
