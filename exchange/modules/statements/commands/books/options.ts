/** The flags that say how an outside book is read. */

import { type Command, Option } from "commander";
import { messageOf, usageFailure } from "../../../../../command/failure.ts";
import { InputError } from "../../../../../types/assets/units.ts";
import { fixedZoneOf, type Zone, zoneOf } from "../../../../../types/csv/zones.ts";
import { lastMsOf } from "../../books/book.ts";
import { parseColumnChoice } from "../../books/columns.ts";
import { type BookAsset, quoted, type ReadOptions } from "../../books/reading.ts";
import { checkZone, timeOf } from "../../books/values.ts";

export interface BookFlags {
  readonly database?: string | undefined;
  readonly currency?: string | undefined;
  readonly statementAccount?: string | undefined;
  readonly columns?: string | undefined;
  readonly booked?: string | undefined;
  readonly decimalMark?: "point" | "comma" | undefined;
  readonly dateOrder?: "dmy" | "mdy" | undefined;
  readonly encoding?: string | undefined;
  readonly utcOffset?: string | undefined;
  readonly timeZone?: string | undefined;
  readonly unsigned?: "credit" | "debit" | undefined;
  readonly debitWords?: string | undefined;
  readonly unit?: string | undefined;
  readonly opposite?: boolean | undefined;
  readonly from?: string | undefined;
  readonly cutOff?: string | undefined;
}

export const BOOK_FLAG_NAMES = [
  "database",
  "currency",
  "statementAccount",
  "columns",
  "booked",
  "decimalMark",
  "dateOrder",
  "encoding",
  "utcOffset",
  "timeZone",
  "unsigned",
  "debitWords",
  "unit",
  "opposite",
  "from",
  "cutOff",
] as const satisfies (keyof BookFlags)[];

export interface BookOptions extends ReadOptions {
  readonly encoding: string | undefined;
  readonly fromMs: number | undefined;
  readonly cutOffMs: number | undefined;
}

export const addBookOptions = (command: Command): Command =>
  command
    .option("--database <url>", "the server of a view; default: DATABASE_URL, or PGHOST, PGDATABASE and their like")
    .option("--currency <code>", "the book's currency that stands for the asset; default: the asset's symbol")
    .option("--statement-account <id>", "the IBAN or number of the account, if the statement has several")
    .option("--columns <list>", "what columns of other names mean, such as time=Valuta,amount=Net")
    .option("--booked <words>", "the words of a status column that mean booked, such as paid,sent; other rows are left out")
    .addOption(new Option("--decimal-mark <mark>", "what stands before the decimals in a CSV file").choices(["point", "comma"]))
    .addOption(new Option("--date-order <order>", "whether 01/02/2026 begins with the day or the month").choices(["dmy", "mdy"]))
    .option("--encoding <name>", "the encoding of a file that is not in Unicode, such as windows-1250")
    .option("--utc-offset <offset>", "the zone of the book's times that name none, such as +01:00")
    .option("--time-zone <name>", "the same for a zone with daylight saving time, such as Europe/Berlin")
    .addOption(new Option("--unsigned <direction>", "the direction of amounts that have no sign").choices(["credit", "debit"]))
    .option("--debit-words <words>", "more words of a direction column that mean a debit, such as payout,fee; other rows are credits")
    .option("--unit <amount>", "what an amount of 1 in a CSV file or a view is worth, such as 0.01 for cents")
    .option("--opposite", "the book's credits are the account's debits, as when a deposit at the bank is paid out on the chain")
    .option("--from <time>", "the day or time from which the book is complete; default: what the book shows")
    .option("--cut-off <time>", "the day or time up to which the book is complete; default: what the book shows");

/** Throws CommandFailure "usage". */
export function bookOptionsOf(flags: BookFlags & { readonly asset: BookAsset }): BookOptions {
  const { asset, currency, statementAccount, columns, booked, encoding, unsigned, debitWords } = flags;
  if (![undefined, "credit", "debit"].includes(unsigned)) throw usageFailure("--unsigned takes credit or debit");
  const zone = givenZoneOf(flags);
  const [fromMs, cutOffMs] = (["from", "cutOff"] as const).map((name) => {
    const text = flags[name];
    if (text === undefined) return undefined;
    const flag = name === "from" ? "--from" : "--cut-off";
    const time = /^\d{4}-/.test(text) ? timeOf(text, "dayFirst", zone) : undefined;
    if (time === undefined) throw usageFailure(`${flag} takes 2026-01-31 or 2026-01-31T09:30:00Z, not ${quoted(text)}`);
    try {
      checkZone({ text, position: flag }, time, zone);
    } catch (error) {
      throw usageFailure(messageOf(error));
    }
    return name === "cutOff" && !text.includes(":") ? lastMsOf(time) : time.timeMs;
  });
  if ((fromMs ?? -Infinity) > (cutOffMs ?? Infinity)) throw usageFailure("--from is after --cut-off");
  try {
    parseColumnChoice(columns);
    new TextDecoder(encoding);
  } catch (error) {
    throw usageFailure(error instanceof InputError ? error.message : `--encoding ${quoted(encoding ?? "")} is unknown; try windows-1252`);
  }
  const decimalMark = flags.decimalMark && ({ point: ".", comma: "," } as const)[flags.decimalMark];
  const dateOrder = flags.dateOrder && ({ dmy: "dayFirst", mdy: "monthFirst" } as const)[flags.dateOrder];
  const stated = { asset, currency, statementAccount, columns, booked, encoding, unsigned, debitWords };
  return { ...stated, decimalMark, dateOrder, zone, scale: scaleOf(flags.unit), fromMs, cutOffMs };
}

function givenZoneOf({ utcOffset, timeZone }: BookFlags): Zone | undefined {
  if (utcOffset !== undefined && timeZone !== undefined) throw usageFailure("give either --utc-offset or --time-zone");
  const zone = utcOffset === undefined ? zoneOf(timeZone ?? "") : fixedZoneOf(utcOffset);
  if (zone === undefined && utcOffset !== undefined)
    throw usageFailure(`--utc-offset takes hours and minutes such as +01:00 or -05:00, not ${quoted(utcOffset)}; see also --time-zone`);
  if (zone === undefined && timeZone !== undefined)
    throw usageFailure(`--time-zone takes a name such as Europe/Berlin or America/Chicago, not ${quoted(timeZone)}`);
  return zone;
}

function scaleOf(unit: string | undefined): number | undefined {
  if (unit === undefined) return undefined;
  const [, fraction, zeros] = /^(?:0\.(0{0,17}1)|1(0{0,9}))$/.exec(unit) ?? [];
  if (fraction === undefined && zeros === undefined)
    throw usageFailure(`--unit takes a power of ten such as 0.01, 1 or 1000, not ${quoted(`${unit}`)}`);
  return fraction === undefined ? zeros?.length : -fraction.length;
}
