/** `sealstone shards plan`: runs the planner until a signal ends it (SH7). */

import process from "node:process";
import type { Command } from "commander";
import { durationOf, formatDuration } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { clientOf, orFail, printable, sent } from "../../../../command/sdk/client.ts";
import { type MetricsChoice, metricsOption, watchFeeFunds } from "../../../../command/sdk/fee_funds/watch.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { startWhenUp, withLastingTrust } from "../../../../command/sdk/restart.ts";
import { type SendOptions, withSigner } from "../../../../command/sdk/sending.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../../command/signals.ts";
import { PLANNER_DEFAULTS } from "../planner/decide.ts";
import { type PlannerOptions, runPlanner, standingOf } from "./planner.ts";

interface Options extends SendOptions, MetricsChoice {
  readonly busy: string;
  readonly calm: string;
  readonly gasTarget?: string;
  readonly dryRun?: true;
}

const WAIT_MS = { plainUnit: "s", minMs: 1_000, maxMs: 7 * 86_400_000 } as const;

export function addPlan(shards: Command): void {
  withSigner(shards.command("plan"))
    .description("move markets off busy shards, and back to the hub when it is calm, until SIGINT or SIGTERM")
    .option(
      "--busy <time>",
      "relieve a shard whose forecast is above 80 % of the target for so long",
      formatDuration(PLANNER_DEFAULTS.busyMs),
    )
    .option(
      "--calm <time>",
      "return markets when their shard and the hub are below 40 % for so long",
      formatDuration(PLANNER_DEFAULTS.calmMs),
    )
    .option("--gas-target <gas>", "the gas per second of one shard (default: the gas target of the chain's fees)")
    .option("--dry-run", "say what it would move, and send nothing; needs no key")
    .addOption(metricsOption())
    .action((options: Options) => plan(options));
}

async function plan(options: Options): Promise<void> {
  const busyMs = durationOf(options.busy, { name: "--busy", ...WAIT_MS });
  const calmMs = durationOf(options.calm, { name: "--calm", ...WAIT_MS });
  const gasTarget = integerOf(options.gasTarget, { name: "--gas-target", min: 1, max: 2 ** 32 - 1, fallback: 0 }) || undefined;
  const isDryRun = options.dryRun === true;
  disableDebuggerSignal();
  const client = clientOf(await withLastingTrust(options), isDryRun ? undefined : await readSigner(options));
  const { count, planner, mayMove } = await orFail(startWhenUp(() => standingOf(client)));
  if (!isDryRun && !mayMove) throw usageFailure(`this key may not move markets; use that of the venue, or of the planner ${planner}`);
  using _funds = await watchFeeFunds([client], options);
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  process.once("SIGINT", stop).once("SIGTERM", stop);
  process.stderr.write(`watching ${count} shards\n`);
  try {
    await sent(
      runPlanner(client, {
        settings: { ...PLANNER_DEFAULTS, busyMs, calmMs },
        gasTarget,
        isDryRun,
        signal: stopping.signal,
        onMove: (move) => process.stdout.write(`${options.json === true ? JSON.stringify(move) : moveText(move)}\n`),
        onError: (error) => warn(printable(error.message)),
      }),
    );
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
}

function moveText({ symbol, from, to, reason, height }: Parameters<PlannerOptions["onMove"]>[0]): string {
  const why = reason === "busy" ? `shard ${from} is busy` : "both are calm";
  return printable(
    `${height === undefined ? `${symbol} would` : `Block ${height}: ${symbol} will`} move from shard ${from} to ${to}, since ${why}`,
  );
}
