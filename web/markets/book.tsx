/** The order book: what is wanted above what is offered, with bars as long as all that stands up to there. */

import { countOf, numberText } from "../words.ts";
import type { Level, ShownBook } from "./answers.ts";

interface Depth extends Level {
  /** Of this price and all better ones. */
  readonly total: number;
}

function depthOf(levels: readonly Level[]): readonly Depth[] {
  let total = 0;
  return levels.map((level) => {
    total += level.size;
    return { ...level, total };
  });
}

export function Book({ book }: { readonly book: ShownBook | undefined }) {
  const [asks, bids] = [depthOf(book?.asks ?? []), depthOf(book?.bids ?? [])];
  const most = Math.max(1, asks.at(-1)?.total ?? 0, bids.at(-1)?.total ?? 0);
  const [ask, bid] = [asks[0], bids[0]];
  return (
    <section class="panel book" aria-labelledby="book-title">
      <h2 id="book-title">Order book</h2>
      <table>
        <thead>
          <tr>
            <th scope="col">Price</th>
            <th scope="col">Size</th>
            <th scope="col">Total</th>
          </tr>
        </thead>
        <Side name="asks" levels={asks.toReversed()} most={most} />
        <tbody>
          <tr>
            <td colSpan={3} class="soft">
              {ask === undefined || bid === undefined ? "one side is empty" : `${countOf(ask.price - bid.price, "tick")} between them`}
            </td>
          </tr>
        </tbody>
        <Side name="bids" levels={bids} most={most} />
      </table>
    </section>
  );
}

function Side({ name, levels, most }: { readonly name: "asks" | "bids"; readonly levels: readonly Depth[]; readonly most: number }) {
  return (
    <tbody class={name}>
      {levels.map(({ price, size, total }) => (
        <tr key={price} style={{ "--share": `${(100 * total) / most}%` }}>
          <th scope="row">{numberText(price)}</th>
          <td>{numberText(size)}</td>
          <td>{numberText(total)}</td>
        </tr>
      ))}
    </tbody>
  );
}
