/** What the readers of outside books share: their options, the choice of one account and currency, and the check of balances. */

import { InputError } from "../../../../types/assets/units.ts";
import type { DateOrder, DecimalMark } from "../../../../types/csv/cells.ts";
import type { Zone } from "../../../../types/csv/zones.ts";
import { type Discrepancy, ENTRIES_MAX, type KnownBook } from "./book.ts";

export interface BookAsset {
  readonly symbol: string;
  readonly decimals: number;
}

export interface ReadOptions {
  readonly asset: BookAsset;
  /** The currency that stands for the asset. Default: the asset's symbol. */
  readonly currency?: string | undefined;
  readonly statementAccount?: string | undefined;
  /** As "amount=Betrag,time=Valuta". */
  readonly columns?: string | undefined;
  /** The statuses that count, as "paid,sent". Default: the usual words. */
  readonly booked?: string | undefined;
  readonly decimalMark?: DecimalMark | undefined;
  readonly dateOrder?: DateOrder | undefined;
  /** The direction of amounts that have no sign. */
  readonly unsigned?: "credit" | "debit" | undefined;
  /** The words of the direction's column that mean a debit, as "payout,fee". Default: the usual words. */
  readonly debitWords?: string | undefined;
  /** An amount of 1 in a table is 10^scale of the currency. Default: what the table says, or 0. */
  readonly scale?: number | undefined;
  /** Of the times that name none. Without it, such a time stops the book, and a date is a day in UTC. */
  readonly zone?: Zone | undefined;
}

export type BookContent = Omit<KnownBook, "status" | "name">;

const TEXT_CHARACTERS_MAX = 200;
const NAMES_SHOWN_MAX = 20;

export const shortened = (text: string): string => (text.length > TEXT_CHARACTERS_MAX ? `${text.slice(0, TEXT_CHARACTERS_MAX)}…` : text);
export const quoted = (text: string): string => JSON.stringify(text.length > 70 ? `${text.slice(0, 70)}…` : text);
export const listed = (names: readonly string[]): string =>
  names.slice(0, NAMES_SHOWN_MAX).map(quoted).join(", ") + (names.length > NAMES_SHOWN_MAX ? ", …" : "");

/** One entry's free text from its parts. */
export const textOf = (parts: readonly (string | undefined)[]): string | undefined =>
  shortened(parts.filter((part) => part !== undefined && part !== "").join(", ")) || undefined;

/** A sentence that ends in a count, or none for 0. */
export const counted = (what: string, count: number): string[] => (count === 0 ? [] : [`${what}: ${count}.`]);

/** A sentence with its count for each different text. */
export function tallied(texts: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts].slice(0, NAMES_SHOWN_MAX).flatMap(([text, count]) => counted(text, count));
}

export const wantedCurrencyOf = ({ asset, currency = asset.symbol }: ReadOptions): string => currency.toUpperCase();

export function checkEntryCount(count: number): void {
  if (count > ENTRIES_MAX) throw new InputError(`it has more than ${ENTRIES_MAX} entries; compare a shorter period`);
}

/** The items in the asset's currency and of one account. One that names no currency or no account stays. Throws InputError where the
 *  user has to choose. */
export function chosenOf<Item>(
  items: readonly Item[],
  { asset, currency = asset.symbol, statementAccount }: ReadOptions,
  describe: (item: Item) => { readonly account: string; readonly currencies: readonly string[] },
): readonly Item[] {
  const keyOf = (account: string): string => account.replace(/\s/g, "").toUpperCase();
  const accountsOf = (some: readonly Item[]): string[] => [...new Set(some.map((item) => keyOf(describe(item).account)))].filter(Boolean);
  const own = statementAccount === undefined ? items : items.filter((item) => keyOf(describe(item).account) === keyOf(statementAccount));
  if (own.length === 0 && items.length > 0)
    throw new InputError(`it has no account ${quoted(statementAccount ?? "")}; it names ${listed(accountsOf(items)) || "none"}`);
  const currencies = [...new Set(own.flatMap((item) => describe(item).currencies))];
  const wanted = currency.toUpperCase();
  if (currencies.length > 0 && !currencies.includes(wanted))
    throw new InputError(`it is in ${listed(currencies)}, not in ${wanted}; name the one that stands for ${asset.symbol} with --currency`);
  const chosen = own.filter((item) => describe(item).currencies.length === 0 || describe(item).currencies.includes(wanted));
  const accounts = accountsOf(chosen);
  if (accounts.length > 1) throw new InputError(`it has the accounts ${listed(accounts)}; choose one with --statement-account`);
  return chosen;
}

/** An amount that is booked, a balance that the book states after it, or both. */
export interface Posting {
  readonly amount?: bigint | undefined;
  readonly balance?: bigint | undefined;
  /** Names the balance. */
  readonly what?: string;
}

/** BR16: checks each stated balance against the one before it, so that one wrong entry is one discrepancy. */
export function balancesOf(postings: readonly Posting[]): Pick<KnownBook, "opening" | "closing"> & { discrepancies: Discrepancy[] } {
  const discrepancies: Discrepancy[] = [];
  let opening: bigint | undefined;
  let running = 0n;
  let isStated = false;
  for (const { amount, balance, what = "a balance" } of postings) {
    running += amount ?? 0n;
    isStated = balance !== undefined;
    if (balance === undefined) continue;
    if (opening === undefined) opening = balance - running;
    else if (balance !== running) discrepancies.push({ what, stated: balance, computed: running });
    running = balance;
  }
  return { opening, closing: isStated ? running : undefined, discrepancies };
}
