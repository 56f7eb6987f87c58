/** I4, E34: the history of accounts holds little in memory however much there is to read, and writes nothing of what is pruned. */

// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";
import t from "tap";
import { createPace } from "../../../node/history/background.ts";
import { startHistory } from "../../../node/history/indexer.ts";
import { HistoryRanges } from "../../../storage/indexes/history_ranges.ts";
import { type AccountId, Height } from "../../../types/ids.ts";
import { OPERATION_BYTES, OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { blockHashOf, blockOf, finalityOf, hashOf, operationOf } from "../../storage/fixtures.ts";

const HEIGHTS = 3;
const SENDER = hashOf<AccountId>("sender");

const writtenHeightIn = (database: DatabaseSync): number => Number(database.prepare("SELECT height FROM marks").get()?.height);

t.test("I4: startHistory: each block fills a run, the next one is read when that is written", async (t) => {
  const directory = t.testdir();
  const operations = new Uint8Array(128 * OPERATION_BYTES);
  for (let payee = 0; payee < 128; payee++)
    operations.set([OPERATION_KINDS.transfer, 0, 0, 0, 0, 0, 0, 0, payee, 1], payee * OPERATION_BYTES);
  const { promise: allRead, resolve } = Promise.withResolvers<void>();
  const written: number[] = [];
  const indexer = startHistory({
    directory,
    store: {
      oldestHeight: Height.of(1),
      finality: (height) => finalityOf(height),
      blockAt: (height) => blockOf(height),
      finalHeight: Height.of(HEIGHTS),
      operation: (height) => (height > HEIGHTS ? undefined : operationOf(height, 512)),
    },
    contents() {
      const database = new DatabaseSync(`${directory}/history.sqlite`, { readOnly: true });
      if (written.push(writtenHeightIn(database)) === HEIGHTS) resolve();
      database.close();
      return () => ({ sender: SENDER, operations });
    },
    log: { warn: () => t.fail("nothing goes wrong") },
  });
  // Its own timer keeps no process alive.
  const alive = setInterval(() => undefined, 1_000);
  await allRead;
  clearInterval(alive);
  indexer.stop();
  t.same(written, [0, 1, 2]);
});

t.test("E34: removeBelow: runs of a pruned range that were not written yet, never are", async (t) => {
  const directory = t.testdir();
  const limits = { runPositions: 1, runHeights: 1, rangeBytes: 1 };
  const history = HistoryRanges.open({ name: "history", directory, blockHashAt: blockHashOf, oldestHeight: Height.of(1), limits });
  history.note({ height: Height.of(1), index: 0 }, [SENDER]);
  history.finish(Height.of(1), blockHashOf(1));
  const pruned = new DatabaseSync(`${directory}/history.sqlite`, { readOnly: true });
  t.equal(writtenHeightIn(pruned), 0);
  history.removeBelow(Height.of(2));
  t.equal(writtenHeightIn(pruned), 0);
  t.notOk(history.isWorkDue);
  pruned.close();
  history.close();
});

t.test("I7: startHistory: blocks are pruned ahead of it and behind it, all that are left are found and no other", async (t) => {
  const store = {
    oldestHeight: Height.of(1),
    finalHeight: Height.of(9),
    finality: (height: Height) => (height < store.oldestHeight ? undefined : finalityOf(height)),
    blockAt: (height: Height) => blockOf(height),
    operation: (height: Height) => (height > store.finalHeight ? undefined : { ...operationOf(height, 1), bundleReceipts: [] }),
  };
  const indexer = startHistory({
    directory: t.testdir(),
    store,
    contents({ block }) {
      if (block.header.height === 3) store.oldestHeight = Height.of(7);
      return () => ({ sender: SENDER, operations: undefined });
    },
    log: { warn: () => t.fail("nothing goes wrong") },
  });
  while (indexer.height < 9) await new Promise((resolve) => setTimeout(resolve, 10));
  const heights = indexer.find(SENDER, { before: undefined, count: 100 }).map(({ height }) => height);
  t.same(heights, [9, 8, 7]);
  indexer.stop();
});

t.test("HK10: startHistory: a read finds a block that has just been stored, without the timer", async (t) => {
  t.capture(performance, "now", () => 0);
  const store = {
    oldestHeight: Height.of(1),
    finalHeight: Height.of(1),
    finality: finalityOf,
    blockAt: (height: Height) => blockOf(height),
    operation: (height: Height) => (height > store.finalHeight ? undefined : { ...operationOf(height, 1), bundleReceipts: [] }),
  };
  const contents = () => () => ({ sender: SENDER, operations: undefined });
  const indexer = startHistory({ directory: t.testdir(), store, contents, log: { warn: () => t.fail("nothing goes wrong") } });
  t.equal(indexer.height, 1);
  store.finalHeight = Height.of(2);
  indexer.noteFinal();
  t.match(indexer.find(SENDER, { before: undefined, count: 100 }), [{ height: 2 }, { height: 1 }]);
  indexer.stop();
});

/** Simulates a minute of 20 blocks a second, in an event loop whose other turns take `turnMs`. */
function follow(given: { readonly blockMs: number; readonly backlog: number; readonly turnMs: number }) {
  const pace = createPace();
  let [nowMs, restedMs, workedMs, lagMax] = [0, 0, 0, 0];
  while (nowMs < 60_000) {
    const lag = given.backlog + nowMs / 50 - workedMs / given.blockMs;
    const { stepMs, restFactor } = pace({ lag, restedMs });
    const tookMs = Math.min(stepMs, lag * given.blockMs);
    restedMs = Math.max(given.turnMs, restFactor * tookMs);
    workedMs += tookMs;
    nowMs += tookMs + restedMs;
    lagMax = Math.max(lagMax, lag);
  }
  return { lagMax, share: workedMs / nowMs };
}

t.test("I7: createPace: work that needs a fifth of the time keeps up, also between long turns; a backlog gets a twentieth", async (t) => {
  for (const turnMs of [1, 55]) t.ok(follow({ blockMs: 10, backlog: 0, turnMs }).lagMax < 40, `turns of ${turnMs} ms`);
  t.ok(follow({ blockMs: 1, backlog: 100_000, turnMs: 1 }).share < 0.051);
  t.ok(follow({ blockMs: 100, backlog: 0, turnMs: 1 }).share < 0.251, "and never more than a quarter");
});
