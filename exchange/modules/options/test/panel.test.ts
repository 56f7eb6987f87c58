/** The logic of the page of options. */

import t from "tap";
import { atMarks } from "../panel/marks.ts";

t.test("atMarks: profit and equity follow the marks that the page shows", async (t) => {
  const positions = [1, 2].map((market) => ({ market, size: -3, mark: 100, profit: 50 }));
  const markets = [1, 2].map((market) => ({ market, tickValue: 10 }));
  t.strictSame(atMarks({ equity: 1_000, positions }, new Map([[1, 102]]), { markets }), {
    equity: 940,
    positions: [{ market: 1, size: -3, mark: 102, profit: -10 }, positions[1]],
  });
});
