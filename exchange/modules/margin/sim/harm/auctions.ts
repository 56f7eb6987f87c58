/** X293: every auction ends, within a bound that orders which arrive later do not raise. */

import { Check, failuresOf, matchingOf, nameOf } from "./check.ts";
import type { SentBlock } from "./run.ts";
import { MARKET_BUDGETS, sum } from "./venue.ts";

export class AuctionCheck extends Check {
  /** By market. */
  readonly #stalls = new Map<number, { readonly orders: number; blocks: number }>();

  get isWaiting(): boolean {
    return this.#stalls.size > 0;
  }

  afterBlock(block: SentBlock): void {
    const { venue } = this.run;
    for (const contract of venue.contracts) {
      if (matchingOf(venue, contract) === "stalled") this.#noteStall(contract.market);
      else this.#stalls.delete(contract.market);
    }
    const failures = failuresOf(block);
    this.note(failures / (failures + MARKET_BUDGETS.endsMax) / 2, `a block removes ${failures} orders that cannot trade`);
  }

  #noteStall(market: number): void {
    const { venue, traders, groupOrders } = this.run;
    const stall = this.#stalls.get(market) ?? { orders: groupOrders + sum(traders, ({ name }) => venue.ordersOf(name).length), blocks: 0 };
    this.#stalls.set(market, stall);
    const blocksMax = 2 + Math.ceil(stall.orders / MARKET_BUDGETS.endsMax);
    const what = `an auction in ${nameOf(market)} is unfinished after ${++stall.blocks} blocks`;
    this.note(0.5 + stall.blocks / blocksMax / 2, `${what}, and may take ${blocksMax} for ${stall.orders} orders`);
  }
}
