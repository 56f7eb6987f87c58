/** I4, E34: the history of accounts holds little in memory however much there is to read, and writes nothing of what is pruned. */

import { DatabaseSync } from "node:sqlite";
import t from "tap";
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
      ...{ oldestHeight: Height.of(1), finality: (height) => finalityOf(height), blockAt: (height) => blockOf(height, { count: 32 }) },
      operation: (height) => (height > HEIGHTS ? undefined : operationOf(height)),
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
