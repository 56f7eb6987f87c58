/** Runs margin's comparison with the options module and its model added: random series, surfaces, portfolios and vaults. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { margin } from "../../margin/api.ts";
import { GUARDIAN, REPORTERS, type Sending, VENUE } from "../../margin/sim/chain.ts";
import { type Comparison, compareMargin } from "../../margin/sim/comparison.ts";
import { SERIES_BRANCHES } from "../../margin/sim/model/branches.ts";
import type { FeedPrice } from "../../oracles/wire/feeds.ts";
import { options } from "../api.ts";
import { OPTIONS_LIMITS, type OptionsLimits } from "../limits.ts";
import { optionsWithLimits } from "../state/index.ts";
import { encodeSurfaces, SURFACE_POINTS, type Surface } from "../wire/series.ts";
import type { Model } from "./model/store.ts";
import { randomSending } from "./random_operations.ts";
import { OptionsTestOracle } from "./test_oracle.ts";

/** So few series that random traders meet in their books. */
const LIMITS: OptionsLimits = { ...OPTIONS_LIMITS, seriesMax: 18, portfoliosMax: 11 };
const NARROW_LIMITS: OptionsLimits = {
  seriesMax: 10,
  expiriesMax: 4,
  dailySeriesMax: 40,
  marketNumberMax: 60,
  portfoliosMax: 8,
  settledMax: 2,
  unreservedMax: OPTIONS_LIMITS.unreservedMax,
  vaultsMax: 2,
  shareholdingsMax: 4,
};

/** X448: so little that random traders pass it. */
const LOW_UNRESERVED = { unreservedMax: 2 ** 28 };

/** A venue that switches first builds up portfolios, and has its last day so much later. */
const DRAWS_BEFORE_SWITCH = 1_000;
const SWITCH_MS = 30_000;

/** As `compareMargin`. `reached` has only the branches and results that need series. Every fourth seed has narrow limits.
 *  Of the seeds 50 to 59, 130 to 139 and so on, the even ones are founded with segregated margin, and the odd ones switch to it.
 *  The last two of each ten soon need the reserve of X448. */
export function compareOptions(given: Omit<Parameters<typeof compareMargin>[0], "later">): Comparison {
  const limits = { ...(given.seed % 4 === 0 ? NARROW_LIMITS : LIMITS), ...(given.seed % 10 >= 8 && LOW_UNRESERVED) };
  const testOracle = new OptionsTestOracle(limits);
  const surfaces = new RandomSurfaces(createStream(given.seed, "surfaces"));
  const isSegregating = Math.floor(given.seed / 10) % 8 === 5;
  const kind = given.seed % 2 === 0 ? "segregated" : "portfolio";
  let draws = 0;
  const { blocks, operations, difference, reached } = compareMargin({
    ...given,
    later: {
      state: optionsWithLimits(limits),
      parameters: { windowSeconds: 9, restSeconds: 40 },
      model: testOracle,
      ...(isSegregating && { setting: { margin: kind, version: margin.version } }),
      draw({ stream, store, timeMs }) {
        if (isSegregating && store.segregation === undefined && ++draws > DRAWS_BEFORE_SWITCH) {
          const operations = slotsOf(margin, "segregateMargin", { lastDayMs: timeMs + SWITCH_MS });
          return { sender: VENUE, operations, count: 1 };
        }
        const sending = stream.chance(0.5) ? randomSending({ stream, timeMs, model: testOracle.model as Model }) : undefined;
        return sending && { ...sending, count: 1 };
      },
      reports: (prices, timeMs) => surfaces.reports(testOracle.model as Model, prices, timeMs),
    },
  });
  const ofSeries = [...reached].filter(([name]) => SERIES_BRANCHES.some((branch) => branch === name));
  return { blocks, operations, difference, reached: new Map([...testOracle.reached, ...ofSeries]) };
}

/** Smiles whose level drifts and jumps, with stretches of silence and of absurd forwards. The first reporter lies. */
class RandomSurfaces {
  readonly #stream: Stream;
  #level = 600_000;
  #phase: "calm" | "silent" | "absurd" = "calm";

  constructor(stream: Stream) {
    this.#stream = stream;
  }

  reports({ own }: Model, prices: readonly FeedPrice[], timeMs: number): readonly Sending[] {
    const stream = this.#stream;
    if (stream.chance(0.06)) this.#level = stream.pick([100_000, 400_000, 600_000, 900_000, 3_000_000]);
    if (stream.chance(this.#phase === "calm" ? 0.015 : 0.15))
      this.#phase = this.#phase === "calm" ? stream.pick(["silent", "absurd"] as const) : "calm";
    if (this.#phase === "silent") return [];
    const surfaces = prices.flatMap(({ feed, price }) => {
      const times = new Set(own.expiries.filter(({ perpetual }) => perpetual.listing.feed === feed).map(({ expiryMs }) => expiryMs));
      return [...times].map((expiryMs) => ({ feed, expiryMs, forward: price * (this.#phase === "absurd" ? 2.1 : 1.002) }));
    });
    return REPORTERS.flatMap((reporter, index) => {
      if (surfaces.length === 0 || stream.chance(0.05)) return [];
      const report = { timeMs, surfaces: encodeSurfaces(surfaces.map((each) => this.#noisy(each, index === 0 ? 0.5 : 0.002))) };
      const odd = stream.pick([{ timeMs: timeMs - 6_000 }, { timeMs: timeMs - 2_000 }, { surfaces: report.surfaces.subarray(1) }]);
      const operations = slotsOf(options, "report", stream.chance(0.04) ? { ...report, ...odd } : report);
      return { sender: stream.chance(0.01) ? GUARDIAN : reporter, operations };
    });
  }

  #noisy({ feed, expiryMs, forward }: Omit<Surface, "volatilities">, noise: number): Surface {
    const off = (value: number): number => Math.ceil(value * (1 + noise * (this.#stream.real() - 0.5)));
    const volatilities = SURFACE_POINTS.map((point) => off(this.#level * (1 - 0.04 * point + 0.03 * point * point)));
    return { feed, expiryMs, forward: off(forward), volatilities };
  }
}
