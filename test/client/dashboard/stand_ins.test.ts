/** What the dashboard has built in, in the place of packages, does the same as they do. */

import * as packaged from "@chainsafe/as-sha256";
import { LRUCache } from "lru-cache";
import t from "tap";
import { LRUCache as StandIn } from "../../../client/dashboard/proof/lru_cache.ts";
import * as standIn from "../../../client/dashboard/proof/sha256.ts";
import { fc } from "../../support/seeded.ts";

const key = fc.nat(9);
const acts = fc.array(fc.record({ act: fc.constantFrom("get", "set", "set", "peek", "has", "delete"), key }), { maxLength: 60 });

t.test("LRUCache of the page: the same entries in the same order after any calls", async () => {
  await fc.assert(
    fc.property(acts, (calls) => {
      const [first, second] = [
        new LRUCache<number, number>({ maxSize: 4, sizeCalculation: () => 1 }),
        new StandIn<number, number>({ maxSize: 4 }),
      ];
      const reported = (cache: typeof first | typeof second) =>
        calls.map((call, value) => (call.act === "set" ? void cache.set(call.key, value) : cache[call.act as "get"](call.key)));
      const visited = (cache: typeof first | typeof second) => {
        const entries: number[][] = [];
        cache.forEach((value, name) => void entries.push([name, value]));
        return entries;
      };
      const stateOf = (cache: typeof first | typeof second) => [
        [...cache],
        [...cache.keys()],
        [...cache.rkeys()],
        [...cache.values()],
        visited(cache),
        cache.size,
      ];
      return JSON.stringify([reported(first), stateOf(first)]) === JSON.stringify([reported(second), stateOf(second)]);
    }),
  );
});

t.test("SHA-256 of the page: the same hashes", async (t) => {
  const bytes = Uint8Array.from({ length: 256 }, (_, index) => index);
  t.same(standIn.digest(bytes), packaged.digest(bytes));
  const [first, second] = [new Uint8Array(128), new Uint8Array(128)];
  packaged.hashInto(bytes, first);
  standIn.hashInto(bytes, second);
  t.same(second, first);
});
