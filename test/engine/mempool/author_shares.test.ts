/** D8: what each author may have waiting, alone and under random use against sums over a plain array. */

import fc from "fast-check";
import t from "tap";
import { type AuthorBatch, createAuthorShares } from "../../../engine/mempool/author_shares.ts";
import { createOpenPool } from "../../../engine/mempool/open_pool.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { Height, type TransactionHash } from "../../../types/ids.ts";
import { holds } from "../../support/property.ts";

const LIMITS = { countMax: 4, bytesMax: 100 };

function transaction(name: number, bytes = 10): ParsedTransaction {
  const hash = `hash ${name}` as TransactionHash;
  return { hash, bytes: new Uint8Array(bytes), sender: "", nonce: 0, expiryHeight: Height.of(9), operationCount: 1 };
}

function fixture() {
  const pool = createOpenPool({ countMax: 1_000, bytesMax: 100_000, senderCountMax: 10 });
  const shares = createAuthorShares(LIMITS);
  const bring = (author: number, transactions: readonly ParsedTransaction[]): AuthorBatch => {
    const batch = shares.begin(author);
    for (const each of transactions) pool.add(each, batch);
    return batch;
  };
  /** As the machine does it. */
  const trim = (batch: AuthorBatch): readonly string[] => {
    const gone = shares.excessOf(batch).filter((each) => pool.get(each.hash) === each);
    pool.remove(gone.map(({ hash }) => hash));
    return gone.map(({ hash }) => hash);
  };
  return { pool, bring, trim };
}

t.test("D8: beyond its share an author loses its oldest batch, and no other author does", async (t) => {
  const { pool, bring, trim } = fixture();
  t.same(
    trim(
      bring(
        1,
        [1, 2].map((name) => transaction(name)),
      ),
    ),
    [],
  );
  t.same(
    trim(
      bring(
        2,
        [3, 4, 5].map((name) => transaction(name)),
      ),
    ),
    [],
  );
  t.same(
    trim(
      bring(
        1,
        [6, 7].map((name) => transaction(name)),
      ),
    ),
    [],
  );
  t.same(trim(bring(1, [transaction(8)])), ["hash 1", "hash 2"]);
  t.same(trim(bring(1, [transaction(9, 95)])), ["hash 6", "hash 7", "hash 8"], "bytes count as well");
  t.equal(pool.count, 4);
});

t.test("D8, D16: a batch counts as a whole until nothing of it waits", async (t) => {
  const { pool, bring, trim } = fixture();
  bring(
    1,
    [1, 2, 3].map((name) => transaction(name)),
  );
  pool.remove(["hash 1", "hash 2"] as TransactionHash[]);
  t.same(
    trim(
      bring(
        1,
        [4, 5].map((name) => transaction(name)),
      ),
    ),
    ["hash 3"],
  );
  pool.remove(["hash 4", "hash 5"] as TransactionHash[]);
  t.same(
    trim(
      bring(
        1,
        [6, 7, 8, 9].map((name) => transaction(name)),
      ),
    ),
    [],
  );
});

t.test("D8: a batch that is larger than the share stays, alone", async (t) => {
  const { pool, bring, trim } = fixture();
  bring(1, [transaction(1)]);
  t.same(
    trim(
      bring(
        1,
        [2, 3, 4, 5, 6].map((name) => transaction(name)),
      ),
    ),
    ["hash 1"],
  );
  t.equal(pool.count, 5);
});

t.test("D8: whatever comes and goes, no author has more than its share and one batch, and the others lose nothing", async (t) => {
  const steps = fc.array(fc.record({ author: fc.nat(2), count: fc.nat(3), removed: fc.nat(60) }), { maxLength: 40 });
  holds(
    t,
    fc.property(steps, (list) => {
      const { pool, bring, trim } = fixture();
      const owners = new Map<string, number>();
      let next = 0;
      return list.every(({ author, count, removed }) => {
        const transactions = Array.from({ length: count }, () => transaction(next++));
        for (const { hash } of transactions) owners.set(hash, author);
        const gone = trim(bring(author, transactions));
        pool.remove([`hash ${removed}` as TransactionHash]);
        const own = [...pool.transactions()].filter(({ hash }) => owners.get(hash) === author).length;
        return gone.every((hash) => owners.get(hash) === author) && own <= Math.max(LIMITS.countMax, count);
      });
    }),
    200,
  );
});
