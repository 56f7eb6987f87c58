/** What tests and benchmarks of lending share: margin's fixture, in which the coin of the spot market is collateral. It follows the feed
 *  ETH/USD, so a lot begins at a dollar and counts for 80 cents. */

import * as reading from "../../../../chaos/modules/reading.ts";
import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import * as fixture from "../../margin/sim/fixture.ts";
import { lending } from "../api.ts";
import { LENDING_LIMITS, type LendingLimits } from "../limits.ts";
import { lendingWithLimits } from "../state/index.ts";

const { COIN, DOLLAR, SPOT, USD, idOf } = fixture;

type Operations = typeof lending.operations;
type Queries = typeof lending.queries;
type Output<K extends keyof Queries> = InferShape<Queries[K]["output"]>;

export const PARAMETERS = { collateral: `ETH/USD:${SPOT}:20%:1000000`, periodSeconds: 60 };

export interface LendingOptions extends fixture.FixtureOptions {
  readonly lendingLimits?: Partial<LendingLimits>;
  readonly parameters?: Partial<typeof PARAMETERS>;
  /** False: the chain has the module's code, and no plan has activated it. */
  readonly isActive?: boolean;
}

export const op = <K extends keyof Operations>(name: K, input: ValuesOf<Operations[K]>) => fixture.slotsOf(lending, name, input);
export const post = (lots: number, subaccount = 0) => op("post", { subaccount, market: SPOT, lots });
export const release = (lots: number, subaccount = 0) => op("release", { subaccount, market: SPOT, lots });
export const supply = (dollars: number) => op("supply", { asset: USD, grains: dollars * DOLLAR });
export const withdraw = (dollars: number, subaccount = 0) => fixture.op("withdraw", { subaccount, grains: dollars * DOLLAR });

export function eventsOf({ result }: Pick<fixture.Outcome, "result">): readonly ({ readonly name: string } & Values)[] {
  return reading.eventsOf(lending, result.moduleEvents);
}

export class LendingFixture extends fixture.MarginFixture {
  constructor({ lendingLimits, parameters, isActive = true, later = [], ...options }: LendingOptions = {}) {
    const state = lendingWithLimits({ ...LENDING_LIMITS, ...lendingLimits });
    super({ ...options, later: [...later, isActive ? { state, parameters: { ...PARAMETERS, ...parameters } } : { state }] });
  }

  ask<K extends keyof Queries>(name: K, input: Values<Queries[K]["input"]>): Output<K> {
    const result = fixture.activeOf(this.ledger, lending).query(name, input);
    if (!result.ok) throw new Error(`${name} failed: ${result.message}`);
    return result.output as Output<K>;
  }

  get pool(): Output<"pools">["pools"][number] {
    return this.ask("pools", {}).pools[0] as Output<"pools">["pools"][number];
  }

  get listing(): Output<"collateral">["assets"][number] {
    return this.ask("collateral", {}).assets[0] as Output<"collateral">["assets"][number];
  }

  account(name: string, subaccount = 0): Output<"account"> {
    return this.ask("account", { owner: idOf(name), subaccount });
  }

  lender(name: string): Output<"lender"> {
    return this.ask("lender", { owner: idOf(name), asset: USD });
  }

  /** Opens a subaccount, posts so many lots, and withdraws so many dollars. */
  borrow(name: string, { lots, dollars = 0, subaccount = 0 }: { lots: number; dollars?: number; subaccount?: number }): this {
    const loan = dollars === 0 ? [] : [withdraw(dollars, subaccount)];
    this.must([name, { type: "subaccountOpen", subaccount }, post(lots, subaccount), ...loan]);
    return this;
  }

  /** Gives subaccount 9 of this trader both assets of the spot market. */
  fundSpot(name: string): this {
    const deposits = [USD, COIN].map((asset) => ({ type: "deposit", subaccount: 9, asset, grains: 10 ** 14 }) as const);
    this.must([name, { type: "subaccountOpen", subaccount: 9 }, ...deposits]);
    return this;
  }

  /** A bid in the spot market, after `fundSpot`. */
  bid(name: string, size: number, price: number): void {
    this.must([name, fixture.order("buy", size, price, { subaccount: 9, market: SPOT, mode: "postOnly" })]);
  }

  /** Runs so many seconds at these prices, and returns the module's events. */
  seconds(count: number, prices: Readonly<Record<number, number>> = {}): ReturnType<typeof eventsOf> {
    return Array.from({ length: count }, () => eventsOf(this.second(prices))).flat();
  }
}
