/** BR22 Which missing entries a repair may pay. Where the chain may have the payment in another form, a person decides. */

import type { AccountId } from "../../../../types/ids.ts";
import { type Entry, lastMsOf, type Uncounted } from "./book.ts";
import type { Comparison } from "./compare.ts";

/** A payment of the float. Its reference and direction name it for ever. */
export interface Repair {
  readonly reference: number;
  /** It is paid to the reconciled account, and not for it. */
  readonly isCredit: boolean;
  readonly to: AccountId;
  readonly amount: bigint;
}

export const keyOfRepair = ({ reference, isCredit }: Pick<Repair, "reference" | "isCredit">): string => `${reference} ${isCredit}`;

/** For each missing entry, oldest first, its repair or why it has none. */
export function repairsOf(
  { books, breaks, timing }: Comparison,
  parties: { readonly account: AccountId; readonly float: AccountId },
): ReadonlyMap<Entry, Repair | string> {
  const missing = breaks.flatMap((each) => (each.class === "missing" && each.outside !== undefined ? [each.outside] : []));
  if (missing.length === 0 || books.chain.status === "unknown" || books.outside.status === "unknown") return new Map();
  const [onChain, outside] = [referencesIn(books.chain.entries), referencesIn(books.outside.entries)];
  const uncounted = referencesIn(books.outside.uncounted ?? []);
  const currencyDoubt = sharesPayment(books.chain.entries, books.outside.entries) ? undefined : books.outside.currencyDoubt;
  const unmatched = [...breaks, ...timing].flatMap((each) => each.outside ?? []);
  const returns = latestReturnsOf([...unmatched, ...returnsAmong(books.outside.uncounted ?? [])], outside);
  const nameless = unmatched.filter(({ reference, counterparty }) => reference === undefined && counterparty === undefined);
  const latestNameless = new Map(nameless.sort((a, b) => a.timeMs - b.timeMs).map((entry) => [entry.amount, entry]));
  const gaps = new Set(books.outside.discrepancies?.map(({ stated, computed }) => computed - stated));
  const unexpected = [...breaks, ...timing].flatMap((each) => ((each.becomes ?? each.class) === "unexpected" ? (each.chain ?? []) : []));
  const lookalikes = new Set(unexpected.map(({ amount, counterparty }) => `${amount} ${amount > 0n ? "" : counterparty}`));
  const decide = ({ reference, amount, counterparty, timeMs, isReversal, doubt = currencyDoubt }: Entry): Repair | string => {
    if (reference === undefined) return "it has no reference";
    const isCredit = amount > 0n;
    const [key, opposite] = [keyOfRepair({ reference, isCredit }), keyOfRepair({ reference, isCredit: !isCredit })];
    const to = isCredit ? parties.account : counterparty;
    if (to === undefined) return "it names no account to pay";
    if (to === parties.float || (!isCredit && to === parties.account)) return "it names the account itself or the float as the payee";
    if (onChain.has(key) || outside.get(key) !== 1) return "another entry has its reference";
    if (lookalikes.has(`${amount} ${isCredit ? "" : to}`)) return "the chain has an unexpected payment of this amount, which may be it";
    if ([onChain, outside, uncounted].some((keys) => keys.has(opposite))) return "its reference also occurs in the other direction";
    const returned = returns.get(!isCredit);
    if (returned !== undefined && lastMsOf(returned) >= timeMs) return `the return in ${returned.position} may have taken it back`;
    if (doubt !== undefined) return doubt;
    if (isReversal === true) return "it takes back a payment that neither book has";
    const mirror = latestNameless.get(-amount);
    if (mirror !== undefined && lastMsOf(mirror) >= timeMs)
      return `${mirror.position} has the opposite amount and no reference, and may have taken it back`;
    if (gaps.has(2n * amount)) return "a balance fits the other direction";
    return { reference, isCredit, to, amount: isCredit ? amount : -amount };
  };
  return new Map(missing.map((entry) => [entry, decide(entry)]));
}

/** A payment that both books have with one reference and amount shows that they count in one currency. */
function sharesPayment(chain: readonly Entry[], outside: readonly Entry[]): boolean {
  const payments = new Set(chain.flatMap(({ reference, amount }) => (reference === undefined ? [] : `${reference} ${amount}`)));
  return outside.some(({ reference, amount }) => payments.has(`${reference} ${amount}`));
}

const returnsAmong = (uncounted: readonly Uncounted[]): Entry[] =>
  uncounted.flatMap(({ asReturn, reference, amount }) =>
    asReturn === undefined ? [] : { ...asReturn, reference, amount, isReversal: true },
  );

/** By whether it is a credit, the latest return that does not name its original. Its amount says little, since it may include a fee. */
function latestReturnsOf(entries: readonly Entry[], references: ReadonlyMap<string, number>): ReadonlyMap<boolean, Entry> {
  const returns = entries.filter(
    ({ isReversal, mayBeReversal, reference = 0, amount }) =>
      (isReversal || mayBeReversal) && !references.has(keyOfRepair({ reference, isCredit: amount < 0n })),
  );
  return new Map(returns.sort((a, b) => a.timeMs - b.timeMs).map((entry) => [entry.amount > 0n, entry]));
}

function referencesIn(entries: readonly Pick<Entry, "reference" | "amount">[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { reference, amount } of entries) {
    if (reference === undefined) continue;
    const key = keyOfRepair({ reference, isCredit: amount > 0n });
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}
