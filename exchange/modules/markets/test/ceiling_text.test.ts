/** The markets' commands show the ceiling of a covered series. */

import t from "tap";
import { describeCeilings } from "../commands/text.ts";

const dollar = { asset: 1, symbol: "USD", decimals: 6, grainDigits: 0 };
const terms = { base: { asset: 2, symbol: "ETH", decimals: 6, grainDigits: 0 }, quote: dollar, lot: 1_000, tickValue: 10 };

t.test("describeCeilings: one line for each covered series that a row names", async (t) => {
  const markets = [
    { ...terms, market: 1, symbol: "ETH-PERP" },
    { ...terms, market: 2, symbol: "ETH-26MAR27", series: { ceiling: 400_000 } },
    { ...terms, market: 3, symbol: "ETH-25JUN27", series: {} },
  ];
  t.equal(describeCeilings({ markets }, [{ market: 1 }, { market: 3 }]), "");
  t.equal(describeCeilings({ markets }, [{ market: 2 }, { market: 2 }]), "\nThe ceiling of ETH-26MAR27 is 4000.00.");
});
