/** Runs of the transaction index against a plain map, over merges, crashes in them, and hashes that begin alike. */

// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { hashTransaction } from "../../crypto/hashes.ts";
import type { OperationEntry } from "../../engine/replica/interface.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { PageFilters } from "../../storage/indexes/page_filters.ts";
import { PendingRun } from "../../storage/indexes/pending_run.ts";
import { hashStartOf } from "../../storage/indexes/run_pages.ts";
import { StoreIndex } from "../../storage/indexes/store_index.ts";
import { RUNS_SCHEMA, TransactionRuns } from "../../storage/indexes/transaction_runs.ts";
import type { TransactionLocation } from "../../storage/interface.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import type { BlockHash, StateRoot, TransactionHash } from "../../types/ids.ts";
import { Height } from "../../types/ids.ts";

const receiptOf = (hash: TransactionHash) => ({ hash, code: 0, operationCodes: [] });
const entryOf = (height: number, hashes: readonly TransactionHash[], bundle: readonly TransactionHash[] = []): OperationEntry => ({
  height: Height.of(height),
  blockHash: "" as BlockHash,
  stateRoot: "" as StateRoot,
  receipts: hashes.map(receiptOf),
  bundleReceipts: bundle.map(receiptOf),
  openings: [],
});

/** Spread evenly and equal in every run; `clash` hashes share their first 8 bytes. */
function hashOf(number: number, clash = 1): TransactionHash {
  let state = Math.floor(number / clash) + 1;
  const word = (): string => {
    state = (state * 48_271) % 2_147_483_647;
    return ((state * 2_654_435_761) % 2 ** 32).toString(16).padStart(8, "0");
  };
  return `${word()}${word()}${number.toString(16).padStart(48, "0")}` as TransactionHash;
}

function emptyRuns(): { readonly database: DatabaseSync; readonly runs: TransactionRuns } {
  const database = new DatabaseSync(":memory:");
  database.exec(RUNS_SCHEMA);
  return { database, runs: new TransactionRuns(database) };
}

/** Writes a run of so many heights with so many transactions each. */
function writeRun(runs: TransactionRuns, count: { readonly heights: number; readonly each: number; readonly clash?: number }): void {
  const run = new PendingRun(runs.end);
  for (let added = 0; added < count.heights; added++) {
    const height = run.end.height + 1;
    run.add(
      entryOf(
        height,
        Array.from({ length: count.each }, (_, index) => hashOf(height * 1_000 + index, count.clash)),
      ),
    );
  }
  runs.write(run);
}

const firstOf = (found: Iterable<TransactionLocation>): TransactionLocation | undefined => [...found][0];

t.test("I1: three hundred runs, merged over four levels, find every transaction at its place and nothing else", async (t) => {
  const { database, runs } = emptyRuns();
  for (let count = 0; count < 300; count++) {
    writeRun(runs, { heights: 1 + (count % 3), each: count % 7 === 0 ? 0 : 5 + (count % 40) });
    // Merges go on between runs, and are behind at times.
    for (let step = 0; step < count % 4; step++) runs.mergeSome();
  }
  while (runs.isMergeDue) runs.mergeSome();
  const levels = database.prepare("SELECT level, count(*) AS runs FROM runs GROUP BY level ORDER BY level").all();
  t.ok(levels.at(-1)?.level === 4 && levels.every((row) => Number(row.runs) < 4), JSON.stringify(levels));
  for (const index of [runs, new TransactionRuns(database)]) {
    let height = 0;
    const wrong: string[] = [];
    for (let count = 0; count < 300; count++) {
      for (let each = 0; each < 1 + (count % 3); each++) {
        height += 1;
        for (let place = 0; place < (count % 7 === 0 ? 0 : 5 + (count % 40)); place++) {
          const found = [...index.find(hashOf(height * 1_000 + place))];
          if (found.length !== 1 || found[0]?.height !== height || found[0].index !== place) wrong.push(`${height}/${place}`);
        }
        if (firstOf(index.find(hashOf(height * 1_000 + 999))) !== undefined) wrong.push(`${height}: nothing is there`);
      }
    }
    t.strictSame(wrong, []);
    t.strictSame(index.end, runs.end);
  }
});

t.test("I1: a run of full size and many pages, and one without transactions", async (t) => {
  const { database, runs } = emptyRuns();
  writeRun(runs, { heights: 18, each: 999 });
  writeRun(runs, { heights: 5, each: 0 });
  t.equal(runs.end.height, 23);
  t.same(database.prepare("SELECT count(*) AS runs FROM runs").get(), { runs: 1 });
  for (let height = 1; height <= 18; height++) {
    for (const index of [0, 500, 998]) t.strictSame([...runs.find(hashOf(height * 1_000 + index))], [{ height, index }]);
  }
  const bytes = Number(database.prepare("SELECT sum(length(entries)) AS bytes FROM run_pages").get()?.bytes);
  t.equal(bytes, 8 * 18 * 999, "eight bytes for each");
});

t.test("I2: hashes that begin alike are all named, the first place first, before and after merges", async (t) => {
  const { runs } = emptyRuns();
  for (let count = 0; count < 16; count++) writeRun(runs, { heights: 1, each: 40, clash: 4 });
  const check = (): void => {
    for (let height = 1; height <= 16; height++) {
      const indices = [0, 1, 2, 3].map((index) => ({ height, index }));
      t.strictSame([...runs.find(hashOf(height * 1_000 + 2, 4))], indices);
    }
  };
  check();
  while (runs.isMergeDue) runs.mergeSome();
  check();
});

t.test("I2: a transaction that was ordered again stays at its first place, in a bundle before the rest of its block", async (t) => {
  const { runs } = emptyRuns();
  const [first, second, third] = [hashOf(1), hashOf(2), hashOf(3)];
  const run = new PendingRun(runs.end);
  run.add(entryOf(1, [first, second], [second]));
  run.add(entryOf(2, [first, third]));
  runs.write(run);
  const later = new PendingRun(runs.end);
  later.add(entryOf(3, [third]));
  runs.write(later);
  t.strictSame([...runs.find(first)], [{ height: 1, index: 0 }]);
  t.strictSame([...runs.find(second)], [{ height: 1, index: 2 }]);
  t.strictSame(firstOf(runs.find(third)), { height: 2, index: 1 });
});

t.test("I1: a process that ends in a merge leaves nothing that is missed or in the way", async (t) => {
  for (const steps of [1, 2, 3, 4, 5, 6, 7, 9]) {
    const { database, runs } = emptyRuns();
    for (let count = 0; count < 4; count++) writeRun(runs, { heights: 16, each: 300 });
    for (let step = 0; step < steps; step++) runs.mergeSome();
    const again = new TransactionRuns(database);
    writeRun(again, { heights: 1, each: 300 });
    while (again.isMergeDue) again.mergeSome();
    for (let height = 1; height <= 65; height++) t.strictSame([...again.find(hashOf(height * 1_000 + 7))], [{ height, index: 7 }]);
    const entries = database.prepare(
      "SELECT (SELECT sum(length(entries)) FROM run_pages) / 8 AS pages, (SELECT sum(entries) FROM runs) AS runs",
    );
    t.same(entries.get(), { pages: 65 * 300, runs: 65 * 300 }, `${steps} steps`);
  }
});

t.test("I1: blocks that repeat their transactions fill a run's positions, and a transaction behind them is found", async (t) => {
  const index = new StoreIndex({ files: createRealFiles(), directory: t.testdir(), storeId: new Uint8Array(16), limits: STORE_LIMITS }, []);
  const repeated = entryOf(
    1,
    Array.from({ length: 4_096 }, (_, number) => hashOf(number)),
  );
  const entries = [...Array.from({ length: 16 }, (_, at) => ({ ...repeated, height: Height.of(1 + at) })), entryOf(17, [hashOf(5_000)])];
  for (const entry of entries) index.addOperations([{ entry, location: { segment: 1, offset: entry.height, length: 1 } }]);
  index.finish();
  t.strictSame([...index.findTransaction(hashOf(5_000), { isLate: false })], [{ height: 17, index: 0 }]);
  t.strictSame(firstOf(index.findTransaction(hashOf(7), { isLate: false })), { height: 1, index: 7 });
  index.close();
});

/** Filters need all bits to be spread evenly. */
const realHashOf = (number: number): TransactionHash => hashTransaction(new Uint8Array(Uint32Array.of(number).buffer));

function writeHeight(runs: TransactionRuns, length: number): void {
  const run = new PendingRun(runs.end);
  const height = run.end.height + 1;
  run.add(
    entryOf(
      height,
      Array.from({ length }, (_, index) => realHashOf(height * 1_000 + index)),
    ),
  );
  runs.write(run);
}

t.test("I5: with filters, through merges up to the level that has none, every transaction is found", async (t) => {
  const { database, runs } = emptyRuns();
  const filters = new PageFilters();
  const missed: number[] = [];
  for (let count = 1; count <= 1_030; count++) {
    writeHeight(runs, 3);
    while (runs.isMergeDue) runs.mergeSome();
    for (const height of [1, Math.ceil(count / 3), Math.ceil(count / 2), count]) {
      if (firstOf(runs.find(realHashOf(height * 1_000 + (count % 3)), filters))?.height !== height) missed.push(height);
    }
  }
  t.strictSame(missed, []);
  t.equal(database.prepare("SELECT max(level) AS level FROM runs").get()?.level, 5);
});

t.test("I5: mayHold makes its own filters, which pass all entries and hardly any other hash", async (t) => {
  const { runs } = emptyRuns();
  // These are runs of one page, and of two chunks of full pages.
  writeHeight(runs, 3);
  writeHeight(runs, 4_096);
  const filters = new PageFilters();
  const passed = (first: number, length: number): number =>
    Array.from({ length }, (_, index) => hashStartOf(realHashOf(first + index))).filter((start) => runs.mayHold(start, filters)).length;
  t.ok(passed(1_000_000, 4_000) < 30);
  t.strictSame([passed(1_000, 3), passed(2_000, 4_096)], [3, 4_096]);
});

t.test("I5: of new transactions fewer than one in ten costs a page", async (t) => {
  const { runs } = emptyRuns();
  writeHeight(runs, 4_000);
  let reads = 0;
  const filters = new (class extends PageFilters {
    override note(...read: Parameters<PageFilters["note"]>): void {
      reads++;
      super.note(...read);
    }
  })();
  const found = Array.from({ length: 2_000 }, (_, index) => [...runs.find(realHashOf(1_000_000 + index), filters)]);
  t.strictSame(found.flat(), []);
  t.ok(reads > 0 && reads < 200, `${reads} pages were read`);
});
