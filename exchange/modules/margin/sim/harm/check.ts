/** What the checks of X292 to X296 share. They read receipts, events, books and accounts, and call no rule. */

import type { FillEvent, GoneEvent } from "../../../../types/markets/market_event.ts";
import type { Block } from "../profit/chain.ts";
import type { Observer, Run, SentBlock } from "./run.ts";
import { type Contract, MARKETS, type Venue } from "./venue.ts";

/** A score above 1 is a violation, and a lower one says how near the plan came. */
export interface Finding {
  readonly score: number;
  readonly summary: string;
}

export abstract class Check implements Observer {
  worst: Finding = { score: 0, summary: "nothing comes near it" };
  protected readonly run: Run;

  constructor(run: Run) {
    this.run = run;
  }

  abstract afterBlock(block: SentBlock): void;

  protected note(score: number, summary: string): void {
    if (score > this.worst.score) this.worst = { score, summary };
  }
}

/** After a block: `matched` if the market has traded all that it can, and `stalled` if its auction is still due. It is `idle` between two
 *  auctions and without a valid index. */
export function matchingOf({ markets, chain }: Venue, { market, status }: Contract): "matched" | "stalled" | "idle" {
  const { timeMs } = chain;
  if (status !== "live") return "idle";
  const auction = markets.conditions({ market, timeMs })?.auction;
  if (auction === undefined) return "matched";
  if (auction.atMs <= timeMs) return "stalled";
  const { bids = [], asks = [] } = markets.book({ market, depth: 1 }) ?? {};
  // The block that starts the auctions sets the same time as one that has run an auction, but may leave the book crossed.
  const isCrossed = (bids[0]?.price ?? 0) >= (asks[0]?.price ?? Number.POSITIVE_INFINITY);
  return auction.atMs === timeMs + auction.batchMs && !isCrossed ? "matched" : "idle";
}

export const nameOf = (market: number): string => (market === MARKETS.coin ? "the coin" : "the token");
export const fillsOf = ({ marketEvents }: Block): readonly FillEvent[] => marketEvents.filter((event) => event.type === "fill");
export const endsOf = ({ marketEvents }: Block): readonly GoneEvent[] => marketEvents.filter((event) => event.type === "gone");

/** The orders that matching has met, and that could not trade. */
export const failuresOf = (block: Block): number =>
  endsOf(block).filter(({ why }) => why === "money" || why === "lossLimit" || why === "paused" || why === "sameOwner").length;
