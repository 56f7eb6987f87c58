/** What a builder's bids are worth to one proposer. A bid's value is guaranteed, but its share depends on the block's revenue, which
 *  nobody can see before the bundle is decrypted. So a share counts for at most CREDIT_FACTOR times the average that the builder paid in
 *  its last blocks for us. A builder that overpromises wins one of our blocks, and must then pay at least half of a winning bid in the
 *  long run. A searcher that fails to pay costs an honest builder's credit no more than the missing amount.
 *  Only payments to us count, since a builder can pay itself through its own proposer. Accounts are cheap, so all builders without a
 *  recent block of ours count as a single newcomer. Newcomers are fully credited until one pays less than it promised. After that they
 *  are credited by what the last of them paid, slightly above builders with no better record. */

import type { Bid } from "../../types/blocks/bid.ts";
import type { AccountId, Height } from "../../types/ids.ts";

/** How many of a builder's latest blocks count, and how many heights back. */
export const CREDIT_BLOCKS = 4;
export const CREDIT_HEIGHTS = 256;
export const CREDIT_FACTOR = 2n;
/** How many heights back newcomers' first blocks count. It covers many of our turns as leader, even with a hundred validators. */
export const NEWCOMER_HEIGHTS = 4_096;

export interface BuilderCredit {
  /** Records the total paid for a final block that we proposed and the builder built. */
  note(outcome: { readonly builder: AccountId; readonly height: Height; readonly paid: bigint }): void;
  /** The payment that we can expect from the bid. */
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
  /** Outcomes of builders that were newcomers at the time. */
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
