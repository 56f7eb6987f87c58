/** BR25 Pairs the entries of two books. Every pass visits each entry once, and the number of passes is fixed. */

import { type Entry, type KnownBook, lastMsOf } from "./book.ts";

export type Side = "chain" | "outside";
export type Sides<T> = Readonly<Record<Side, T>>;

export interface Matching {
  readonly agreeing: readonly Sides<Entry>[];
  /** Of one reference and direction, with another amount or counterparty. */
  readonly differing: readonly Sides<Entry>[];
  /** The number of outside entries that were reversed, where the chain has neither them nor their reversals. */
  readonly reversed: number;
  /** In order of time. */
  readonly single: Sides<readonly Entry[]>;
  /** Those of `single` that repeat the reference and the amount of another entry of their book. */
  readonly repeated: ReadonlySet<Entry>;
}

/** Entries with equal keys may be paired. One without a key takes no part. */
type KeyOf = (entry: Entry, side: Side) => string | undefined;

export const otherSideOf = (side: Side): Side => (side === "chain" ? "outside" : "chain");

export function match(books: Sides<KnownBook>, graceMs: number): Matching {
  const byTime = (side: Side): Entry[] => books[side].entries.filter(({ amount }) => amount !== 0n).sort((a, b) => a.timeMs - b.timeMs);
  let single: Sides<readonly Entry[]> = { chain: byTime("chain"), outside: byTime("outside") };
  const [agreeing, differing]: [Sides<Entry>[], Sides<Entry>[]] = [[], []];
  const pass = (into: Sides<Entry>[], keyOf: KeyOf, apartMsMax = Infinity): void => {
    single = pairOldestFirst(single, { into, keyOf, apartMsMax });
  };
  const inPeriod = only((entry, side) => lastMsOf(entry) + graceMs >= (books[otherSideOf(side)].fromMs ?? -Infinity));

  for (const keyOf of withCounterparty(paymentOf)) pass(agreeing, keyOf, graceMs);
  for (const keyOf of withCounterparty(paymentOf)) pass(agreeing, inPeriod(keyOf));
  for (const keyOf of withCounterparty(paymentOf)) pass(agreeing, keyOf);

  const copies = repeatedOf(single, agreeing, { amongSingle: false });
  const isOpen = (keyOf: KeyOf): KeyOf => inPeriod(only((entry) => !copies.has(entry))(keyOf));
  pass(differing, isOpen(paymentOf));
  pass(differing, isOpen(referenceOf));

  for (const entry of repeatedOf(single, differing, { amongSingle: false })) copies.add(entry);
  for (const apartMsMax of [graceMs, Infinity])
    for (const referenced of [undefined, "outside", "chain"]) {
      const byAmount = only((entry, side) => (entry.reference !== undefined) === (side === referenced))(({ amount }) => `${amount}`);
      for (const keyOf of withCounterparty(byAmount)) pass(agreeing, isOpen(keyOf), apartMsMax);
    }
  const outside = withoutReversed(single.outside);
  const reversed = (single.outside.length - outside.length) / 2;
  single = { ...single, outside };
  const repeated = repeatedOf(single, [...agreeing, ...differing], { amongSingle: true });
  return { agreeing, differing, reversed, single, repeated };
}

/** Leaves out each reversal together with the latest entry before it that has its reference and the opposite amount. */
function withoutReversed(entries: readonly Entry[]): readonly Entry[] {
  if (!entries.some(({ isReversal }) => isReversal)) return entries;
  const originals = new Map<string, Entry[]>();
  const undone = new Set<Entry>();
  for (const entry of entries) {
    const key = `${entry.reference} ${entry.isReversal === true ? -entry.amount : entry.amount}`;
    const stack = originals.get(key) ?? [];
    originals.set(key, stack);
    const original = entry.isReversal === true ? stack.pop() : undefined;
    if (original !== undefined) undone.add(original).add(entry);
    else if (entry.isReversal !== true) stack.push(entry);
  }
  return entries.filter((entry) => !undone.has(entry));
}

/** The direction belongs to the key: a reversal has the reference of its original, and a stranger may pay in with any reference. */
const referenceOf = ({ reference, amount }: Entry): string | undefined =>
  reference === undefined ? undefined : `${reference} ${amount > 0n}`;
const paymentOf = ({ reference, amount }: Entry): string | undefined => (reference === undefined ? undefined : `${reference} ${amount}`);

const only =
  (takesPart: (entry: Entry, side: Side) => boolean) =>
  (keyOf: KeyOf): KeyOf =>
  (entry, side) =>
    takesPart(entry, side) ? keyOf(entry, side) : undefined;

/** Equal counterparties first, and then the pairs of which one entry names none. */
const withCounterparty = (keyOf: KeyOf): readonly KeyOf[] => [
  (entry, side) => {
    const key = entry.counterparty === undefined ? undefined : keyOf(entry, side);
    return key === undefined ? undefined : `${key} ${entry.counterparty}`;
  },
  only((entry, side) => side === "chain" || entry.counterparty === undefined)(keyOf),
  only((entry, side) => side === "outside" || entry.counterparty === undefined)(keyOf),
];

/** Appends the pairs to `into`, and returns the entries that are left. */
function pairOldestFirst(
  single: Sides<readonly Entry[]>,
  { into, keyOf, apartMsMax }: { readonly into: Sides<Entry>[]; readonly keyOf: KeyOf; readonly apartMsMax: number },
): Sides<readonly Entry[]> {
  const queues = new Map<string, { readonly entries: Entry[]; next: number }>();
  for (const entry of single.outside) {
    const key = keyOf(entry, "outside");
    if (key === undefined) continue;
    const queue = queues.get(key);
    if (queue === undefined) queues.set(key, { entries: [entry], next: 0 });
    else queue.entries.push(entry);
  }
  if (queues.size === 0) return single;
  const taken = new Set<Entry>();
  const chain = single.chain.filter((entry) => {
    const queue = queues.get(keyOf(entry, "chain") ?? "");
    if (queue === undefined) return true;
    let outside = queue.entries[queue.next];
    while (outside !== undefined && lastMsOf(outside) + apartMsMax < entry.timeMs) outside = queue.entries[++queue.next];
    if (outside === undefined || lastMsOf(entry) + apartMsMax < outside.timeMs) return true;
    queue.next++;
    taken.add(outside);
    into.push({ chain: entry, outside });
    return false;
  });
  return { chain, outside: single.outside.filter((entry) => !taken.has(entry)) };
}

/** The single entries with the reference and amount of a paired entry of their book or, with `amongSingle`, of an older single one. */
function repeatedOf(
  single: Sides<readonly Entry[]>,
  pairs: readonly Sides<Entry>[],
  { amongSingle }: { readonly amongSingle: boolean },
): Set<Entry> {
  const repeated = new Set<Entry>();
  for (const side of ["chain", "outside"] as const) {
    const references = new Set(single[side].map(({ reference }) => reference));
    const seen = new Set(pairs.flatMap((pair) => (references.has(pair[side].reference) ? [paymentOf(pair[side])] : [])));
    for (const entry of single[side]) {
      if (entry.reference === undefined) continue;
      if (seen.has(paymentOf(entry))) repeated.add(entry);
      else if (amongSingle) seen.add(paymentOf(entry));
    }
  }
  return repeated;
}
