/** Names and values, as all pages of the explorer list them. */

import type { ComponentChildren } from "preact";

export type Fact = readonly [name: string, value: ComponentChildren];

export function Facts({ facts }: { readonly facts: readonly Fact[] }) {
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

/** In place of what the node does not have, or has not told yet. */
export function Nothing({ answer, what }: { readonly answer: null | undefined; readonly what: string }) {
  return (
    <section class="panel">
      <p role="status">{answer === null ? `This node has no ${what}.` : "Asking the node…"}</p>
    </section>
  );
}
