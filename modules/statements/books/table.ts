/** BR27 Turns the rows of a CSV statement or of a view into entries and balances. A row that cannot be read stops the whole book, because
 *  a row that is left out would be reported as a break. */

import { InputError } from "../../../types/assets/units.ts";
import { isMissing } from "../../oracles/prices/cells.ts";
import type { Entry } from "./book.ts";
import type { Columns, Role } from "./columns.ts";
import {
  type BookContent,
  balancesOf,
  checkEntryCount,
  chosenOf,
  counted,
  type Posting,
  type ReadOptions,
  shortened,
  textOf,
} from "./reading.ts";
import { amountReaderOf, cellReferenceOf, counterpartyOf, timeReaderOf, type Value, valueError } from "./values.ts";

export interface Row {
  readonly position: string;
  readonly cells: readonly string[];
}

export interface Table {
  readonly columns: Columns;
  readonly rows: readonly Row[];
  /** Balances that stand beside the rows. */
  readonly opening?: Value | undefined;
  readonly closing?: Value | undefined;
}

type Cell = (row: Row, role: Role) => Value;

const NOT_BOOKED = /^(pending|pdng|vorgemerkt|umsatz vorgemerkt|scheduled|declined|rejected|failed|cancell?ed|reverted|void(ed)?)$/i;
const BOOKED =
  /^(book|booked|gebucht|umsatz gebucht|posted|cleared|settled|complete|completed|executed|reconciled|paid|succeeded|success(ful)?|ok)$/i;
const DEBIT = /^(d|dr|db|dbit|debit|s|soll|af|out|outgoing|withdrawal|-)$/i;
const CREDIT = /^(c|cr|crdt|credit|h|haben|bij|in|incoming|deposit|\+)$/i;
const CURRENCY_SIGNS: ReadonlyMap<string, string> = new Map([
  ["€", "EUR"],
  ["£", "GBP"],
]);

/** Throws InputError that names the row. */
export function readTable(table: Table, options: ReadOptions): Omit<BookContent, "cutOffMs"> {
  checkEntryCount(table.rows.length);
  const { columns } = table;
  const cell: Cell = ({ cells, position }, role) => {
    const text = cells[columns[role] ?? cells.length] ?? "";
    const isNeeded = role === "time" || role === "amount" || role === "direction";
    return { text: !isNeeded && isMissing(text) ? "" : text, position };
  };
  const booked = bookedOf(table, cell, options);
  const rows = chosenOf(booked, options, (row) => {
    const currency = cell(row, "currency").text.toUpperCase();
    return { account: cell(row, "account").text, currencies: currency === "" ? [] : [CURRENCY_SIGNS.get(currency) ?? currency] };
  });
  const figures = (["amount", "debit", "credit", "balance"] as const).filter((role) => columns[role] !== undefined);
  const stated = [table.opening, table.closing].filter((each) => each !== undefined);
  const unitsOf = amountReaderOf([...figures.flatMap((role) => rows.map((row) => cell(row, role))), ...stated], options);
  const amounts = columns.amount === undefined ? sidedAmountsOf(rows, cell, unitsOf) : directedAmountsOf(table, rows, cell, unitsOf);
  const stamps = rows.map((row): Value => {
    const [{ text, position }, clock] = [cell(row, "time"), cell(row, "clock").text];
    return { text: /^\d\d?:/.test(clock) && !text.includes(":") ? `${text} ${clock}` : text, position };
  });
  const timeOf = timeReaderOf(stamps, options);
  const entries = rows.map((row, at) => entryOf(row, cell, { amount: amounts[at] ?? 0n, ...timeOf(stamps[at] as Value) }));
  const postings = rows.map((row, at) => {
    const [{ amount, timeMs }, balance] = [entries[at] as Entry, cell(row, "balance")];
    return { amount, timeMs, balance: balance.text === "" ? undefined : unitsOf(balance), what: `the balance in ${row.position}` };
  });
  const [first = [], last = []] = [table.opening, table.closing].map((value) =>
    value === undefined ? [] : [{ balance: unitsOf(value), what: `the balance in ${value.position}` }],
  );
  const checks = ordersOf(postings).map((order) => balancesOf([...first, ...order, ...last]));
  const unusable = rows.filter((row, at) => !/^0*$/.test(cell(row, "reference").text) && entries[at]?.reference === undefined);
  return {
    entries,
    ...checks.reduce((best, each) => (each.discrepancies.length < best.discrepancies.length ? each : best)),
    notes: [
      ...counted("Rows left out as not booked", table.rows.length - booked.length),
      ...counted("Rows left out for another account or currency", booked.length - rows.length),
      ...counted("Rows matched by amount, since their reference is no number from 1 to 2^53 - 1", unusable.length),
      ...(columns.reference === undefined ? ["No column holds references, so entries are matched by amount."] : []),
    ],
  };
}

/** A row that counts by mistake is `missing`, and a repair would pay it. So a status that is not known stops the book. */
function bookedOf({ rows, columns }: Table, cell: Cell, options: ReadOptions): readonly Row[] {
  if (options.booked !== undefined) {
    if (columns.status === undefined) throw new InputError("it has no status column for --booked; name one with --columns status=NAME");
    const words = new Set(options.booked.split(",").map((word) => word.trim().toLowerCase()));
    return rows.filter((row) => words.has(cell(row, "status").text.toLowerCase()));
  }
  // Some banks mark only the rows that are not booked, and some only those that are.
  const isBlankBooked = !rows.some((row) => BOOKED.test(cell(row, "status").text));
  return rows.filter((row) => {
    const { text, position } = cell(row, "status");
    if (NOT_BOOKED.test(text)) return false;
    if (BOOKED.test(text) || (text === "" && isBlankBooked)) return true;
    const advice = "list those that mean booked with --booked WORD,WORD, or ignore the column with --columns status=";
    throw valueError({ text, position }, `is no status that is known here; ${advice}`);
  });
}

function entryOf(row: Row, cell: Cell, figures: Pick<Entry, "amount" | "timeMs" | "isWholeDay">): Entry {
  const [referenceCell, counterpartyCell] = [cell(row, "reference"), cell(row, "counterparty")];
  const [reference, counterparty] = [cellReferenceOf(referenceCell), counterpartyOf(counterpartyCell)];
  const text = textOf([
    counterparty === undefined ? counterpartyCell.text : "",
    reference === undefined && referenceCell.text !== "0" ? referenceCell.text : "",
    cell(row, "text").text,
  ]);
  return { position: row.position, id: shortened(cell(row, "id").text) || undefined, ...figures, reference, counterparty, text };
}

/** Running balances may follow the rows up or down, and in the order of their times or of the table. */
function ordersOf(postings: readonly (Posting & { readonly timeMs: number })[]): readonly (readonly Posting[])[] {
  if (postings.every(({ balance }) => balance === undefined)) return [postings];
  const orders = [postings, postings.toReversed()];
  return [...orders.map((order) => order.toSorted((a, b) => a.timeMs - b.timeMs)), ...orders];
}

/** One column of amounts, which are signed or have their direction in another. */
function directedAmountsOf({ columns }: Table, rows: readonly Row[], cell: Cell, unitsOf: (value: Value) => bigint): bigint[] {
  const amounts = rows.map((row) => unitsOf(cell(row, "amount")));
  const isSigned = amounts.some((amount) => amount < 0n);
  const role = columns.direction === undefined ? "type" : "direction";
  // A column "type" may hold anything.
  if (role === "type" && (isSigned || !rows.some((row) => DEBIT.test(cell(row, role).text)))) return amounts;
  return rows.map((row, at) => {
    const [amount = 0n, direction] = [amounts[at], cell(row, role)];
    const isDebit = DEBIT.test(direction.text);
    if (!isDebit && !CREDIT.test(direction.text))
      throw valueError(direction, `is neither debit nor credit; if the amounts are signed, add --columns ${role}=`);
    if (isSigned && amount !== 0n && isDebit !== amount < 0n)
      throw valueError(cell(row, "amount"), "has a sign that contradicts its direction; to go by signs, add --columns direction=,type=");
    return isDebit && !isSigned ? -amount : amount;
  });
}

/** A column of debits, all with a minus or all without, and one of credits. */
function sidedAmountsOf(rows: readonly Row[], cell: Cell, unitsOf: (value: Value) => bigint): bigint[] {
  let hasMinus: boolean | undefined;
  return rows.map((row) => {
    const sides = [cell(row, "debit"), cell(row, "credit")] as const;
    if (sides.every(({ text }) => text === "")) throw valueError(sides[0], "is no amount: the row has neither a debit nor a credit");
    const [debit = 0n, credit = 0n] = sides.map((value) => (value.text === "" ? 0n : unitsOf(value)));
    if (debit === 0n) return credit;
    if (credit !== 0n) throw valueError(sides[0], "is a debit in a row that also has a credit; give each a row");
    hasMinus ??= debit < 0n;
    if (hasMinus !== debit < 0n) throw valueError(sides[0], "has another sign than the debits above it; write a refund as a credit");
    return hasMinus ? debit : -debit;
  });
}
