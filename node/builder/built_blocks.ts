/** Builder statistics since startup: who built the final blocks, what builders paid, how many bids arrived, how long the winning bids
 *  waited, and by how much bids missed our proposals. Memory is bounded: totals, the last block, and the arrival times of recent bids. */

import type { FinalizedBlock } from "../../engine/replica/interface.ts";
import type { Bid } from "../../types/blocks/bid.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import type { AccountId, Height } from "../../types/ids.ts";
import { createHistogram, type HistogramSnapshot } from "../rpc/readers/histogram.ts";

export interface LastBlock {
  readonly height: Height;
  /** Undefined if the proposer built the block. */
  readonly builder: AccountId | undefined;
  readonly paid: bigint;
}

export interface BuiltBlocks {
  noteBid(bid: NamedBid & Position, nowMs: number): void;
  /** Call when this node proposes a block. */
  noteProposed(block: { readonly header: Position; readonly bid?: NamedBid | undefined }, nowMs: number): void;
  noteFinal(blocks: readonly FinalizedBlock[]): void;
  readonly totals: BuiltBlockTotals;
}

export interface BuiltBlockTotals {
  readonly byBuilders: number;
  readonly bySelf: number;
  readonly bidsReceived: number;
  readonly paid: bigint;
  readonly last: LastBlock | undefined;
  /** The time from a bid's arrival to our proposal with it. */
  readonly bidToProposal: HistogramSnapshot;
  /** The time from our proposal without a bid to the next bid for that block. */
  readonly proposalToBid: HistogramSnapshot;
}

type Position = Pick<Bid, "height" | "parentHash">;
type NamedBid = Pick<Bid, "builder" | "sequence">;

/** The number of arrival times kept. Bids for blocks that we did not propose are evicted by newer ones. */
const ARRIVALS_MAX = 256;

const nameOf = ({ builder, sequence }: NamedBid): string => `${builder}/${sequence}`;

export function createBuiltBlocks(): BuiltBlocks {
  let totals: Omit<BuiltBlockTotals, "bidToProposal" | "proposalToBid"> = {
    byBuilders: 0,
    bySelf: 0,
    bidsReceived: 0,
    paid: 0n,
    last: undefined,
  };
  const arrivals = createBoundedMap<string, number>(ARRIVALS_MAX);
  const [bidToProposal, proposalToBid] = [createHistogram(), createHistogram()];
  /** Our last proposal without a bid, until a bid for it arrives. */
  let missed: (Position & { readonly atMs: number }) | undefined;

  return {
    noteBid(bid, nowMs) {
      totals = { ...totals, bidsReceived: totals.bidsReceived + 1 };
      if (!arrivals.has(nameOf(bid))) arrivals.set(nameOf(bid), nowMs);
      if (missed?.height !== bid.height || missed.parentHash !== bid.parentHash) return;
      proposalToBid.record(nowMs - missed.atMs);
      missed = undefined;
    },
    noteProposed({ header: { height, parentHash }, bid }, nowMs) {
      missed = bid === undefined ? { height, parentHash, atMs: nowMs } : undefined;
      const arrivedMs = bid === undefined ? undefined : arrivals.get(nameOf(bid));
      if (arrivedMs !== undefined) bidToProposal.record(nowMs - arrivedMs);
    },
    noteFinal(blocks) {
      for (const { header, built } of blocks) {
        const paid = built?.value ?? 0n;
        totals = {
          ...totals,
          byBuilders: totals.byBuilders + (built === undefined ? 0 : 1),
          bySelf: totals.bySelf + (built === undefined ? 1 : 0),
          paid: totals.paid + paid,
          last: { height: header.height, builder: built?.builder, paid },
        };
      }
    },
    get totals() {
      return { ...totals, bidToProposal: bidToProposal.snapshot(), proposalToBid: proposalToBid.snapshot() };
    },
  };
}
