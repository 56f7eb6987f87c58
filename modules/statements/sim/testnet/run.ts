/** BR24 Makes the payments of a watched account on a testnet, and at the end compares them with an outside book that has planted breaks. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, createClient } from "../../../../client/modules/client.ts";
import { statements } from "../../../../client/statements/index.ts";
import { CommandFailure, messageOf } from "../../../../node/command/failure.ts";
import { loadBlsSuite } from "../../../../node/machine/bls_suite.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../testnet/module_testnet.ts";
import type { FundedAccount } from "../../../../testnet/transactions.ts";
import { createSenders } from "../../../oracles/sim/testnet/senders.ts";
import { statements as api } from "../../api.ts";
import { reconcile } from "../../commands/agent/agent.ts";
import { batchesOf, coverageOf, csvOf, type PlantedBooks, plantBreaks, tally } from "../planted_breaks.ts";
import type { ReconcileSettings } from "./index.ts";

const BATCH = 250;

const orFail = <Value>(call: Promise<Value>): Promise<Value> =>
  call.catch((cause: unknown) =>
    Promise.reject(new CommandFailure("liveness", `--reconcile cannot go on: ${messageOf(cause)}`, { cause })),
  );

export async function startPayments({ count, breaks }: ReconcileSettings, context: ModuleContext): Promise<ModuleRun> {
  const { suite: bls } = await loadBlsSuite();
  const senders = createSenders(context, bls);
  const [owner, first, second] = context.accounts as readonly [FundedAccount, FundedAccount, FundedAccount];
  const client = senders.clientOf(owner).use(statements);
  const { asset, decimals = 0 } = await orFail(client.asset());
  const { watch, unwatch } = client.use(api).statements.operations;
  // A resumed network has the payments of an earlier run.
  await senders.require(client, [unwatch({ asset })], ["notWatched"]);
  await senders.require(client, [watch({ asset })]);
  const { sinceMs: timeMs } = await orFail(client.statements.read());
  const books = plantBreaks({ count, breaks, payees: [first.account, second.account] });
  let [executed, minHeight] = [0, 0];
  async function payAll(): Promise<void> {
    for (const batch of batchesOf(books.payments, { asset, size: BATCH })) {
      if (senders.signal.aborted && !context.isMeasured) return;
      minHeight = (await orFail(client.send(batch, { sealed: false, prove: false }))).height;
      executed++;
    }
  }
  senders.own(payAll());
  context.say(`the watched account ${owner.account} makes ${books.payments.length} payments`);
  return {
    openTransactions: () => senders.executed + executed,
    stop: () => senders.stop(),
    async conclude() {
      const reader = createClient({ url: context.targets().map(({ rpc }) => rpc), bls });
      await orFail(reader.read((rpc) => rpc.status(), { minHeight }));
      return compareBooks(reader, { account: owner.account, books, timeMs, decimals });
    },
  };
}

async function compareBooks(
  reader: Client,
  run: { readonly account: string; readonly books: PlantedBooks; readonly timeMs: number; readonly decimals: number },
): Promise<ModuleReport> {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-reconcile-"));
  try {
    const file = join(directory, "book.csv");
    writeFileSync(file, csvOf(run.books.rows, run));
    const startMs = performance.now();
    const report = await reconcile(reader, { account: run.account, with: file, ...coverageOf(run.timeMs) });
    const ms = Math.round(performance.now() - startMs);
    const { chain, outside } = report.books;
    if (report.status === "unknown") throw new CommandFailure("liveness", `nothing was reconciled: ${chain.reason ?? outside.reason}`);
    const { planted, found, invented } = tally(report, run.books.planted);
    const text = `${found} of ${planted} planted breaks found and ${invented} invented, in ${ms} ms`;
    return {
      summary: { proven: chain.entries, outside: outside.entries },
      text: `${chain.entries} movements proven, and ${outside.entries} entries in the outside book`,
      others: { reconciled: { summary: { planted, found, invented, ms }, text } },
    };
  } finally {
    rmSync(directory, { recursive: true });
  }
}
