/** BR93 Reads bank statements in SWIFT MT940.
 *
 *  No library does this well enough. mt940js and mt940-js turn amounts into floats. The swift-parser packages keep them exact, but give an
 *  entry date the year of its value date, which is wrong around New Year, and cut a reference at its first slash. */

import { InputError } from "../../../../types/assets/units.ts";
import { type Entry, lastMsOf } from "./book.ts";
import { parseColumnChoice } from "./columns.ts";
import { detailsOf } from "./mt940_details.ts";
import { type BookContent, type ReadOptions, shortened, textOf, wantedCurrencyOf } from "./reading.ts";
import { mayBeReturn } from "./returns.ts";
import { contentOf, joinStatements, type Statement } from "./statements.ts";
import { referenceOf, type Time, timeOf, unitsOf, type Value, valueError } from "./values.ts";

export interface Mt940File {
  readonly text: string;
  /** Begins each position, such as "january.sta, ". */
  readonly prefix: string;
}

/** A tag with its lines. */
interface Field {
  readonly tag: string;
  readonly position: string;
  text: string;
}

/** From an opening balance to its closing balance, with the account and the number that stand before them. */
interface Message {
  readonly account: string;
  readonly number: string;
  readonly opening: Field;
  readonly lines: { readonly line: Field; details: string }[];
}

const TAG = /^\s*:(2[0158]|25P|28C|6[02][FM]?|6[145]|86|34F|13D|90[CD]|NS):/;
const AMOUNT = String.raw`(\d+(?:[,.]\d*)?)(?![\d,.]| \d)`;
const BALANCE = new RegExp(String.raw`^([CD]) ?(\d{6}) ?([A-Z]{3})? ?${AMOUNT}`);
/** Value date, entry date, direction, funds code, amount, type, the owner's reference, and the bank's. */
const LINE = new RegExp(
  String.raw`^(\d{6})(\d{4}| {4})?(R?[CD])([A-Z])?\s*${AMOUNT}(?!\n)((?!NONREF)[A-Z][A-Z\d ]{3})?(.*?)(?://(.*))?(?:\n|$)`,
);

export const isMt940 = (text: string): boolean =>
  /^\s*:\d\d[A-Z]?:/.test(text) || (/(^|@@|\{4:)[ \t]*:2[05]:/m.test(text) && /(^|@@)[ \t]*:(28C?|6[012][FM]?):/m.test(text));

/** `savedMs` is when the last file was written. Throws InputError that names the line. */
export function readMt940(files: readonly Mt940File[], options: ReadOptions & { readonly savedMs: number }): BookContent {
  function* statements(): Generator<Statement> {
    for (const file of files) yield* statementsIn(file, options);
  }
  return joinStatements(statements(), options);
}

/** Lines before the first tag belong to an envelope. Those after a closing balance do too, and end up in a field that is not read. */
function fieldsOf({ text, prefix }: Mt940File): Field[] {
  const fields: Field[] = [];
  let isOpen = false;
  for (const [at, line] of text.split(text.includes("@@:6") ? /@@|\r\n?|\n/ : /\r\n?|\n/).entries()) {
    const [head = "", tag] = TAG.exec(line) ?? [];
    const last = fields.at(-1);
    // A time of day in a text may be wrapped so that a line begins with ":20:".
    if (tag === undefined || (isOpen && last?.tag === "86" && tag.startsWith("2"))) {
      if (last !== undefined && line.trim() !== "") last.text += `\n${line}`;
      continue;
    }
    if (/^6[02]/.test(tag)) isOpen = tag.startsWith("60");
    fields.push({ tag, position: `${prefix}line ${at + 1}`, text: line.slice(head.length).trimStart() });
  }
  return fields;
}

function* statementsIn(file: Mt940File, options: ReadOptions): Generator<Statement> {
  const fields = fieldsOf(file);
  if (fields.some(({ tag }) => tag === "34F" || tag.startsWith("90")) && !fields.some(({ tag }) => tag.startsWith("60")))
    throw new InputError(`${file.prefix}it is an interim report in MT942, which is not read; ask the bank for MT940 or camt.052`);
  let [account, number] = ["", ""];
  let open: Message | undefined;
  let count = 0;
  const unclosed = ({ opening }: Message): InputError =>
    new InputError(`${opening.position}: the statement has no closing balance (:62F:), so it is cut off; download it again`);
  for (const field of fields) {
    const { tag, text, position } = field;
    if (tag.startsWith("25")) account = text.split("\n")[0]?.trim() ?? "";
    else if (tag.startsWith("28")) number = text;
    else if (tag.startsWith("60")) {
      if (open !== undefined) throw unclosed(open);
      open = { account, number, opening: field, lines: [] };
    } else if (tag === "86") {
      const last = open?.lines.at(-1);
      if (last !== undefined) last.details += `${last.details === "" ? "" : "\n"}${text}`;
    } else if (tag === "61" || tag.startsWith("62")) {
      if (open === undefined)
        throw new InputError(`${position}: :${tag}: follows no opening balance (:60F:); download the whole statement`);
      if (tag === "61") open.lines.push({ line: field, details: "" });
      else {
        yield statementOf(open, { closing: field, name: `${file.prefix}statement ${++count}` }, options);
        open = undefined;
      }
    }
  }
  if (open !== undefined) throw unclosed(open);
  if (count === 0) throw new InputError(`${file.prefix}it has no statement in MT940, which begins with an opening balance (:60F:)`);
}

function balanceOf(field: Field): { readonly date: string; readonly currency: string | undefined; readonly number: string } {
  const [, side, date, currency, amount = ""] = BALANCE.exec(field.text) ?? [];
  if (date === undefined) throw valueError(field, "is no balance such as C260131EUR1234,50");
  return { date, currency, number: `${side === "D" ? "-" : ""}${amount.replace(",", ".")}` };
}

function statementOf(
  message: Message,
  { closing, name }: { readonly closing: Field; readonly name: string },
  options: ReadOptions,
): Statement {
  const [opened, closed] = [balanceOf(message.opening), balanceOf(closing)];
  const currency = opened.currency ?? closed.currency;
  if (currency !== (closed.currency ?? currency)) throw valueError(closing, `is not in ${currency}, as the opening balance is`);
  // Another currency may have more decimals than the asset.
  const isOwn = currency === undefined || currency === wantedCurrencyOf(options);
  const stated = (which: string, field: Field, number: string) =>
    isOwn ? { what: `the ${which} balance of ${name}`, balance: unitsOf(number, field, options) } : undefined;
  const entries = isOwn ? message.lines.map(({ line, details }) => entryOf(line, { details, currency }, options)) : [];
  // The first statement of an account may have an opening date of zeros.
  const [first, last] = [dayOf(opened.date, options), dayOf(closed.date, options)];
  if (last === undefined) throw valueError(closing, "has no valid date");
  // BR26: banks date an opening balance on the first day or on the day before it. A value date may lie outside the statement.
  const earliestMs = entries.reduce((min, { timeMs }) => Math.min(min, timeMs), last.timeMs);
  const [sequence = "", page = ""] = message.number.trim().split(/[/\n]/);
  return {
    kind: "statement",
    account: currency === undefined ? message.account : message.account.replace(new RegExp(`[ /]?${currency}$`), ""),
    currencies: currency === undefined ? [] : [currency],
    // Many banks give all statements one id and one number.
    key: JSON.stringify([sequence, page, opened, closed, contentOf(entries)]),
    name,
    sequence: Number(sequence) || Infinity,
    page: Number(page) || 0,
    isContinued: closing.tag === "62M",
    fromMs: first === undefined ? earliestMs : Math.max(Math.min(first.timeMs, last.timeMs), Math.min(lastMsOf(first) + 1, earliestMs)),
    cutOffMs: lastMsOf(last),
    opening: stated("opening", message.opening, opened.number),
    closing: stated("closing", closing, closed.number),
    bookings: entries.map((entry) => ({ amount: entry.amount, entries: [entry] })),
    uncounted: [],
    discrepancies: [],
    omissions: [],
  };
}

function entryOf(line: Value, given: { readonly details: string; readonly currency: string | undefined }, options: ReadOptions): Entry {
  const found = LINE.exec(line.text);
  if (found === null) throw valueError(line, "is no statement line (:61:) such as 2601310131C1234,50NTRF1001");
  const [head, valueDate = "", entryDate = "", side = "", funds, amount = "", type = "", own = "", bankId = ""] = found;
  const time = bookingDayOf(valueDate, entryDate.trim(), options);
  if (time === undefined) throw valueError(line, "has no valid date");
  const details = detailsOf(given.details);
  const isReversal = side.startsWith("R") || type.endsWith("RTI") || details.isReturn;
  const [owners, supplement] = [own.trim(), line.text.slice(head.length).trim()];
  // Some Dutch banks put the other party's account number there, and begin the details with it.
  const isAccount = owners.length >= 9 && given.details.startsWith(owners);
  const named =
    details.endToEnd ??
    (isAccount || parseColumnChoice(options.columns).get("reference") === "" || /^(NONREF|[EKMP]REF\+?)$/.test(owners) ? "" : owners);
  const reference = referenceOf(named);
  const isForeign = funds !== undefined && given.currency !== undefined && funds !== given.currency[2];
  return {
    position: line.position,
    id: shortened(bankId.trim().replace(/^NONREF$/, "")) || undefined,
    ...time,
    // RC reverses a credit, and so is a debit.
    amount: (side === "D" || side === "RC" ? -1n : 1n) * unitsOf(amount.replace(",", "."), line, options),
    reference,
    isReversal,
    mayBeReversal: mayBeReturn([details.text, given.details.replaceAll("\n", ""), supplement], reference),
    doubt: isForeign ? `its funds code ${funds} is not the last letter of ${given.currency}` : undefined,
    text: textOf([isReversal ? "reversal" : "", details.party, reference === undefined ? named : "", details.text || supplement]),
  };
}

/** Of YYMMDD. Banks that count months of 30 days date interest on 30 February, so a day past a month's end is its last. */
function dayOf(date: string, { zone }: ReadOptions): Time | undefined {
  const [year, month, day] = [Number(date.slice(0, 2)), date.slice(2, 4), date.slice(4)];
  const days = day > "28" && day <= "31" ? [day, "30", "29", "28"].filter((each) => each <= day) : [day];
  return days.map((each) => timeOf(`${year + (year < 80 ? 2_000 : 1_900)}-${month}-${each}`, "dayFirst", zone)).find(Boolean);
}

/** The entry date has no year, and takes the one that brings it nearest to the value date. */
function bookingDayOf(valueDate: string, entryDate: string, options: ReadOptions): Time | undefined {
  const valued = dayOf(valueDate, options);
  if (valued === undefined || /^0*$/.test(entryDate)) return valued;
  const months = Number(entryDate.slice(0, 2)) - Number(valueDate.slice(2, 4));
  const year = Number(valueDate.slice(0, 2)) + (months > 6 ? -1 : months < -6 ? 1 : 0);
  return dayOf(`${`${(year + 100) % 100}`.padStart(2, "0")}${entryDate}`, options);
}
