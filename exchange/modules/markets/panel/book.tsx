/** The order book: asks above bids, with bars for the cumulative size, and a depth chart. Each price is a button that fills the order form. */

import { useState } from "preact/hooks";
import type { MarketInfo } from "../../../client/catalog.ts";
import { priceText, sizeText } from "../../../client/dashboard/units.ts";
import type { Level, ShownBook } from "./responses.ts";

interface Depth extends Pick<Level, "price" | "size"> {
  /** The size at this price and all better ones. */
  readonly total: number;
}

interface BookProps {
  readonly market: MarketInfo;
  readonly choosePrice: (ticks: number) => void;
}

const LEVELS_SHOWN = 11;
/** In ticks. */
const GROUPINGS = [1, 10, 100, 1_000] as const;

/** `round` moves a price away from the middle of the book, so that a group never looks better than its orders. */
function depthOf(levels: readonly Level[], round: (price: number) => number): readonly Depth[] {
  let total = 0;
  return [...Map.groupBy(levels, ({ price }) => round(price))].slice(0, LEVELS_SHOWN).map(([price, group]) => {
    const size = group.reduce((sum, level) => sum + level.size, 0);
    total += size;
    return { price, size, total };
  });
}

export function Book({ market, book, choosePrice }: BookProps & { readonly book: ShownBook | undefined }) {
  const [step, setStep] = useState(1);
  const asks = depthOf(book?.asks ?? [], (price) => step * Math.ceil(price / step));
  const bids = depthOf(book?.bids ?? [], (price) => step * Math.floor(price / step));
  const most = Math.max(1, asks.at(-1)?.total ?? 0, bids.at(-1)?.total ?? 0);
  const ask = book?.asks[0];
  const bid = book?.bids[0];
  return (
    <div class="book">
      <table aria-label="Order book">
        <thead>
          <tr>
            <th scope="col">Price ({market.quote.symbol})</th>
            <th scope="col">Size ({market.base.symbol})</th>
            <th scope="col">Total</th>
          </tr>
        </thead>
        <Side name="asks" levels={asks} most={most} market={market} choosePrice={choosePrice} />
        <tbody>
          <tr class="spread">
            <td>
              <select aria-label="Price grouping" value={step} onChange={(event) => setStep(Number(event.currentTarget.value))}>
                {GROUPINGS.map((each) => (
                  <option key={each} value={each}>
                    {priceText(market, each)}
                  </option>
                ))}
              </select>
            </td>
            <td colSpan={2}>
              {ask === undefined || bid === undefined
                ? `No ${ask === undefined ? (bid === undefined ? "orders" : "asks") : "bids"}`
                : `Spread ${priceText(market, ask.price - bid.price)} · ${(100 * (1 - bid.price / ask.price)).toFixed(3)}%`}
            </td>
          </tr>
        </tbody>
        <Side name="bids" levels={bids} most={most} market={market} choosePrice={choosePrice} />
      </table>
      <DepthChart asks={asks} bids={bids} most={most} />
    </div>
  );
}

/** Prices run from left to right, and the height is the cumulative size. */
function DepthChart({ asks, bids, most }: { readonly asks: readonly Depth[]; readonly bids: readonly Depth[]; readonly most: number }) {
  const ask = asks[0];
  const bid = bids[0];
  if (ask === undefined || bid === undefined) return null;
  const middle = (ask.price + bid.price) / 2;
  // The chart ends where the shorter side does, or one distant order would squeeze all others.
  const reach = Math.max(ask.price - bid.price, 1 + Math.min((asks.at(-1) ?? ask).price - middle, middle - (bids.at(-1) ?? bid).price));
  const low = middle - reach;
  const high = middle + reach;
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

interface SideProps extends BookProps {
  readonly name: "asks" | "bids";
  readonly levels: readonly Depth[];
  readonly most: number;
}

/** A row belongs to a rank and not to a price, so that it keeps its position and the keyboard's focus while the book changes. */
function Side({ name, levels, most, market, choosePrice }: SideProps) {
  const rows = Array.from({ length: LEVELS_SHOWN }, (_, rank) => {
    const level = levels[rank];
    if (level === undefined)
      return (
        <tr key={rank}>
          <td colSpan={3} />
        </tr>
      );
    return (
      <tr key={rank}>
        <th scope="row">
          <i style={{ width: `${(100 * level.total) / most}%` }} />
          <button type="button" title="Use this price" onClick={() => choosePrice(level.price)}>
            {priceText(market, level.price)}
          </button>
        </th>
        <td>{sizeText(market, level.size)}</td>
        <td>{sizeText(market, level.total)}</td>
      </tr>
    );
  });
  return (
    <tbody class={name} aria-label={name}>
      {name === "asks" ? rows.toReversed() : rows}
    </tbody>
  );
}
