/** Sends leaders inclusion lists that omit transactions, name nonexistent ones, misdescribe real ones, or claim another author. It signs
 *  them where it can. Other validators' lists cover its omissions, and its fabrications invalidate only its own list. */

import { Height, type TransactionHash, ValidatorIndex, View } from "../../types/ids.ts";
import type { ListEntry } from "../../types/sealing/envelope.ts";
import { type InclusionList, signList, type UnsignedInclusionList } from "../../types/sealing/inclusion_list.ts";
import { inventHash } from "./inventions.ts";
import { createSample } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { unchanged } from "./vote_payloads.ts";

export function createCensoringLists(): Strategy {
  /** Entries of its earlier lists, most of them final by now. */
  const named = createSample<ListEntry>({ earlyMax: 4, lateMax: 8 });
  return {
    onSend(message, { to }, context) {
      const { sealing, status } = context;
      if (message.type !== "list" || sealing === undefined || !context.acts(status.view)) return unchanged(message);
      for (const entry of message.list.entries) named.add(entry);
      const { list, what } = wrongList(message.list, { context, former: named.pickLate(context.stream) });
      context.note(status.view, `sends ${to} a list ${what}`);
      return unchanged({ type: "list", list });
    },
  };
}

function wrongList(
  list: InclusionList,
  { context, former }: { readonly context: ByzantineContext; readonly former: ListEntry | undefined },
): { readonly list: InclusionList; readonly what: string } {
  const { stream, sealing } = context;
  const resigned = (change: Partial<UnsignedInclusionList>): InclusionList => {
    const { signature: _, ...unsigned } = { ...list, ...change };
    if (sealing === undefined) return list;
    return signList({ domain: sealing.domain, list: unsigned, sign: sealing.sign });
  };
  const { entries } = list;
  switch (stream.below(8)) {
    case 0:
      return { list: resigned({ entries: [] }), what: "that is empty" };
    case 1:
      return { list: resigned({ entries: entries.filter(() => stream.chance(0.5)) }), what: "that hides something" };
    case 2:
      return { list: resigned({ entries: [...entries, madeUp(context)] }), what: "of what does not exist" };
    case 3:
      return { list: resigned({ entries: entries.map((entry) => misdescribed(entry, context)) }), what: "that describes wrongly" };
    case 4:
      return { list: resigned({ view: View.plus(list.view, stream.between(1, 3)) }), what: "for another view" };
    case 5: {
      const validator = ValidatorIndex.of((list.validator + 1) % context.count);
      return { list: { ...list, validator }, what: "in another's name" };
    }
    case 6: {
      const isNew = former !== undefined && entries.every(({ id }) => id !== former.id);
      return { list: resigned({ entries: isNew ? [former, ...entries] : entries }), what: "of what it named before" };
    }
    default:
      return { list: { ...list, entries: [] }, what: "that its signature does not fit" };
  }
}

function madeUp({ stream, status }: ByzantineContext): ListEntry {
  const expiryHeight = Height.plus(status.executedHeight, stream.between(1, 100));
  return { id: inventHash<TransactionHash>(stream), expiryHeight, feeClass: stream.below(20), sizeClass: stream.below(3) };
}

function misdescribed(entry: ListEntry, { stream }: ByzantineContext): ListEntry {
  if (stream.chance(0.5)) return { ...entry, feeClass: (entry.feeClass + stream.between(1, 20)) % 50 };
  return { ...entry, expiryHeight: Height.plus(entry.expiryHeight, stream.between(1, 5)) };
}
