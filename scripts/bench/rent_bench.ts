/** What cold storage costs and saves. Nine tenths of the accounts, scattered over the table, lapse and are evicted. Times are CPU time with the
 *  state root, without signatures and parsing. Memory and restart are measured on a ledger that has just loaded the snapshot.
 *  Run: node scripts/bench/rent_bench.ts [accounts] [purchases, such as CDNOW_sample.txt] */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { Ledger } from "../../ledger/ledger.ts";
import { measureRanking } from "../../modules/rent/commands/keeper/purchases.ts";
import { FEE_ASSET, ISSUER, idOf, RentChain } from "../../modules/rent/sim/chain.ts";
import { ask, evict, leavesOf, revive } from "../../modules/rent/sim/slots.ts";
import type { ParsedTransaction, StateSnapshot } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { DAY_MS, LEASE_DAYS, SEGMENT_LEAVES_MAX } from "../../types/rent/leaf.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { OPERATION_KINDS, type Operation } from "../../types/transactions/transaction.ts";
import { loadHasher } from "./ledger_bench.ts";

export interface StateFigures {
  readonly memoryMiB: number;
  readonly snapshotMiB: number;
  /** Reading the parts from files, hashing them and building the indexes. */
  readonly restartMs: number;
}

export interface RentBenchReport {
  readonly accounts: number;
  readonly evicted: number;
  /** In blocks of 512. It includes the moves that shrink the table, also those of later blocks (CS9). */
  readonly evictionUs: number;
  /** In blocks of 512 transactions in which owners revive their own accounts and pay from them. */
  readonly revivalUs: number;
  /** In such blocks of one transfer between two random accounts each. */
  readonly transferUs: number;
  readonly before: StateFigures;
  readonly after: StateFigures;
}

const MIB = 2 ** 20;
const SAMPLED_MAX = 8_192;

async function benchRent({ accounts }: { readonly accounts: number }): Promise<RentBenchReport> {
  const chain = new RentChain({ revision: 0, balances: [], rent: { rentPerDay: 1, dayMs: DAY_MS }, hasher: await loadHasher() });
  const keyOf = (index: number) => ({ account: idOf(`account ${index}`), asset: FEE_ASSET });
  const keys = Array.from({ length: accounts }, (_, index) => keyOf(index));
  const slot = (kind: number, key: (typeof keys)[0], amount = 0n): Operation => ({
    kind,
    flags: 0,
    index: 0,
    reference: 0,
    amount,
    ...key,
  });
  for (const group of groupsOf(keys, 512))
    chain.send(
      ISSUER,
      group.flatMap((key) => [slot(OPERATION_KINDS.openAccount, key), slot(OPERATION_KINDS.transfer, key, 10_000n)]),
    );
  chain.passDays(LEASE_DAYS);
  const before = await measureState(chain);
  // The order of ids is unrelated to that of slots, as a keeper's ranking is.
  const dormant = keys.filter((_, index) => index % 10 !== 0).sort((left, right) => (left.account < right.account ? -1 : 1));
  const shuffled = dormant.map((_, index) => dormant[(index * 7_368_787) % dormant.length] as (typeof keys)[0]);
  let evictingUs = 0;
  for (const group of groupsOf(shuffled, SEGMENT_LEAVES_MAX)) evictingUs += timeBlock(chain, [chain.sign(ISSUER, evict(group))]);
  for (let status = ask(chain.ledger, "status", {}); status.slots > status.hot; status = ask(chain.ledger, "status", {}))
    evictingUs += timeBlock(chain, []);
  const { evicted } = ask(chain.ledger, "status", {});
  const after = await measureState(chain);
  const owners = dormant.slice(0, SAMPLED_MAX);
  const revivals = owners.map(({ account }) => chain.sign(account, leavesOf(chain.ledger, account).flatMap(revive)));
  const revivalUs = timeEach(chain, revivals);
  const transfers = owners.map(({ account }, index) => chain.sign(account, [slot(OPERATION_KINDS.transfer, keyOf(10 * index), 1n)]));
  return { accounts, evicted, evictionUs: evictingUs / evicted, revivalUs, transferUs: timeEach(chain, transfers), before, after };
}

const groupsOf = <T>(items: readonly T[], size: number): (readonly T[])[] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, index) => items.slice(index * size, (index + 1) * size));

const timeEach = (chain: RentChain, transactions: readonly ParsedTransaction[]): number =>
  groupsOf(transactions, 512).reduce((sum, block) => sum + timeBlock(chain, block), 0) / transactions.length;

function timeBlock(chain: RentChain, transactions: readonly ParsedTransaction[]): number {
  const start = process.threadCpuUsage();
  const { receipts } = chain.execute(transactions);
  const { user, system } = process.threadCpuUsage(start);
  assert(
    [...receipts].every(({ code }) => code === 0),
    "what is measured succeeds",
  );
  return user + system;
}

async function measureState(chain: RentChain): Promise<StateFigures> {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-rent-"));
  try {
    const { chunks, ...listed } = chain.ledger.snapshot();
    for (const [index, name] of listed.names.entries())
      writeFileSync(join(directory, name), bytesOfChunk(chunks[index] ?? new Uint8Array(0)));
    const snapshotMiB = chunks.reduce((sum, { length }) => sum + length, listed.manifest.length) / MIB;
    const emptyBytes = await memoryInUse();
    const start = process.cpuUsage();
    const ledger = load(chain, listed, (name) => readFileSync(join(directory, name)));
    const { user, system } = process.cpuUsage(start);
    const memoryMiB = ((await memoryInUse()) - emptyBytes) / MIB;
    assert(ledger.root === listed.root, "the ledger is alive while its memory is measured");
    return { memoryMiB, snapshotMiB, restartMs: (user + system) / 1_000 };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** As a node starts: it restores the snapshot, and then drops the pages of leaves that the store has (CS6). */
function load(chain: RentChain, listed: Omit<StateSnapshot, "chunks">, read: (name: string) => Uint8Array): Ledger {
  const ledger = chain.openLedger();
  assert(ledger.restore({ ...listed, chunks: listed.names.map(read) }), "the snapshot restores");
  for (const { archive } of ledger.modules.active) archive?.release(new Set(listed.names), read);
  return ledger;
}

async function memoryInUse(): Promise<number> {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc") as () => void;
  // Buffers are freed a moment after the collection that finds them dead.
  for (let round = 0; round < 3; round++) {
    collect();
    await setImmediate();
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

if (import.meta.main) {
  const [accounts = "100000", purchases] = process.argv.slice(2);
  if (!/^[1-9]\d{2,6}$/.test(accounts)) throw new RangeError(`give 100 to 9,999,999 accounts, not ${accounts}`);
  const ranking = purchases === undefined ? undefined : measureRanking(readFileSync(purchases, "utf8"));
  const report = { ...(await benchRent({ accounts: Number(accounts) })), ranking };
  const rounded = (_: string, value: unknown): unknown => (typeof value === "number" ? Math.round(value * 1e4) / 1e4 : value);
  process.stdout.write(`${JSON.stringify(report, rounded, 2)}\n`);
}
