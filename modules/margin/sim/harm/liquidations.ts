/** X294: a liquidation ends within one slice of restored health, and tries every position that has a market. */

import { DOLLAR } from "../fixture.ts";
import { figure } from "../profit/steps.ts";
import { Check, fillsOf, isLiquidationId, nameOf } from "./check.ts";
import type { SentBlock } from "./run.ts";
import type { Trader } from "./trader.ts";
import { dollarsOf, lotsOf, sizeOf, sum } from "./venue.ts";
import { Waits } from "./waits.ts";

const SLICE_SHARE = 0.2;
const SLICE_DOLLARS_MIN = 1_000;
/** Rounding, and the least maintenance margin of two positions. */
const TOLERANCE_DOLLARS = 11;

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

  /** The last slice began below maintenance margin, so the account cannot end further above it than one slice frees. */
  #noteSurplus(trader: Trader, block: SentBlock): void {
    const { venue } = this.run;
    const { health, exitSide } = trader;
    const slot = venue.slotOf(trader.name);
    const party = exitSide === "buy" ? "buyer" : "seller";
    const fills = fillsOf(block).filter((fill) => fill[party].subaccount === slot);
    if (fills.length === 0 || !fills.every((fill) => isLiquidationId(fill[party].id, fill.market))) return;
    const slices = fills.map(({ market, price, size, [party]: { fee } }) => {
      const contract = venue.contract(market);
      const sold = sum(fills, (fill) => (fill.market === market ? fill.size : 0));
      const held = Math.abs(sizeOf(health, market)) + sold;
      const lots = Math.max(Math.ceil(SLICE_SHARE * held), lotsOf(contract, SLICE_DOLLARS_MIN));
      const ticks = (contract.mark * contract.maintenancePpm) / 1e6 + (exitSide === "sell" ? 1 : -1) * (price - contract.mark);
      return { sold, held, freed: dollarsOf(contract, lots, ticks) - (lots * fee) / size / DOLLAR };
    });
    const { sold, held, freed } = slices.reduce((most, each) => (each.freed > most.freed ? each : most));
    const surplus = (health.equity - health.maintenance) / DOLLAR;
    const share = surplus / (Math.max(0, freed) + TOLERANCE_DOLLARS);
    const what = `a liquidation closes ${figure(sold)} of the ${figure(held)} lots of ${trader.name}`;
    // Any surplus within a slice is ordinary, so it must not draw the search.
    this.note(
      share > 1 ? share : sold / held / 2,
      `${what}, and leaves ${figure(surplus)} above its margin where a slice frees ${figure(freed)}`,
    );
  }
}
