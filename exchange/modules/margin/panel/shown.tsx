/** What the pages of risk, options, lending and hidden pools share: rounded money, figures and tables. */

import type { ComponentChildren } from "preact";
import { Table as BareTable } from "../../../../client/dashboard/look/table.tsx";

export { fundsIn, orDash } from "../../markets/panel/numbers.ts";

/** Names with their values, side by side. */
export function Figures({ figures }: { readonly figures: readonly (readonly [name: string, value: ComponentChildren])[] }) {
  return (
    <dl class="stats">
      {figures.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** A table of numbers below its title. `heads` are separated by "|". */
export function Table({ title, heads, rows }: Readonly<Record<"title" | "heads", string> & { rows: readonly ComponentChildren[][] }>) {
  return (
    <div class="numbers">
      <h3>{title}</h3>
      {rows.length === 0 ? <p class="soft">None</p> : <BareTable label={title} heads={heads.split("|")} rows={rows} />}
    </div>
  );
}
