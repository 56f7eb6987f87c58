/** The list of names and values that all explorer pages use. */

import type { ComponentChildren } from "preact";
import { failures, sourceName } from "../source.tsx";
import { useStore } from "../store.ts";

export type TraceEvent = readonly [name: string, value: ComponentChildren];

export function Facts({ facts }: { readonly facts: readonly TraceEvent[] }) {
  return (
    <dl class="facts">
      {facts.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A placeholder until the node has responded, or if it has no such item. */
export function Nothing({ answer, what }: { readonly answer: null | undefined; readonly what: string }) {
  return (
    <section class="panel">
      <Missing answer={answer} what={what} />
    </section>
  );
}

/** The same within a panel. */
export function Missing({ answer, what }: { readonly answer: null | undefined; readonly what: string }) {
  const name = useStore(sourceName);
  const hasFailed = useStore(failures).size > 0;
  return <p role="status">{answer === null ? `${name} has no ${what}.` : hasFailed ? `${name} has not answered.` : "Loading…"}</p>;
}
