/** X150: no account at its initial margin is bankrupt after one move within the jump limit. Random portfolios are opened on the ledger,
 *  which gives their margin. They are then valued in steps of 0.05 %, now and later, with a pricing formula of this file's own. */

import t from "tap";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { BTC, DOLLAR, START_MS } from "../../margin/test/margin_fixture.ts";
import { SURFACE_POINTS } from "../wire/series.ts";
import { OptionsFixture } from "./options_fixture.ts";

const HOUR_MS = 3_600_000;
const YEAR_MS = 8_760 * HOUR_MS;
const STRIKES = [7_000, 8_000, 8_800, 9_300, 9_600, 9_900, 10_200, 10_400, 10_750, 11_100, 12_000, 13_500];
const PORTFOLIOS = 24;
/** With an initial rate of 15 %, the greatest jump limit that has no larger move in X40. */
const JUMP = 0.15;

/** Abramowitz and Stegun 26.2.17, within 10^-7. */
function cdf(x: number): number {
  const k = 1 / (1 + 0.2316419 * Math.abs(x));
  const series = k * (0.31938153 + k * (-0.356563782 + k * (1.781477937 + k * (-1.821255978 + k * 1.330274429))));
  const tail = (series * Math.exp((-x * x) / 2)) / Math.sqrt(2 * Math.PI);
  return x > 0 ? 1 - tail : tail;
}

function priceOf({ kind, strike, expiryMs }, { forward, timeMs, level, smile }): number {
  if (kind !== "call" && kind !== "put") return forward;
  const atTheMoney = level * Math.sqrt(Math.max(1e-12, (expiryMs - timeMs) / YEAR_MS));
  const deviation = atTheMoney * smile(Math.max(-6, Math.min(6, Math.log(strike / forward) / atTheMoney)));
  const d1 = Math.log(forward / strike) / deviation + deviation / 2;
  const call = forward * cdf(d1) - strike * cdf(d1 - deviation);
  return kind === "call" ? call : call - forward + strike;
}

/** Half are ratio spreads, whose loss has a sharp peak at the bought strike. Some get further legs. */
function legsOf(stream: Stream, series): [market: number, lots: number][] {
  const lots = (): number => 1_000 * stream.pick([1, 2, 5, 11, 30]);
  const any = (): [number, number] => [stream.chance(0.2) ? BTC : stream.pick(series).market, stream.pick([-1, 1]) * lots()];
  const others = Array.from({ length: stream.pick([0, 0, 1, 3]) }, any);
  if (stream.chance(0.5)) return [any(), any(), ...others];
  const sold = stream.pick(series.filter(({ kind, strike }) => kind !== "future" && Math.abs(strike - 10_000) <= 750));
  const isFurther = ({ kind, strike, expiryMs }) =>
    kind === sold.kind && expiryMs === sold.expiryMs && (kind === "put" ? sold.strike - strike : strike - sold.strike) > 0;
  const bought = stream.pick(series.filter(isFurther));
  return [[sold.market, -10_000], [bought.market, 1_000 * stream.pick([15, 22, 40, 100])], ...others];
}

/** For each portfolio, its greatest losses divided by its initial margin: within one move, and a third of those within three. */
function sharesOf(seed: number, revision: number): { within: number; beyond: number }[] {
  const stream = createStream(seed, "portfolios");
  const traders = Array.from({ length: PORTFOLIOS }, (_, at) => `trader ${at}`);
  const terms = { initialPpm: 150_000, capUnits: 100_000_000 };
  const fixture = new OptionsFixture({ revision, traders, jump: "15%", terms }).open("bob", 50_000_000);
  const level = stream.pick([0.2, 0.6, 1.5]);
  const skew = seed % 2;
  const smile = (point: number): number => 1 + skew * (0.03 * point * point - 0.04 * point);
  fixture.surface = { basis: 0, volatilities: SURFACE_POINTS.map((point) => Math.round(1e6 * level * smile(point))) };
  for (const hours of [stream.pick([1.5, 4]), stream.pick([24, 2_000])])
    fixture.list({ expiryMs: START_MS + hours * HOUR_MS, strikes: STRIKES });
  const { series } = fixture.ask("chain", { perpetual: BTC, expiryMs: 0 });
  return traders.map((name) => {
    fixture.open(name, 1_000_000);
    for (const [market, lots] of legsOf(stream, series)) {
      // An order is worth at least 10 dollars.
      const price = Math.max(100, series.find((each) => each.market === market)?.mark ?? 10_000);
      fixture.trade(lots > 0 ? name : "bob", lots > 0 ? "bob" : name, Math.abs(lots), { market, price });
    }
    const { initial, positions } = fixture.portfolio(name);
    const lossAt = (move: number, afterMs: number): number => {
      const market = { forward: 10_000 * (1 + move), timeMs: fixture.timeMs + afterMs, level, smile };
      return positions.reduce((loss, each) => loss + (each.size * (each.mark - priceOf(each, market)) * DOLLAR) / 10_000, 0);
    };
    const worstUpTo = (end: number): number => {
      const moves = Array.from({ length: Math.round(4_000 * end) + 1 }, (_, step) => step / 2_000 - end);
      const losses = moves.flatMap((move) => [1_000, HOUR_MS].map((afterMs) => lossAt(move, afterMs)));
      return Math.round(Math.max(...losses)) / Math.max(1, initial);
    };
    return { within: worstUpTo(JUMP), beyond: worstUpTo(3 * JUMP) / 3 };
  });
}

t.test("X150: initial margin covers every move within the jump limit, and a third of each up to three times that", async (t) => {
  for (let seed = 1; seed <= 14; seed++) {
    const shares = sharesOf(seed, 1);
    const within = Math.max(...shares.map((each) => each.within));
    const beyond = Math.max(...shares.map((each) => each.beyond));
    t.ok(within <= 1 && beyond <= 1, `seed ${seed}: the worst losses take ${within.toFixed(2)} and ${beyond.toFixed(2)} of the margin`);
  }
});

t.test("X40: at revision 0 the same check finds losses beyond the initial margin", async (t) => {
  t.ok([1, 2, 3].flatMap((seed) => sharesOf(seed, 0)).some(({ within }) => within > 1.5));
});

/** Alice's maintenance margin in dollars at both revisions, with these lots in puts by strike. */
function marginsOf(lots: Record<number, number>, { hours, volatilityAt = (_point: number) => 600_000 }): number[] {
  return [0, 1].map((revision) => {
    const fixture = new OptionsFixture({ revision }).open("alice", 1_000_000).open("bob", 1_000_000);
    fixture.surface = { basis: 0, volatilities: SURFACE_POINTS.map(volatilityAt) };
    const strikes = Object.keys(lots).map(Number);
    const markets = fixture.list({ expiryMs: START_MS + hours * HOUR_MS, hasFuture: false, kinds: "puts", strikes });
    for (const [at, market] of markets.entries()) {
      const size = lots[strikes[at]];
      fixture.tradeIn(market, size > 0 ? ["alice", "bob"] : ["bob", "alice"], Math.abs(size), Math.max(100, fixture.series(market).mark));
    }
    return Math.round(fixture.portfolio("alice").maintenance / DOLLAR);
  });
}

t.test("X150: within an hour of the expiry, the margin of a ratio spread is its loss at the bought strike", async (t) => {
  // Each also has 100 for 1 % of the sold puts, 10 for the marks of the bought ones, and a few dollars for the chord of the sold ones.
  t.same(marginsOf({ 7000: 100_000, 8500: -10_000 }, { hours: 0.5 }), [132, 606], "a third of 15 %, in the outer gap");
  t.same(marginsOf({ 9300: 100_000, 9900: -10_000 }, { hours: 0.5 }), [249, 716], "6 %, though the bought puts have time value now");
});

t.test("X150: a bought option counts without the higher volatility of its wing", async (t) => {
  const lots = { 8500: 100_000, 10000: -30_000 };
  const [, flat] = marginsOf(lots, { hours: 24 });
  const [, smiling] = marginsOf(lots, { hours: 24, volatilityAt: (point) => (point <= -4 ? 1_000_000 : 600_000) });
  t.ok(smiling >= flat, `${smiling} with a smile, and ${flat} without`);
});
