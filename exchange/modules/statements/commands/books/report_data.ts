/** A comparison as JSON, with amounts in decimals and times in UTC. All formats of the report are made from it. */

import { formatDuration } from "../../../../../command/duration.ts";
import { formatUnits } from "../../../../../types/assets/units.ts";
import type { Book, Entry } from "../../books/book.ts";
import { BREAK_CLASSES, type BreakClass, type Comparison, type Difference } from "../../books/compare.ts";
import { otherSideOf, type Side, type Sides } from "../../books/matching.ts";
import type { BookAsset } from "../../books/reading.ts";

export interface ReportedEntry {
  readonly position: string;
  readonly id: string | undefined;
  /** A day, or a time in UTC. */
  readonly time: string;
  readonly amount: string;
  readonly reference: string | undefined;
  readonly counterparty: string | undefined;
  readonly text: string | undefined;
  readonly proof: unknown;
}

export interface ReportedDifference extends Partial<Sides<ReportedEntry | undefined>> {
  readonly class: Difference["class"];
  readonly becomes: BreakClass | undefined;
  readonly explanation: string;
  /** What became of its repair. */
  readonly repair: string | undefined;
}

export interface ReportedBook {
  readonly status: Book["status"];
  readonly name: string;
  readonly reason?: string;
  readonly entries?: number;
  readonly from?: string | undefined;
  readonly cutOff?: string;
  readonly opening?: string | undefined;
  readonly closing?: string | undefined;
  readonly notes: readonly string[];
  readonly proof?: unknown;
}

export interface Report {
  readonly status: Comparison["status"];
  /** One sentence. */
  readonly summary: string;
  readonly account: string;
  readonly asset: string;
  readonly grace: string;
  readonly books: Sides<ReportedBook>;
  readonly counts: Readonly<Record<BreakClass | "matched" | "timing" | "reversed" | "earlier" | "repaired", number>>;
  /** Breaks first. */
  readonly differences: readonly ReportedDifference[];
  /** The number of differences beyond `DIFFERENCES_MAX`. They are counted, but not listed. */
  readonly omitted: number;
}

export interface ReportContext {
  readonly account: string;
  readonly asset: BookAsset;
  /** For outside entries, such as "paid at height 12". */
  readonly repairs?: ReadonlyMap<Entry, string> | undefined;
  /** The number of repairs that this run has paid. */
  readonly repaired?: number | undefined;
}

const DIFFERENCES_MAX = 200_000;
const COVER_ADVICE = "Give a book that covers them, or say with --from and --cut-off for which period this one is complete.";
const BOOK_NAMES: Sides<string> = { chain: "the chain", outside: "the outside book" };

export const plural = (count: number, one: string, many = `${one}s`): string => `${count} ${count === 1 ? one : many}`;
const timeTextOf = (timeMs: number): string => new Date(timeMs).toISOString().replace(".000", "");

export function reportOf(comparison: Comparison, context: ReportContext): Report {
  const { status, matched, reversed, earlier, breaks, timing } = comparison;
  const byClass = Object.fromEntries(BREAK_CLASSES.map((name) => [name, breaks.filter((each) => each.class === name).length]));
  const classes = byClass as Record<BreakClass, number>;
  const counts = {
    matched,
    ...classes,
    timing: timing.length,
    reversed,
    earlier: earlier.chain + earlier.outside,
    repaired: context.repaired ?? 0,
  };
  const all = [...breaks, ...timing];
  return {
    status,
    summary: summaryOf(comparison, counts),
    account: context.account,
    asset: context.asset.symbol,
    grace: formatDuration(comparison.graceMs),
    books: { chain: bookOf(comparison, "chain", context), outside: bookOf(comparison, "outside", context) },
    counts,
    differences: all.slice(0, DIFFERENCES_MAX).map((each) => ({
      class: each.class,
      becomes: each.becomes,
      explanation: explanationOf(each, comparison, context),
      repair: each.outside && context.repairs?.get(each.outside),
      chain: each.chain && entryOf(each.chain, context),
      outside: each.outside && entryOf(each.outside, context),
    })),
    omitted: Math.max(0, all.length - DIFFERENCES_MAX),
  };
}

function summaryOf({ status, books, breaks, uncovered }: Comparison, counts: Report["counts"]): string {
  if (status === "unknown") {
    const unknown = (["chain", "outside"] as const).filter((side) => books[side].status === "unknown");
    return `Nothing was compared: ${unknown.map((side) => `${BOOK_NAMES[side]} is unknown`).join(", and ")}.`;
  }
  const classes = BREAK_CLASSES.filter((name) => counts[name] > 0).map((name) => `${counts[name]} ${name}`);
  const lacking = uncovered.size === 0 ? "no entry could" : `${plural(uncovered.size, "entry", "entries")} could not`;
  const result = status === "inconclusive" ? `Inconclusive, since ${lacking} be compared` : "No breaks";
  return `${[
    breaks.length === 0 ? result : `${plural(breaks.length, "break")} (${classes.join(", ")})`,
    `${counts.matched} matched`,
    ...(counts.timing > 0 ? [`${counts.timing} timing`] : []),
    ...(counts.earlier > 0 ? [`${counts.earlier} not compared`] : []),
    ...(counts.repaired > 0 ? [`${counts.repaired} repaired`] : []),
  ].join(", ")}.`;
}

function bookOf({ books, earlier, reversed, uncovered }: Comparison, side: Side, { asset }: ReportContext): ReportedBook {
  const book = books[side];
  if (book.status === "unknown") return { status: book.status, name: book.name, reason: book.reason, notes: [] };
  const [opening, closing] = [book.opening, book.closing].map((units) =>
    units === undefined ? units : formatUnits(units, asset.decimals),
  );
  const notes = [...(book.notes ?? [])];
  if (earlier[side] > 0) notes.push(`Entries not compared, since ${BOOK_NAMES[otherSideOf(side)]} begins after them: ${earlier[side]}.`);
  if (side === "outside" && reversed > 0) notes.push(`Entries that it reversed, and that the chain does not have: ${reversed}.`);
  if (side === "outside" && uncovered.size > 0) notes.push(`Entries that only one book covers: ${uncovered.size}. ${COVER_ADVICE}`);
  const from = book.fromMs === undefined ? undefined : timeTextOf(book.fromMs);
  const { status, name, entries, proof } = book;
  return { status, name, entries: entries.length, from, cutOff: timeTextOf(book.cutOffMs), opening, closing, notes, proof };
}

function entryOf(entry: Entry, { asset }: ReportContext): ReportedEntry {
  const { position, id, timeMs, counterparty, text, proof } = entry;
  const time = entry.isWholeDay === true ? timeTextOf(entry.day?.localMs ?? timeMs).slice(0, 10) : timeTextOf(timeMs);
  const amount = formatUnits(entry.amount, asset.decimals);
  return { position, id, time, amount, reference: entry.reference?.toString(), counterparty, text, proof };
}

function explanationOf(difference: Difference, { books, graceMs, uncovered }: Comparison, { asset }: ReportContext): string {
  const { chain, outside, discrepancy } = difference;
  const shown = (units = 0n): string => formatUnits(units, asset.decimals);
  if (discrepancy !== undefined) {
    const { side, what, stated, computed } = discrepancy;
    return `in ${BOOK_NAMES[side]}, ${what} is ${shown(stated)}, but the entries lead to ${shown(computed)}`;
  }
  const name = difference.becomes ?? difference.class;
  if (name === "amount") return `the chain has ${shown(chain?.amount)}, the outside book ${shown(outside?.amount)}`;
  if (name === "account") return `the chain names ${chain?.counterparty}, the outside book ${outside?.counterparty}`;
  const side = chain === undefined ? "outside" : "chain";
  if (name === "duplicate") return `${BOOK_NAMES[side]} has this payment once too often`;
  const other = otherSideOf(side);
  const lacks = `${side === "chain" ? "not in" : "not on"} ${BOOK_NAMES[other]}`;
  if (difference.class !== "timing") return lacks;
  const book = books[other];
  const isAtStart = book.status === "known" && ((chain ?? outside)?.timeMs ?? 0) - graceMs < (book.fromMs ?? -Infinity);
  if (isAtStart) return `${lacks}, but may be from before its start`;
  return uncovered.has((chain ?? outside) as Entry) ? `${lacks}, which ends too early to tell` : `${lacks} yet`;
}
