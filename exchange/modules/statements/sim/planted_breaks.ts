/** BR24 Payments and an outside book that differ in known ways, and the check of a report against them. */

import { transfer } from "../../../../client/operations.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { BREAK_CLASSES } from "../books/compare.ts";
import type { Report } from "../commands/books/report_data.ts";

export interface Payment {
  readonly to: string;
  readonly amount: bigint;
  readonly reference: number | undefined;
}

export interface PlantedBooks {
  /** What the account pays on the chain. */
  readonly payments: readonly Payment[];
  /** What its outside book says. `slip` is added to the stated balance from this row on. */
  readonly rows: readonly (Payment & { readonly slip?: bigint })[];
  /** Each break as its class and its reference or line. */
  readonly planted: ReadonlySet<string>;
}

export interface Reconciled {
  readonly planted: number;
  readonly found: number;
  /** Differences of any class, also `timing`, that were not planted. */
  readonly invented: number;
}

/** The classes take turns. Every third of the other payments has no reference, and all of those have one amount. */
export function plantBreaks(given: {
  readonly count: number;
  readonly breaks: number;
  readonly payees: readonly [string, string];
}): PlantedBooks {
  const { count, breaks, payees } = given;
  const classes = new Map(
    Array.from({ length: breaks }, (_, at) => [Math.floor((at * count) / breaks), BREAK_CLASSES[at % BREAK_CLASSES.length]]),
  );
  const payments: Payment[] = [];
  const rows: PlantedBooks["rows"][number][] = [];
  const planted = new Set<string>();
  for (let index = 0; index < count; index++) {
    const name = classes.get(index);
    const reference = name === undefined && index % 3 === 0 ? undefined : index + 1;
    const payment = { to: payees[0], amount: reference === undefined ? 5n : BigInt(10 + (index % 997)), reference };
    if (name !== "unexpected") rows.push({ ...payment, slip: name === "unexplained" ? 1n : 0n });
    if (name === "duplicate") payments.push(payment);
    if (name === "amount") payments.push({ ...payment, amount: payment.amount + 1n });
    else if (name === "account") payments.push({ ...payment, to: payees[1] });
    else if (name !== "missing") payments.push(payment);
    if (name !== undefined) planted.add(`${name} ${name === "unexplained" ? `line ${rows.length + 1}` : reference}`);
  }
  return { payments, rows, planted };
}

/** As a bank saves it, with running balances. */
export function csvOf(rows: PlantedBooks["rows"], { timeMs, decimals }: { readonly timeMs: number; readonly decimals: number }): string {
  const time = new Date(timeMs).toISOString();
  let balance = 0n;
  const lines = rows.map(({ to, amount, reference, slip = 0n }) => {
    balance += slip - amount;
    return `${time},${formatUnits(-amount, decimals)},${reference ?? ""},${to},${formatUnits(balance, decimals)}\r\n`;
  });
  return `time,amount,reference,counterparty,balance\r\n${lines.join("")}`;
}

/** The options under which such a file covers everything from `timeMs` to the moment in which it is read. */
export const coverageOf = (timeMs: number) =>
  ({ from: new Date(timeMs).toISOString(), cutOff: "2999-01-01", decimalMark: "point", graceMs: 0 }) as const;

/** The payments as the operations of several transactions. */
export function batchesOf(payments: readonly Payment[], { asset, size }: { readonly asset: number; readonly size: number }): Operation[][] {
  const operations = payments.map((payment) => transfer({ ...payment, asset }));
  return Array.from({ length: Math.ceil(operations.length / size) }, (_, at) => operations.slice(at * size, (at + 1) * size));
}

export const namesIn = ({ differences }: Report): string[] =>
  differences.map(
    ({ class: name, chain, outside, explanation }) => `${name} ${(outside ?? chain)?.reference ?? /line \d+/.exec(explanation)}`,
  );

export function tally(report: Report, planted: ReadonlySet<string>): Reconciled {
  const names = namesIn(report);
  const found = new Set(names.filter((name) => planted.has(name))).size;
  return { planted: planted.size, found, invented: names.length + report.omitted - found };
}
