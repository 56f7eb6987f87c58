/** An application's SQL database in one process: an upsert beside that of `node:sqlite`, and the slowest blocks that a sender can cause.
 *  Times are processor time. Run: node scripts/bench/sql_bench.ts [upsert | slowest] */

import { randomFillSync, randomInt } from "node:crypto";
import { join } from "node:path";
import process from "node:process";
import { DatabaseSync } from "node:sqlite";
import { assert } from "../../types/assert.ts";
import { BLOCK_WORK_MAX } from "../../types/fees/work.ts";
import { defineApplication, t } from "../entries/engine.ts";
import { sqlite } from "../entries/sqlite.ts";
import { inDirectory, medianOf } from "./harness.ts";
import { loadHasher } from "./ledger_bench.ts";
import { createSqlChain } from "./sql_chain.ts";

const SCHEMA = "CREATE TABLE kv (key TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID";
const UPSERT = "INSERT INTO kv VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value";
const KEYS = 100_000;
const BLOCK_CALLS = 250;
const WARM_ROUNDS = 4;
const ROUNDS = 11;
const ROUND_BLOCKS = 20;
const POOL = randomFillSync(new Uint8Array(65_536));

type Write = { readonly key: string; readonly value: Uint8Array };
/** Returns what executes these writes as one block. */
type Store = (writes: readonly Write[]) => () => void;

/** Without the threads that compile. */
function processorUsOf(work: () => void): number {
  const before = process.threadCpuUsage();
  work();
  const { user, system } = process.threadCpuUsage(before);
  return user + system;
}

function writeOf(key: number): Write {
  const at = randomInt(POOL.length - 100);
  return { key: `key-${String(key).padStart(10, "0")}`, value: POOL.subarray(at, at + 100) };
}

/** 100 bytes for one of 100,000 keys. The ledger also decodes, keeps its undo log and computes its root. `node:sqlite` has a savepoint for
 *  each write and a transaction for each block, and does not sync. Their rounds alternate. */
export function benchUpsert() {
  return inDirectory(async (directory) => {
    using native = new DatabaseSync(join(directory, "native.sqlite"));
    const { store, work } = await ledgerStore();
    const stores = [store, nativeStore(native)];
    for (const each of stores) {
      for (let key = 0; key < KEYS; key += BLOCK_CALLS) each(Array.from({ length: BLOCK_CALLS }, (_, at) => writeOf(key + at)))();
    }
    const roundUs = (each: Store): number => {
      let total = 0;
      for (let block = 0; block < ROUND_BLOCKS; block++)
        total += processorUsOf(each(Array.from({ length: BLOCK_CALLS }, () => writeOf(randomInt(KEYS)))));
      return total / ROUND_BLOCKS / BLOCK_CALLS;
    };
    const rounds = Array.from({ length: WARM_ROUNDS + ROUNDS }, () => stores.map(roundUs) as [number, number]).slice(WARM_ROUNDS);
    return {
      ledgerUs: medianOf(rounds.map(([ledger]) => ledger)),
      nativeUs: medianOf(rounds.map(([, plain]) => plain)),
      "through the ledger / node:sqlite (at most 4)": medianOf(rounds.map(([ledger, plain]) => ledger / plain)),
      work: work() / BLOCK_CALLS,
    };
  });
}

async function ledgerStore(): Promise<{ readonly store: Store; readonly work: () => number }> {
  const application = defineApplication({
    name: "kv",
    database: sqlite(SCHEMA),
    operations: { set: { key: t.text(16), value: t.trailingBytes(100) } },
    gas: { set: 24 },
    execute: {
      set({ key, value }, { db }) {
        db.run(UPSERT, key, value);
        return "ok";
      },
    },
  });
  const { open, transactionOf, blockOf } = createSqlChain(application, { hasher: await loadHasher() });
  const ledger = open();
  const store: Store = (writes) => {
    const block = blockOf(ledger, [
      transactionOf(
        ledger,
        writes.map((write) => ["set", write]),
      ),
    ]);
    return () => {
      const [receipt] = ledger.execute(block).receipts;
      assert(receipt?.code === 0 && !receipt.operationCodes.some(Boolean), "every upsert succeeds");
    };
  };
  return { store, work: () => ledger.query("work").transactions[0] as number };
}

function nativeStore(db: DatabaseSync): Store {
  db.exec(`PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; PRAGMA cache_size = -400000; ${SCHEMA}`);
  const [upsert, begin, end] = [db.prepare(UPSERT), db.prepare("SAVEPOINT write"), db.prepare("RELEASE write")];
  return (writes) => () => {
    db.exec("BEGIN");
    for (const { key, value } of writes) {
      begin.run();
      upsert.run(key, value);
      end.run();
    }
    db.exec("COMMIT");
  };
}

const FOREVER = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)";
const LONG = "printf('%.*c', 500000, 'a')";
const each = (expression: string): string => `${FOREVER} SELECT count(${expression}) FROM n, (SELECT ${LONG} AS a LIMIT 1)`;

/** A handler repeats each until its work is used up. `#` is another number each time, so that no prepared statement is used again. */
export const SLOW_STATEMENTS: Readonly<Record<string, string>> = {
  loop: `${FOREVER} SELECT count(*) FROM n`,
  instr: each("instr(a, substr(a, 250000) || i)"),
  like: each("a LIKE '%a%a%a%a%' || i"),
  glob: each("a GLOB '*[a-z]*[a-z]' || i"),
  replace: each("replace(a, substr(a, 250000) || i, '')"),
  trim: each("trim(a, replace(substr(a, 450000), 'a', 'b') || i || 'a')"),
  concat: each("length(CAST(a || i AS BLOB))"),
  allocating: `SELECT concat_ws(printf('%.*c', 250000, 'a')${", NULL".repeat(990)})`,
  compare: each("a || i = a COLLATE NOCASE"),
  floats: each("printf('%!.20g', i / 7.0) + pow(1.0001, i % 99) + sin(i * 1e300)"),
  division: each("9223372036854775807 / i / i % i % i / i / i / i % i"),
  dates: each("strftime('%Y %W %j %f', i * 1000, 'unixepoch', '+1 month')"),
  json: each("json_patch(json_object('a', a, 'i', i), json_object('b', a))"),
  sort: `${FOREVER} SELECT i FROM n ORDER BY i * 2654435761 % 1000003`,
  sortLarge: `${FOREVER} SELECT zeroblob(500000) || i FROM n ORDER BY 1`,
  distinct: `${FOREVER} SELECT count(DISTINCT i * 2654435761 % 1000003) FROM n`,
  rows: `${FOREVER} SELECT i, 'é' || i, x'00', i / 2.0 FROM n`,
  largeRows: `${FOREVER} SELECT replace(a, 'aaaa', 'é') FROM n, (SELECT ${LONG} AS a LIMIT 1)`,
  inserts: "INSERT INTO blobs (body) VALUES (printf('%.*c', 100000, 'a'))",
  scatteredWrites: "UPDATE kv SET value = value + 1 WHERE key = (SELECT value * 7919 % 50000 + 1 FROM kv WHERE key = 0)",
  scans: "SELECT count(*) FROM kv",
  trivial: "SELECT 1",
  failing: "INSERT INTO kv VALUES (0, 0, '')",
  preparing: "SELECT # FROM kv a JOIN kv b USING (key) JOIN kv c USING (key) JOIN kv d USING (key) WHERE a.key = -1",
  malformed: "SELECT # FROM nowhere",
};

const OPERATION_GAS = 16_000;

/** For each statement, the time of a block whose transactions have used all its work. */
export async function benchSlowest(): Promise<Record<string, number>> {
  const hasher = await loadHasher();
  const figures = Object.entries(SLOW_STATEMENTS).map(([name, sql]) => {
    const { open, transactionOf, blockOf } = createSqlChain(repeating(sql), { hasher });
    const ledger = open();
    const count = Math.floor(BLOCK_WORK_MAX / (8 * OPERATION_GAS + 1_024));
    const block = blockOf(
      ledger,
      Array.from({ length: count }, () => transactionOf(ledger, [["repeat", {}]])),
    );
    const us = processorUsOf(() => assert(ledger.execute(block).moduleFailures === undefined, `${name} ends as workExceeded`));
    return [`${name}Ms`, us / 1_000] as const;
  });
  return Object.fromEntries(figures.toSorted((left, right) => right[1] - left[1]));
}

function repeating(sql: string) {
  return defineApplication({
    name: "slow",
    database: sqlite(`CREATE TABLE blobs (body); CREATE TABLE kv (key INTEGER PRIMARY KEY, value, padding);
      CREATE TRIGGER moves AFTER UPDATE ON kv WHEN new.key > 0 BEGIN UPDATE kv SET value = value + 1 WHERE key = 0; END;
      ${FOREVER} INSERT INTO kv SELECT i - 1, 0, zeroblob(100) FROM n LIMIT 50001`),
    operations: { repeat: {} },
    gas: { repeat: OPERATION_GAS },
    execute: {
      repeat(_, { db, work }) {
        // It succeeds if it can, since the root then has to cover its writes.
        for (let round = 0; work.left > 4_096; round++) {
          try {
            db.all(sql.replace("#", `${round}`));
          } catch (error) {
            if ((error as Error).name !== "SqlError") throw error;
          }
        }
        return "ok";
      },
    },
  });
}

if (import.meta.main) {
  const figures = process.argv[2] === "slowest" ? await benchSlowest() : await benchUpsert();
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
}
