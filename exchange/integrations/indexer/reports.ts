/** The reports of `sealstone index`, as text, CSV or JSON lines. They read only the database, page by page. */

import process from "node:process";
import { csvTextOf, oneLine } from "../../../command/cells.ts";
import { CommandFailure, escapeControls, systemCodeOf, usageFailure } from "../../../command/failure.ts";
import { formatTable, type JsonChoice } from "../../../command/result.ts";
import type { Cell, Database, Row } from "./database/database.ts";
import { type DatabaseChoice, withDatabase } from "./database/open.ts";
import { type Progress, readProgress } from "./database/schema.ts";

export interface ReportChoice extends JsonChoice, Partial<Record<"day" | "since" | "until" | "market" | "account", string>> {
  readonly csv?: boolean;
}

const IN_ORDER = "time, height, seq";
const REPORTS = {
  trades: {
    from: "trades",
    columns: "time height market price size value asset taker buyer buyer_subaccount buyer_fee seller seller_subaccount seller_fee",
    order: IN_ORDER,
  },
  revenue: { from: "daily_revenue", columns: "day source market asset trades volume paid to_fund revenue", order: "1, 2, 3, 4" },
  statement: {
    from: "balance_changes",
    columns: "time height book subaccount asset transferred traded fees funding other balance",
    order: IN_ORDER,
  },
  liquidations: {
    from: "liquidation_reasons",
    columns: "time subaccount step market side size price mark equity maintenance asset reason",
    order: IN_ORDER,
  },
} as const;
type ReportName = keyof typeof REPORTS;

const DAY_MS = 86_400_000;
/** An index that is further behind the period of a report gets a warning. */
const LAG_MS_MAX = 60_000;
const NUMBER = /^-?\d+(\.\d+)?$/;

export async function printReport(name: ReportName, choice: ReportChoice & DatabaseChoice): Promise<void> {
  // A failed write also calls its callback.
  process.stdout.on("error", () => undefined);
  const write = (text: string) =>
    new Promise<void>((resolve, reject) => {
      process.stdout.write(text, (cause) =>
        cause ? reject(new CommandFailure("environment", `the report is incomplete: ${cause.message}`, { cause })) : resolve(),
      );
    });
  try {
    const { time } = await withDatabase(choice, "read", (database) => writeReport(database, { name, choice, write }));
    const { until } = periodOf(name, choice);
    const endMs = Math.min(Date.now() - LAG_MS_MAX, until === undefined ? Number.POSITIVE_INFINITY : Date.parse(until) + DAY_MS);
    if (time === null || Date.parse(time) < endMs)
      process.stderr.write(`Warning: the index ends at ${time ?? "genesis"}, so later rows are missing. Run \`sealstone index\`.\n`);
  } catch (error) {
    if (!(error instanceof CommandFailure) || systemCodeOf(error.cause) !== "EPIPE") throw error;
  }
}

/** Returns the cursor of the state that it has shown. */
export function writeReport(
  database: Database,
  { name, choice, write }: { readonly name: ReportName; readonly choice: ReportChoice; readonly write: (text: string) => Promise<unknown> },
): Promise<Progress> {
  const { csv = false, json = false } = choice;
  const columns = REPORTS[name].columns.split(" ");
  return database.transaction("read", async () => {
    if (csv && json) throw usageFailure("--csv and --json exclude each other");
    const { sql, values } = queryOf(name, choice);
    const progress = await readProgress(database);
    if (choice.market !== undefined) await requireMarket(database, choice.market);
    if (csv) await write(`${columns.join()}\r\n`);
    let count = 0;
    for await (const page of database.pages(sql, values)) {
      count += page.length;
      if (csv) await write(page.map((row) => `${columns.map((column) => csvCellOf(row[column])).join()}\r\n`).join(""));
      else await write(json ? escapeControls(page.map((row) => `${JSON.stringify(row)}\n`).join("")) : tableOf(columns, page));
    }
    if (count === 0 && !csv && !json) await write(`No rows up to height ${progress.height}.\n`);
    return progress;
  });
}

function queryOf(name: ReportName, choice: ReportChoice): { readonly sql: string; readonly values: readonly Cell[] } {
  const { from, columns, order } = REPORTS[name];
  const { since, until } = periodOf(name, choice);
  const account = choice.account?.trim().toLowerCase();
  if (account !== undefined && !/^[0-9a-f]{64}$/.test(account))
    throw usageFailure("an account is 64 hex digits. `sealstone custody find ADDRESS` shows the account of a wallet");
  const period =
    name === "revenue"
      ? { "day >=": since, "day <=": until }
      : { "time >=": since && `${since}T00:00:00.000Z`, "time <=": until && `${until}T23:59:59.999Z` };
  const wanted = { ...period, "account =": account, "upper(market) =": choice.market?.toUpperCase() };
  const conditions = Object.entries(wanted).filter(([, value]) => value !== undefined);
  const where = conditions.map(([condition], at) => `${condition} $${at + 1}`).join(" AND ") || "TRUE";
  return {
    sql: `SELECT ${columns.replaceAll(" ", ", ")} FROM ${from} WHERE ${where} ORDER BY ${order}`,
    values: conditions.map(([, value]) => value ?? null),
  };
}

/** A mistyped symbol must not look like a day without trades. */
async function requireMarket(database: Database, market: string): Promise<void> {
  const found = await database.query("SELECT 1 FROM fees WHERE upper(market) = $1 LIMIT 1", [market.toUpperCase()]);
  if (found.length === 0)
    throw usageFailure(`no market ${JSON.stringify(market)} has traded. \`sealstone index revenue\` lists those that have`);
}

function periodOf(name: ReportName, { day, since, until }: ReportChoice): Readonly<Record<"since" | "until", string | undefined>> {
  const hasRange = since !== undefined || until !== undefined;
  if (day !== undefined && hasRange) throw usageFailure("give either --day, or --since and --until");
  const only = dayOf(day ?? (name === "trades" && !hasRange ? "today" : undefined), "--day");
  const first = only ?? dayOf(since, "--since");
  const last = only ?? dayOf(until, "--until");
  if (first !== undefined && last !== undefined && first > last) throw usageFailure(`--since ${first} is after --until ${last}`);
  return { since: first, until: last };
}

function dayOf(text: string | undefined, flag: string): string | undefined {
  if (text === undefined) return undefined;
  const daysAgo = ["today", "yesterday"].indexOf(text);
  const timeMs = daysAgo < 0 ? Date.parse(`${text}T00:00:00Z`) : Date.now() - daysAgo * DAY_MS;
  const day = timeMs >= 0 ? new Date(timeMs).toISOString().slice(0, 10) : undefined;
  if (daysAgo >= 0 || day === text) return day;
  throw usageFailure(`${flag} must be a day such as 2026-03-31, "today" or "yesterday", not ${JSON.stringify(text)}`);
}

/** A negative amount stays a number, and all else is text that no spreadsheet computes (IX7). */
function csvCellOf(cell: Cell | undefined): string {
  const text = String(cell ?? "");
  return NUMBER.test(text) || /^\w[\w:./-]*$/.test(text) ? text : csvTextOf(text);
}

function tableOf(columns: readonly string[], page: readonly Row[]): string {
  const rows = page.map((row) => columns.map((column) => oneLine(String(row[column] ?? "")).replace(/^([0-9a-f]{8})[0-9a-f]{56}$/, "$1…")));
  const right = [...columns.keys()].filter((at) => rows.some((row) => NUMBER.test(row[at] ?? "")));
  return `${formatTable([columns, ...rows], { right })}\n`;
}
