/** `sealstone reporter`: reads prices from the sources of a configuration file, and reports them every second (X89). */

import process from "node:process";
import type { Command } from "commander";
import { options as series } from "../../../client/options/index.ts";
import { oracles } from "../../../client/oracles/index.ts";
import { clientOf, orFail, printable, type TrustChoice, withTrustOptions } from "../../../node/cli/client.ts";
import type { Ending } from "../../../node/cli/commands.ts";
import { fromOption, readSigner, type SignerChoice } from "../../../node/cli/testnet_account.ts";
import { durationOf } from "../../../node/command/duration.ts";
import { EXIT_CODES, usageFailure } from "../../../node/command/failure.ts";
import { type JsonChoice, printResult } from "../../../node/command/result.ts";
import { disableDebuggerSignal } from "../../../node/command/signals.ts";
import { SURFACE_POINTS } from "../../../types/options/series.ts";
import { expiryNameOf } from "../../../types/options/symbols.ts";
import type { ReportCounts, Reporting } from "./reporting.ts";

type Options = TrustChoice & SignerChoice & JsonChoice & { readonly dryRun?: true; readonly duration?: string };

const DURATION = { name: "--duration", plainUnit: "s", minMs: 1_000, maxMs: 7 * 86_400_000 } as const;

export function addReporter(program: Command, ending: Ending): void {
  withTrustOptions(program.command("reporter"))
    .description("report prices from HTTP, WebSocket and CSV sources every second, until SIGINT or SIGTERM")
    .argument("<file>", 'the sources and feeds as JSON; see "Price feeds" in the manual')
    .option("--seed-file <file>", "the reporter's account, as `sealstone keys` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption())
    .option("--dry-run", "print the prices of all sources every second, and send nothing")
    .option("--duration <time>", "end after so long, such as 30s")
    .action(async (file: string, options: Options) => {
      if (!(await run(file, options))) ending.exitCode = EXIT_CODES.liveness;
    });
}

/** Returns false if it had nothing to report, or if the chain accepted no report. */
async function run(file: string, options: Options): Promise<boolean> {
  const durationMs = options.duration === undefined ? undefined : durationOf(options.duration, DURATION);
  // Every command loads this file, and only this one needs the sources.
  const [{ readReporterConfig }, { runReporter, sendReports }, { sendSurfaces }] = await Promise.all([
    import("../node/reporter/config.ts"),
    import("./reporting.ts"),
    import("./surfaces.ts"),
  ]);
  const config = await readReporterConfig(file, process.env);
  const counts: ReportCounts = { accepted: 0, failed: 0 };
  const chain = options.dryRun === true ? undefined : await orFail(connect(config, options));
  const publish = chain === undefined ? printReadings(options, counts) : sendReports(chain, counts);
  const publishSurfaces = chain === undefined ? printSurfaces(options) : sendSurfaces(chain.surfaces, counts);
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  const timer = durationMs === undefined ? undefined : setTimeout(stop, durationMs);
  process.once("SIGINT", stop).once("SIGTERM", stop);
  // A reader such as `head` ends a dry run by closing the pipe.
  process.stdout.on("error", stop);
  try {
    await runReporter({ config, signal: stopping.signal, log, publish, publishSurfaces });
  } finally {
    clearTimeout(timer);
    process.off("SIGINT", stop).off("SIGTERM", stop);
    process.stdout.off("error", stop);
  }
  const text = `${counts.accepted} reports accepted, ${counts.failed} failed`;
  if (options.dryRun !== true) printResult(counts, { json: options.json, text, pipe: "text" });
  return counts.accepted > 0;
}

const log = (line: string): void => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`);

async function connect({ symbols, optionSymbols }: Reporting["config"], options: Options) {
  disableDebuggerSignal();
  const account = await readSigner(options);
  const { oracles: client, options: optionsClient } = clientOf(options, account).use(oracles).use(series);
  const feeds = await Promise.all(symbols.map((symbol) => client.feed(symbol)));
  const own = (await client.list()).filter(({ reporters }) => reporters.some(({ reporter }) => reporter === account.id));
  const foreign = symbols.filter((symbol) => !own.some((feed) => feed.symbol === symbol));
  const advice = `${account.id} is no reporter of ${foreign.join(", ")}; the venue adds it with "sealstone feed set"`;
  if (foreign.length === symbols.length) throw usageFailure(advice);
  if (foreign.length > 0) log(advice);
  log(`reporting ${symbols.join(", ")} as ${account.id}`);
  const decimals = new Map(feeds.map((each) => [each.symbol, each.decimals]));
  const withOptions = new Map([...decimals].filter(([symbol]) => optionSymbols.includes(symbol)));
  return { oracles: client, decimals, surfaces: { options: optionsClient, decimals: withOptions } };
}

function printSurfaces({ json }: Options): Reporting["publishSurfaces"] {
  return (readings) => {
    for (const { symbol: feed, expiryMs, forward, volatilities: ppms, sources } of readings) {
      const [expiry, volatilities] = [expiryNameOf(expiryMs), ppms.map((ppm) => `${(ppm / 1e4).toFixed(2)}%`)];
      const middle = volatilities[SURFACE_POINTS.indexOf(0)];
      const text = `${feed} ${expiry} forward ${forward}, volatility ${middle} at the money (${sources.join(", ")})`;
      process.stdout.write(`${printable(json === true ? JSON.stringify({ feed, expiry, forward, volatilities, sources }) : text)}\n`);
    }
    return Promise.resolve();
  };
}

function printReadings({ json }: Options, counts: ReportCounts): Reporting["publish"] {
  return (readings) => {
    for (const [feed, { price, sources }] of readings) {
      const each = Object.entries(sources).map(([name, value]) => `${name} ${value}`);
      const text = `${feed} ${price ?? "-"} (${each.join(", ") || "no source has a price"})`;
      process.stdout.write(`${printable(json === true ? JSON.stringify({ feed, price: price ?? null, sources }) : text)}\n`);
      if (price !== undefined) counts.accepted++;
    }
    return Promise.resolve();
  };
}
