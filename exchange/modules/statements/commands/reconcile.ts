/** `sealstone statement reconcile` (BR14 to BR17). It loads the agent only when it runs, so that other commands start no slower. */

import process from "node:process";
import type { Command } from "commander";
import { durationOf } from "../../../../command/duration.ts";
import { EXIT_CODES, escapeControls, usageFailure } from "../../../../command/failure.ts";
import { type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, orFail, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import type { Ending } from "../../../../command/sdk/commands.ts";
import { baseUrlOf } from "../../../../command/sdk/node_option.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { withLastingTrust } from "../../../../command/sdk/restart.ts";
import { readSigner, resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../../command/signals.ts";
import { peerUrlsOf } from "../../../../command/testnet_registry.ts";
import { DAY_MS } from "../books/book.ts";
import type { ReconcileOptions } from "./agent/agent.ts";
import { addBookOptions, BOOK_FLAG_NAMES, type BookFlags } from "./books/options.ts";
import { checkReportPath, type Report, writeReport } from "./books/report.ts";
import { reportText } from "./books/report_formats.ts";
import { ASSET_OPTION } from "./statement.ts";

type Text = "account" | "peer" | "peerChain" | "asset" | "grace" | "report" | "every" | "float" | "dailyLimit" | "journal" | "seedFile";
type Options = TrustChoice &
  JsonChoice &
  BookFlags &
  Readonly<Partial<Record<Text, string> & Record<"watch" | "repair" | "fees", true>>> & { readonly with: string };

/** A script must be able to tell breaks from a comparison that did not happen. */
const EXITS: Readonly<Record<Report["status"], number>> = {
  reconciled: EXIT_CODES.ok,
  inconclusive: EXIT_CODES.environment,
  unknown: EXIT_CODES.environment,
  breaks: 3,
};

export function addReconcile(parent: Command, ending: Ending): void {
  const command = parent
    .command("reconcile")
    .description("compare the proven movements of an account with an outside book; exits with 3 for breaks")
    .option("--account <id>", "the watched account: 64 hex digits; on a testnet also an index")
    .requiredOption("--with <book>", "a CSV, camt or MT940 file, a directory of camt or MT940 files, pg:VIEW, or bridge:NAME")
    .option("--peer <url>", "for bridge:NAME: a node of the other chain; default on a testnet: the next cluster")
    .option("--peer-chain <id>", "refuse any other chain at --peer")
    .option(...ASSET_OPTION)
    .option("--grace <duration>", "how far apart the two books may record one payment (default: 1h)")
    .option("--fees", "compare the account's fees too")
    .option("--report <file>", "also write the report to a file that ends in .html, .csv, .json or .txt")
    .option("--watch", "compare again and again, and print what changes, until SIGINT or SIGTERM")
    .option("--every <duration>", "the pause of --watch (default: 1m)")
    .option("--repair", "pay what is missing on the chain from a float account that nothing else uses")
    .option("--daily-limit <amount>", "the most that --repair pays in any 24 hours")
    .option("--seed-file <file>", "the float's key, for --repair; default: SEALSTONE_SEED")
    .option("--float <id>", "the float whose earlier repairs count; on a testnet, an index also gives its key")
    .option("--journal <file>", "where --repair keeps its nonces; default: in ~/.local/state/sealstone/repairs");
  withTrustOptions(addBookOptions(command)).action((options: Options) => orFail(run(options, ending)));
}

async function run(options: Options, ending: Ending): Promise<void> {
  checkFlags(options);
  const [graceMs, everyMs] = [
    options.grace === undefined ? undefined : durationOf(options.grace, { name: "--grace", plainUnit: "s", minMs: 0, maxMs: 90 * DAY_MS }),
    options.every === undefined ? undefined : durationOf(options.every, { name: "--every", plainUnit: "s", minMs: 100, maxMs: DAY_MS }),
  ];
  const stopping = new AbortController();
  const { signal } = stopping;
  const reports = await reportsOf(options, { graceMs, everyMs, signal });
  const stop = (): void => stopping.abort();
  if (options.watch) process.once("SIGINT", stop).once("SIGTERM", stop);
  try {
    let printed: string | undefined;
    for await (const report of reports) {
      const state = JSON.stringify([
        report.summary,
        report.books.chain.reason,
        report.books.outside.reason,
        report.differences.map(gistOf),
      ]);
      if (state !== printed) print(report, options);
      printed = state;
      if (options.report !== undefined) await writeReport(options.report, report);
      if (!options.watch) ending.exitCode = EXITS[report.status];
    }
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
}

const gistOf = ({ class: name, explanation, repair, chain, outside }: Report["differences"][number]): unknown => [
  name,
  explanation,
  repair,
  (outside ?? chain)?.amount,
  (outside ?? chain)?.reference,
];

function checkFlags(options: Options): void {
  if (options.every !== undefined && !options.watch) throw usageFailure("--every needs --watch");
  if (options.repair && options.dailyLimit === undefined) throw usageFailure("--repair needs --daily-limit, such as --daily-limit 5000");
  if (!options.repair && (options.dailyLimit ?? options.journal ?? options.seedFile) !== undefined)
    throw usageFailure("--daily-limit, --journal and --seed-file need --repair");
  if (options.report !== undefined) checkReportPath(options.report, options.with);
}

async function reportsOf(
  options: Options,
  { everyMs, ...how }: Pick<ReconcileOptions, "graceMs" | "signal"> & { readonly everyMs: number | undefined },
): Promise<AsyncIterable<Report> | readonly Report[]> {
  const { node, asset, fees, dailyLimit, journal, seedFile } = options;
  const isBridge = options.with.startsWith("bridge:");
  if (options.account === undefined && !isBridge) throw usageFailure("name the watched account with --account");
  const peerUrl = options.peer ?? (isBridge ? peerUrlsOf(baseUrlOf(node))[0] : undefined);
  if (isBridge && peerUrl === undefined) throw usageFailure("name a node of the bridge's other chain with --peer");
  const account = options.account && (await resolveAccount(options.account, { name: "--account", node }));
  const float = options.float && (await resolveAccount(options.float, { name: "--float", node }));
  const from = seedFile === undefined && options.float !== float && /^\d{1,9}$/.test(options.float ?? "") ? options.float : undefined;
  if (options.repair) disableDebuggerSignal();
  const trusting = async (choice: TrustChoice): Promise<TrustChoice> => (options.watch ? withLastingTrust(choice) : choice);
  const client = clientOf(await trusting(options), options.repair && (await readSigner({ node, seedFile, from })));
  const onRepair = ({ reference, to, nonce }: { reference: number; to: string; nonce: number }): void =>
    warn(`repairing reference ${reference} to ${to} with nonce ${nonce}`);
  const repair = dailyLimit === undefined ? undefined : { dailyLimit, journal, onRepair };
  const flags: BookFlags = Object.fromEntries(BOOK_FLAG_NAMES.map((name) => [name, options[name]]));
  const given = {
    ...flags,
    ...how,
    account,
    peer: peerUrl === undefined ? undefined : clientOf(await trusting({ node: peerUrl, chain: options.peerChain })),
    asset,
    with: options.with,
    fees,
    float,
    repair,
  };
  const { keepReconciling, reconcile } = await import("./agent/agent.ts");
  return options.watch ? keepReconciling(client, { ...given, everyMs }) : [await reconcile(client, given)];
}

/** With --watch, JSON is one line for each report. */
function print(report: Report, { json, watch }: Options): void {
  if (json === true && watch) {
    const line = JSON.stringify(report, (_, each: unknown) => (typeof each === "bigint" ? `${each}` : each));
    process.stdout.write(`${escapeControls(line)}\n`);
  } else printResult(report, { json, text: `${reportText(report)}${watch ? "\n" : ""}`, pipe: "text" });
}
