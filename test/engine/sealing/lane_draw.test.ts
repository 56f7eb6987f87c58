/** LN7 and LN8: what decides between equals in the sealed lane. A sender that seals again and again, and a leader that varies its list, gain nothing
 *  in the order in which a lane runs. */

import * as fc from "fast-check";
import t from "tap";
import { orderSealedLane } from "../../../engine/sealing/lane.ts";
import { orderOfExecution } from "../../../engine/sealing/lane_draw.ts";
import { AssertionError } from "../../../types/assert.ts";
import { Height, type TransactionHash } from "../../../types/ids.ts";
import type { ListEntry } from "../../../types/sealing/envelope.ts";
import type { DecryptionResult } from "../../../types/sealing/sealing.ts";
import { createPrng, type Prng } from "../../support/prng.ts";
import { holds } from "../../support/property.ts";

const idOf = (number: number): TransactionHash => number.toString(16).padStart(64, "0") as TransactionHash;
const entry = (number: number, fields: Partial<ListEntry> = {}): ListEntry => ({
  id: idOf(number),
  expiryHeight: Height.of(200),
  feeClass: 5,
  sizeClass: 0,
  ...fields,
});
const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);
const seedOf = (prng: Prng): DecryptionResult => ({ type: "seed", seed: Uint8Array.from(range(32), () => prng.below(256)) });
const threeLists = (entries: readonly ListEntry[]) => range(3).map(() => ({ entries }));

/** The place of the entry numbered `wanted` among those that run. */
function placeOf(wanted: number, lane: readonly ListEntry[], openings: readonly DecryptionResult[]): number {
  const order = orderOfExecution({ lane, lists: threeLists(lane), openings, threshold: 2 });
  return order.indexOf(lane.findIndex(({ id }) => id === idOf(wanted)));
}

t.test("LN8: the smallest id of a lane of equals, its turn is drawn by the seeds of all, any place as likely as another", async (t) => {
  const prng = createPrng(7);
  const lane = range(5).map((number) => entry(number));
  const times = [0, 0, 0, 0, 0];
  const rounds = 2_000;
  for (let round = 0; round < rounds; round++) {
    const place = placeOf(
      0,
      lane,
      range(5).map(() => seedOf(prng)),
    );
    times[place] = (times[place] as number) + 1;
  }
  // 400 each; six standard deviations are 107.
  t.ok(
    times.every((count) => Math.abs(count - rounds / 5) < 107),
    times.join(" "),
  );
});

t.test("LN8: one seed that a sender does not know, and its own choice of id does not say which turn it gets", async (t) => {
  const prng = createPrng(8);
  const others = range(9).map((number) => entry(1_000 + number));
  const known = range(9).map(() => seedOf(prng));
  // The sender tries ids until one would run first with the seeds that it can think of.
  let best = 0;
  while (placeOf(best, [...others, entry(best)], [...known, known[0] as DecryptionResult]) !== 0) best++;
  let first = 0;
  for (let round = 0; round < 1_000; round++) {
    if (placeOf(best, [...others, entry(best)], [seedOf(prng), ...known.slice(1), known[0] as DecryptionResult]) === 0) first++;
  }
  t.ok(first < 160, `first in ${first} of 1000 lanes of ten`);
});

t.test("LN8: what f + 1 lists describe truly runs first, then higher fees; nothing runs twice or not at all", async (t) => {
  const [few, lied, cheap, highFee] = [entry(1, { feeClass: 9 }), entry(2, { feeClass: 9 }), entry(3, { feeClass: 1 }), entry(4)];
  const lane = [few, lied, cheap, highFee];
  const lists = [{ entries: lane }, { entries: [cheap, highFee, { ...lied, sizeClass: 3 }] }, { entries: [] }];
  const prng = createPrng(9);
  const order = orderOfExecution({ lane, lists, openings: lane.map(() => seedOf(prng)), threshold: 2 });
  t.same(order.slice(0, 2), [3, 2]);
  t.same(order.toSorted(), [0, 1, 2, 3]);
});

t.test("LN8: what could not be opened takes part in the draw without a seed; a seed missing is our own mistake", async (t) => {
  const lane = [entry(1), entry(2)];
  const openings: DecryptionResult[] = [{ type: "failed", shares: [] }, seedOf(createPrng(1))];
  const order = orderOfExecution({ lane, lists: threeLists(lane), openings, threshold: 2 });
  t.same(order.toSorted(), [0, 1]);
  t.same(
    order,
    orderOfExecution({
      lane,
      lists: threeLists(lane),
      openings: [{ type: "failed", shares: [{} as never] }, openings[1] as DecryptionResult],
      threshold: 2,
    }),
    "whoever proved the failure",
  );
  t.throws(() => orderOfExecution({ lane, lists: [], openings: [], threshold: 2 }), AssertionError);
});

t.test(
  "LN7: who enters a full lane among equals, decided by the lot alone; the rest waits and comes first in the next block",
  async (t) => {
    const entries = range(20).map((number) => entry(number));
    const laneWith = (lot: Uint8Array | undefined, firstListed = new Map<TransactionHash, Height>()) =>
      orderSealedLane({
        lists: threeLists(entries),
        height: Height.of(100),
        threshold: 2,
        isOrdered: () => false,
        firstListed,
        capacity: { count: 10, bytes: 1e9 },
        lot,
      });
    t.same(
      laneWith(undefined).lane.map(({ id }) => id),
      range(10).map(idOf),
      "rules 1: the smaller ids",
    );
    const property = fc.property(fc.uint8Array({ minLength: 32, maxLength: 32 }), (lot) => {
      const { lane, leftovers } = laneWith(lot);
      const next = orderSealedLane({
        lists: threeLists([...entries, entry(99)]),
        height: Height.of(101),
        threshold: 2,
        isOrdered: (id) => lane.some((ordered) => ordered.id === id),
        firstListed: leftovers,
        capacity: { count: 10, bytes: 1e9 },
        lot,
      });
      if (next.lane.some(({ id }) => id === idOf(99))) throw new Error("a newcomer came before what was left over");
    });
    await holds(t, property, 30);
    const prng = createPrng(3);
    let smallest = 0;
    for (let round = 0; round < 400; round++) {
      const lot = Uint8Array.from(range(32), () => prng.below(256));
      if (laneWith(lot).lane.some(({ id }) => id === idOf(0))) smallest++;
    }
    // 200 expected, with a standard deviation of 10.
    t.ok(Math.abs(smallest - 200) < 60, `the smallest id enters in ${smallest} of 400`);
  },
);
