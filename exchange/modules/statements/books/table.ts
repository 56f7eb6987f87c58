/** BR27 Turns the rows of a CSV statement or of a view into entries and balances. A row that cannot be read stops the whole book, because
 *  a row that is left out would be reported as a break. */

import { formatUnits, InputError } from "../../../../types/assets/units.ts";
import { dayAt, splitZone, UTC } from "../../../../types/csv/zones.ts";
import type { Entry, KnownBook } from "./book.ts";
import { parseColumnChoice } from "./columns.ts";
import {
  type BookContent,
  checkEntryCount,
  chosenOf,
  counted,
  listed,
  quoted,
  type ReadOptions,
  shortened,
  tallied,
  textOf,
  wantedCurrencyOf,
} from "./reading.ts";
import { mayBeReturn, RETURN } from "./returns.ts";
import { BOOKED, cellOf, DEBIT, NOT_BOOKED, nameOf, PENDING, type Row, type Table, wordSetOf } from "./rows.ts";
import { findInSpares, withSpareRoles } from "./spare_columns.ts";
import { amountsOf, checkBalances, feeOf } from "./table_amounts.ts";
import { currenciesOf, scaleOf, unitDoubtOf, zoneReaderOf } from "./table_units.ts";
import {
  amountReaderOf,
  cellReferenceOf,
  counterpartyOf,
  referenceOf,
  signedTextOf,
  type Time,
  timeReaderOf,
  type Value,
  valueError,
} from "./values.ts";

export interface TableContent {
  readonly book: Omit<BookContent, "cutOffMs">;
  /** From the start of the first row's day to the end of the last row's, each in its zone. Undefined without rows. */
  readonly days: { readonly firstMs: number; readonly lastMs: number } | undefined;
}

const CUT_DOUBT = "the file may be cut off in this row (end the file with a line break)";
const NO_DIRECTION = "no sign, direction or balance shows that it is a credit (state that with --unsigned credit or debit)";

/** Throws InputError that names the row. */
export function readTable(given: Table, options: ReadOptions): TableContent {
  checkEntryCount(given.rows.length);
  const whole = withSpareRoles(given, options);
  const booked = bookedOf(whole, options);
  const currencies = currenciesOf({ ...whole, rows: booked }, options);
  const rows = chosenOf(booked, options, (row) => ({
    account: cellOf(whole, row, "account").text,
    currencies: currencies.get(row)?.currencies ?? [],
  }));
  const table = { ...whole, rows };
  const { times, days } = timesOf(table, options);
  const { entries, notes, ...balances } = figuresOf(table, times, options);
  const isCertain = options.currency !== undefined || table.isMadeForReader || rows.every((row) => currencies.get(row)?.isCertain);
  const wanted = wantedCurrencyOf(options);
  const unusable = rows.filter((row, at) => !/^0*$/.test(cellOf(table, row, "reference").text) && entries[at]?.reference === undefined);
  const book = {
    entries,
    ...balances,
    currencyDoubt: isCertain ? undefined : `the book does not say that it is in ${wanted} (state its currency with --currency)`,
    uncounted: uncountedOf(whole, new Set(booked), options),
    notes: [
      ...counted("Rows left out as not booked", whole.rows.length - booked.length),
      ...counted("Rows left out for another account or currency", booked.length - rows.length),
      ...counted("Rows matched by amount, since their reference is no number from 1 to 2^53 - 1", unusable.length),
      ...(table.columns.reference === undefined ? ["No column holds references, so entries are matched by amount."] : []),
      ...notes,
    ],
  };
  return { book, days };
}

function timesOf(table: Table, options: ReadOptions): { readonly times: readonly Time[]; readonly days: TableContent["days"] } {
  const stamps = table.rows.map((row): Value => {
    const [{ text, position }, clock] = [cellOf(table, row, "time"), cellOf(table, row, "clock").text];
    return { text: /^\d\d?:/.test(clock) && !text.includes(":") ? `${text} ${clock}` : text, position };
  });
  const [timeOf, zones] = [timeReaderOf(stamps, options), table.rows.map(zoneReaderOf(table, options))];
  const times = stamps.map((stamp, at) => timeOf(stamp, zones[at]));
  if (times.length === 0) return { times, days: undefined };
  const msAt = (at: number): number => (times[at] as Time).timeMs;
  const dayOfLatest = (sign: number) => {
    const row = times.reduce((best, _, at) => (sign * msAt(at) > sign * msAt(best) ? at : best), 0);
    return dayAt(msAt(row), zones[row] ?? splitZone((stamps[row] as Value).text).zone ?? UTC);
  };
  return { times, days: { firstMs: dayOfLatest(-1).firstMs, lastMs: dayOfLatest(1).lastMs } };
}

/** The entries with their doubts (BR22), and the balances. */
function figuresOf(
  table: Table,
  times: readonly Time[],
  options: ReadOptions,
): Pick<KnownBook, "entries" | "opening" | "closing" | "discrepancies" | "unlisted"> & { readonly notes: readonly string[] } {
  const { rows, columns } = table;
  const roles = (["amount", "debit", "credit", "balance"] as const).filter((role) => columns[role] !== undefined);
  const stated = [table.opening, table.closing].filter((each) => each !== undefined);
  const scale = scaleOf(table, options);
  const unitsOf = amountReaderOf([...roles.flatMap((role) => rows.map((row) => cellOf(table, row, role))), ...stated], {
    ...options,
    scale,
  });
  const { amounts, isAssumed } = amountsOf(table, unitsOf, options);
  const fees = rows.map((row) => feeOf(cellOf(table, row, "fee"), unitsOf));
  const plain = rows.map((row, at) => entryOf(table, row, { amount: amounts[at] ?? 0n, ...(times[at] as Time) }));
  const { balances, unlisted, confirmed } = checkBalances(table, { entries: plain, fees: fees.map((fee) => fee ?? 0n), unitsOf });
  const [spares, unitDoubt] = [findInSpares(table, options), unitDoubtOf(table, options)];
  // Who names the amount's column has chosen between gross and net.
  const feeDoubt = parseColumnChoice(options.columns).has("amount")
    ? undefined
    : `it has a fee in ${quoted(nameOf(table, "fee"))}, so the gross or the net amount may be owed (--columns fee= pays it as it stands)`;
  // Running balances that all agree are those of one account.
  const accountDoubt = confirmed.size > 0 && confirmed.size >= rows.length - 1 ? undefined : spares.accountDoubt;
  const entries = plain.map((entry, at) => {
    const doubt =
      (isAssumed && !table.isMadeForReader && !confirmed.has(at) ? NO_DIRECTION : undefined) ??
      unitDoubt ??
      accountDoubt ??
      spares.doubtOf(rows[at] as Row, entry.amount) ??
      (fees[at] === 0n ? undefined : feeDoubt) ??
      (rows[at]?.mayBeCut === true ? CUT_DOUBT : undefined);
    return doubt === undefined ? entry : { ...entry, doubt };
  });
  const notes = [
    ...(scale === 0 ? [] : [`An amount of 1 was read as ${scale < 0 ? formatUnits(1n, -scale) : 10n ** BigInt(scale)}.`]),
    ...counted(`Fees in ${quoted(nameOf(table, "fee"))} that are not compared`, fees.filter((fee) => fee !== 0n).length),
    ...(unlisted === 0n ? [] : [`The fees come on top, and change the balance by ${formatUnits(unlisted, options.asset.decimals)}.`]),
    ...(spares.names.length === 0 ? [] : [`Columns that were not used: ${listed(spares.names)}.`]),
    ...tallied(entries.flatMap(({ doubt }) => (doubt === undefined ? [] : `Rows in doubt, each since ${doubt}`))),
  ];
  return { entries, ...balances, unlisted, notes };
}

/** A row that counts by mistake is `missing`, and a repair would pay it. So a status that is not known stops the book. */
function bookedOf(table: Table, options: ReadOptions): readonly Row[] {
  // Some banks write "Pending" in the place of the date.
  const rows = table.rows.filter((row) => !NOT_BOOKED.test(cellOf(table, row, "time").text));
  if (options.booked !== undefined) {
    if (table.columns.status === undefined)
      throw new InputError("it has no status column for --booked; name one with --columns status=NAME");
    const words = wordSetOf(options.booked);
    return rows.filter((row) => words.has(cellOf(table, row, "status").text.toLowerCase()));
  }
  // Some banks mark only the rows that are not booked, and some only those that are.
  const isBlankBooked = !rows.some((row) => BOOKED.test(cellOf(table, row, "status").text));
  return rows.filter((row) => {
    const { text, position } = cellOf(table, row, "status");
    if (NOT_BOOKED.test(text)) return false;
    if (BOOKED.test(text) || (text === "" && isBlankBooked)) return true;
    const advice = "list those that mean booked with --booked WORD,WORD, or ignore the column with --columns status=";
    throw valueError({ text, position }, `is no status that is known here; ${advice}`);
  });
}

/** BR22: the references and directions of the rows that are not booked. A row that has failed or was returned may repeat its original's sign. */
function uncountedOf(table: Table, booked: ReadonlySet<Row>, options: ReadOptions): NonNullable<KnownBook["uncounted"]> {
  const debitWords = wordSetOf(options.debitWords ?? "-");
  const later = laterThanBooked(table, booked, options);
  return table.rows.flatMap((row) => {
    if (booked.has(row)) return [];
    const reference = referenceOf(cellOf(table, row, "reference").text);
    const isPending = (["status", "time"] as const).some((role) => PENDING.test(cellOf(table, row, role).text));
    // It will be booked after all rows that are.
    const asReturn =
      isPending && mayBeReturn(row.cells, reference) ? { position: row.position, timeMs: Number.MAX_SAFE_INTEGER } : undefined;
    if (reference === undefined && asReturn === undefined) return [];
    const words = [cellOf(table, row, "direction").text, cellOf(table, row, "type").text];
    const number = signedTextOf(cellOf(table, row, "amount").text, options);
    const isDebit =
      (options.unsigned === "debit" ? !number.startsWith("+") : number.startsWith("-")) ||
      /[1-9]/.test(cellOf(table, row, "debit").text) ||
      words.some((word) => DEBIT.test(word) || debitWords.has(word.toLowerCase()));
    const isTakenBack = RETURN.test(cellOf(table, row, "status").text) || (!isPending && later.has(row));
    const amounts = isTakenBack ? [-1n, 1n] : [isDebit ? -1n : 1n];
    return amounts.map((amount) => ({ reference, amount, asReturn }));
  });
}

/** The rows that are not booked and come after a booked one with their reference. An earlier one was only an attempt. */
function laterThanBooked(table: Table, booked: ReadonlySet<Row>, options: ReadOptions): ReadonlySet<Row> {
  const referenceAt = (row: Row): number | undefined => referenceOf(cellOf(table, row, "reference").text);
  const places = new Map([...booked].map((row, at) => [referenceAt(row), at]));
  const isDated = (row: Row): boolean => /\d/.test(cellOf(table, row, "time").text);
  const others = table.rows.filter((row) => !booked.has(row) && referenceAt(row) !== undefined && places.has(referenceAt(row)));
  const dated = others.filter(isDated);
  if (dated.length === 0) return new Set(others);
  const { times } = timesOf({ ...table, rows: [...booked, ...dated] }, options);
  const msAt = (at: number | undefined): number => (times[at as number] as Time).timeMs;
  const earlier = new Set(dated.filter((row, at) => msAt(booked.size + at) <= msAt(places.get(referenceAt(row)))));
  return new Set(others.filter((row) => !earlier.has(row)));
}

function entryOf(table: Table, row: Row, figures: Time & Pick<Entry, "amount">): Entry {
  const [referenceCell, counterpartyCell] = [cellOf(table, row, "reference"), cellOf(table, row, "counterparty")];
  const [reference, counterparty] = [cellReferenceOf(referenceCell), counterpartyOf(counterpartyCell)];
  const [type, description] = [cellOf(table, row, "type").text, cellOf(table, row, "text").text];
  const text = textOf([
    counterparty === undefined ? counterpartyCell.text : "",
    reference === undefined && referenceCell.text !== "0" ? referenceCell.text : "",
    description,
  ]);
  const id = shortened(cellOf(table, row, "id").text) || undefined;
  const isReversal = RETURN.test(type) || undefined;
  return {
    position: row.position,
    id,
    ...figures,
    reference,
    counterparty,
    isReversal,
    mayBeReversal: mayBeReturn(row.cells, reference),
    text,
  };
}
