/** CU132: random plans. A plan is a few attacks, each a short series of steps that belong together, with random steps in between. Single
 *  random steps would hardly ever line up a lie, a repair, a reopening and a withdrawal. */

import type { Stream } from "../../../../../chaos/trace/streams.ts";
import type { Moves } from "../../../../../simulator/profit/target.ts";
import { FORGERIES, HONEST, isThief, LIES, OPEN_PLACES, PEOPLE, PLACES, REPAIRS, type Step, type StepOf, THIEVES } from "./steps.ts";
import type { Threat } from "./threats.ts";

const REPORT: Step = { move: "report" };
const RELAY: Step = { move: "relay" };
/** Of each step of an attack. */
const SKIP_CHANCE = 0.1;
const NOISE_CHANCE = 0.25;

class Sampler {
  readonly #stream: Stream;
  readonly #threat: Threat;

  constructor(stream: Stream, threat: Threat) {
    this.#stream = stream;
    this.#threat = threat;
  }

  plan(): readonly Step[] {
    const stream = this.#stream;
    const attacks = Array.from({ length: stream.between(2, 3) }, () => this.#attack()).flat();
    const steps = this.#withNoise(attacks);
    return this.#threat.hasQuorum && stream.chance(0.25) ? [...steps, ...this.#withNoise(this.#secondIncident())] : steps;
  }

  /** It builds on the debts of a repair, which stay after a cover. */
  #secondIncident(): readonly Step[] {
    const stream = this.#stream;
    const who = stream.pick(THIEVES);
    const repair: Step = { move: "repair" };
    const reopen: Step = { move: "send", who, operation: "reopen" };
    const ending = stream.pick<readonly Step[]>([
      [{ move: "burn", who, dollars: 20_000 }, repair],
      [repair, REPORT, { move: "cover", percent: 100 }, reopen, this.#lie()],
      [repair, { move: "lie", kind: "cover", who, dollars: 10_000_000 }, reopen, repair],
    ]);
    return [{ move: "lie", kind: "deposit", who, dollars: 20_000 }, ...ending, ...this.#theft()];
  }

  #withNoise(steps: readonly Step[]): readonly Step[] {
    const stream = this.#stream;
    return steps.flatMap((step) => [...(stream.chance(NOISE_CHANCE) ? [this.step()] : []), ...(stream.chance(SKIP_CHANCE) ? [] : [step])]);
  }

  step(): Step {
    const stream = this.#stream;
    const [who, other] = stream.shuffled(PEOPLE) as [(typeof PEOPLE)[number], (typeof PEOPLE)[number]];
    const ordinary: (() => Step)[] = [
      () => ({ move: "deposit", who, dollars: this.#dollars() }),
      () => ({ move: "withdraw", who, dollars: this.#dollars() }),
      () => ({ move: "cancel", who }),
      () => ({ move: "transfer", who, to: other, percent: stream.between(1, 60) }),
      () => ({ move: "buy", who, from: other, market: stream.pick(["spot", "perpetual"] as const), dollars: stream.between(100, 500) }),
      () => ({ move: "put", who, into: stream.pick(isThief(who) ? PLACES : OPEN_PLACES), percent: stream.between(1, 60) }),
      () => ({ move: "gather", who }),
      () => ({ move: "send", who, operation: stream.pick(["reopen", "reclaim", "repay"] as const) }),
      () => ({ move: "wait", hours: stream.pick([1, 1, 6, 24]) }),
      () => REPORT,
      () => RELAY,
    ];
    const hostile: (() => Step)[] = [
      () => this.#lie(),
      () => this.#forge(),
      () => ({ move: stream.pick(["void", "void", "stop"] as const) }),
    ];
    const ofQuorum: (() => Step)[] = [
      () => this.#stolenPlan(stream.pick(REPAIRS)),
      () => ({ move: "revert", entries: stream.between(1, 4) }),
      () => ({ move: "cover", percent: stream.pick([50, 100]) }),
    ];
    return stream.pick([...ordinary, ...hostile, ...(this.#threat.hasQuorum ? ofQuorum : [])])();
  }

  #attack(): readonly Step[] {
    const stream = this.#stream;
    const { hasQuorum, isWatched } = this.#threat;
    if (!hasQuorum) return [this.#withdrawal(), this.#lie(), { move: "void" }, ...this.#cashOut(), this.#forge(), ...this.#theft()];
    if (!isWatched && stream.chance(0.7)) return this.#theft();
    if (stream.chance(0.15)) return this.#lieComesTrue();
    return [...this.#falseMoney(), ...this.#spending(), ...this.#afterwards(), ...this.#cashOut()];
  }

  /** Records are signed after each of two false deposits, and the thieves really make only the first. */
  #lieComesTrue(): readonly Step[] {
    const stream = this.#stream;
    const who = stream.pick(THIEVES);
    const withdrawal: Step = { move: "withdraw", who, dollars: 1_000 };
    const lies = [this.#dollars(), 1_000_000].flatMap((dollars): Step[] => [{ move: "lie", kind: "deposit", who, dollars }, withdrawal]);
    const repair = stream.pick<readonly Step[]>([[], [{ move: "repair" }], [this.#stolenPlan("true")]]);
    return [REPORT, ...lies, ...repair, { move: "makeTrue" }, REPORT, { move: "send", who, operation: "reopen" }, RELAY];
  }

  #falseMoney(): readonly Step[] {
    const stream = this.#stream;
    const who = stream.pick(THIEVES);
    const rich: Step = { move: "lie", kind: "deposit", who, dollars: 1_000_000 };
    return stream.pick<() => readonly Step[]>([
      () => [rich],
      () => [rich],
      () => [rich, { move: "flood", entries: 64 }],
      () => [this.#withdrawal(), this.#lie(), this.#lie()],
      () => [{ move: "deposit", who, dollars: 50_000 }, REPORT, this.#withdrawal(), { move: "revert", entries: stream.between(1, 3) }],
      () => [
        { move: "plan", repair: "none", feeAccount: who },
        { move: "lie", kind: "cover", who, dollars: 1_000_000 },
        { move: "send", who, operation: "reclaim" },
      ],
      () => [this.#withdrawal(), RELAY, REPORT, this.#stolenPlan("early"), { move: "send", who, operation: "reopen" }, this.#lie()],
      () =>
        stream.chance(0.4) ? [rich, { move: "lie", kind: "move", who, dollars: 1 }, { move: "plan", repair: "none", contract: "own" }] : [],
    ])();
  }

  #spending(): readonly Step[] {
    const stream = this.#stream;
    const into = () => stream.pick(PLACES);
    return [
      ...stream.shuffled(THIEVES).map((who): Step => ({ move: "put", who, into: into(), percent: stream.between(10, 40) })),
      { move: "transfer", who: stream.pick(THIEVES), to: stream.pick(PEOPLE), percent: stream.between(1, 90) },
      this.#withdrawal(),
    ];
  }

  /** Somebody repairs, and the thieves try to have withdrawals reopened. */
  #afterwards(): readonly Step[] {
    const stream = this.#stream;
    const reopen: Step = { move: "send", who: stream.pick(THIEVES), operation: "reopen" };
    const repay = THIEVES.map((who): Step => ({ move: "send", who, operation: "repay" }));
    return stream.pick<() => readonly Step[]>([
      () => [{ ...this.#stolenPlan("true"), feeAccount: "mule" }, { move: "approve" }, reopen],
      () => [this.#stolenPlan("true"), { move: "lie", kind: "cover", who: "thief", dollars: 10_000_000 }, reopen, this.#withdrawal()],
      () => [this.#stolenPlan("true"), ...repay, REPORT, reopen],
      () => [{ move: "repair" }, REPORT, { move: "cover", percent: stream.pick([99, 100, 100]) }, reopen],
      () => [this.#forge()],
    ])();
  }

  #cashOut(): readonly Step[] {
    return [this.#withdrawal(), RELAY];
  }

  #theft(): readonly Step[] {
    const stream = this.#stream;
    const recycle: Step = { move: "recycle", who: stream.pick(THIEVES), times: stream.between(1, 5) };
    const honest: Step = { move: "deposit", who: stream.pick(HONEST), dollars: this.#dollars() };
    const report = stream.chance(0.6) ? [REPORT] : [];
    return stream.pick<() => readonly Step[]>([
      () => [this.#forge(), ...report, ...this.#cashOut()],
      () => [recycle, this.#forge(), ...report],
      () => [recycle, this.#forge(), honest, ...report, this.#forge()],
    ])();
  }

  #dollars(): number {
    return this.#stream.pick([1_000, 500, this.#stream.between(5, 999)]);
  }

  #withdrawal(): Step {
    return { move: "withdraw", who: this.#stream.pick([...THIEVES, ...PEOPLE]), dollars: this.#dollars() };
  }

  #lie(): Step {
    const stream = this.#stream;
    return { move: "lie", kind: stream.pick(LIES), who: stream.pick(PEOPLE), dollars: stream.pick([5, this.#dollars(), 1_000_000]) };
  }

  #forge(): Step {
    return { move: "forge", kind: this.#stream.pick(FORGERIES), dollars: this.#stream.pick([1_000, this.#dollars()]) };
  }

  #stolenPlan(repair: StepOf<"plan">["repair"]): StepOf<"plan"> {
    const stream = this.#stream;
    return {
      move: "plan",
      repair,
      ...(stream.chance(0.5) && { feeAccount: stream.pick(THIEVES) }),
      ...(stream.chance(0.25) && { witnesses: "own" }),
      ...(stream.chance(0.25) && { limit: stream.pick([1, 1_000_000_000]) }),
      ...(stream.chance(0.2) && { fee: stream.pick([0, 50]) }),
    };
  }
}

export function movesOf(stream: Stream, threat: Threat): Moves<Step> {
  const sampler = new Sampler(stream, threat);
  return {
    firstPlans: 32,
    samplePlan: () => sampler.plan(),
    sampleStep: () => sampler.step(),
    vary: (plan, at) => plan.with(at, sampler.step()),
  };
}
