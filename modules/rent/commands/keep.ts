/** `sealstone rent cold keep`: evicts lapsed accounts, those least likely to return first (CS7). */

import process from "node:process";
import { setTimeout } from "node:timers/promises";
import type { Command } from "commander";
import { ClientError } from "../../../client/modules/errors.ts";
import { rent } from "../../../client/rent/index.ts";
import { integerOf } from "../../../command/options.ts";
import type { JsonChoice } from "../../../command/result.ts";
import { clientOf, orFail, printable, sent, type TrustChoice } from "../../../command/sdk/client.ts";
import { type MetricsChoice, metricsOption, watchFeeFunds } from "../../../command/sdk/fee_funds/watch.ts";
import { warn } from "../../../command/sdk/outcome.ts";
import { startWhenUp, withLastingTrust } from "../../../command/sdk/restart.ts";
import { readSigner, type SignerChoice } from "../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../command/signals.ts";
import { SEGMENT_LEAVES_MAX } from "../../../types/rent/leaf.ts";
import { readMemory, writeMemory } from "./files.ts";
import { type Round, runRound } from "./keeper/keeper.ts";
import { withSigner } from "./owner.ts";

interface Options extends TrustChoice, SignerChoice, JsonChoice, MetricsChoice {
  readonly hot?: string;
  readonly batchMin?: string;
  readonly memory?: string;
  readonly once?: true;
  readonly dryRun?: true;
}

const PAUSE_MS = { min: 1_000, max: 3_600_000 } as const;

export function addKeep(cold: Command): void {
  withSigner(cold.command("keep"))
    .description("evict lapsed accounts, those least likely to return first, every hour until SIGINT or SIGTERM")
    .option("--hot <count>", "evict only while more accounts than this are open (default: 0)")
    .option("--batch-min <count>", "wait until so many can be evicted, since 1 costs the same fee as 512 (default: 1)")
    .option("--memory <file>", "keeps what the keeper has learned across restarts")
    .option("--once", "end after one round")
    .option("--dry-run", "say how many it would evict, and send nothing")
    .addOption(metricsOption())
    .action((options: Options) => keep(options));
}

async function keep(options: Options): Promise<void> {
  const hotMax = integerOf(options.hot, { name: "--hot", min: 0, max: 2 ** 28, fallback: 0 });
  const batchMin = integerOf(options.batchMin, { name: "--batch-min", min: 1, max: SEGMENT_LEAVES_MAX, fallback: 1 });
  const isDryRun = options.dryRun === true;
  let memory = await readMemory(options.memory);
  disableDebuggerSignal();
  const signer = isDryRun ? undefined : await readSigner(options);
  const isOnce = isDryRun || options.once === true;
  const payer = clientOf(await withLastingTrust(options), signer);
  const client = payer.use(rent).rent;
  const { dayMs } = await orFail(isOnce ? client.status() : startWhenUp(() => client.status()));
  using _funds = await watchFeeFunds([payer], options);
  const stopping = new AbortController();
  const { signal } = stopping;
  const stop = (): void => stopping.abort();
  if (!isOnce) process.once("SIGINT", stop).once("SIGTERM", stop);
  try {
    while (!signal.aborted) {
      const running = runRound({ rent: client, account: signer?.id, hotMax, batchMin, isDryRun, signal }, memory);
      const round = await (isOnce ? sent(running) : running.catch((error: unknown) => warnOf(error, signal)));
      memory = round?.memory ?? memory;
      if (round !== undefined && (isOnce || round.chosen.length > 0)) printRound(round, options);
      if (options.memory !== undefined && !isDryRun) await writeMemory(options.memory, memory);
      if (isOnce) return;
      await setTimeout(Math.max(PAUSE_MS.min, Math.min(PAUSE_MS.max, dayMs)), undefined, { signal }).catch(() => undefined);
    }
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
}

/** A keeper outlives a node that is down. */
function warnOf(error: unknown, { aborted }: AbortSignal): undefined {
  if (!(error instanceof ClientError)) throw error;
  if (!aborted) warn(printable(error.message));
}

function printRound({ lapsed, chosen, transactions, memory }: Round, { json, dryRun }: Options): void {
  const { method } = memory.ranking;
  const done = dryRun === true ? "nothing sent" : `${transactions} eviction${transactions === 1 ? "" : "s"} executed`;
  const text = `${lapsed} accounts have lapsed, ${chosen.length} chosen by ${method}, ${done}`;
  process.stdout.write(`${json === true ? JSON.stringify({ lapsed, chosen: chosen.length, method, transactions }) : text}\n`);
}
