/** The list of names and values that all explorer pages use. */

import type { ComponentChildren } from "preact";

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

/** A placeholder while a response is loading, or if the node has no such item. */
export function Nothing({ answer, what }: { readonly answer: null | undefined; readonly what: string }) {
  return (
    <section class="panel">
      <p role="status">{answer === null ? `This node has no ${what}.` : "Loading…"}</p>
    </section>
  );
}
