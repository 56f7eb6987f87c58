/** Which requests about members a block takes, and where (M14). */

import t from "tap";
import { chooseRequests } from "../../../engine/mempool/member_requests.ts";
import { selectOpen } from "../../../engine/mempool/selection.ts";
import { Height } from "../../../types/ids.ts";
import { createBatches, plain } from "./batches.ts";

const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

/** A transaction is labelled by its sender and nonce. Ada and Mallory own members. */
function bench(limits = {}) {
  const pools = createBatches({ senderCountMax: 100, ...limits });
  let count = 0;
  const write = (sender, nonce, more = {}) => plain(count++, { sender, nonce, ...more });
  const ask = (sender, nonce, more) => pools.pool.add({ ...write(sender, nonce, more), changesCandidates: true });
  function labelOf(pooled) {
    const { sender, nonce } = typeof pooled === "number" ? pools.batches.rows.fieldsOf(pooled) : pooled;
    return `${sender}${nonce}`;
  }
  function select({ requestsMax = 3, countMax = 100, carried = [] } = {}) {
    const block = { height: Height.of(2), isCarried: (pooled) => carried.includes(labelOf(pooled)) };
    const requests = chooseRequests(pools, { ...block, countMax: requestsMax, listOwners: () => ["ada", "mallory"] });
    return selectOpen(pools, { ...block, requests, countMax, bytesMax: 10_000, isWorthy: () => true }).map(labelOf);
  }
  return { ...pools, write, ask, select };
}

t.test("M14: senders take turns, and the chosen requests keep their order of arrival", async (t) => {
  const { pool, ask, select } = bench();
  times(20, (nonce) => ask("mallory", nonce));
  t.same(select(), ["mallory0", "mallory1", "mallory2"]);
  ask("ada", 0, { expiryHeight: 1 });
  ask("ada", 1);
  t.same(select(), ["mallory0", "mallory1", "ada1"]);
  t.same(select({ carried: ["mallory0", "ada1"] }), ["mallory1", "mallory2", "mallory3"]);
  t.same(select({ requestsMax: 0 }), []);
  pool.remove([...pool.transactions()].map(({ hash }) => hash));
  t.same(select(), []);
});

t.test("M14: accounts that a member has invited do not delay a vote, and its own requests do not delay them", async (t) => {
  const { ask, select } = bench();
  times(20, (nonce) => ask("mallory", nonce));
  times(32, (index) => ask(`guest${index}-`, 0));
  ask("ada", 0);
  t.same(select(), ["mallory0", "guest0-0", "ada0"]);
});

t.test("M14, M5: a vote gets into a pool that one member has filled, and into the next block", async (t) => {
  const { pool, write, ask, select } = bench({ countMax: 200 });
  times(100, (nonce) => pool.add(write("writer", nonce)));
  times(100, (nonce) => ask("mallory", nonce));
  t.equal(ask("ada", 0).ok, true);
  t.same(select({ countMax: 4 }), ["mallory0", "mallory1", "ada0", "writer0"]);
});

t.test("M14, SP5: requests that must wait take nothing of the part of our own clients", async (t) => {
  const { pool, bring, write, ask, select } = bench();
  times(20, (nonce) => ask("mallory", nonce));
  bring(
    1,
    times(20, (nonce) => write("writer", nonce)),
  );
  pool.add(write("own", 0));
  t.same(select({ requestsMax: 1, countMax: 6 }), ["mallory0", "writer0", "writer1", "writer2", "own0", "writer3"]);
});

t.test("M14: a request does not overtake another transaction of its sender", async (t) => {
  for (const store of ["pool", "batch"]) {
    const { pool, bring, write, ask, select } = bench();
    if (store === "pool") pool.add(write("ada", 0));
    else bring(1, [write("ada", 0)]);
    times(20, (nonce) => ask("mallory", nonce));
    ask("ada", 1);
    t.same(select(), ["mallory0", "mallory1", "ada0", "ada1"], store);
  }
});
