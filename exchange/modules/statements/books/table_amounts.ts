/** BR27, BR92 The signed amounts of a table's rows, their fees, and the check of both against the table's balances. */

import { InputError } from "../../../../types/assets/units.ts";
import type { Entry } from "./book.ts";
import { balancesOf, type Posting, type ReadOptions } from "./reading.ts";
import { CREDIT, cellOf, DEBIT, type Row, type Table, wordSetOf } from "./rows.ts";
import { signedTextOf, type Value, valueError } from "./values.ts";

type UnitsOf = (value: Value) => bigint;

export interface Amounts {
  readonly amounts: readonly bigint[];
  /** Neither the table nor the options give a direction, so all are taken for credits. */
  readonly isAssumed: boolean;
}

/** Throws InputError that names the row. */
export function amountsOf(table: Table, unitsOf: UnitsOf, options: ReadOptions): Amounts {
  const { columns, rows } = table;
  if (columns.amount === undefined) return { amounts: sidedAmountsOf(table, unitsOf), isAssumed: false };
  const amounts = rows.map((row) => unitsOf(cellOf(table, row, "amount")));
  const isSigned = amounts.some((amount) => amount < 0n);
  // A column "type" may hold anything.
  const isTypeDirection = !isSigned && options.unsigned === undefined && rows.some((row) => DEBIT.test(cellOf(table, row, "type").text));
  if (columns.direction !== undefined || options.debitWords !== undefined || isTypeDirection)
    return { amounts: directedAmountsOf(table, amounts, options), isAssumed: false };
  const isBare = (row: Row): boolean => !/^[+-]/.test(signedTextOf(cellOf(table, row, "amount").text, options));
  if (options.unsigned === "debit")
    return { amounts: amounts.map((each, at) => (isBare(rows[at] as Row) ? -each : each)), isAssumed: false };
  const bare = isSigned || options.unsigned !== undefined ? undefined : rows.find((row, at) => amounts[at] !== 0n && isBare(row));
  // Statements of cards mark only their credits.
  if (bare !== undefined && rows.some((row) => /CR?$/i.test(cellOf(table, row, "amount").text) && !isBare(row)))
    throw valueError(cellOf(table, bare, "amount"), "has no sign, and other amounts are marked as credits; add --unsigned debit or credit");
  return { amounts, isAssumed: bare !== undefined };
}

/** Amounts that have their direction in another column. */
function directedAmountsOf(table: Table, amounts: readonly bigint[], { debitWords }: ReadOptions): bigint[] {
  const role = table.columns.direction === undefined ? "type" : "direction";
  if (table.columns[role] === undefined) throw new InputError("it has no column for --debit-words; name one with --columns direction=NAME");
  const [isSigned, words] = [amounts.some((amount) => amount < 0n), debitWords === undefined ? undefined : wordSetOf(debitWords)];
  const directions = table.rows.map((row) => cellOf(table, row, role));
  return directions.map((direction, at) => {
    const [amount = 0n, { text }] = [amounts[at], direction];
    const isDebit = words?.has(text.toLowerCase()) || DEBIT.test(text);
    if (!isDebit && !CREDIT.test(text) && (words === undefined || text === "")) {
      const advice = `list all words for a debit with --debit-words WORD,WORD, or if the amounts are signed, add --columns ${role}=`;
      throw valueError(direction, `is neither debit nor credit; ${advice}`);
    }
    if (isSigned && amount !== 0n && isDebit !== amount < 0n)
      throw valueError(
        cellOf(table, table.rows[at] as Row, "amount"),
        "has a sign that contradicts its direction; to go by signs, add --columns direction=,type=",
      );
    return isDebit && !isSigned ? -amount : amount;
  });
}

/** A column of debits, all with a minus or all without, and one of credits. */
function sidedAmountsOf(table: Table, unitsOf: UnitsOf): bigint[] {
  let hasMinus: boolean | undefined;
  return table.rows.map((row) => {
    const sides = [cellOf(table, row, "debit"), cellOf(table, row, "credit")] as const;
    if (sides.every(({ text }) => text === "")) throw valueError(sides[0], "is no amount: the row has neither a debit nor a credit");
    const [debit = 0n, credit = 0n] = sides.map((value) => (value.text === "" ? 0n : unitsOf(value)));
    if (debit === 0n) return credit;
    if (credit !== 0n) throw valueError(sides[0], "is a debit in a row that also has a credit; give each a row");
    hasMinus ??= debit < 0n;
    if (hasMinus !== debit < 0n) throw valueError(sides[0], "has another sign than the debits above it; write a refund as a credit");
    return hasMinus ? debit : -debit;
  });
}

/** Undefined for a fee that is no amount of the asset, such as a percentage. */
export function feeOf(value: Value, unitsOf: UnitsOf): bigint | undefined {
  try {
    return value.text === "" ? 0n : unitsOf(value);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

export interface BalanceCheck {
  readonly balances: ReturnType<typeof balancesOf>;
  /** What the fees add to the balances, beyond the amounts. */
  readonly unlisted: bigint;
  /** The indices of the rows that lie between two balances, if all balances agree with the rows in the order of their times. */
  readonly confirmed: ReadonlySet<number>;
}

/** Running balances may follow the rows up or down, and in the order of their times or of the table. A fee may be part of its amount, or
 *  come on top with either sign. The reading with the fewest discrepancies counts. */
export function checkBalances(
  table: Table,
  { entries, fees, unitsOf }: { readonly entries: readonly Entry[]; readonly fees: readonly bigint[]; readonly unitsOf: UnitsOf },
): BalanceCheck {
  type Placed = Posting & { readonly at?: number };
  const [first = [], last = []] = [table.opening, table.closing].map((value): Placed[] =>
    value === undefined ? [] : [{ balance: unitsOf(value), what: `the balance in ${value.position}` }],
  );
  const postings = table.rows.map((row, at) => {
    const [{ amount, timeMs }, balance] = [entries[at] as Entry, cellOf(table, row, "balance")];
    return { at, amount, timeMs, balance: balance.text === "" ? undefined : unitsOf(balance), what: `the balance in ${row.position}` };
  });
  const listings = postings.every(({ balance }) => balance === undefined) ? [postings] : [postings, postings.toReversed()];
  const orders = [...listings.map((order) => order.toSorted((a, b) => a.timeMs - b.timeMs)), ...listings];
  const readings = (fees.some((fee) => fee !== 0n) ? [0n, -1n, 1n] : [0n]).flatMap((sign) =>
    orders.map((order, index) => {
      const charged = sign === 0n ? order : order.map((each) => ({ ...each, amount: each.amount + sign * (fees[each.at] ?? 0n) }));
      const all: readonly Placed[] = [...first, ...charged, ...last];
      return { sign, all, isTimely: index < listings.length, balances: balancesOf(all) };
    }),
  );
  const best = readings.reduce((a, b) => (b.balances.discrepancies.length < a.balances.discrepancies.length ? b : a));
  const { sign, all, isTimely, balances } = best;
  const isStated = ({ balance }: Posting): boolean => balance !== undefined;
  // The first balance confirms the rows before it only if they lead there from 0.
  const between = all.slice(balances.opening === 0n ? 0 : all.findIndex(isStated) + 1, all.findLastIndex(isStated) + 1);
  const confirmed = new Set(isTimely && balances.discrepancies.length === 0 ? between.flatMap(({ at }) => at ?? []) : []);
  return { balances, unlisted: sign * fees.reduce((sum, fee) => sum + fee, 0n), confirmed };
}
