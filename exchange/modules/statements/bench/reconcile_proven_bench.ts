/** The time of one whole reconciliation: the chain's side is fetched over HTTP from a real validator and proven, and a CSV statement is read
 *  and compared. One payment in a hundred has a planted break. The CPU time is the agent's; the wall time has the node's too.
 *  Run: node exchange/modules/statements/bench/reconcile_proven_bench.ts [ENTRIES …] */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { createClient, statements, testnetAccount } from "../../../../client/index.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { reconcile } from "../commands/entry.ts";
import { batchesOf, coverageOf, csvOf, plantBreaks, tally } from "../sim/planted_breaks.ts";

const counts = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [10_000, 100_000];
const { suite: bls } = await loadBlsBackend();
const testnet = await startTestnet({ validators: 1, module: "statements" });
const directory = mkdtempSync(join(tmpdir(), "sealstone-reconcile-"));
const payees = [testnetAccount(0).id, testnetAccount(1).id] as const;
try {
  for (const [at, count] of counts.entries()) {
    const owner = createClient({ url: testnet.url, bls, account: testnetAccount(2 + at) }).use(statements);
    await owner.statements.watch();
    const { account, asset, decimals = 0, sinceMs: timeMs } = await owner.statements.read();
    const books = plantBreaks({ count, breaks: Math.ceil(count / 100), payees });
    for (const batch of batchesOf(books.payments, { asset, size: 1_000 })) await owner.send(batch, { sealed: false, prove: false });
    // This waits until the node has indexed the newest movements.
    await owner.statements.read({ fromMs: Date.now() });
    const file = join(directory, "book.csv");
    writeFileSync(file, csvOf(books.rows, { timeMs, decimals }));
    const [startMs, start] = [performance.now(), process.cpuUsage()];
    const report = await reconcile(createClient({ url: testnet.url, bls }), { account, with: file, ...coverageOf(timeMs) });
    const { user, system } = process.cpuUsage(start);
    const times = { cpuMs: Math.round((user + system) / 1_000), wallMs: Math.round(performance.now() - startMs) };
    process.stdout.write(`${JSON.stringify({ count, ...times, ...tally(report, books.planted) })}\n`);
  }
} finally {
  rmSync(directory, { recursive: true });
  await testnet.stop();
}
