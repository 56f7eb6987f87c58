/** What holds of the canonical lane for any lists, among them f whose makers say what they like: honest lists name what their maker
 *  holds, the others name anything, also false descriptions. `plainLane` is a second, slower statement of the lane. */

import * as fc from "fast-check";
import t from "tap";
import { type FirstListed, orderSealedLane, type SealedLaneInput, type SealedLaneOrder } from "../../../engine/sealing/lane.ts";
import { Height, type TransactionHash } from "../../../types/ids.ts";
import { envelopeBytesOf, isSameEntry, type ListEntry } from "../../../types/sealing/envelope.ts";
import { holds } from "../../support/property.ts";

const HEIGHT = Height.of(100);
const idOf = (number: number): TransactionHash => number.toString(16).padStart(64, "0") as TransactionHash;

const entry = (number: number, fields: Partial<ListEntry> = {}): ListEntry => ({
  id: idOf(number),
  expiryHeight: Height.of(200),
  feeClass: 5,
  sizeClass: 0,
  ...fields,
});

const wide = { count: 10_000, bytes: 1e9 };
const none = (): boolean => false;

function laneOf(lists: readonly (readonly ListEntry[])[], fields: Partial<SealedLaneInput> = {}): SealedLaneOrder {
  const input = { height: HEIGHT, threshold: 2, isOrdered: none, firstListed: new Map(), capacity: wide, lot: undefined, ...fields };
  return orderSealedLane({ lists: lists.map((entries) => ({ entries })), ...input });
}

/** A set of transactions, and n − f lists over them of which at most f were made by Byzantine validators. */
interface Fixture {
  readonly faultMax: number;
  readonly transactions: readonly ListEntry[];
  /** What the honest makers among the chosen lists name. */
  readonly honest: readonly (readonly ListEntry[])[];
  readonly byzantineValidators: readonly (readonly ListEntry[])[];
  readonly firstListed: FirstListed;
  readonly ordered: ReadonlySet<TransactionHash>;
}

const describedAs = fc.record({
  expiryHeight: fc.integer({ min: 98, max: 104 }).map(Height.of),
  feeClass: fc.nat(3),
  sizeClass: fc.nat(2),
});

const fixtures: fc.Arbitrary<Fixture> = fc
  .record({ faultMax: fc.integer({ min: 1, max: 3 }), extra: fc.nat(2), count: fc.integer({ min: 1, max: 12 }), byzantineCount: fc.nat(3) })
  .chain(({ faultMax, extra, count, byzantineCount }) => {
    const listCount = 2 * faultMax + 1 + extra;
    const byzantineValidators = Math.min(faultMax, byzantineCount);
    return fc.array(describedAs, { minLength: count, maxLength: count }).chain((descriptions) => {
      const transactions = descriptions.map((description, number) => entry(number, description));
      const ids = transactions.map(({ id }) => id);
      const lies = fc.uniqueArray(fc.nat(count + 2), { maxLength: count }).chain((picked) =>
        fc.tuple(
          ...picked.map((number) =>
            fc.oneof(
              fc.constant(transactions[number] ?? entry(number)),
              describedAs.map((description) => entry(number, description)),
            ),
          ),
        ),
      );
      return fc.record({
        faultMax: fc.constant(faultMax),
        transactions: fc.constant(transactions),
        honest: fc.array(fc.shuffledSubarray(transactions), {
          minLength: listCount - byzantineValidators,
          maxLength: listCount - byzantineValidators,
        }),
        byzantineValidators: fc.array(lies, { minLength: byzantineValidators, maxLength: byzantineValidators }),
        firstListed: fc
          .shuffledSubarray(ids)
          .chain((aged) =>
            fc
              .array(fc.integer({ min: 20, max: 100 }), { minLength: aged.length, maxLength: aged.length })
              .map((heights) => new Map(aged.map((id, at) => [id, Height.of(heights[at] as number)]))),
          ),
        ordered: fc.subarray(ids, { maxLength: Math.min(2, count) }).map((some) => new Set(some)),
      });
    });
  });

function laneOrderOf(fixture: Fixture, fields: Partial<SealedLaneInput> = {}): SealedLaneOrder {
  const { firstListed, ordered, faultMax } = fixture;
  return laneOf([...fixture.honest, ...fixture.byzantineValidators], {
    threshold: faultMax + 1,
    firstListed,
    isOrdered: (id) => ordered.has(id),
    ...fields,
  });
}

const honestCountOf = (fixture: Fixture, { id }: ListEntry): number =>
  fixture.honest.filter((list) => list.some((each) => each.id === id)).length;
const isOrderable = (fixture: Fixture, { id, expiryHeight }: ListEntry): boolean => expiryHeight >= HEIGHT && !fixture.ordered.has(id);
const positions = (lane: readonly ListEntry[]): Map<TransactionHash, number> => new Map(lane.map(({ id }, at) => [id, at]));

/** LN1 to LN4 again, one entry after the other: each time, the best of what is left. */
function plainLane(fixture: Fixture, capacity: SealedLaneInput["capacity"]): ListEntry[] {
  const lists = [...fixture.honest, ...fixture.byzantineValidators];
  const countOf = (described: ListEntry): number => lists.filter((list) => list.some((each) => isSameEntry(each, described))).length;
  const textOf = ({ expiryHeight, feeClass, sizeClass }: ListEntry): string =>
    [expiryHeight, feeClass, sizeClass].map((part) => String(part).padStart(5, "0")).join();
  const ageOf = ({ id }: ListEntry): number => Math.max(fixture.firstListed.get(id) ?? HEIGHT, HEIGHT - 63);
  const keyOf = (described: ListEntry): string => {
    const group = countOf(described) > fixture.faultMax ? 0 : 1;
    return `${group} ${99 - described.feeClass} ${String(ageOf(described)).padStart(3, "0")} ${described.id}`;
  };
  const isBetter = (one: ListEntry, other: ListEntry): boolean =>
    one.id === other.id && (countOf(one) > countOf(other) || (countOf(one) === countOf(other) && textOf(one) < textOf(other)));
  const orderable = lists.flat().filter((one) => isOrderable(fixture, one));
  let open = orderable.filter((one) => !orderable.some((other) => isBetter(other, one)));
  const lane: ListEntry[] = [];
  let bytes = 0;
  while (open.length > 0) {
    const [best] = [...open].sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1));
    if (best === undefined) break;
    bytes += envelopeBytesOf(best.sizeClass);
    if (lane.length + 1 > capacity.count || bytes > capacity.bytes) break;
    lane.push(best);
    open = open.filter(({ id }) => id !== best.id);
  }
  return lane;
}

t.test("orderSealedLane: any lists, the lane that the plain statement of its rules gives", async (t) => {
  const property = fc.property(fixtures, fc.nat(12), fc.integer({ min: 0, max: 9_000 }), (fixture, count, bytes) => {
    const capacity = { count, bytes };
    return JSON.stringify(laneOrderOf(fixture, { capacity }).lane) === JSON.stringify(plainLane(fixture, capacity));
  });
  await holds(t, property, 300);
});

t.test("orderSealedLane: lists and entries in any order, the same lane and leftovers", async (t) => {
  const property = fc.property(fixtures, fc.nat(5), fc.iterator(fc.nat(), { minLength: Infinity }), (fixture, count, luck) => {
    const shuffled = <T>(items: readonly T[]): T[] => {
      const keyed = items.map((item) => ({ item, key: luck.next().value as number }));
      return keyed.sort((one, other) => one.key - other.key).map(({ item }) => item);
    };
    const capacity = { count, bytes: 1e9 };
    const given = laneOrderOf(fixture, { capacity });
    const lists = shuffled([...fixture.honest, ...fixture.byzantineValidators]).map((entries) => ({ entries: shuffled(entries) }));
    const again = laneOrderOf(fixture, { capacity, lists });
    return JSON.stringify([given.lane, [...given.leftovers]]) === JSON.stringify([again.lane, [...again.leftovers]]);
  });
  await holds(t, property, 200);
});

t.test("orderSealedLane: inclusion, what every honest list names is in the lane while there is room, whatever f lists say", async (t) => {
  // Any n − f lists hold at least n − 2f >= f + 1 honest ones. Weaker and enough: f + 1 honest lists name it.
  const property = fc.property(fixtures, (fixture) => {
    const { lane } = laneOrderOf(fixture);
    return fixture.transactions.every(
      (transaction) =>
        honestCountOf(fixture, transaction) <= fixture.faultMax ||
        !isOrderable(fixture, transaction) ||
        lane.some((each) => isSameEntry(each, transaction)),
    );
  });
  await holds(t, property, 300);
});

t.test("orderSealedLane: inclusion, at full capacity it is passed only by what ranks before it and an honest list names", async (t) => {
  const property = fc.property(fixtures, fc.nat(6), (fixture, count) => {
    const { lane } = laneOrderOf(fixture, { capacity: { count, bytes: 1e9 } });
    const place = positions(lane);
    return fixture.transactions.every((transaction) => {
      const isOwed = honestCountOf(fixture, transaction) > fixture.faultMax && isOrderable(fixture, transaction);
      if (!isOwed || place.has(transaction.id)) return true;
      const isOutranked = lane.every((each) => honestCountOf(fixture, each) > 0 && each.feeClass >= transaction.feeClass);
      return lane.length === count && isOutranked;
    });
  });
  await holds(t, property, 300);
});

t.test(
  "orderSealedLane: order, f lists put nothing that no honest list names before what f + 1 honest lists name, nor reorder fee classes among these",
  async (t) => {
    const property = fc.property(fixtures, (fixture) => {
      const { lane } = laneOrderOf(fixture);
      // What is in the lane is described truly or falsely; honest lists name the true description.
      const isTrue = (each: ListEntry): boolean => fixture.transactions.some((transaction) => isSameEntry(transaction, each));
      const isOwed = (each: ListEntry): boolean => isTrue(each) && honestCountOf(fixture, each) > fixture.faultMax;
      return lane.every((each, at) => {
        if (!isOwed(each)) return true;
        const before = lane.slice(0, at);
        return before.every((earlier) => honestCountOf(fixture, earlier) > 0 && (!isOwed(earlier) || earlier.feeClass >= each.feeClass));
      });
    });
    await holds(t, property, 300);
  },
);
