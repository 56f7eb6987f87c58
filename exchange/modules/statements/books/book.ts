/** BR15 A book: what one party recorded for one account and one asset. Amounts are in the asset's smallest units. */

import type { AccountId } from "../../../../types/ids.ts";

export interface Entry {
  /** Where a person finds it in its book, such as "line 12". */
  readonly position: string;
  /** The book's own name for it, which stays when the book is read again. */
  readonly id?: string | undefined;
  readonly timeMs: number;
  /** The book gives only the day, which begins at `timeMs`. */
  readonly isWholeDay?: boolean | undefined;
  /** Of a whole day that is not one of UTC: the start of its date in UTC, and its own end, since it may have 23 or 25 hours. */
  readonly day?: { readonly localMs: number; readonly lastMs: number } | undefined;
  /** Positive into the account, negative out of it. */
  readonly amount: bigint;
  /** From 1 to 2^53 - 1. */
  readonly reference?: number | undefined;
  /** The other account on the chain. */
  readonly counterparty?: AccountId | undefined;
  /** The bank says that it reverses or returns an earlier entry. */
  readonly isReversal?: boolean | undefined;
  /** Its free text says so. The payer may have written that, so it cancels nothing. */
  readonly mayBeReversal?: boolean | undefined;
  /** BR22: why a repair cannot rely on it, and how to state what is lacking. It continues "left to a person, since". */
  readonly doubt?: string | undefined;
  /** Free text of the book's owner. */
  readonly text?: string | undefined;
  /** JSON that reports carry as it is. */
  readonly proof?: unknown;
}

/** BR22: an entry that a book lists and does not count, such as a pending one. Only the sign of its amount matters. */
export interface Uncounted extends Pick<Entry, "reference" | "amount"> {
  /** Set if it may be a return that is booked later. */
  readonly asReturn?: Pick<Entry, "position" | "timeMs" | "isWholeDay" | "day"> | undefined;
}

/** A figure that a book states, and that its own entries do not lead to. */
export interface Discrepancy {
  /** The figure, such as "the balance in line 12". */
  readonly what: string;
  readonly stated: bigint;
  readonly computed: bigint;
}

export interface KnownBook {
  readonly status: "known";
  /** For people; never holds a password. */
  readonly name: string;
  readonly entries: readonly Entry[];
  readonly opening?: bigint | undefined;
  readonly closing?: bigint | undefined;
  /** What the balances have changed by, beyond the sum of the entries. */
  readonly unlisted?: bigint | undefined;
  /** The book holds every entry from this time on. Undefined if it holds the account's whole history. */
  readonly fromMs?: number | undefined;
  /** The book holds every entry up to this time. */
  readonly cutOffMs: number;
  /** BR26: the bounds that the user has given. Only they leave an entry of either book out of the comparison. */
  readonly asked?: { readonly fromMs: number | undefined; readonly cutOffMs: number | undefined } | undefined;
  /** Found by the reader between `opening` and `closing`. */
  readonly discrepancies?: readonly Discrepancy[] | undefined;
  /** BR22: why the book may not be in the asset's currency, in the form of an entry's `doubt`. */
  readonly currencyDoubt?: string | undefined;
  readonly uncounted?: readonly Uncounted[] | undefined;
  /** What the reader left out or assumed, as sentences. */
  readonly notes?: readonly string[] | undefined;
  /** JSON that reports carry as it is. */
  readonly proof?: unknown;
}

/** A book that cannot be read or proven. */
export interface UnknownBook {
  readonly status: "unknown";
  readonly name: string;
  readonly reason: string;
}

export type Book = KnownBook | UnknownBook;

export const DAY_MS = 86_400_000;
export const ENTRIES_MAX = 1_000_000;

export const lastMsOf = ({ timeMs, isWholeDay, day }: Pick<Entry, "timeMs" | "isWholeDay" | "day">): number =>
  day?.lastMs ?? (isWholeDay === true ? timeMs + DAY_MS - 1 : timeMs);

export const sumOf = (entries: readonly Entry[]): bigint => entries.reduce((sum, { amount }) => sum + amount, 0n);
