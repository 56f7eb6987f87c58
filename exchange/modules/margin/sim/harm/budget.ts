/** X292: whenever a block runs out of capacity, its events show the paid trades or the old orders that have used it. */

import { Check, endsOf, failuresOf, fillsOf, matchingOf, nameOf } from "./check.ts";
import type { SentBlock } from "./run.ts";
import { MARKET_BUDGETS } from "./venue.ts";

export class BudgetCheck extends Check {
  /** The orders that have rested, by subaccount and id. */
  readonly #known = new Set<string>();

  afterBlock(block: SentBlock): void {
    const { venue } = this.run;
    const { endsMax, marketTradesMax } = MARKET_BUDGETS;
    const rested = block.marketEvents.filter((event) => event.type === "rested");
    const arrived = rested.filter(({ subaccount, id }) => this.#known.size < this.#known.add(`${subaccount}/${id}`).size);
    const ends = endsOf(block);
    // An order that rests again has been moved, which is as much work as ending it.
    const removed = ends.length + rested.length - arrived.length;
    const trades = fillsOf(block).length;
    const failures = failuresOf(block);
    this.note(Math.min(1, failures / endsMax) / 2, `a block removes ${failures} orders that cannot trade`);
    for (const contract of venue.contracts) {
      const { market } = contract;
      const isStalled = matchingOf(venue, contract) === "stalled";
      if (trades >= marketTradesMax || !(isStalled || ends.some((end) => end.market === market && end.why === "room"))) continue;
      const brought = arrived.filter((order) => order.market === market).length;
      const what = `${isStalled ? "an auction" : "a taker"} in ${nameOf(market)} runs out of capacity`;
      const used = `after ${removed} removals and ${trades} trades, although the block has ${endsMax} and new orders brought ${brought}`;
      this.note((endsMax + brought) / Math.max(1, removed), `${what} ${used}`);
    }
  }
}
