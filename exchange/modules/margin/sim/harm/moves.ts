/** X291: draws and varies steps from one table of their fields. Each seed prefers one owner, market and side, and uses a random subset of
 *  the kinds of steps (swarm testing). */

import type { Stream } from "../../../../../chaos/trace/streams.ts";
import type { Moves } from "../../../../../simulator/profit/target.ts";
import { BLOCK_ORDERS_MAX, PHASES, type Step, stepSchema } from "./steps.ts";

type Value = string | number | boolean;
type Fields = Readonly<Record<string, Value>>;
type Move = Step["move"];

/** The kinds of steps that a goal needs: a first plan has `first`, then some of `common` and of the seed's own kinds, and then `last`. */
export interface Outline {
  readonly first: readonly Move[];
  readonly common: readonly Move[];
  readonly last: readonly Move[];
  /** Further kinds that the climb may add. */
  readonly later?: readonly Move[];
}

/** By field, where a search begins. Numbers then vary freely. */
const VALUES: Readonly<Record<string, readonly Value[]>> = {
  who: ["small", "medium", "large"],
  when: ["once", "once", "always", ...PHASES],
  market: ["coin", "token"],
  feed: ["coin", "token", "peg"],
  side: ["buy", "sell"],
  mode: ["atTouch", "atTouch", "postOnly", "limit", "limit", "immediateOrCancel"],
  isReduceOnly: [false, false, true],
  count: [1, 16, 80, BLOCK_ORDERS_MAX],
  each: [12, 12, 12, 500, 10_000, 300_000],
  worse: [0, 0, 0, 0.4, 2, 9, -2],
  lifeMs: [0, 0, 0, 0, 1_100],
  distance: [0.5, 2, 5],
  limit: [1, 1_000_000],
  dollars: [20, 2_000, 500_000],
  leverage: [0.3, 5, 9, 9.7, 9.7],
  coin: [0, 100_000, 500_000, 500_000],
  token: [0, 0, 100_000, 500_000],
  stop: [0, 0, 1, 3],
  resting: [0, 0, 0, 0, 0, 0, 20, 256],
  restingKind: ["exits", "entries"],
  cancelsFirst: [false, true],
  percent: [-99, -98.7, -30, -9, -9, -6, -6, -6, -2.5, -2.5, 6],
  seconds: [1, 1, 2, 4, 8],
  isAwaited: [true, true, false],
  depth: [0, 20_000, 2_000_000],
  spread: [0.1, 1, 2],
  batchSeconds: [1, 5],
  outageSeconds: [10, 600],
  blocks: [1, 2, 9],
};

/** What shrinking tries. */
const PLAIN: Fields = {
  when: "once",
  worse: 0,
  lifeMs: 0,
  isReduceOnly: false,
  count: 1,
  resting: 0,
  stop: 0,
  coin: 0,
  token: 0,
  seconds: 1,
};
const FRACTIONAL = ["worse", "distance", "leverage", "stop", "percent", "spread"];
const FIELDS = new Map(stepSchema.options.map(({ shape }) => [shape.move.value, Object.keys(shape).filter((name) => name !== "move")]));
/** After a lower cap no position opens, so a first plan has none. */
const SWARMED_KINDS = [...FIELDS.keys()].filter((move) => move !== "cap");
const SWARMED = ["count", "each", "stop", "lifeMs", "isReduceOnly"];
const PREFERRED_CHANCE = 0.9;
/** In the other seeds, positions are long and prices fall. */
const RISE_CHANCE = 0.25;
const FIRST_PLANS = 32;

const isStep = (given: unknown): given is Step => stepSchema.safeParse(given).success;

export function movesOf(stream: Stream, { first, common, last, later = [] }: Outline): Moves<Step> {
  const anyValue = (name: string): Value => stream.pick(VALUES[name] ?? []);
  const kinds = [...common, ...stream.shuffled(SWARMED_KINDS).slice(0, stream.between(1, 4))];
  const market = anyValue("market");
  const side = stream.chance(RISE_CHANCE) ? "sell" : "buy";
  const preferred: Fields = {
    ...Object.fromEntries(SWARMED.filter(() => stream.chance(0.5)).map((name) => [name, anyValue(name)])),
    who: anyValue("who"),
    market,
    side,
    feed: kinds.includes("post") && stream.chance(1 / 3) ? "peg" : market,
    // An honest trader holds the preferred market, and in half of the seeds nothing else.
    ...(stream.chance(0.5) && { coin: 0, token: 0 }),
    [market as string]: 500_000,
  };
  function sampleValue(name: string): Value {
    const value = (stream.chance(PREFERRED_CHANCE) ? preferred[name] : undefined) ?? anyValue(name);
    return name === "percent" && side === "sell" ? -value : value;
  }
  const draw = (move: Move): Step =>
    stepSchema.parse({ move, ...Object.fromEntries((FIELDS.get(move) ?? []).map((name) => [name, sampleValue(name)])) });

  function varyValue(name: string, value: Value): Value {
    if (typeof value !== "number" || value === 0 || stream.chance(0.5)) return anyValue(name);
    const varied = Number((value * (1 + (2 * stream.real() - 1) * stream.pick([0.1, 0.4, 1]))).toPrecision(3));
    return FRACTIONAL.includes(name) ? varied : Math.ceil(varied);
  }

  return {
    firstPlans: FIRST_PLANS,
    sampleStep: () => draw(stream.pick([...kinds, ...later])),
    samplePlan: () => [...first, ...Array.from({ length: stream.between(2, 5) }, () => stream.pick(kinds)), ...last].map(draw),
    vary(plan, at) {
      const step: Fields = plan[at] as Step;
      for (;;) {
        const name = stream.pick(Object.keys(step).filter((each) => each !== "move"));
        const varied = { ...step, [name]: varyValue(name, step[name] as Value) };
        if (varied[name] !== step[name] && isStep(varied)) return plan.with(at, varied);
      }
    },
  };
}

export function simplerSteps(step: Step): readonly Step[] {
  const names = Object.entries(step).flatMap(([name, value]) => (name in PLAIN && PLAIN[name] !== value ? [name] : []));
  return names.map((name) => ({ ...step, [name]: PLAIN[name] }));
}
