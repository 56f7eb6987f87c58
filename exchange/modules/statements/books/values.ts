/** BR27 Amounts, times and references as banks and spreadsheets write them. No float takes part in an amount. */

import { InputError } from "../../../../types/assets/units.ts";
import { type DateOrder, type DecimalMark, dateMsOf, numberTextOf, SERIAL_DAYS } from "../../../../types/csv/cells.ts";
import { dayAt, instantsOf, splitZone, UTC, type Zone } from "../../../../types/csv/zones.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { DAY_MS, type Entry } from "./book.ts";
import { splitCurrency } from "./currencies.ts";
import { quoted, type ReadOptions } from "./reading.ts";

/** A cell or an element. */
export interface Value {
  readonly text: string;
  /** Such as "line 12". */
  readonly position: string;
}

export type Time = Pick<Entry, "timeMs" | "isWholeDay" | "day">;

/** Twice the digits of the largest amount. */
const VALUE_CHARACTERS_MAX = 80;

export const valueError = ({ text, position }: Value, what: string): InputError => new InputError(`${position}: ${quoted(text)} ${what}`);

/** The units of a number such as "-12.50" or "1e-5". Throws InputError if it is none, or finer than the asset. */
export function unitsOf(number: string, value: Value, { asset }: ReadOptions, scale = 0): bigint {
  const [, sign, whole = "", fraction = "", exponent = "0"] = /^([+-]?)(\d{0,40})(?:\.(\d{0,40}))?(?:e([+-]?\d\d?))?$/i.exec(number) ?? [];
  if (whole + fraction === "") throw valueError(value, "is no amount");
  const shift = asset.decimals + scale + Number(exponent) - fraction.length;
  if (Number(exponent) > fraction.length) throw valueError(value, "may have lost digits in a spreadsheet; save the column with all digits");
  const [digits, factor] = [BigInt(whole + fraction), 10n ** BigInt(Math.abs(shift))];
  if (shift < 0 && digits % factor !== 0n) throw valueError(value, `has more than the ${asset.decimals} decimals of ${asset.symbol}`);
  return (sign === "-" ? -1n : 1n) * (shift < 0 ? digits / factor : digits * factor);
}

/** The number without the currency, which `splitCurrency` gives. A minus is in front for "(5)", "5-" and "5 DR", and a plus for "5 CR". */
export function signedTextOf(text: string, options: ReadOptions): string {
  if (/^-?[\d.,]*$/.test(text)) return text;
  const bare = splitCurrency(text, options).rest.replace(/[−–]/, "-").replace(/^'|\s/g, "");
  const [, bracketed, debit, credit] = /^(?:\((.*)\)|(.*\d)(?:-|DR?|DB|S)|(.*\d)(?:\+|CR?|H))$/.exec(bare) ?? [];
  const negative = bracketed ?? debit;
  if (negative !== undefined) return `-${negative}`;
  return credit === undefined ? bare : `+${credit.replace(/^\+/, "")}`;
}

/** Undefined if the text is no number with this mark. */
function numberWith(text: string, mark: DecimalMark, options: ReadOptions): string | undefined {
  const signed = text.length > VALUE_CHARACTERS_MAX ? "" : signedTextOf(text, options);
  // What is left of letters is a unit that is not known.
  return /[A-DF-Z]/.test(signed) ? undefined : numberTextOf(signed, mark);
}

export const isAmount = (text: string, options: ReadOptions): boolean =>
  (numberWith(text, ".", options) ?? numberWith(text, ",", options)) !== undefined;

/** Reads the amounts of one table. `values` are all of them: one that has only one reading decides the decimal mark for the others. */
export function amountReaderOf(values: readonly Value[], options: ReadOptions): (value: Value) => bigint {
  const marksOf = ({ text }: Value): DecimalMark[] => ([".", ","] as const).filter((each) => numberWith(text, each, options) !== undefined);
  const decisive = options.decimalMark === undefined ? values.find((value) => marksOf(value).length === 1) : undefined;
  const mark = options.decimalMark ?? (decisive === undefined ? undefined : marksOf(decisive)[0]);
  return (value) => {
    const number = numberWith(value.text, mark ?? ".", options);
    if (number === undefined && isAmount(value.text, options))
      throw valueError(value, `does not have the decimal mark "${mark}"${decisive === undefined ? "" : ` of ${decisive.position}`}`);
    if (number === undefined) throw valueError(value, `is no amount in ${options.currency ?? options.asset.symbol}`);
    if (mark === undefined && number !== numberWith(value.text, ",", options))
      throw valueError(value, "may have decimals or thousands; add --decimal-mark point or --decimal-mark comma");
    return unitsOf(number, value, options, options.scale);
  };
}

const UNIX_TIME = /^1\d{9}(\d{3}|\.\d+)?$/;
const GERMAN_MONTHS: Readonly<Record<string, string>> = { mär: "mar", mrz: "mar", mai: "may", okt: "oct", dez: "dec" };

/** Undefined if the text is no date in this order. `given` is the zone of a text that names none. */
export function timeOf(text: string, order: DateOrder, given: Zone = UTC): Time | undefined {
  if (text.length > VALUE_CHARACTERS_MAX) return undefined;
  if (UNIX_TIME.test(text)) return { timeMs: Math.round(Number(text) * (/^\d{13}$/.test(text) ? 1 : 1_000)), isWholeDay: false };
  const days = /^\d{5}([.,]\d+)?$/.test(text) ? Number(text.replace(",", ".")) : 0;
  if (days >= SERIAL_DAYS.of1970 && days < SERIAL_DAYS.of2100)
    return timeIn(given, { localMs: Math.round((days - SERIAL_DAYS.of1970) * 86_400) * 1_000, isWholeDay: Number.isInteger(days) });
  const { local, zone } = splitZone(text.replace(/\s+/g, " "));
  const plain = local
    .replace(/^'|^(mon|tue|wed|thu|fri|sat|sun)[a-z]*\.?,? |(?<=\d)(st|nd|rd|th)\b|(?<=\.\d+)\.$/gi, "")
    .replace(/mär|mrz|mai|okt|dez/i, (name) => GERMAN_MONTHS[name.toLowerCase()] ?? name)
    .replace(/^(20\d\d)(\d\d)(\d\d)\b/, "$1-$2-$3");
  const localMs = /^\d\d?:/.test(plain) ? undefined : dateMsOf(plain, order);
  if (localMs === undefined) return undefined;
  // Spreadsheets and databases write a date as its midnight.
  return timeIn(zone ?? given, { localMs, isWholeDay: zone === undefined && localMs % DAY_MS === 0 });
}

/** Of two times that the zone's clocks show alike, the first. */
function timeIn(zone: Zone, { localMs, isWholeDay }: { readonly localMs: number; readonly isWholeDay: boolean }): Time {
  const [timeMs] = instantsOf(localMs, zone);
  if (!isWholeDay || zone === UTC) return { timeMs, isWholeDay };
  return { timeMs, isWholeDay, day: { localMs, lastMs: dayAt(timeMs, zone).lastMs } };
}

/** BR90: the zone of a time of day is never guessed. `time` is what `value` was read as, in the zone `given`. Throws InputError. */
export function checkZone(value: Value, time: Time, given: Zone | undefined): void {
  if (given !== undefined || time.isWholeDay === true || UNIX_TIME.test(value.text)) return;
  if (splitZone(value.text.replace(/\s+/g, " ")).zone === undefined)
    throw valueError(value, "names no time zone; add --time-zone, as in --time-zone Europe/Berlin or --time-zone UTC");
}

export const isTime = (text: string): boolean => (timeOf(text, "dayFirst") ?? timeOf(text, "monthFirst")) !== undefined;

/** Reads the times of one table. `values` are all of them: one that has only one reading decides the order for the others. */
export function timeReaderOf(values: readonly Value[], { dateOrder }: ReadOptions): (value: Value, zone: Zone | undefined) => Time {
  const ordersOf = ({ text }: Value): DateOrder[] =>
    /^\d{4}/.test(text) ? [] : (["dayFirst", "monthFirst"] as const).filter((each) => timeOf(text, each) !== undefined);
  const decisive = dateOrder === undefined ? values.find((value) => ordersOf(value).length === 1) : undefined;
  const order = dateOrder ?? (decisive === undefined ? undefined : ordersOf(decisive)[0]);
  return (value, zone) => {
    const time = timeOf(value.text, order ?? "dayFirst", zone);
    if (time === undefined && isTime(value.text)) {
      const like = decisive === undefined ? "" : `, as ${decisive.position} has`;
      throw valueError(value, `does not have the ${order === "dayFirst" ? "day" : "month"} first${like}`);
    }
    if (time === undefined) throw valueError(value, "is no date; write it as 2026-01-31 or 2026-01-31T09:30:00Z");
    if (order === undefined && !/^\d{4}/.test(value.text) && time.timeMs !== timeOf(value.text, "monthFirst", zone)?.timeMs)
      throw valueError(value, "may have the day or the month first; add --date-order dmy or --date-order mdy");
    checkZone(value, time, zone);
    return time;
  };
}

/** Undefined for text that no transfer can carry. */
export function referenceOf(text: string): number | undefined {
  const reference = /^\d{1,40}$/.test(text) ? Number(text) : 0;
  return reference > 0 && Number.isSafeInteger(reference) ? reference : undefined;
}

/** Also as a spreadsheet formats a number. Throws InputError if that has cut off digits. */
export function cellReferenceOf(value: Value): number | undefined {
  if (/^\d[.,]\d+e\+\d+$/i.test(value.text)) throw valueError(value, "has lost digits in a spreadsheet; save the references as text");
  const text = value.text.replace(/^'|[.,]00?$/g, "");
  return referenceOf(/^\d{1,3}([.,'’\s]\d{3})+$/.test(text) ? text.replace(/\D/g, "") : text);
}

/** Undefined for a name or a bank's account number. Throws InputError for what is nearly an account's id. */
export function counterpartyOf(value: Value): AccountId | undefined {
  const hex = value.text.replace(/^(0x|\\x)/i, "").toLowerCase();
  if (/^[0-9a-f]{64}$/.test(hex)) return hex as AccountId;
  if (/^[0-9a-z]{56,72}$/.test(hex)) throw valueError(value, "is no account id, which has 64 hexadecimal digits");
  return undefined;
}
