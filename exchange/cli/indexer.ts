/** `sealstone index`: the back office. Every command loads this file, so it imports the indexer lazily. */

import { TRUST } from "../../command/sdk/command_input.ts";
import { command } from "../../command/sdk/command_table.ts";
import type { CommandTable } from "../../command/sdk/commands.ts";
import { METRICS } from "../../command/sdk/fee_funds/watch.ts";
import { APPLICATION_OPTION } from "../../node/modules/application_option.ts";

const DATABASE = {
  "--postgres <url>": "postgres://USER@HOST:PORT/DATABASE, which needs pg; default: SEALSTONE_POSTGRES",
  "--postgres-file <file>": "read that URL from a file",
  "--sqlite <file>": "the file that is used without PostgreSQL; default: index.sqlite",
} as const;
const CHAIN = {
  "--application <file>": APPLICATION_OPTION.about,
  "--config <file>": "a node's configuration, if it activates markets or members, or if the chain began with another's state",
  ...TRUST,
} as const;
const REPORT = {
  "--day <date>": 'one day in UTC, such as 2026-03-31, "today" or "yesterday"',
  "--since <date>": "the first day",
  "--until <date>": "the last day",
  "--csv": "print CSV",
  ...DATABASE,
} as const;
const MARKET = { "--market <symbol>": "only this market" } as const;
const ACCOUNT = { "<account>": "64 hex digits" } as const;

const running = () => import("../integrations/indexer/run.ts");
const reports = () => import("../integrations/indexer/reports.ts");

export const INDEX_COMMANDS: CommandTable = {
  index: { about: "write the chain's history into PostgreSQL or SQLite, and report from it" },
  "index run": command({
    about: "follow a full node and write its history, until SIGINT or SIGTERM; this is the default",
    isDefault: true,
    input: { ...DATABASE, "--once": "stop at the node's present height, and fail instead of waiting", ...METRICS, ...CHAIN },
    examples: ["index run --postgres postgres://indexer@localhost/venue", "index run --once"],
    run: async (input) => (await running()).runIndexer(input),
  }),
  "index check": command({
    about: "compare all balances, positions and uncollected fees with the chain's proven state; a difference gives exit code 129",
    input: { ...DATABASE, ...CHAIN },
    examples: ["index check --postgres postgres://indexer@localhost/venue"],
    run: async (input) => (await running()).runCheck(input),
  }),
  "index trades": command({
    about: "list trades with both sides; by default today's",
    input: { ...MARKET, ...REPORT },
    examples: ["index trades --day yesterday --csv"],
    run: async (input) => (await reports()).printReport("trades", input),
  }),
  "index revenue": command({
    about: "show volume, fees and the venue's revenue by day and market",
    input: { ...MARKET, ...REPORT },
    examples: ["index revenue --since 2026-03-01 --until 2026-03-31"],
    run: async (input) => (await reports()).printReport("revenue", input),
  }),
  "index statement": command({
    about: "list every change of an account's balances, with its causes",
    input: { ...ACCOUNT, ...REPORT },
    examples: ["index statement ACCOUNT --since 2026-03-01 --csv"],
    run: async (input) => (await reports()).printReport("statement", input),
  }),
  "index liquidations": command({
    about: "show why an account was liquidated: each step with mark, equity and maintenance margin",
    input: { ...ACCOUNT, ...REPORT },
    examples: ["index liquidations ACCOUNT"],
    run: async (input) => (await reports()).printReport("liquidations", input),
  }),
};
