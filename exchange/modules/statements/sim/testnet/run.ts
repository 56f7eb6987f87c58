/** BR24 Makes the payments of a watched account on a testnet, and at the end compares them with an outside book that has planted breaks. */

import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, createClient } from "../../../../../client/modules/client.ts";
import { openAccount, transfer } from "../../../../../client/operations.ts";
import { CommandFailure, messageOf } from "../../../../../command/failure.ts";
import { pause } from "../../../../../command/pause.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import type { FundedAccount } from "../../../../../testnet/load/transactions.ts";
import { moduleCheckOf, Unreadable } from "../../../../../testnet/modules/checks.ts";
import { lightPauseMs } from "../../../../../testnet/modules/light_pace.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, type Senders } from "../../../../../testnet/modules/senders.ts";
import { deriveAccounts } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT } from "../../../../../testnet/network/parameters.ts";
import { statements as api } from "../../api.ts";
import { statements } from "../../client/index.ts";
import { reconcile } from "../../commands/agent/agent.ts";
import { batchesOf, coverageOf, csvOf, type PlantedBooks, plantBreaks, tally } from "../planted_breaks.ts";

export interface ReconcileSettings {
  readonly count: number;
  readonly breaks: number;
}

const BATCH = 250;
const OWNER_FUNDS = PREFUNDED_AMOUNT / 100n;
/** 2,000 payments last an hour. A measured run makes those that are left at its end. */
const LIGHT = { batch: 5, everyMs: 2_000 } as const;

const orFail = <Value>(call: Promise<Value>): Promise<Value> =>
  call.catch((cause: unknown) =>
    Promise.reject(new CommandFailure("liveness", `--workload statements cannot go on: ${messageOf(cause)}`, { cause })),
  );

export async function startPayments({ count, breaks }: ReconcileSettings, context: ModuleContext): Promise<ModuleRun> {
  const { suite: bls } = await loadBlsBackend();
  const senders = createSenders(context, bls);
  const [funded, first, second] = context.accounts as readonly [FundedAccount, FundedAccount, FundedAccount];
  const owner = context.isLight === true || context.earlier.has("settlement") ? await openOwner(senders, funded, context) : funded;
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
    const [left = []] = batchesOf(books.payments, { asset, size: books.payments.length });
    while (left.length > 0) {
      if (senders.signal.aborted && !context.isMeasured) return;
      const isPaced = context.isLight === true && !senders.signal.aborted;
      const batch = left.splice(0, isPaced ? LIGHT.batch : BATCH);
      minHeight = (await orFail(client.send(batch, { sealed: false, prove: false }))).height;
      executed++;
      if (isPaced) await pause(lightPauseMs(LIGHT.everyMs), senders.signal);
    }
  }
  senders.own(payAll());
  context.say(`the watched account ${owner.account} makes ${books.payments.length} payments`);
  return {
    openTransactions: () => senders.executed + executed,
    stop: () => senders.stop(),
    async conclude() {
      const reader = createClient({ url: context.targets().map(({ rpc }) => rpc), bls });
      await reader.read((rpc) => rpc.status(), { minHeight });
      return compareBooks(reader, { account: owner.account, books, timeMs, decimals });
    },
  };
}

/** An account with the fee asset alone. The funded one also owns shares, whose dividends the outside book would lack. */
async function openOwner(senders: Senders, funded: FundedAccount, { targets }: ModuleContext): Promise<FundedAccount> {
  const [owner] = deriveAccounts(randomBytes(32), 1) as [FundedAccount];
  const [account, asset] = [owner.account, FEE_ASSET];
  const opening = [openAccount({ account, asset }), transfer({ to: account, asset, amount: OWNER_FUNDS })];
  const { height: minHeight } = await orFail(senders.clientOf(funded).send(opening, { sealed: false, prove: false }));
  // The owner may send to any validator.
  await orFail(Promise.all(targets().map(({ rpc: url }) => createClient({ url }).read((rpc) => rpc.status(), { minHeight }))));
  return owner;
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
    if (report.status === "unknown") throw new Unreadable(`nothing was reconciled: ${chain.reason ?? outside.reason}`);
    const { planted, found, invented } = tally(report, run.books.planted);
    const text = `${found} of ${planted} planted breaks found and ${invented} invented, in ${ms} ms`;
    const subject = { name: "statements.reconciled", count: chain.entries ?? 0, unit: "movements" };
    return {
      summary: { proven: chain.entries, outside: outside.entries },
      text: `${chain.entries} movements proven, and ${outside.entries} entries in the outside book`,
      others: { reconciled: { summary: { planted, found, invented, ms }, text } },
      checks: [moduleCheckOf(subject, { error: found === planted && invented === 0 ? undefined : text })],
    };
  } finally {
    rmSync(directory, { recursive: true });
  }
}
