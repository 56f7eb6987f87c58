/** X480: draws and varies plans. A plan sets the venue up, opens positions, and then has a few rounds in which prices move, the group
 *  acts, and time passes. Each plan uses a random subset of the accounts, contracts and kinds of steps (swarm testing). */

import type { Stream } from "../../../../../../chaos/trace/streams.ts";
import type { Moves } from "../../../../../../simulator/profit/target.ts";
import { ACCOUNTS, type Contract, EXPIRIES, isPerpetual, PERPETUALS, SERIES_KINDS, type Step, stepSchema } from "./steps.ts";

type Value = string | number;
type Fields = Readonly<Record<string, Value>>;
type Move = Step["move"];

const VALUES: Readonly<Record<string, readonly Value[]>> = {
  from: ["each", "each", ...ACCOUNTS],
  feed: PERPETUALS,
  side: ["buy", "sell"],
  dollars: [10_000, 200_000, 200_000, 2_000_000],
  lots: [20_000, 300_000, 1_000_000, 1_000_000, 4_000_000],
  offset: [0, 0, 0, 0, 0, 0, 1, -1, 8, -8],
  seconds: [1, 1, 1, 1, 4, 12],
  basis: [0, 0, -40, 50],
  volatility: [0, 5, 60, 60, 300],
  skew: [0, 0, 60],
  waitSeconds: [1, 1, 5, 5, 5, 5, 20, 20, 70, 70, 380],
};
/** X280: a fall of 24 % and a rise of 31 % are far, and wait for six minutes. */
const PERCENTS = [-4, -9, -15, -15, -20, -20, -22, -22, -22, -24, -40, 4, 15, 15, 25, 25, 29, 29, 29, 31, 120];
const STRIKES = [50, 80, 95, 100, 105, 120, 180];
const RARE: readonly Move[] = [
  ...(["deposit", "withdraw", "move", "order", "stop", "offer", "takeOver", "takeFromFund", "release"] as const),
  ...(["redeem", "settleEarly", "maker", "backstop"] as const),
];
const FIELDS = new Map(stepSchema.options.map(({ shape }) => [shape.move.value, Object.keys(shape).filter((name) => name !== "move")]));
/** Who trades what in a group that keeps its products apart. */
const ROLES = { perpetuals: ["A", "B", "C"], series: ["D", "E"], collateral: ["F"] } as const;

/** `apartChance` of the groups mostly keep their products apart, so that no rule passes by refusing everything. */
export function movesOf(stream: Stream, { apartChance }: { readonly apartChance: number }): Moves<Step> {
  const sampleStep = (plan: readonly Step[]): Step => {
    const sampler = new Sampler(stream, apartChance, plan);
    return stream.chance(0.3) ? sampler.draw(stream.pick(["prices", "surface", "wait"] as const)) : sampler.action();
  };
  return {
    // X486: with fewer, the three default seeds would miss the rare cases.
    firstPlans: 128,
    samplePlan: () => new Sampler(stream, apartChance, []).plan(),
    sampleStep,
    vary(plan, at) {
      const step = plan[at] as Step;
      const name = stream.pick(Object.keys(step));
      const drawn: Fields = new Sampler(stream, apartChance, plan).draw(step.move);
      return plan.with(at, name === "move" ? sampleStep(plan) : ({ ...step, [name]: drawn[name] } as Step));
    },
  };
}

export function simplerSteps(step: Step): readonly Step[] {
  const plain = Object.entries({ offset: 0, seconds: 1, skew: 0, basis: 0, btc: 0, eth: 0 });
  const fields: Fields = step;
  return plain.flatMap(([name, value]) => (name in step && fields[name] !== value ? [{ ...step, [name]: value }] : []));
}

class Sampler {
  readonly #stream: Stream;
  readonly #steps: Step[];
  readonly #isApart: boolean;
  readonly #accounts: readonly string[];
  readonly #contracts: readonly Contract[];
  readonly #actions: readonly Move[];

  /** Further steps use the contracts of `steps` too. */
  constructor(stream: Stream, apartChance: number, steps: readonly Step[]) {
    this.#stream = stream;
    this.#steps = [...steps];
    this.#isApart = stream.chance(apartChance);
    this.#accounts = ACCOUNTS.slice(0, stream.between(2, 4));
    const contractOf = (kind: Contract["kind"]): Contract => ({ kind, strike: stream.pick(STRIKES), expiry: stream.pick(EXPIRIES) });
    const perpetuals = stream.pick([[], ["BTC"], ["BTC"], PERPETUALS, PERPETUALS, PERPETUALS, PERPETUALS] as const).map(contractOf);
    const count = stream.pick(perpetuals.length === 0 ? [1, 2, 4] : perpetuals.length === 1 ? [0, 1, 1, 3] : [0, 0, 0, 2]);
    const { expiry } = contractOf("future");
    const series = Array.from({ length: count }, () => ({
      ...contractOf(stream.pick(["future", ...SERIES_KINDS])),
      ...(stream.chance(0.7) && { expiry }),
    }));
    const known = steps.flatMap((step) => ("kind" in step ? [{ kind: step.kind, strike: step.strike, expiry: step.expiry }] : []));
    this.#contracts = [...perpetuals, ...perpetuals, ...series, ...known];
    const loans: readonly Move[] = stream.chance(0.4) ? ["post"] : [];
    this.#actions = ["cross", "cross", "cross", "cross", ...loans, ...stream.shuffled(RARE).slice(0, stream.below(5))];
  }

  plan(): readonly Step[] {
    const stream = this.#stream;
    const hasSeries = this.#contracts.some(({ kind }) => !isPerpetual(kind));
    const add = (chance: number, move: Move, fixed?: Fields): void => {
      if (stream.chance(chance)) this.#steps.push(this.draw(move, fixed));
    };
    const act = (count: number): void => {
      for (let left = count; left > 0; left--) this.#steps.push(this.action());
    };
    add(0.2, "isolate");
    add(0.8, "funds");
    add(0.7, "lend");
    add(0.25, "backstop");
    add(0.25, "maker");
    add(hasSeries ? 0.2 : 0, "surface", { volatility: stream.pick([5, 200]) });
    add(this.#actions.includes("post") ? 1 : 0, "post");
    act(stream.between(3, 8));
    for (let rounds = stream.pick([1, 1, 2, 3]); rounds > 0; rounds--) {
      add(0.85, "withdraw", { from: "each" });
      const isReportedWrongly = hasSeries && stream.chance(0.45);
      add(isReportedWrongly ? 1 : 0, "surface");
      // Marks follow a surface only over minutes.
      add(isReportedWrongly ? 0.15 : 0, "wait", { waitSeconds: 300 });
      add(0.06, "silence", { feed: stream.pick([...PERPETUALS, "none"]) });
      add(isReportedWrongly ? 0.6 : 0.95, "prices");
      act(stream.below(4));
      add(0.8, "wait");
      act(stream.below(3));
    }
    return this.#steps;
  }

  /** A trade often has the parties of an earlier one, mostly on the other sides, which closes or hedges it. */
  action(): Step {
    const stream = this.#stream;
    const move = stream.pick(this.#actions);
    const crosses = this.#steps.filter((step) => step.move === "cross");
    if (move !== "cross" || crosses.length === 0 || stream.chance(0.4)) return this.draw(move);
    const { buyer, seller, lots, kind, strike, expiry } = stream.pick(crosses);
    const fitting = this.#contracts.filter((each) => !this.#isApart || isPerpetual(each.kind) === isPerpetual(kind));
    const contract = stream.chance(0.2) ? { kind, strike, expiry } : stream.pick(fitting);
    const sides = stream.chance(0.75) ? { buyer: seller, seller: buyer } : { buyer, seller };
    return this.draw(move, { ...contract, ...sides, ...(stream.chance(0.7) && { lots }) });
  }

  draw(move: Move, fixed: Fields = {}): Step {
    const stream = this.#stream;
    const contract = stream.pick(this.#contracts);
    const product = move === "post" || move === "release" ? "collateral" : isPerpetual(contract.kind) ? "perpetuals" : "series";
    const accounts = !this.#isApart ? this.#accounts : stream.chance(0.85) ? ROLES[product] : ACCOUNTS;
    const [who = "A", other = "A"] = stream.shuffled(accounts);
    const btc = stream.pick(PERCENTS);
    // The feeds move alike, nearly alike, or each by itself.
    const eth = stream.pick([btc, btc + stream.pick([-2, 2]), Math.round(btc / 2), 0, stream.pick(PERCENTS)]);
    const deposit = move === "cross" && stream.chance(0.5) && { dollars: 0 };
    const given: Fields = { ...contract, who, buyer: who, seller: other, btc, eth, ...deposit, ...fixed };
    const fields = (FIELDS.get(move) ?? []).map((name) => [name, given[name] ?? stream.pick(VALUES[name] ?? [])]);
    return { move, ...Object.fromEntries(fields) };
  }
}
