/** BR28 Joins a bank's statements, in camt or MT940, into one book: of one account and currency, in order, and each entry once. */

import { InputError } from "../../../../types/assets/units.ts";
import { DAY_MS, type Discrepancy, type Entry, type KnownBook, lastMsOf } from "./book.ts";
import {
  type BookContent,
  balancesOf,
  checkEntryCount,
  chosenOf,
  counted,
  type Posting,
  type ReadOptions,
  tallied,
  wantedCurrencyOf,
} from "./reading.ts";

/** The most complete first: the statement of a closed period, the report during a day, and the notification of single entries. */
const KINDS = ["statement", "report", "notification"] as const;

/** What the bank books at once. */
export interface Booking {
  readonly amount: bigint;
  /** One, or the payments of a batch. */
  readonly entries: readonly Entry[];
}

export interface Statement {
  readonly kind: (typeof KINDS)[number];
  readonly account: string;
  readonly currencies: readonly string[];
  /** Equal for copies. */
  readonly key: string;
  readonly name: string;
  readonly sequence: number;
  readonly page: number;
  /** It says that another page follows. */
  readonly isContinued: boolean;
  readonly fromMs: number;
  readonly cutOffMs: number;
  readonly opening: Posting | undefined;
  readonly closing: Posting | undefined;
  readonly bookings: readonly Booking[];
  readonly uncounted: NonNullable<KnownBook["uncounted"]>;
  readonly discrepancies: readonly Discrepancy[];
  /** A sentence for each thing that was left out. */
  readonly omissions: readonly string[];
}

export const entriesIn = ({ bookings }: Pick<Statement, "bookings">): Entry[] => bookings.flatMap(({ entries }) => entries);
export const contentOf = (entries: readonly Entry[]): string =>
  entries.map((each) => `${each.timeMs} ${each.amount} ${each.reference}`).join();

/** `savedMs` is when the last file was written. Throws InputError. */
export function joinStatements(read: Iterable<Statement>, options: ReadOptions & { readonly savedMs: number }): BookContent {
  const all: Statement[] = [];
  let count = 0;
  for (const statement of read) {
    count += entriesIn(statement).length;
    checkEntryCount(count);
    all.push(statement);
  }
  const chosen = chosenOf(all, options, (statement) => statement);
  // A bank sends one entry in all three kinds.
  const kind = KINDS.find((each) => chosen.some((statement) => statement.kind === each));
  const [ofKind, lesser] = [chosen.filter((each) => each.kind === kind), chosen.filter((each) => each.kind !== kind)];
  const dayOf = ({ cutOffMs }: Statement): number => Math.floor((cutOffMs + (options.zone?.(cutOffMs) ?? 0)) / DAY_MS);
  const sorted = (kind === "statement" ? withoutCopies(ofKind) : ofKind).sort(
    (a, b) => dayOf(a) - dayOf(b) || a.sequence - b.sequence || a.page - b.page || a.cutOffMs - b.cutOffMs,
  );
  const statements = kind === "statement" ? sorted : withoutRepeats(sorted);
  const balances = balancesOf(
    statements.flatMap(({ opening = {}, bookings, closing }) => [opening, ...bookings, ...(closing ? [closing] : [])]),
  );
  const [entries, last] = [statements.flatMap(entriesIn), statements.at(-1)];
  const isStated = options.currency !== undefined || statements.every(({ currencies }) => currencies.length > 0);
  const coveredMs = statements.reduce((latest, { cutOffMs }) => Math.max(latest, cutOffMs), 0);
  const leftOut = lesser.flatMap(entriesIn).map((entry) => {
    const isLaterReturn = (entry.isReversal || entry.mayBeReversal) && lastMsOf(entry) > coveredMs;
    return { ...entry, asReturn: isLaterReturn ? entry : undefined };
  });
  return {
    ...balances,
    entries,
    discrepancies: [...statements.flatMap(({ discrepancies }) => discrepancies), ...balances.discrepancies],
    fromMs: statements.reduce((first, { fromMs }) => Math.min(first, fromMs), Infinity),
    cutOffMs: Math.min(options.savedMs, coveredMs),
    currencyDoubt: isStated
      ? undefined
      : `the book does not say that it is in ${wantedCurrencyOf(options)} (state its currency with --currency)`,
    uncounted: [...chosen.flatMap(({ uncounted }) => uncounted), ...leftOut],
    notes: [
      ...counted("Statements left out for another account or currency", all.length - chosen.length),
      ...counted("Statements left out as copies", ofKind.length - sorted.length),
      ...counted(`Reports and notifications left out, since there are ${kind}s`, lesser.length),
      ...counted("Entries left out as copies", sorted.flatMap(entriesIn).length - entries.length),
      ...tallied(statements.flatMap(({ omissions }) => omissions)),
      ...(last?.isContinued === true ? [`The page that follows ${last.name} is missing.`] : []),
      ...(kind === "notification" ? ["Notifications may not list every entry, so an unexpected payment may be one that they omit."] : []),
    ],
  };
}

function withoutCopies(statements: readonly Statement[]): Statement[] {
  const originals = new Map<string, Statement>();
  for (const statement of statements) {
    const original = originals.get(statement.key);
    if (original === undefined) originals.set(statement.key, statement);
    else if (contentOf(entriesIn(original)) !== contentOf(entriesIn(statement)))
      throw new InputError(`${original.name} and ${statement.name} have one id and different entries; remove the outdated one`);
  }
  return [...originals.values()];
}

/** A report may repeat the entries and the opening balance of earlier ones. So a booking counts as often as one of them has it, and only
 *  the first opening balance counts. A lost report still shows at the next closing balance. */
function withoutRepeats(reports: readonly Statement[]): Statement[] {
  const taken = new Map<string, number>();
  return reports.map((report, at) => {
    const own = new Map<string, number>();
    const bookings = report.bookings.filter(({ entries }) => {
      const key = `${contentOf(entries)} ${entries[0]?.id} ${entries[0]?.text}`;
      const count = (own.get(key) ?? 0) + 1;
      own.set(key, count);
      return count > (taken.get(key) ?? 0) && taken.set(key, count);
    });
    return { ...report, bookings, opening: at === 0 ? report.opening : undefined };
  });
}
