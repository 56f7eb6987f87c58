/** X171: draws and varies steps from a table of their fields. Each seed uses a random subset of the kinds of steps, contracts and accounts
 *  (swarm testing), because a fault that needs three particular steps is rare among all of them. */

import type { Stream } from "../../../../../chaos/trace/streams.ts";
import type { Moves } from "../../../../../simulator/profit/target.ts";
import { ACCOUNTS, CONTRACT_KINDS, type Step, stepSchema } from "./steps.ts";

type Value = string | number | boolean;
type Fields = Readonly<Record<string, Value>>;

const AMOUNTS = [1, 10, 1_000, 20_000, 300_000, 1_000_000, 2_000_000, 4_000_000, 10_000_000];

/** By field, where a search begins. Numbers then vary freely. */
const VALUES: Readonly<Record<string, readonly Value[]>> = {
  who: ACCOUNTS,
  buyer: ACCOUNTS,
  seller: [...ACCOUNTS, "vault"],
  from: ["each", "each", "each", "each", ...ACCOUNTS],
  target: [...ACCOUNTS, "trader"],
  kind: CONTRACT_KINDS,
  strike: [50, 80, 90, 94, 96, 98, 100, 102, 104, 106, 110, 120, 200, 500],
  hours: [0.6, 1, 4, 24, 168, 2_000],
  side: ["buy", "sell"],
  mode: ["postOnly", "postOnly", "limit", "immediateOrCancel"],
  dollars: AMOUNTS,
  lots: AMOUNTS.slice(1),
  share: [100, 100, 100, 50],
  offset: [0, 0, 0, 0, 0, 0.4, -0.4, 1, -1, 2.4, -2.4, 9, -9],
  count: [1, 1, 1, 10, 100],
  repeats: [false, true],
  percent: [-50, -11, -9, -5, -5, -3, 3, 5, 5, 9, 11, 100],
  seconds: [1, 1, 1, 1, 1, 4, 12],
  areAway: [false, false, true],
  spread: [0.1, 1, 2],
  premium: [0, 0, 1, -1],
  waitSeconds: [1, 5, 70, 1_800, 3_600, 90_000],
};

/** What shrinking tries. */
const PLAIN: Fields = { repeats: false, offset: 0, share: 100, count: 1, seconds: 1, premium: 0, kind: "perpetual" };
const SWARMED = ["who", "kind", "hours"];
const FIELDS = new Map(stepSchema.options.map(({ shape }) => [shape.move.value, Object.keys(shape).filter((name) => name !== "move")]));
/** A new step takes so many of its values from another one, as the legs of a spread share their expiry. */
const COPY_CHANCE = 0.5;
const TRIES_MAX = 100;

/** Denial needs the largest or the smallest amounts, and its scores are flat for long. */
const DENIAL_VALUES: Readonly<Record<string, readonly Value[]>> = {
  who: ["A", "A", "A2", "A2", "B"],
  buyer: ["A", "B", "C"],
  seller: ["A", "B", "C"],
  lots: [10, 10, 20_000, 1_000_000, 20_000_000, 20_000_000],
  dollars: [1, 20_000, 300_000, 1_000_000, 4_000_000],
  mode: ["atTouch", "atTouch", "atTouch", "postOnly", "limit", "immediateOrCancel"],
  count: [1, 100],
  areAway: [false, false, false, true],
  spread: [0.1, 1, 1, 2],
  premium: [0, 1, -1],
};

/** By goal, the kinds of steps that every seed has: those that trade, or that use the same service as the honest users. */
const COMMON: Readonly<Record<string, readonly Step["move"][]>> = {
  gain: ["cross", "cross", "withdraw", "price", "makers"],
  deposit: ["deposit", "post", "withdraw"],
  order: ["cross", "cross", "cross", "order"],
  withdrawal: ["cross", "move", "joinVault", "joinVault", "leaveVault", "leaveVault"],
  funding: ["order", "order", "order", "order", "makers"],
};

/** With `movesPrices`, a first plan opens positions, withdraws, and then moves the index. */
export function movesOf(stream: Stream, { goal, movesPrices }: { readonly goal: string; readonly movesPrices: boolean }): Moves<Step> {
  const someOf = <Item>(items: readonly Item[], countMax: number): Item[] => stream.shuffled(items).slice(0, stream.between(1, countMax));
  const values: typeof VALUES = {
    ...VALUES,
    ...Object.fromEntries(SWARMED.map((name) => [name, someOf(VALUES[name] ?? [], 3)])),
    ...(!movesPrices && DENIAL_VALUES),
    // Only the perpetual has funding.
    ...(goal === "funding" && { kind: ["perpetual"] }),
  };
  const common = COMMON[goal] ?? ["cross", "cross", "withdraw", "price"];
  const rare = someOf([...FIELDS.keys()], movesPrices ? 6 : 3);
  const sampleValue = (name: string): Value => stream.pick(values[name] ?? []);

  function draw(move: Step["move"], plan: readonly Step[], fixed: Fields = {}): Step {
    for (let tries = 0; ; tries++) {
      // This seed's accounts may not suit the step.
      if (tries === TRIES_MAX) return draw("cancel", []);
      const other: Fields = plan.length > 0 ? stream.pick(plan) : {};
      const opposite: Fields = stream.chance(0.5) && "buyer" in other ? { buyer: other.seller as Value, seller: other.buyer as Value } : {};
      const pick = (name: string): Value => opposite[name] ?? (stream.chance(COPY_CHANCE) ? other[name] : undefined) ?? sampleValue(name);
      const step = { move, ...Object.fromEntries((FIELDS.get(move) ?? []).map((name) => [name, pick(name)])), ...fixed };
      if (isSensible(step)) return step;
    }
  }

  function varyValue(name: string, value: Value): Value {
    if (typeof value !== "number" || value === 0 || stream.chance(0.25)) return sampleValue(name);
    const change = (2 * stream.real() - 1) * stream.pick([0.1, 0.4, 1]);
    const varied = Number((name === "strike" ? value * (1 + change / 12) : value * (1 + change)).toPrecision(3));
    return ["strike", "hours", "offset", "percent", "spread", "premium"].includes(name) ? varied : Math.ceil(varied);
  }

  const sampleStep = (plan: readonly Step[]): Step => draw(stream.pick([...common, ...rare]), plan);
  return {
    firstPlans: movesPrices ? 16 : 40,
    sampleStep,
    samplePlan() {
      const plan: Step[] = [];
      const add = (count: number, next: () => Step): void => {
        for (let left = count; left > 0; left--) plan.push(next());
      };
      if (movesPrices) add(stream.between(1, 3), () => draw("cross", plan, { lots: stream.pick(AMOUNTS.slice(4)), offset: 0 }));
      if (goal === "funding") plan.push(draw("makers", []));
      add(movesPrices ? stream.below(3) : stream.between(2, 6), () => sampleStep(plan));
      if (goal === "withdrawal") plan.push(draw("withdraw", [], { from: "each", share: 100 }));
      if (movesPrices) plan.push(draw("withdraw", [], { from: "each", share: 100 }), draw("price", []));
      return plan;
    },
    vary(plan, at) {
      for (;;) {
        const step: Fields = plan[at] as Step;
        const name = stream.pick(Object.keys(step).filter((each) => each !== "move" && matters(step, each)));
        const value = varyValue(name, step[name] as Value);
        // Sometimes all steps that share the value change together.
        const isTogether = stream.chance(0.3);
        const isChanged = (each: Fields, index: number): boolean => index === at || (isTogether && each[name] === step[name]);
        const varied = plan.map((each, index) => (isChanged(each, index) ? { ...each, [name]: value } : each));
        if (value !== step[name] && varied.every(isSensible)) return varied;
        // A field may have no other value in this seed.
        if (stream.chance(0.05)) return plan;
      }
    },
  };
}

export function simplerSteps(step: Step): readonly Step[] {
  const fields: Fields = step;
  const plainOf = (name: string, value: Value): Value =>
    PLAIN[name] ?? (typeof value === "number" ? Number(value.toPrecision(name === "strike" ? 3 : 2)) : value);
  return Object.entries(fields).flatMap(([name, value]) => {
    const plain = { ...step, [name]: plainOf(name, value) };
    return plainOf(name, value) !== value && matters(fields, name) && isSensible(plain) ? [plain] : [];
  });
}

function isSensible(given: unknown): given is Step {
  const { data: step } = stepSchema.safeParse(given);
  if (step?.move !== "cross") return step !== undefined;
  return step.seller === "vault" ? step.kind === "auctionPut" : step.buyer[0] !== step.seller[0];
}

function matters({ kind, areAway }: Fields, name: string): boolean {
  if (name === "strike") return kind !== "perpetual" && kind !== "future";
  return name === "hours" ? kind !== "perpetual" : areAway !== true || name === "areAway";
}
