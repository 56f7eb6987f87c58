/** The option chain and the portfolio are read separately, and one page must show one mark for a series. It is pure. */

import type { Catalog } from "../../../client/catalog.ts";
import type { Output } from "../client/views.ts";

/** In ticks, by market. */
export type Marks = ReadonlyMap<number, number>;

/** Revalues profit and equity at `marks`. A position whose market has none keeps its own. */
export function atMarks(portfolio: Output<"portfolio">, marks: Marks, { markets }: Catalog): Output<"portfolio"> {
  let { equity } = portfolio;
  const positions = portfolio.positions.map((position) => {
    const mark = marks.get(position.market);
    const market = markets.find((each) => each.market === position.market);
    if (!mark || market === undefined) return position;
    const gain = position.size * (mark - position.mark) * market.tickValue;
    equity += gain;
    return { ...position, mark, profit: position.profit + gain };
  });
  // The cover reads no mark, so what a covered account has available stays as it is.
  return {
    ...portfolio,
    equity,
    positions,
    ...(portfolio.cover !== undefined && { initial: portfolio.initial + equity - portfolio.equity }),
  };
}
