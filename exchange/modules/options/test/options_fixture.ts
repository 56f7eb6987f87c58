/** What tests and benchmarks of options share: margin's fixture with the options module, and reporters whose surfaces a test sets. */

import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { Layout, Values } from "../../../../types/modules/declaration.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import type { FixtureOptions, Outcome, Plan } from "../../margin/test/margin_fixture.ts";
import { activeOf, BTC, idOf, MarginFixture, REPORTERS, SPOT, START_MS, slotsOf } from "../../margin/test/margin_fixture.ts";
import { options } from "../api.ts";
import { OPTIONS_LIMITS, type OptionsLimits } from "../limits.ts";
import { optionsWithLimits } from "../state/index.ts";
import { encodeStrikes, encodeSurfaces, REPORT_SURFACES_MAX, SURFACE_POINTS } from "../wire/series.ts";

type Operations = typeof options.operations;
type Queries = typeof options.queries;
type Output<K extends keyof Queries> = InferShape<Queries[K]["output"]>;
type Listing = Partial<Omit<ValuesOf<Operations["list"]>, "strikes">> & { readonly strikes?: readonly number[] };

export const PARAMETERS = { windowSeconds: 6, restSeconds: 4 };
/** A quarter of a year after the start, and a time that a test can wait for. */
export const FAR_MS = START_MS + (365 * 86_400_000) / 4;
export const NEAR_MS = START_MS + 20_000;

export const optionsOp = <K extends keyof Operations>(name: K, input: ValuesOf<Operations[K]>) => slotsOf(options, name, input);

/** A future, and a call and a put at 100.00, on BTC at FAR_MS, unless `listing` says otherwise. */
export function listOp({ strikes = [10_000], ...listing }: Listing = {}): ReturnType<typeof slotsOf> {
  const terms = { perpetual: BTC, expiryMs: FAR_MS, batchMs: 0, hasFuture: true, kinds: "both" } as const;
  return optionsOp("list", { ...terms, ...listing, strikes: encodeStrikes(strikes) });
}

/** The events of the options module in a block. */
export function optionsEventsOf({ result }: Outcome): ({ readonly name: string } & Values)[] {
  const layouts = Object.values(options.events) as readonly Layout[];
  const own = (result.moduleEvents ?? []).filter(({ module }) => module === options.id);
  return own.map(({ event, payload }) => ({ name: layouts[event]?.name ?? "", ...layouts[event]?.decode(payload, 0) }));
}

export class OptionsFixture extends MarginFixture {
  /** What the reporters send with each `second` for every expiry. The forward is the price plus `basis`. */
  surface: { readonly basis: number; readonly volatilities: readonly number[] } | undefined = {
    basis: 0,
    volatilities: SURFACE_POINTS.map(() => 600_000),
  };

  /** With `isPlanned`, the module waits for an upgrade plan. */
  constructor(given: FixtureOptions & { readonly optionsLimits?: Partial<OptionsLimits>; readonly isPlanned?: boolean } = {}) {
    const state = optionsWithLimits({ ...OPTIONS_LIMITS, ...given.optionsLimits });
    super({ ...given, later: [given.isPlanned ? { state } : { state, parameters: PARAMETERS }, ...(given.later ?? [])] });
  }

  override report(changes: Readonly<Record<number, number>> = {}): void {
    super.report(changes);
    const { surface } = this;
    if (surface === undefined || activeOf(this.ledger, options) === undefined) return;
    const surfaces = this.ask("expiries", {}).expiries.flatMap(({ perpetual, expiryMs }) => {
      const price = this.prices[perpetual] ?? 0;
      return price === 0 ? [] : [{ feed: perpetual - SPOT, expiryMs, forward: price + surface.basis, volatilities: surface.volatilities }];
    });
    for (let at = 0; at < surfaces.length; at += REPORT_SURFACES_MAX) {
      const report = optionsOp("report", {
        timeMs: this.timeMs + 1,
        surfaces: encodeSurfaces(surfaces.slice(at, at + REPORT_SURFACES_MAX)),
      });
      this.run(REPORTERS.map((reporter): Plan => [reporter, report]));
    }
  }

  /** Lists series, and returns their markets once they have marks. */
  list(listing: Listing = {}): number[] {
    const markets = optionsEventsOf(this.must(["venue", listOp(listing)])).map(({ market }) => market as number);
    this.second();
    return markets;
  }

  /** Runs `second` until this time. */
  until(timeMs: number): Outcome[] {
    const outcomes: Outcome[] = [];
    while (this.timeMs < timeMs) outcomes.push(this.second());
    return outcomes;
  }

  /** `trade` in a series, at its mark unless a price is given. */
  tradeIn(market: number, [buyer, seller]: readonly [string, string], size: number, price = this.series(market).mark): Outcome {
    return this.trade(buyer, seller, size, { market, price });
  }

  /** A query of the options module. */
  ask<K extends keyof Queries>(name: K, input: Values<Queries[K]["input"]>, ledger: Ledger = this.ledger): Output<K> {
    const result = activeOf(ledger, options).query(name, input);
    if (!result.ok) throw new Error(`${name} failed: ${result.message}`);
    return result.output as Output<K>;
  }

  series(market: number): Output<"chain">["series"][number] {
    return this.ask("chain", { perpetual: 0, expiryMs: 0 }).series.find(
      (each) => each.market === market,
    ) as Output<"chain">["series"][number];
  }

  portfolio(name: string, subaccount = 0): Output<"portfolio"> {
    return this.ask("portfolio", { owner: idOf(name), subaccount });
  }

  override sizeOf(name: string, market: number = BTC, subaccount = 0): number {
    return this.portfolio(name, subaccount).positions.find((position) => position.market === market)?.size ?? 0;
  }
}
