/** What a large SQL database costs one node, without the network: memory, a snapshot, a restart, and state sync from another store.
 *  Run: node --expose-gc scripts/bench/sql_size_bench.ts [MB] */

import { join } from "node:path";
import process from "node:process";
import type { Ledger } from "../../ledger/ledger.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { Snapshots } from "../../storage/snapshots/snapshots.ts";
import { assert } from "../../types/assert.ts";
import { PAGE_BYTES, PAGES_TABLE } from "../../types/modules/database.ts";
import { defineApplication, t } from "../entries/engine.ts";
import { sqlite } from "../entries/sqlite.ts";
import { inDirectory } from "./harness.ts";
import { loadHasher } from "./ledger_bench.ts";
import { createSqlChain } from "./sql_chain.ts";

const PARTS_ASKED = 16;
const CALL_ROWS = 1_000;
const SCATTERED_WRITES = 1_000;

const application = defineApplication({
  name: "large",
  database: sqlite("CREATE TABLE notes (id INTEGER PRIMARY KEY, body TEXT)", { mebibytesMax: 4_096 }),
  operations: { fill: {}, touch: { id: t.u32 } },
  gas: { fill: 8_000, touch: 8 },
  execute: {
    fill(_, { db }) {
      const numbers = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)";
      db.run(`${numbers} INSERT INTO notes (body) SELECT printf('%.*c', 480, 'a') FROM n LIMIT ?`, CALL_ROWS);
      return "ok";
    },
    touch({ id }, { db }) {
      db.run("UPDATE notes SET body = upper(body) WHERE id = ?", id);
      return "ok";
    },
  },
});

type Chain = ReturnType<typeof createSqlChain>;

export function benchSqlSize(megabytes: number) {
  return inDirectory(async (directory) => {
    const chain = createSqlChain(application, { hasher: await loadHasher() });
    const storeAt = (name: string) => new Snapshots(createRealFiles(), { directory: join(directory, name), limits: STORE_LIMITS });
    const emptyMB = residentMB();
    const { residentMB: filledMB, root, ...filled } = await fillAndSave(chain, storeAt("server"), megabytes);
    residentMB();
    const restart = await timeOf(() => assert(restoreFrom(chain, storeAt("server")).root === root, "the restart reaches the root"));
    residentMB();
    const sync = await timeOf(async () => {
      await download(chain, { server: storeAt("server"), newcomer: storeAt("newcomer") });
      assert(restoreFrom(chain, storeAt("newcomer")).root === root, "state sync reaches the root");
    });
    return { ...filled, memoryMB: filledMB - emptyMB, peakMB: process.resourceUsage().maxRSS / 1e3 - emptyMB, restart, stateSync: sync };
  });
}

async function fillAndSave({ open, transactionOf, blockOf }: Chain, store: Snapshots, megabytes: number) {
  const ledger = open();
  const fileMB = (): number => ((ledger.modules.active.at(-1)?.tables[PAGES_TABLE]?.count ?? 0) * PAGE_BYTES) / 1e6;
  const execute = (calls: Parameters<typeof transactionOf>[1]): void => {
    const [receipt] = ledger.execute(blockOf(ledger, [transactionOf(ledger, calls)])).receipts;
    assert(receipt?.code === 0 && !receipt.operationCodes.some(Boolean), "every write succeeds");
  };
  const save = () => store.save({ ...ledger.snapshot(), keygen: new Uint8Array(0) });
  while (fileMB() < megabytes) execute([["fill", {}]]);
  const rows = ledger.height * CALL_ROWS;
  const figures = { fileMB: fileMB(), residentMB: residentMB(), firstSnapshot: await timeOf(save) };
  execute(Array.from({ length: SCATTERED_WRITES }, (_, at) => ["touch", { id: 1 + Math.floor((at * rows) / SCATTERED_WRITES) }]));
  const snapshotMB = ledger.snapshot().chunks.reduce((sum, { length }) => sum + length, 0) / 1e6;
  return { ...figures, snapshotMB, afterScatteredWrites: await timeOf(save), root: ledger.root };
}

function restoreFrom({ open }: Chain, store: Snapshots): Ledger {
  const [ledger, { snapshot }] = [open(), store.load(() => true)];
  assert(snapshot !== undefined && ledger.restore(snapshot), "the store has the state");
  return ledger;
}

/** The server reads each part, and the newcomer verifies and stores it. */
async function download({ open }: Chain, { server, newcomer }: Readonly<Record<"server" | "newcomer", Snapshots>>): Promise<void> {
  const { snapshot } = server.load(() => true);
  const plan = snapshot && open().planOf(snapshot.manifest, snapshot.root);
  assert(snapshot !== undefined && plan !== undefined, "the manifest reaches its root");
  for (let from = 0; from < plan.names.length; from += PARTS_ASKED) {
    const names = plan.names.slice(from, from + PARTS_ASKED);
    const parts = await server.parts(names);
    assert(
      parts.length === names.length && parts.every((bytes, at) => plan.isChunk(from + at, bytes)),
      "the parts are those of the manifest",
    );
    await newcomer.keepParts(names.map((name, at) => ({ name, bytes: parts[at] as Uint8Array })));
  }
  await newcomer.save(snapshot);
}

function residentMB(): number {
  (globalThis as { gc?: () => void }).gc?.();
  return process.memoryUsage().rss / 1e6;
}

async function timeOf(work: () => unknown): Promise<{ readonly processMs: number; readonly wallMs: number }> {
  const [before, startMs] = [process.cpuUsage(), performance.now()];
  await work();
  const { user, system } = process.cpuUsage(before);
  return { processMs: (user + system) / 1_000, wallMs: performance.now() - startMs };
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(await benchSqlSize(Number(process.argv[2] ?? 100)), undefined, 2)}\n`);
