/** `sealstone feed report`: reads prices from the sources of a configuration file, and reports them every second (X89). */

import process from "node:process";
import { type Command, Option } from "commander";
import { durationOf } from "../../../../command/duration.ts";
import { EXIT_CODES } from "../../../../command/failure.ts";
import { manualPath } from "../../../../command/paths.ts";
import { type JsonChoice, printResult } from "../../../../command/result.ts";
import { orFail, printable, withTrustOptions } from "../../../../command/sdk/client.ts";
import type { Ending } from "../../../../command/sdk/commands.ts";
import { type MetricsChoice, metricsOption, watchFeeFunds } from "../../../../command/sdk/fee_funds/watch.ts";
import { baseUrlOf } from "../../../../command/sdk/node_option.ts";
import { whenNodeIsUp, withLastingTrust } from "../../../../command/sdk/restart.ts";
import { fromOption } from "../../../../command/sdk/testnet_account.ts";
import { expiryNameOf } from "../../../types/markets/series_symbols.ts";
import { SURFACE_POINTS } from "../../options/wire/series.ts";
import { PRESETS } from "../node/reporter/presets.ts";
import type { ChainChoice } from "./connect.ts";
import type { ReportCounts, Reporting } from "./reporting.ts";

type Options = ChainChoice &
  JsonChoice &
  MetricsChoice & { readonly venue?: string; readonly dryRun?: true; readonly check?: true; readonly duration?: string };
type Run = Pick<Reporting, "config" | "signal" | "log">;

const DURATION = { name: "--duration", plainUnit: "s", minMs: 1_000, maxMs: 7 * 86_400_000 } as const;
const CHECK_MS = 15_000;

const FILE_HELP = `
The file:
  { "sources": ["binance:BTC/USDT", "coinbase:BTC/USD", "kraken:BTC/USD"] }

  Presets: ${[...PRESETS.keys()].join(", ")}.
  A feed's price is the median of at least 3 sources. Pairs in USDT or USDC belong to the feed in
  USD, and are converted at the market rate. For USDT, name two of bitstamp, coinbase, kraken and
  pyth, and three to survive an outage of one. pyth needs the environment variable PYTH_API_KEY.

  Other keys, all optional:
    "venue": "venue.yaml"                               as --venue, relative to this file
    "feeds": { "ETH/BTC": ["binance:ETH/BTC", …] }      feeds under names that you choose
    "rates": { "USDT/USD": ["kraken:USDT/USD", …] }     prices that only convert others
    "presets": { "kraken": { "url": "wss://HOST" } }    another address; also "headers"
    "presets": { "pyth": { "ids": { "SUI/USD": "0x…" } } }
    "sourcesMin": 3
  For your own HTTP, WebSocket and CSV sources, see "Price sources" in the manual:
  ${manualPath("exchange/docs/venue/price-sources.md")}.`;

export function addReporter(parent: Command, ending: Ending): void {
  withTrustOptions(parent.command("report"))
    .description("report prices from exchanges and other sources every second, until SIGINT or SIGTERM")
    .argument("[file]", "the sources and feeds as JSON; they override those of a venue file")
    .option("--venue <file>", 'take the sources from the section "feeds" of this venue file')
    .option("--other-node <url>", "a further node to fail over to; may be repeated", (url, before: readonly string[] = []) => [
      ...before,
      url,
    ])
    .option("--seed-file <file>", "the reporter's account, as `sealstone account create` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption())
    .addOption(new Option("--check", "show each source's price and age once; needs no key and sends nothing").conflicts("dryRun"))
    .option("--dry-run", "print the prices of all sources every second, and send nothing")
    .option("--duration <time>", "end after so long, such as 30s")
    .addOption(metricsOption())
    .addHelpText("after", FILE_HELP)
    .action(async (file: string | undefined, options: Options) => {
      if (!(await run(file, options))) ending.exitCode = EXIT_CODES.liveness;
    });
}

/** Returns false if it had nothing to report, if the chain accepted no report, or if a check found a problem. */
async function run(file: string | undefined, options: Options): Promise<boolean> {
  const durationMs = options.duration === undefined ? options.check && CHECK_MS : durationOf(options.duration, DURATION);
  for (const url of options.otherNode ?? []) baseUrlOf(url, "--other-node");
  // Every command loads this file, and only this one needs the sources.
  const { readReporterFiles } = await import("./reporter_files.ts");
  const config = await readReporterFiles({ file, venue: options.venue }, process.env, log);
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  let timer: ReturnType<typeof setTimeout> | undefined;
  function restartTimer(): void {
    clearTimeout(timer);
    if (durationMs !== undefined) timer = setTimeout(stop, durationMs);
  }
  process.once("SIGINT", stop).once("SIGTERM", stop);
  // A reader such as `head` ends a dry run by closing the pipe.
  process.stdout.on("error", stop);
  try {
    return await (options.check === true ? check : report)({ config, signal: stopping.signal, log }, options, restartTimer);
  } finally {
    clearTimeout(timer);
    process.off("SIGINT", stop).off("SIGTERM", stop);
    process.stdout.off("error", stop);
  }
}

async function check(run: Run, { json, duration }: Options, restartTimer: () => void): Promise<boolean> {
  const { checkSources, describeCheck } = await import("./check.ts");
  restartTimer();
  const result = await checkSources(run, { endsEarly: duration === undefined });
  printResult(result, { json, text: describeCheck(result), pipe: "text" });
  return result.ok;
}

/** `--duration` counts from the first report, and also bounds the wait for an upgrade plan. */
async function report(run: Run, options: Options, restartTimer: () => void): Promise<boolean> {
  const [{ connect }, { runReporter, sendReports }, { sendSurfaces }] = await Promise.all([
    import("./connect.ts"),
    import("./reporting.ts"),
    import("./surfaces.ts"),
  ]);
  const counts: ReportCounts = { accepted: 0, failed: 0 };
  const trusted = options.dryRun === true ? options : await withLastingTrust(options);
  const start = () => connect(trusted, { ...run, onWait: restartTimer });
  const chain = options.dryRun === true ? undefined : await orFail(options.duration === undefined ? whenNodeIsUp(start, run) : start());
  using _funds = await watchFeeFunds(chain === undefined ? [] : [chain.payer], { metrics: options.metrics, log });
  const publish = chain === undefined ? printReadings(options, counts) : sendReports(chain, counts);
  const publishSurfaces = chain === undefined ? printSurfaces(options) : sendSurfaces(chain.surfaces, counts);
  restartTimer();
  if (!run.signal.aborted) await runReporter({ ...run, publish, publishSurfaces });
  const text = `${counts.accepted} reports accepted, ${counts.failed} failed`;
  if (options.dryRun !== true) printResult(counts, { json: options.json, text, pipe: "text" });
  return counts.accepted > 0;
}

const log = (line: string): void => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`);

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
