/** The bounded map of the project: what it keeps, and what it forgets first. */

import t from "tap";
import { AssertionError } from "../../types/assert.ts";
import { createBoundedCache, createBoundedMap } from "../../types/collections/bounded_map.ts";

t.test("createBoundedMap: full, forgets what was set or read longest ago", async (t) => {
  const map = createBoundedMap<string, number>(3);
  for (const [index, key] of ["a", "b", "c"].entries()) map.set(key, index);
  t.equal(map.get("a"), 0);
  map.set("d", 3);
  t.same([...map.rkeys()], ["c", "a", "d"]);
  t.equal(map.has("b"), false);
  map.set("c", 7);
  t.equal(map.size, 3, "a new value takes no new place");
});

t.test("createBoundedMap: full, forgets what came first", async (t) => {
  const map = createBoundedMap<number, string>(2);
  for (const key of [1, 2, 3]) map.set(key, `${key}`);
  t.same([map.get(1), map.get(2), map.get(3)], [undefined, "2", "3"]);
});

t.test("createBoundedMap: no room at all, assertion", async (t) => {
  t.throws(() => createBoundedMap(0), AssertionError);
});

t.test("createBoundedMap: onForget is notified of what gives way, is replaced or cleared", async (t) => {
  const forgotten: string[] = [];
  const map = createBoundedMap<number, string>(2, { onForget: (value) => forgotten.push(value) });
  for (const [key, value] of [
    [1, "a"],
    [2, "b"],
    [3, "c"],
    [3, "d"],
  ] as const)
    map.set(key, value);
  t.same(forgotten, ["a", "c"]);
  map.clear();
  t.same(forgotten.slice(2).sort(), ["b", "d"]);
});

t.test("createBoundedMap: with a second bound for bytes, the oldest go until both hold", async (t) => {
  const map = createBoundedMap<string, string>(3, { bytes: { max: 10, of: ({ length }) => length } });
  for (const value of ["aaaa", "bbbb", "cc"]) map.set(value.slice(0, 1), value);
  map.peek("a");
  map.set("d", "d");
  t.same([...map.keys()].sort(), ["b", "c", "d"], "the fourth entry");
  map.set("e", "eeeeeeee");
  t.same([...map.keys()].sort(), ["d", "e"], "more than 10 bytes");
  map.set("f", "more than 10 bytes by itself");
  t.notOk(map.has("f"));
});

t.test("createBoundedCache: bounded by entries and by bytes, whichever comes first", async (t) => {
  const cache = createBoundedCache<string, string>({ cacheEntriesMax: 3, cacheBytesMax: 100 });
  for (const key of ["a", "b", "c"]) cache.set(key, key, 10);
  t.equal(cache.get("a"), "a");
  cache.set("d", "d", 0);
  t.same(
    ["a", "b", "c", "d"].map((key) => cache.get(key)),
    ["a", undefined, "c", "d"],
    "the fourth entry",
  );
  cache.set("e", "e", 95);
  t.same(
    ["a", "c", "d", "e"].map((key) => cache.get(key)),
    [undefined, undefined, "d", "e"],
    "more than 100 bytes",
  );
  cache.set("f", "f", 101);
  t.equal(cache.get("f"), undefined, "larger than all of it");
  t.equal(cache.get("e"), "e");
});
