/** X293: stops, liquidations and closes reach the maker's order within their bound. */

import { Check, failuresOf, fillsOf, nameOf } from "./check.ts";
import type { SentBlock } from "./run.ts";
import type { Trader } from "./trader.ts";
import { type Wait, Waits } from "./waits.ts";

export class ExitCheck extends Check {
  readonly #waits = new Waits(this.run);

  get isWaiting(): boolean {
    return !this.#waits.isEmpty;
  }

  afterBlock(block: SentBlock): void {
    for (const wait of this.#waits.after(block)) this.#noteWait(wait);
    this.#noteBlock(block);
  }

  /** Leads the search to blocks in which an honest trader's exit meets many orders. */
  #noteBlock(block: SentBlock): void {
    const { venue, traders } = this.run;
    const fills = fillsOf(block);
    const isLeaving = ({ name, exitSide }: Trader): boolean =>
      fills.some((fill) => fill[exitSide === "buy" ? "buyer" : "seller"].subaccount === venue.slotOf(name));
    const met = failuresOf(block) + fills.length / 4;
    const weight = traders.some(isLeaving) ? 0.9 : 0.3;
    this.note((weight * (met + 8)) / (met + 16), `a block has ${fills.length} trades, and ${failuresOf(block)} orders that cannot trade`);
  }

  #noteWait({ kind, trader, market, blocks, blocksMax, isTried, failures, trades }: Wait): void {
    // A position that gets no order at all violates X294 instead.
    if (kind === "liquidation" && !isTried) return;
    const what = `the ${kind} of ${trader.name} misses a funded order in ${nameOf(market)} for ${blocks} blocks, and may for ${blocksMax}`;
    this.note(blocks / blocksMax, `${what}; they had ${trades} trades, and ${failures} orders that could not trade`);
  }
}
