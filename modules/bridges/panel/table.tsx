/** A table whose rows are named by their first cells. */

import type { ComponentChildren } from "preact";

export function Table({ heads, rows }: { readonly heads: readonly string[]; readonly rows: readonly (readonly ComponentChildren[])[] }) {
  if (rows.length === 0) return null;
  return (
    <div class="wide">
      <table>
        <thead>
          <tr>
            {heads.map((head) => (
              <th key={head} scope="col">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(([name, ...cells], row) => (
            <tr key={row}>
              <th scope="row">{name}</th>
              {cells.map((cell, at) => (
                <td key={heads[at + 1]}>{cell}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
