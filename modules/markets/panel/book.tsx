/** The order book: a depth chart, then asks above bids, with bars for the cumulative size. */

import { countOf, numberText } from "../../../client/dashboard/words.ts";
import type { Level, ShownBook } from "./answers.ts";

interface Depth extends Level {
  /** The size at this price and all better ones. */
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
      <DepthChart asks={asks} bids={bids} most={most} />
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

/** Prices run from left to right, and the height is the cumulative size. */
function DepthChart({ asks, bids, most }: { readonly asks: readonly Depth[]; readonly bids: readonly Depth[]; readonly most: number }) {
  const [ask, bid] = [asks[0], bids[0]];
  if (ask === undefined || bid === undefined) return null;
  const middle = (ask.price + bid.price) / 2;
  // The chart ends where the shorter side does, or one distant order would squeeze all others.
  const reach = 1 + Math.min((asks.at(-1) ?? ask).price - middle, middle - (bids.at(-1) ?? bid).price);
  const [low, high] = [middle - reach, middle + reach];
  const across = (price: number): number => Math.max(0, Math.min(100, (50 * (price - low)) / reach));
  const stairs = (levels: readonly Depth[], end: number): string =>
    `M${across(levels[0]?.price ?? end)} 100${levels.map(({ price, total }) => `H${across(price)}V${100 - (95 * total) / most}`).join("")}H${across(end)}V100`;
  return (
    <svg class="depth" viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label="Depth, as in the totals of the table">
      <path class="bids" d={stairs(bids, low)} />
      <path class="asks" d={stairs(asks, high)} />
    </svg>
  );
}

function Side({ name, levels, most }: { readonly name: "asks" | "bids"; readonly levels: readonly Depth[]; readonly most: number }) {
  return (
    <tbody class={name} aria-label={name}>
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
