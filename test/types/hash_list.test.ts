/** Lists of hashes, against the language's own collections. */

import fc from "fast-check";
import t from "tap";
import { hexWordAt } from "../../types/bytes.ts";
import { createRecentHashes, HashList, useBucketSecret } from "../../types/collections/hash_list.ts";
import { createRecentSet } from "../../types/collections/recent_set.ts";
import { holds } from "../support/property.ts";

/** Alike but for one digit anywhere: many come twice, and most share their bucket. */
const nearHash = fc
  .record({ rest: fc.constantFrom("0", "f"), at: fc.nat(63), digit: fc.constantFrom("1", "9", "a") })
  .map(({ rest, at, digit }) => rest.repeat(at) + digit + rest.repeat(63 - at));
const hashes = fc.array(fc.oneof(nearHash, fc.stringMatching(/^[0-9a-f]{64}$/)), { maxLength: 150, size: "max" });

t.test("hexWordAt: the number that eight digits spell", async (t) => {
  holds(
    t,
    fc.property(fc.integer(), (word) => hexWordAt(`ff${(word >>> 0).toString(16).padStart(8, "0")}ff`, 2) === word),
    200,
  );
});

t.test("Y5: a HashList finds exactly what was added, at its first place, while it grows and after it was cleared", async (t) => {
  const list = new HashList<string>();
  holds(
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
  holds(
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
