/** X293: stops, liquidations and closes reach the maker's order within their bound, and every auction ends. */

import { Check, failuresOf, fillsOf, matchingOf, nameOf } from "./check.ts";
import type { SentBlock } from "./run.ts";
import type { Trader } from "./trader.ts";
import { MARKET_BUDGETS, sum } from "./venue.ts";
import { type Wait, Waits } from "./waits.ts";

export class ExitCheck extends Check {
  readonly #waits = new Waits(this.run);
  /** By market. */
  readonly #stalls = new Map<number, { readonly orders: number; blocks: number }>();

  get isWaiting(): boolean {
    return !this.#waits.isEmpty || this.#stalls.size > 0;
  }

  afterBlock(block: SentBlock): void {
    const { venue } = this.run;
    for (const wait of this.#waits.after(block)) this.#noteWait(wait);
    for (const contract of venue.contracts) {
      if (matchingOf(venue, contract) === "stalled") this.#noteStall(contract.market);
      else this.#stalls.delete(contract.market);
    }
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

  #noteStall(market: number): void {
    const { venue, traders, groupOrders } = this.run;
    const stall = this.#stalls.get(market) ?? { orders: groupOrders + sum(traders, ({ name }) => venue.ordersOf(name).length), blocks: 0 };
    this.#stalls.set(market, stall);
    const blocksMax = 2 + Math.ceil(stall.orders / MARKET_BUDGETS.endsMax);
    const what = `an auction in ${nameOf(market)} is unfinished after ${++stall.blocks} blocks`;
    this.note(0.5 + stall.blocks / blocksMax / 2, `${what}, and may take ${blocksMax} for ${stall.orders} orders`);
  }
}
