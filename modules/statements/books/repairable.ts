/** BR22 Which missing entries a repair may pay. Where the chain may have the payment in another form, a person decides. */

import type { AccountId } from "../../../types/ids.ts";
import type { Book, Entry } from "./book.ts";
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
  if (missing.length === 0) return new Map();
  const [onChain, outside] = [referencesIn(books.chain), referencesIn(books.outside)];
  const unexpected = [...breaks, ...timing].flatMap((each) => ((each.becomes ?? each.class) === "unexpected" ? (each.chain ?? []) : []));
  const lookalikes = new Set(unexpected.map(({ amount, counterparty }) => `${amount} ${amount > 0n ? "" : counterparty}`));
  const decide = ({ reference, amount, counterparty }: Entry): Repair | string => {
    if (reference === undefined) return "it has no reference";
    const isCredit = amount > 0n;
    const key = keyOfRepair({ reference, isCredit });
    const to = isCredit ? parties.account : counterparty;
    if (to === undefined) return "it names no account to pay";
    if (to === parties.float || (!isCredit && to === parties.account)) return "it names the account itself or the float as the payee";
    if (onChain.has(key) || outside.get(key) !== 1) return "another entry has its reference";
    if (lookalikes.has(`${amount} ${isCredit ? "" : to}`)) return "the chain has an unexpected payment of this amount, which may be it";
    return { reference, isCredit, to, amount: isCredit ? amount : -amount };
  };
  return new Map(missing.map((entry) => [entry, decide(entry)]));
}

function referencesIn(book: Book): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { reference, amount } of book.status === "known" ? book.entries : []) {
    if (reference === undefined) continue;
    const key = keyOfRepair({ reference, isCredit: amount > 0n });
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return counts;
}
