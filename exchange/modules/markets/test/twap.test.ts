/** The schedule of `spot twap` and `perp twap`, with a venue that fills what the test says. */

import t from "tap";
import { runTwap } from "../commands/twap.ts";

const asset = { decimals: 0, grainDigits: 0 };
const market = { base: asset, quote: asset, lot: 1, tickValue: 1 };

/** `depths` has the lots that each slice can get; undefined: the book is empty. Returns the sizes sent, and what remains. */
async function run(
  lots: number,
  depths: readonly (number | "accepted" | "open" | undefined)[],
  { lotsMin = 1, stopAt = -1, isAuction = false } = {},
) {
  const sent: number[] = [];
  let depth = depths[0];
  let remaining = "";
  const outcomeOf = (size: number) =>
    typeof depth === "string"
      ? { status: depth }
      : { status: "gone", filled: `${Math.min(size, depth)}`, averagePrice: depth === 0 ? undefined : "1" };
  const steps = runTwap({
    market,
    lots,
    slices: depths.length,
    async waitFor(slice) {
      depth = depths[slice];
      return slice !== stopAt;
    },
    lotsMin: async () => (depth === undefined ? undefined : lotsMin),
    async place(size) {
      sent.push(size);
      return isAuction ? { status: "open", filled: "0" } : outcomeOf(size);
    },
    awaitEnd: async () => outcomeOf(sent.at(-1)),
  });
  for await (const step of steps) remaining = step.remaining;
  return [sent, remaining];
}

t.test("X232: slices add up to the size, make up for missed ones within a bound, and never exceed the size", async (t) => {
  const none = undefined;
  t.same(await run(10, [99, 99, 99]), [[3, 3, 4], "0"]);
  t.same(await run(60, [none, 0, none, none, 99, 99]), [[20, 30, 30], "0"]);
  t.same(await run(30, [99, 4, 0]), [[10, 10, 16], "16"]);
  t.same(await run(30, ["accepted", 99, 99]), [[10, 10, 10], "0"]);
  t.same(await run(40, [99, 99, 99, 99], { lotsMin: 15 }), [[20, 20], "0"]);
  t.same(await run(30, [99, 99, 99], { stopAt: 1 }), [[10], "20"]);
});

t.test("X232: a slice counts with what its auction fills, and in full while it still waits", async (t) => {
  t.same(await run(30, [99, 4, 99], { isAuction: true }), [[10, 10, 16], "0"]);
  t.same(await run(30, ["open", "open", "open"], { isAuction: true }), [[10, 10, 10], "0"]);
});
