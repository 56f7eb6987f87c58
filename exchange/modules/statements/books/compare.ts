/** BR16 Compares the chain's book with an outside one, and gives each difference its class. Pure: the books' cut-offs are its clock. */

import { type Book, type Discrepancy, type Entry, type KnownBook, lastMsOf, sumOf } from "./book.ts";
import { match, otherSideOf, type Side, type Sides } from "./matching.ts";

export const BREAK_CLASSES = ["missing", "unexpected", "duplicate", "amount", "account", "unexplained"] as const;
export type BreakClass = (typeof BREAK_CLASSES)[number];

export interface Difference {
  readonly class: BreakClass | "timing";
  /** Of `timing`: the class that it has if nothing else arrives. */
  readonly becomes?: BreakClass;
  readonly chain?: Entry;
  readonly outside?: Entry;
  /** Of `unexplained`. */
  readonly discrepancy?: Discrepancy & { readonly side: Side };
}

export interface Comparison {
  /** `unknown` if a book is; then nothing is compared. Without a break it is `inconclusive` if an entry is `uncovered`, or if
   *  none is matched. */
  readonly status: "reconciled" | "breaks" | "inconclusive" | "unknown";
  readonly books: Sides<Book>;
  readonly graceMs: number;
  /** The number of pairs that agree. */
  readonly matched: number;
  /** The number of outside entries that their own book reversed. They are no differences. */
  readonly reversed: number;
  /** The numbers of entries without a partner from before the other book begins. They are no differences. */
  readonly earlier: Sides<number>;
  /** BR26: the entries without a partner that are past their grace period, and that the other book does not cover. Each is also among
   *  `earlier` or `timing`. */
  readonly uncovered: ReadonlySet<Entry>;
  /** In the order of `BREAK_CLASSES`, and then of time. */
  readonly breaks: readonly Difference[];
  readonly timing: readonly Difference[];
}

export function compare(books: Sides<Book>, { graceMs }: { readonly graceMs: number }): Comparison {
  const { chain, outside } = books;
  const earlier = { chain: 0, outside: 0 };
  const uncovered = new Set<Entry>();
  if (chain.status === "unknown" || outside.status === "unknown")
    return { status: "unknown", books, graceMs, matched: 0, reversed: 0, earlier, uncovered, breaks: [], timing: [] };
  const known = { chain, outside };
  const { agreeing, differing, reversed, single, repeated } = match(known, graceMs);
  const [breaks, timing]: [Difference[], Difference[]] = [[], []];
  const add = (name: BreakClass, entries: Partial<Sides<Entry>>, { isDue }: { readonly isDue: boolean }): void => {
    if (isDue) breaks.push({ class: name, ...entries });
    else timing.push({ class: "timing", becomes: name, ...entries });
  };
  // An entry of a whole day was made before its book's cut-off.
  const dueMsOf = (entry: Entry, side: Side): number => Math.max(entry.timeMs, Math.min(lastMsOf(entry), known[side].cutOffMs)) + graceMs;
  const latestMs = Math.max(chain.cutOffMs, outside.cutOffMs);
  for (const pair of differing) {
    const isDue = Math.max(dueMsOf(pair.chain, "chain"), dueMsOf(pair.outside, "outside")) <= latestMs;
    add(pair.chain.amount === pair.outside.amount ? "account" : "amount", pair, { isDue });
  }
  for (const side of ["chain", "outside"] as const) {
    const { fromMs = -Infinity, cutOffMs } = known[otherSideOf(side)];
    for (const entry of single[side]) {
      const dueMs = dueMsOf(entry, side);
      // BR26: the other book must cover the grace period on both sides of the entry.
      const isCovered = fromMs <= entry.timeMs - graceMs && dueMs <= cutOffMs;
      const isEarlier = lastMsOf(entry) < fromMs;
      const isUndecided = isEarlier || (!isCovered && !repeated.has(entry));
      if (isUndecided && dueMs <= latestMs && isAsked(entry, outside)) uncovered.add(entry);
      if (isEarlier) earlier[side]++;
      else if (repeated.has(entry)) add("duplicate", { [side]: entry }, { isDue: dueMs <= latestMs });
      else add(side === "chain" ? "unexpected" : "missing", { [side]: entry }, { isDue: isCovered });
    }
    for (const each of discrepanciesOf(known[side])) breaks.push({ class: "unexplained", discrepancy: { ...each, side } });
  }
  const timeOf = (difference: Difference): number => (difference.outside ?? difference.chain)?.timeMs ?? 0;
  timing.sort((a, b) => timeOf(a) - timeOf(b));
  breaks.sort((a, b) => timeOf(a) - timeOf(b));
  const ordered = BREAK_CLASSES.flatMap((name) => breaks.filter((each) => each.class === name));
  return {
    status: breaks.length > 0 ? "breaks" : agreeing.length > 0 && uncovered.size === 0 ? "reconciled" : "inconclusive",
    books,
    graceMs,
    matched: agreeing.length,
    reversed,
    earlier,
    uncovered,
    breaks: ordered,
    timing,
  };
}

const isAsked = (entry: Entry, { asked }: KnownBook): boolean =>
  lastMsOf(entry) >= (asked?.fromMs ?? -Infinity) && entry.timeMs <= (asked?.cutOffMs ?? Infinity);

/** Those that the reader found say where the book goes wrong, so the closing balance is not reported beside them. */
function discrepanciesOf({ entries, opening, closing, unlisted = 0n, discrepancies = [] }: KnownBook): readonly Discrepancy[] {
  if (discrepancies.length > 0 || opening === undefined || closing === undefined) return discrepancies;
  const computed = opening + sumOf(entries) + unlisted;
  return computed === closing ? [] : [{ what: "the closing balance", stated: closing, computed }];
}
