/** The table of all pages. It never cuts off a column: where the columns do not fit, each row becomes a block of labelled cells. */

import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";

interface TableProps {
  readonly heads: readonly string[];
  /** The first cell names its row. */
  readonly rows: readonly (readonly ComponentChildren[])[];
  /** One for each row, so that the keyboard's focus moves with it. Without them, the focus keeps its position while the rows change. */
  readonly keys?: readonly (string | number)[];
  readonly label?: string;
}

/** Shows nothing if there are no rows. */
export const Table = (props: TableProps) => (props.rows.length === 0 ? null : <FittedTable {...props} />);

function FittedTable({ heads, rows, keys, label }: TableProps) {
  const frame = useRef<HTMLDivElement>(null);
  const [isStacked, setStacked] = useState(false);
  useEffect(() => {
    const box = frame.current as HTMLDivElement;
    // The width of the columns when they last overflowed. It is kept, so that changing numbers do not switch the layout back and forth.
    let neededWidth = 0;
    const observer = new ResizeObserver(() => {
      if (box.scrollWidth > box.clientWidth) neededWidth = Math.max(neededWidth, box.scrollWidth);
      setStacked(neededWidth > box.clientWidth);
    });
    for (const element of [box, ...box.children]) observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return (
    <div ref={frame} class={isStacked ? "wide stacked" : "wide"}>
      <table aria-label={label}>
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
            <tr key={keys?.[row] ?? row}>
              <th scope="row" data-head={heads[0]}>
                {name}
              </th>
              {cells.map((cell, at) => (
                <td key={heads[at + 1]} data-head={heads[at + 1]}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
