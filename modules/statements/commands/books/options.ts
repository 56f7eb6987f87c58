/** The flags that say how an outside book is read. */

import { type Command, Option } from "commander";
import { usageFailure } from "../../../../node/command/failure.ts";
import { InputError } from "../../../../types/assets/units.ts";
import { DAY_MS } from "../../books/book.ts";
import { parseColumnChoice } from "../../books/columns.ts";
import { type BookAsset, quoted, type ReadOptions } from "../../books/reading.ts";
import { timeOf } from "../../books/values.ts";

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
    .option("--utc-offset <offset>", "the zone of the book's times that name none, such as +01:00; default: UTC")
    .option("--opposite", "the book's credits are the account's debits, as when a deposit at the bank is paid out on the chain")
    .option("--from <time>", "the day or time from which the book is complete; default: what the book shows")
    .option("--cut-off <time>", "the day or time up to which the book is complete; default: what the book shows");

/** Throws CommandFailure "usage". */
export function bookOptionsOf(flags: BookFlags & { readonly asset: BookAsset }): BookOptions {
  const { asset, currency, statementAccount, columns, booked, encoding } = flags;
  const offsetMs = offsetMsOf(flags.utcOffset ?? "+00");
  const [fromMs, cutOffMs] = (["from", "cutOff"] as const).map((name) => {
    const text = flags[name];
    if (text === undefined) return undefined;
    const time = /^\d{4}-/.test(text) ? timeOf(text, "dayFirst", offsetMs) : undefined;
    if (time === undefined)
      throw usageFailure(`${name === "from" ? "--from" : "--cut-off"} takes 2026-01-31 or 2026-01-31T09:30:00Z, not ${quoted(text)}`);
    return time.timeMs + (name === "cutOff" && !text.includes(":") ? DAY_MS - 1 : 0);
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
  return { asset, currency, statementAccount, columns, booked, encoding, decimalMark, dateOrder, offsetMs, fromMs, cutOffMs };
}

function offsetMsOf(text: string): number {
  const [, sign, hours, minutes = "0"] = /^([+-]?)(0?\d|1[0-4])(?::?([0-5]\d))?$/.exec(text) ?? [];
  if (hours === undefined) throw usageFailure(`--utc-offset takes hours and minutes such as +01:00 or -05:00, not ${quoted(text)}`);
  return (sign === "-" ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
}
