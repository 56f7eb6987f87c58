/** X291: an honest trader's transactions, and what it has asked for. */

import type { Side } from "../../../../../types/markets/terms.ts";
import { ALL_MARKETS } from "../../../../types/markets/markets.ts";
import type { Plan } from "../fixture.ts";
import { opening } from "../profit/venue.ts";
import { oppositeOf, type StepOf } from "./steps.ts";
import { type Health, lotsOf, MARKET_NAMES, MARKETS, range, type Venue, worsened } from "./venue.ts";

/** Of the limits of stops and closes. */
const SLIPPAGE_PERCENT = 5;
const RESTING_PERCENT = 8;
const RESTING_DOLLARS = 12;

export class Trader {
  readonly name: string;
  /** The side on which it leaves its positions. */
  readonly exitSide: Side;
  /** By market, the stops that the chain has accepted, whether or not it still has them. */
  readonly stops = new Map<number, { readonly triggerPrice: number; readonly limit: number }>();
  /** By market, its last closing order. */
  readonly closes = new Map<number, { readonly id: number; readonly price: number }>();
  readonly #venue: Venue;
  readonly #step: StepOf<"trader">;

  constructor(venue: Venue, name: string, step: StepOf<"trader">) {
    this.#venue = venue;
    this.#step = step;
    this.name = name;
    this.exitSide = oppositeOf(step.side);
  }

  get health(): Health {
    return this.#venue.health(this.name);
  }

  get positions(): Health["positions"] {
    return this.health.positions.filter(({ size }) => size !== 0);
  }

  /** It trades with the dealer at the mark. */
  open(): readonly Plan[] {
    const venue = this.#venue;
    const step = this.#step;
    const trades = MARKET_NAMES.filter((name) => step[name] > 0).flatMap((name): Plan[] => {
      const contract = venue.contract(MARKETS[name]);
      const terms = { market: contract.market, size: lotsOf(contract, step[name]), price: contract.mark };
      return [
        ["dealer", venue.order({ ...terms, side: this.exitSide, mode: "postOnly" })],
        [this.name, venue.order({ ...terms, side: step.side })],
      ];
    });
    return [opening(this.name, 1 + Math.ceil((step.coin + step.token) / step.leverage)), ...trades];
  }

  /** Its stops and resting orders. Call `noteStops` after their block. */
  protect(): readonly Plan[] {
    const venue = this.#venue;
    const { stop, resting, restingKind } = this.#step;
    const operations = this.positions.flatMap(({ market, mark, size }) => {
      const kind = restingKind === "exits" ? ({ side: this.exitSide, isReduceOnly: true } as const) : { side: this.#step.side };
      const terms = { market, size: lotsOf(venue.contract(market), RESTING_DOLLARS), price: worsened(mark, kind.side, -RESTING_PERCENT) };
      const orders = range(resting).map(() => venue.order({ ...kind, ...terms, mode: "postOnly" }));
      if (stop === 0) return orders;
      const triggerPrice = worsened(mark, this.exitSide, stop);
      const limit = worsened(triggerPrice, this.exitSide, SLIPPAGE_PERCENT);
      return [venue.stop({ subaccount: 0, market, side: this.exitSide, triggerPrice, limit, size: Math.abs(size) }), ...orders];
    });
    const leave: Plan = ["dealer", { type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" }];
    return operations.length === 0 ? [leave] : [leave, [this.name, ...operations]];
  }

  noteStops(): void {
    for (const trigger of this.health.triggers) this.stops.set(trigger.market, trigger);
  }

  close({ cancelsFirst }: StepOf<"close">): readonly Plan[] {
    const side = this.exitSide;
    const closes = this.positions.map(({ market, mark, size }): Plan => {
      const price = worsened(mark, side, SLIPPAGE_PERCENT);
      const order = this.#venue.order({ market, side, size: Math.abs(size), price, isReduceOnly: true });
      this.closes.set(market, order);
      return [this.name, order];
    });
    return cancelsFirst ? [[this.name, { type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" }], ...closes] : closes;
  }
}
