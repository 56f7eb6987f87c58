/** X296: an honest trader's cancels and closes are never refused for lack of room, nor because of its own orders. */

import { Check, endsOf, failuresOf, fillsOf, nameOf } from "./check.ts";
import type { SentBlock } from "./run.ts";
import { MARKET_BUDGETS, sizeOf } from "./venue.ts";

export class CloseCheck extends Check {
  afterBlock(block: SentBlock): void {
    const { venue, traders } = this.run;
    for (const trader of traders) {
      const { name, closes } = trader;
      for (const [at, [sender, operation]] of block.plans.entries()) {
        if (sender !== name || operation === undefined || !("type" in operation)) continue;
        const isClose = operation.type === "place" && operation.id === closes.get(operation.market)?.id;
        if (!isClose && operation.type !== "cancelAll") continue;
        const code = block.codes[at];
        // The position may have passed to the fund before the block's transactions.
        const isNeeded = !isClose || sizeOf(trader.health, operation.market) !== 0;
        if (code !== "ok" && isNeeded)
          this.note(2, `a ${isClose ? "close" : "cancel"} of ${name} gets ${code} beside its ${venue.ordersOf(name).length} orders`);
        const met = failuresOf(block) + fillsOf(block).length;
        this.note((met + 1) / (met + MARKET_BUDGETS.endsMax), `${name} leaves in a block that meets ${met} orders`);
      }
      for (const { id, market, why } of endsOf(block)) {
        if (id === closes.get(market)?.id && (why === "room" || why === "sameOwner"))
          this.note(2, `a close of ${name} in ${nameOf(market)} ends with ${why}`);
      }
    }
  }
}
