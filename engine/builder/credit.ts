/** What a builder's promises are worth to one proposer. The value of a bid is certain; its share rests on what the block will bring, which nobody can see
 *  before the bundle is open. So a share counts for at most CREDIT_FACTOR times what the builder's last blocks of ours paid on average.
 *
 *  Who promises falsely wins one block of ours, and from then on has to pay, in the long run, at least half of what wins. A searcher that breaks its word
 *  costs an honest builder's credit no more than what it would have brought. Only what was paid to us counts: a builder may pay itself through a
 *  proposer that is its own.
 *
 *  Accounts are cheap, so whoever has built nothing of ours lately counts as one and the same newcomer: believed in full until one of them pays less than it
 *  promised, and then by what the last of them paid, a little above those of whom we know no better. */

import type { Bid } from "../../types/blocks/bid.ts";
import type { AccountId, Height } from "../../types/ids.ts";

/** Blocks of a builder that count, the latest, and how far back. */
export const CREDIT_BLOCKS = 4;
export const CREDIT_HEIGHTS = 256;
export const CREDIT_FACTOR = 2n;
/** How far back newcomers' first blocks count: many turns of ours, also among a hundred validators. */
export const NEWCOMER_HEIGHTS = 4_096;

export interface BuilderCredit {
  /** A final block that we proposed and the builder built: what it paid in all. */
  note(outcome: { readonly builder: AccountId; readonly height: Height; readonly paid: bigint }): void;
  /** What we may expect of the bid. */
  worthOf(bid: Pick<Bid, "builder" | "height" | "value" | "share">): bigint;
  /** Builders that are remembered: those of the last CREDIT_HEIGHTS heights. */
  readonly count: number;
}

interface Outcome {
  readonly height: Height;
  readonly paid: bigint;
}

export function createBuilderCredit(): BuilderCredit {
  const outcomes = new Map<AccountId, readonly Outcome[]>();
  /** Of builders that were newcomers then. */
  let first: readonly Outcome[] = [];

  const recentOf = (builder: AccountId, height: Height): readonly Outcome[] =>
    (outcomes.get(builder) ?? []).filter((outcome) => outcome.height + CREDIT_HEIGHTS >= height);

  return {
    note({ builder, height, paid }) {
      for (const [account, known] of outcomes) if ((known.at(-1)?.height ?? 0) + CREDIT_HEIGHTS < height) outcomes.delete(account);
      if (recentOf(builder, height).length === 0) first = [...first, { height, paid }].slice(-CREDIT_BLOCKS);
      outcomes.set(builder, [...(outcomes.get(builder) ?? []), { height, paid }].slice(-CREDIT_BLOCKS));
    },
    worthOf({ builder, height, value, share }) {
      if (share === undefined) return value;
      const own = recentOf(builder, height);
      const isNewcomer = own.length === 0;
      const recent = isNewcomer ? first.filter((outcome) => outcome.height + NEWCOMER_HEIGHTS >= height) : own;
      if (recent.length === 0) return value + share.amount;
      const average = (CREDIT_FACTOR * recent.reduce((sum, { paid }) => sum + paid, 0n)) / BigInt(recent.length);
      const limit = isNewcomer ? average + 1n : average;
      return value + (share.amount < limit ? share.amount : limit);
    },
    get count() {
      return outcomes.size;
    },
  };
}
