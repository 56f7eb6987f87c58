/** Runs statements that recurse deeply with only a part of the thread's stack, and prints how they have ended.
 *  Usage: deep_statements.ts main|worker FRACTION */

import { once } from "node:events";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { THREAD_RESOURCE_LIMITS } from "../../node/limits.ts";
import { SqlError, sqlite } from "../../scripts/entries/sqlite.ts";
import { pageOfRow, readOnlyFile } from "../../types/modules/database.ts";
import { openLab, versionOf } from "./chain.ts";

/** Later phases of SQLite run only at sizes that earlier ones let pass, so the sizes rise slowly. */
const SIZES = [2, 4, 6, 8, 11, 15, 22, 30, 45, 60, 98];
/** More than any call has, so that only the depth ends a statement. */
const WORK_MAX = 2 ** 22;

const chained = (body) => (size) => {
  const tables = Array.from({ length: size }, (_, at) => `c${at + 1} AS ${body(`c${at}`)}`);
  return [`WITH c0 AS (SELECT a FROM notes), ${tables.join()} SELECT * FROM c${size}`];
};
const objects = (size) => `${'{"a":'.repeat(size)}1${"}".repeat(size)}`;

/** SQLite limits the levels of subqueries and the terms of a compound each to 100, but not their product. */
const compound = (operator, rest = "") => chained((from) => `(SELECT a FROM ${from}${` ${operator} SELECT 2`.repeat(60)}${rest})`);

const STATEMENTS = {
  unionAll: compound("UNION ALL", " LIMIT 9"),
  union: compound("UNION"),
  ordered: compound("EXCEPT", " ORDER BY 1"),
  // Flattening puts each expression into the next.
  sums: chained((from) => `(SELECT a${" + 1".repeat(60)} a FROM ${from})`),
  calls: chained((from) => `(SELECT ${"abs(".repeat(60)}a${")".repeat(60)} a FROM ${from})`),
  conditions: chained((from) => `(SELECT a FROM ${from} WHERE a${" AND a".repeat(60)})`),
  materialized: chained((from) => `MATERIALIZED (SELECT a FROM ${from} GROUP BY 1)`),
  windowed: chained((from) => `(SELECT sum(a) OVER () a FROM ${from})`),
  scalar: chained((from) => `(SELECT (SELECT a FROM ${from}) a)`),
  json: (size) => ["SELECT json(?1), json_patch(?1, ?1), json_set(?1, ?2, 1)", objects(10 * size + 19), `$${".a".repeat(30 * size)}`],
};

/** Each argument of a call takes a word of the stack, whether the caller is optimized or not. */
const below = (words, body) => Reflect.apply(body, undefined, new Array(words));

function freeWords() {
  let words = 0;
  for (let step = 2 ** 21; step >= 256; step /= 2) {
    try {
      words += below(words + step, () => step);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  }
  return words;
}

async function runAll(fraction) {
  const { chain } = await openLab(versionOf("CREATE TABLE notes (a)"));
  const pageOf = (page) => pageOfRow(chain.tables.sqlPages.get({ page }));
  const taken = Math.floor(freeWords() * (1 - fraction));
  const endOf = (statement) => {
    const db = sqlite("").connect(readOnlyFile({ timeMs: 0, workMax: WORK_MAX, pageOf }));
    try {
      below(taken, () => db.all(...statement));
      return "ok";
    } catch (error) {
      return error instanceof SqlError ? `SqlError: ${error.message}` : String(error);
    }
  };
  return Object.fromEntries(Object.entries(STATEMENTS).map(([name, of]) => [name, [...new Set(SIZES.map((size) => endOf(of(size))))]]));
}

if (isMainThread) {
  const [thread, fraction] = [process.argv[2], Number(process.argv[3])];
  const inWorker = () =>
    once(new Worker(new URL(import.meta.url), { workerData: fraction, resourceLimits: THREAD_RESOURCE_LIMITS }), "message");
  console.log(JSON.stringify(thread === "worker" ? (await inWorker())[0] : await runAll(fraction)));
} else parentPort.postMessage(await runAll(workerData));
