/** What options cost in CPU time, without signatures and parsing: the first block of a second, which marks all series and values all
 *  portfolios, a block without transactions, and a block with one order. The last two are also measured on the chain before it has series.
 *  Run: node exchange/modules/options/bench/options_bench.ts [series] [portfolios] [revision] */

import process from "node:process";
import { medianOf } from "../../../../scripts/bench/harness.ts";
import { loadHasher } from "../../../../scripts/bench/ledger_bench.ts";
import { BTC, DOLLAR, op, order, type Plan, START_MS, START_PRICE, USD } from "../../margin/test/margin_fixture.ts";
import { OptionsFixture } from "../test/options_fixture.ts";

/** Medians of whole blocks, with the state root. */
export interface OptionsBenchReport {
  readonly series: number;
  readonly portfolios: number;
  readonly positions: number;
  /** The price moves by 0.5 % in every second. */
  readonly markMs: number;
  readonly idleMs: number;
  readonly idleWithoutSeriesMs: number;
  /** The marginal cost of an order of a portfolio that rests and is cancelled. */
  readonly orderUs: number;
}

const ROUNDS = 25;
/** An expiry has a call and a put at each. */
const STRIKES = Array.from({ length: 25 }, (_, index) => START_PRICE + 100 * (index - 12));
const POSITIONS = 10;
const LOTS = 1_000;

export async function benchOptions(
  given: Record<"series" | "portfolios", number> & { readonly revision?: number },
): Promise<OptionsBenchReport> {
  const { series, portfolios, revision = 0 } = given;
  const traders = Array.from({ length: portfolios }, (_, index) => `trader ${index}`);
  const fixture = new OptionsFixture({ traders, revision, hasher: await loadHasher(), terms: { capUnits: 500_000_000 } });
  const opening = [{ type: "subaccountOpen", subaccount: 0 } as const, op("deposit", { asset: USD, grains: 10_000 * DOLLAR })];
  fixture.must(...traders.map((name): Plan => [name, ...opening]));
  const idleWithoutSeriesMs = idleMsOf(fixture);
  const expiries = Array.from({ length: Math.ceil(series / (2 * STRIKES.length)) }, (_, index) => START_MS + (index + 4) * 7 * 86_400_000);
  for (const expiryMs of expiries) fixture.list({ expiryMs, hasFuture: false, strikes: STRIKES });
  const listed = fixture.ask("chain", { perpetual: BTC, expiryMs: 0 }).series;
  const planOf = (name: string, trader: number): Plan => {
    const orders = Array.from({ length: POSITIONS }, (_, index) => {
      const { market, mark } = listed[((trader >> 1) * 7 + index * 53) % listed.length] as (typeof listed)[number];
      const isBuying = (trader + index) % 2 === 0;
      return order(isBuying ? "buy" : "sell", LOTS, mark, { market, mode: isBuying ? "limit" : "postOnly" });
    });
    return [name, ...orders];
  };
  fixture.must(...traders.map(planOf));
  const positions = traders.flatMap((name) => fixture.portfolio(name).positions.filter(({ size }) => size !== 0)).length;
  const markMs = medianMsOf((round) => {
    fixture.report({ [BTC]: START_PRICE + 50 * (round % 2) });
    return blockMsOf(fixture, [], 1_000 - (fixture.timeMs % 1_000));
  });
  const idleMs = idleMsOf(fixture);
  const { market, mark } = listed[STRIKES.length] as (typeof listed)[number];
  const cancel = { type: "cancelAll", subaccount: 0, market, sides: "both" } as const;
  const ordersMs = medianMsOf(() =>
    blockMsOf(
      fixture,
      traders.map((name) => [name, order("buy", LOTS, mark - 50, { market }), cancel]),
      1,
    ),
  );
  return {
    series: listed.length,
    portfolios,
    positions,
    markMs,
    idleMs,
    idleWithoutSeriesMs,
    orderUs: (1_000 * (ordersMs - idleMs)) / portfolios,
  };
}

function blockMsOf(fixture: OptionsFixture, plans: readonly Plan[], afterMs: number): number {
  const block = fixture.block(plans, afterMs);
  const start = process.cpuUsage();
  fixture.ledger.execute(block);
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1_000;
}

const medianMsOf = (measure: (round: number) => number): number =>
  medianOf(Array.from({ length: ROUNDS }, (_, round) => measure(round)).slice(ROUNDS >> 1));

/** The mean of twenty blocks, since one is too short for the clock. */
const idleMsOf = (fixture: OptionsFixture): number =>
  medianMsOf(() => Array.from({ length: 20 }, () => blockMsOf(fixture, [], 1)).reduce((sum, ms) => sum + ms) / 20);

if (import.meta.main) {
  const [series = 500, portfolios = 1_000, revision = 0] = process.argv.slice(2).map(Number);
  const report = await benchOptions({ series, portfolios, revision });
  process.stdout.write(`${JSON.stringify(report, (_, value) => (typeof value === "number" ? Number(value.toPrecision(4)) : value), 2)}\n`);
}
