/** X294: a liquidation ends within one slice of restored health, and tries every position that has a market. */

import { DOLLAR } from "../fixture.ts";
import { surplusOf } from "../outcomes/liquidations.ts";
import { figure } from "../profit/steps.ts";
import { Check, fillsOf, nameOf } from "./check.ts";
import type { SentBlock } from "./run.ts";
import type { Trader } from "./trader.ts";
import { Waits } from "./waits.ts";

export class LiquidationCheck extends Check {
  readonly #waits = new Waits(this.run);

  get isWaiting(): boolean {
    return !this.#waits.isEmpty;
  }

  afterBlock(block: SentBlock): void {
    for (const { kind, trader, market, blocks, blocksMax, isTried } of this.#waits.after(block)) {
      if (kind !== "liquidation" || isTried) continue;
      const what = `${trader.name} is below its margin, and ${nameOf(market)} gets no order beside a funded one`;
      this.note(blocks / blocksMax, `${what} for ${blocks} blocks, and may for ${blocksMax}`);
    }
    for (const trader of this.run.traders) this.#noteSurplus(trader, block);
  }

  #noteSurplus(trader: Trader, block: SentBlock): void {
    const { venue } = this.run;
    const account = { slot: venue.slotOf(trader.name), health: trader.health };
    const found = surplusOf(account, fillsOf(block), (market) => ({ contract: venue.contract(market), unit: DOLLAR }));
    if (found === undefined) return;
    const { sold, held, freed, surplus, share } = found;
    const what = `a liquidation closes ${figure(sold)} of the ${figure(held)} lots of ${trader.name}`;
    // Any surplus within a slice is ordinary, so it must not draw the search.
    this.note(
      share > 1 ? share : sold / held / 2,
      `${what}, and leaves ${figure(surplus)} above its margin where a slice frees ${figure(freed)}`,
    );
  }
}
