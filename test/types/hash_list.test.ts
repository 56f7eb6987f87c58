/** Lists of hashes, against the language's own collections. */

import * as fc from "fast-check";
import t from "tap";
import { hexWordAt } from "../../types/bytes.ts";
import { columnOf, HashColumn } from "../../types/collections/hash_column.ts";
import { createRecentHashes, HashList, useBucketSecret } from "../../types/collections/hash_list.ts";
import { HashMap } from "../../types/collections/hash_map.ts";
import { createRecentSet } from "../../types/collections/recent_set.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { holds } from "../support/property.ts";

/** Alike but for one digit anywhere: many come twice, and most share their bucket. */
const nearHash = fc
  .record({ rest: fc.constantFrom("0", "f"), at: fc.nat(63), digit: fc.constantFrom("1", "9", "a") })
  .map(({ rest, at, digit }) => rest.repeat(at) + digit + rest.repeat(63 - at));
const hashes = fc.array(fc.oneof(nearHash, fc.stringMatching(/^[0-9a-f]{64}$/)), { maxLength: 150, size: "max" });

t.test("hexWordAt: the number that eight digits spell", async (t) => {
  await holds(
    t,
    fc.property(fc.integer(), (word) => hexWordAt(`ff${(word >>> 0).toString(16).padStart(8, "0")}ff`, 2) === word),
    200,
  );
});

t.test("Y5: a HashList finds exactly what was added, at its first place, while it grows and after it was cleared", async (t) => {
  const list = new HashList<string>();
  await holds(
    t,
    fc.property(hashes, hashes, (added, others) => {
      list.clear();
      const model: string[] = [];
      for (const hash of added) {
        const isNew = !model.includes(hash);
        if (isNew) model.push(hash);
        if (list.add(hash) !== isNew) return false;
      }
      const isKept = model.every((hash, index) => list.wordOf({ index, word: 1 }) === Number.parseInt(hash.slice(8, 16), 16));
      return isKept && list.size === model.length && [...added, ...others].every((hash) => list.indexOf(hash) === model.indexOf(hash));
    }),
    100,
  );
});

t.test("Y5: a list keeps what it has when the secret of later ones changes", async (t) => {
  const [list, hash] = [new HashList<string>(), "5a".repeat(32)];
  list.add(hash);
  useBucketSecret(0xfedcba98);
  t.equal(list.indexOf(hash), 0);
});

t.test("Y5: text of another length is in no list, and cannot be added", async (t) => {
  const list = new HashList<string>();
  list.add("0".repeat(64));
  t.same([list.indexOf("0".repeat(63)), list.indexOf("0".repeat(65))], [-1, -1]);
  t.throws(() => list.add("00"), /64 digits/);
});

t.test("createRecentHashes: remembers and forgets as createRecentSet does", async (t) => {
  await holds(
    t,
    fc.property(fc.integer({ min: 1, max: 40 }), hashes, (countMax, added) => {
      const [recent, model] = [createRecentHashes<string>(countMax), createRecentSet<string>(countMax)];
      for (const hash of added) for (const each of [recent, model]) each.add(hash);
      const isSame = added.every((hash) => recent.has(hash) === model.has(hash));
      recent.clear();
      return isSame && !added.some((hash) => recent.has(hash));
    }),
    100,
  );
});

t.test("SP6: a column of hashes reads and searches like their array", async (t) => {
  await holds(
    t,
    fc.property(hashes, hashes, fc.integer({ min: -9, max: 9 }), (given, sought, start) => {
      const column = new HashColumn(columnOf(given as TransactionHash[]).bytes);
      const other = columnOf(sought as TransactionHash[]);
      const isRead = [...column].join() === given.join() && column.slice(start).join() === given.slice(start).join();
      const isFound = sought.every(
        (hash, at) => column.indexOf(hash as TransactionHash) === given.indexOf(hash) && column.hasAt(other, at) === given.includes(hash),
      );
      return isRead && isFound && column.at(start) === given.at(start) && column.hasRepeats === new Set(given).size < given.length;
    }),
    100,
  );
});

t.test("Y5: HashMap is a Map that forgets its oldest entry, by text and by column", async (t) => {
  const steps = fc.array(fc.record({ hash: nearHash, isSet: fc.boolean(), isInPlace: fc.boolean() }), { maxLength: 300, size: "max" });
  await holds(
    t,
    fc.property(steps, fc.integer({ min: 1, max: 60 }), (list, countMax) => {
      const map = new HashMap<number>(countMax);
      const model = new Map<TransactionHash, number>();
      const isAlike = list.every(({ hash: text, isSet, isInPlace }, value) => {
        const hash = text as TransactionHash;
        const before = model.get(hash);
        model.delete(hash);
        if (!isSet) return (isInPlace ? map.takeAt(columnOf([hash]), 0) : map.take(hash)) === before;
        if (model.size === countMax) model.delete([...model.keys()][0] as TransactionHash);
        model.set(hash, value);
        if (isInPlace) map.setAt(columnOf([hash]), 0, value);
        else map.set(hash, value);
        return map.size === model.size;
      });
      return isAlike && list.every(({ hash }) => map.get(hash as TransactionHash) === model.get(hash as TransactionHash));
    }),
    100,
  );
});

/** Counts how often a word of it is read. */
class CountedColumn extends HashColumn {
  reads = 0;

  override wordAt(position: number, word: number): number {
    this.reads++;
    return super.wordAt(position, word);
  }
}

const ALIKE_COUNT = 1_024;

/** Hashes whose words are all 0, but for those that `wordOf` gives. */
function alike(wordOf: (position: number, word: number) => number): CountedColumn {
  const view = new DataView(new ArrayBuffer(32 * ALIKE_COUNT));
  for (let at = 0; at < 8 * ALIKE_COUNT; at++) view.setInt32(4 * at, wordOf(at >> 3, at % 8));
  return new CountedColumn(new Uint8Array(view.buffer));
}

t.test("SP6: a proposer that invents alike hashes does not make the search for repetitions quadratic", async (t) => {
  const inOneWord = [0, 1, 7].map((varied) => alike((position, word) => (word === varied ? position : 0)));
  const inTopBits = alike((position, word) => (word < 3 ? 0 : (position >> (2 * (word - 3))) << 30));
  for (const column of [...inOneWord, inTopBits]) {
    t.equal(column.hasRepeats, false);
    t.ok(column.reads < 100 * ALIKE_COUNT, `${column.reads} reads`);
  }
});

t.test("Y5: hashes that were searched for the same first four bytes do not share a bucket", async (t) => {
  const [list, column] = [new HashList<string>(), alike((position, word) => (word === 1 ? position : 0))];
  for (let position = 0; position < ALIKE_COUNT; position++) list.addAt(column, position);
  t.ok(column.reads < 100 * ALIKE_COUNT, `${column.reads} reads`);
});
