/** What observers remember, against a map that keeps its entries in order of use. */

import * as fc from "fast-check";
import t from "tap";
import { RecentMap } from "../../../chaos/trace/recent_map.ts";
import { createBoundedMap } from "../../../types/collections/bounded_map.ts";
import { holds } from "../../support/property.ts";

const acts = fc.array(fc.record({ act: fc.constantFrom("set", "set", "get", "delete"), key: fc.nat(12) }), { maxLength: 80, size: "max" });

t.test("RecentMap: holds the latest value of the last keys used, nothing deleted, and at most twice its bound", async (t) => {
  await holds(
    t,
    fc.property(fc.integer({ min: 1, max: 5 }), acts, (countMax, all) => {
      const recent = new RecentMap<number, number>(countMax);
      // A key that is deleted keeps its place here.
      const used = createBoundedMap<number, true>(countMax);
      const latest = new Map<number, number>();
      return all.every(({ act, key }, value) => {
        if (act === "set") {
          recent.set(key, value);
          latest.set(key, value);
          used.set(key, true);
        } else if (act === "delete") {
          if (recent.has(key) !== recent.delete(key) || recent.has(key)) return false;
          latest.delete(key);
        } else if (recent.has(key)) {
          if (recent.get(key) !== latest.get(key)) return false;
          used.set(key, true);
        }
        const values = recent.values();
        const isKept = [...used.keys()].every((each) => recent.has(each) === latest.has(each));
        return isKept && values.length <= 2 * countMax && values.every((held) => [...latest.values()].includes(held));
      });
    }),
    300,
  );
});

t.test("RecentMap: cleared, both generations are gone", async (t) => {
  const recent = new RecentMap<number, string>(1);
  recent.set(1, "old");
  recent.set(2, "young");
  t.same(recent.values(), ["old", "young"]);
  recent.clear();
  t.same([recent.get(1), recent.get(2)], [undefined, undefined]);
});
