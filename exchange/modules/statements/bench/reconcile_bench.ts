/** The CPU time to read a statement from a file, compare it with a book of the chain, and write the report. One payment in a hundred has a
 *  planted break. The chain's book is in memory: fetching and proving it is not measured. camt.053 needs fast-xml-parser on NODE_PATH.
 *  Run: node exchange/modules/statements/bench/reconcile_bench.ts */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { findPeer } from "../../../../command/peers.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import { type Entry, sumOf } from "../books/book.ts";
import { compare } from "../books/compare.ts";
import { readBook } from "../commands/books/read_book.ts";
import { reportOf, writeReport } from "../commands/books/report.ts";
import { bookOf, camtEntry, camtFile, camtPayment, camtStatement, EUR, START_MS } from "../test/books.ts";

export interface ReconcileRun {
  readonly readMs: number;
  readonly compareMs: number;
  readonly totalMs: number;
  readonly planted: number;
  readonly found: number;
  readonly invented: number;
}

export type ReconcileBenchReport = Readonly<Record<string, { small: ReconcileRun; large: ReconcileRun; largeOverSmall: number }>>;

const [SMALL, LARGE] = [10_000, 100_000];
const PERIOD_MS = 28 * 86_400_000;
const PLANTS = ["missing", "unexpected", "duplicate", "amount"] as const;

const dayOf = ({ timeMs }: Entry): string => new Date(timeMs).toISOString().slice(0, 10);
const decimalOf = (units: bigint): string => formatUnits(units, EUR.decimals);

const FORMATS: Readonly<Record<string, (entries: readonly Entry[]) => string>> = {
  csv(entries) {
    let balance = 0n;
    const rows = entries.map((entry) => {
      balance += entry.amount;
      const [amount, after] = [entry.amount, balance].map((units) => decimalOf(units).replace(".", ","));
      return `${dayOf(entry).split("-").reverse().join(".")};${amount};${entry.reference ?? ""};"Invoice; thank you";${after}\r\n`;
    });
    return `Account;DE01\r\nDate;Amount;Reference;Description;Balance\r\n${rows.join("")}`;
  },
  camt(entries) {
    const remittance = "<RltdPties><Cdtr><Nm>Company Name</Nm></Cdtr></RltdPties><RmtInf><Ustrd>Invoice; thank you</Ustrd></RmtInf>";
    const items = entries.map((entry) =>
      camtEntry(decimalOf(entry.amount), camtPayment(entry.reference ?? "NOTPROVIDED", remittance), { day: dayOf(entry) }),
    );
    return camtFile(camtStatement(items, { closing: decimalOf(sumOf(entries)), from: "2025-12-01", to: "2026-02-28" }));
  },
};

/** Half of the payments have no reference and all the same amount, which is the hardest case for matching. */
function booksOf(count: number): { chain: Entry[]; outside: Entry[]; planted: Set<string> } {
  const [chain, outside, planted]: [Entry[], Entry[], Set<string>] = [[], [], new Set()];
  for (let index = 0; index < count; index++) {
    const reference = index % 2 === 0 ? index + 1 : undefined;
    const amount = reference === undefined ? -1_050n : BigInt(1 + ((index * 7_919) % 1_000_000));
    const entry = { position: `${index}`, timeMs: START_MS + Math.floor((index * PERIOD_MS) / count), amount, reference };
    const plant = index % 100 === 50 ? PLANTS[Math.floor(index / 100) % PLANTS.length] : undefined;
    if (plant !== undefined) planted.add(`${plant} ${reference}`);
    if (plant !== "unexpected") outside.push(entry);
    if (plant !== "missing") chain.push(plant === "amount" ? { ...entry, amount: amount + 1n } : entry);
    if (plant === "duplicate") chain.push({ ...entry });
  }
  return { chain, outside, planted };
}

async function run(directory: string, write: (entries: readonly Entry[]) => string, count: number): Promise<ReconcileRun> {
  const { chain, outside, planted } = booksOf(count);
  const path = join(directory, "statement");
  writeFileSync(path, write(outside));
  const start = process.cpuUsage();
  const elapsedMs = (): number => Math.round((process.cpuUsage(start).user + process.cpuUsage(start).system) / 1_000);
  const book = await readBook(path, { asset: EUR });
  const readMs = elapsedMs();
  const comparison = compare({ chain: bookOf(chain), outside: book }, { graceMs: 60_000 });
  const compareMs = elapsedMs() - readMs;
  await writeReport(join(directory, "report.html"), reportOf(comparison, { account: "bench", asset: EUR }));
  const totalMs = elapsedMs();
  const names = [...comparison.breaks, ...comparison.timing].map((each) => `${each.class} ${(each.outside ?? each.chain)?.reference}`);
  const found = new Set(names.filter((name) => planted.has(name))).size;
  return { readMs, compareMs, totalMs, planted: planted.size, found, invented: names.length - found };
}

export async function benchReconcile(): Promise<ReconcileBenchReport> {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-reconcile-"));
  const report: Record<string, ReconcileBenchReport[string]> = {};
  try {
    for (const [name, write] of Object.entries(FORMATS)) {
      if (name === "camt" && findPeer("fast-xml-parser") === undefined) continue;
      // Compilation would count only for the small run, and flatter the ratio.
      await run(directory, write, SMALL);
      const [small, large] = [await run(directory, write, SMALL), await run(directory, write, LARGE)];
      report[name] = { small, large, largeOverSmall: large.totalMs / small.totalMs };
    }
  } finally {
    rmSync(directory, { recursive: true });
  }
  return report;
}

if (import.meta.main) process.stdout.write(`${JSON.stringify(await benchReconcile(), undefined, 2)}\n`);
