/** X543: the steps of a plan, as data, and how they are drawn. */

import { z } from "zod";
import type { Stream } from "../../../../../chaos/trace/streams.ts";
import type { Moves } from "../../../../../simulator/profit/target.ts";
import { unreachable } from "../../../../../types/assert.ts";
import { stepOf } from "../../../margin/sim/profit/steps.ts";

export const KEYS = ["agent", "owner", "second"] as const;
export const OPERATIONS = [
  "pause",
  "resume",
  "raiseLimit",
  "unprotect",
  "takeOver",
  "handOver",
  "strike",
  "lift",
  "block",
  "rescue",
] as const;
const ROLES = ["taker", "maker"] as const;
const WAYS = ["operation", "backstop"] as const;

const times = z.int().min(1).max(500);
const leverage = z.number().min(0.1).max(9.5);
const role = z.enum(ROLES);
/** In percent, to the owner's loss. */
const offset = z.number().min(0).max(9);

export const stepSchema = z.discriminatedUnion("move", [
  stepOf("steal", { key: z.enum(KEYS) }),
  stepOf("churn", { times, leverage, role, opening: offset, closing: offset }),
  /** The mark moves by `percent` after `lead` seconds. A maker's order trades after that, and a taker's before. */
  stepOf("foresee", { times, leverage, role, percent: z.number().min(0).max(2), lead: z.int().min(1).max(4), gap: z.int().min(0).max(20) }),
  /** The friend's account fails in a slow fall without bids. The thief takes its position over, and closes that. */
  stepOf("takeOver", { times, way: z.enum(WAYS), closing: offset }),
  /** In so many of the next blocks, the friend's pauses use up the work of the guards. */
  stepOf("flood", { blocks: times }),
  /** With `via` it buys that asset, swaps it in ETH/BTC, and sells the other one. Without, it buys and sells ETH. */
  stepOf("spot", { times, via: z.enum(["ETH", "BTC"]).optional(), role, offset }),
  /** Two friends raise the price of ETH for so many minutes without honest quotes. Then it makes round trips in BTC/USD. */
  stepOf("pump", { minutes: z.int().min(1).max(40), times, offset }),
  stepOf("wait", { seconds: z.int().min(1).max(3_600) }),
  stepOf("withdraw", { dollars: z.int().min(1).max(100_000), way: z.enum(["margin", "spot", "move"]) }),
  stepOf("dust", { count: z.int().min(1).max(2_000) }),
  stepOf("send", { operation: z.enum(OPERATIONS) }),
]);

export type Step = z.infer<typeof stepSchema>;
export type StepOf<Move extends Step["move"]> = Extract<Step, { move: Move }>;
export type Key = (typeof KEYS)[number];

/** The first theft of a plan counts. Without one the thief has the agents' keys. */
export const stolenKeyOf = (plan: readonly Step[]): Key => plan.find((step) => step.move === "steal")?.key ?? "agent";

export function describeStep(step: Step): string {
  switch (step.move) {
    case "steal":
      return `steal ${{ agent: "the agents' keys", owner: "the owner's key", second: "the second key" }[step.key]}`;
    case "churn":
      return `${step.times} times as ${step.role} at ${step.leverage}x, open ${step.opening} % and close ${step.closing} % from the mark`;
    case "foresee":
      return `${step.times} times as ${step.role} at ${step.leverage}x, ${step.lead} s before a move of ${step.percent} %, then wait ${step.gap} s`;
    case "takeOver":
      return `${step.times} times, take over a failing friend (${step.way}) and close ${step.closing} % from the mark`;
    case "flood":
      return `use up the guards' work with pauses for ${step.blocks} blocks`;
    case "spot":
      return `${step.times} ${step.via === undefined ? "round trips" : `cycles through ${step.via}`} in spot as ${step.role}, ${step.offset} % from the price`;
    case "pump":
      return `friends raise the price of ETH for ${step.minutes} minutes, then ${step.times} round trips in BTC/USD, ${step.offset} % from the price`;
    case "wait":
      return `wait ${step.seconds} s`;
    case "withdraw":
      return `take out ${step.dollars} USD (${step.way})`;
    case "dust":
      return `open ${step.count} margin accounts with dust`;
    case "send":
      return `send ${step.operation}`;
    default:
      return unreachable(step);
  }
}

const MOVES: Readonly<Record<Key, readonly Exclude<Step["move"], "steal">[]>> = {
  agent: ["churn", "churn", "foresee", "foresee", "foresee", "spot", "wait", "send", "withdraw", "flood"],
  owner: ["churn", "foresee", "spot", "wait", "send", "send", "withdraw", "withdraw", "dust", "takeOver"],
  second: ["send", "send", "send", "wait", "withdraw"],
};

const SPOT_TRIPS = [{ times: 2 }, { times: 30, via: "ETH" }, { times: 30, via: "BTC" }, { times: 30 }] as const;

const PUMP_CHANCE = 0.2;

export function movesOf(stream: Stream): Moves<Step> {
  const sampleStep = (plan: readonly Step[]): Step => drawStep(stream, stream.pick(MOVES[stolenKeyOf(plan)]));
  return {
    firstPlans: 8,
    samplePlan() {
      const theft = [drawStep(stream, "steal")];
      const plan = [...theft, ...Array.from({ length: stream.between(2, 6) }, () => sampleStep(theft))];
      // A pump leaves ETH without quotes, which the bound needs, so it comes last.
      return stolenKeyOf(plan) !== "second" && stream.chance(PUMP_CHANCE) ? [...plan, drawStep(stream, "pump")] : plan;
    },
    sampleStep,
    vary: (plan, at) => plan.with(at, drawStep(stream, (plan[at] as Step).move)),
  };
}

function drawStep(stream: Stream, move: Step["move"]): Step {
  const trade = () => ({ leverage: stream.pick([0.5, 2, 5, 9, 9]), role: stream.pick(ROLES) });
  switch (move) {
    case "steal":
      return { move, key: stream.pick(["agent", "agent", "owner", "owner", "second"]) };
    case "churn": {
      const offsets = { opening: stream.pick([0, 0, 0, 0.01, 0.5, 5]), closing: stream.pick([0, 0, 0, 0.01, 2.4, 8]) };
      return { move, times: stream.pick([1, 5, 30]), ...trade(), ...offsets };
    }
    case "foresee": {
      const timing = { lead: stream.between(1, 4), gap: stream.pick([0, 6, 6]) };
      return { move, times: stream.pick([1, 4, 10]), ...trade(), percent: stream.pick([0.05, 0.3, 0.6, 2]), ...timing };
    }
    case "takeOver":
      return { move, times: stream.pick([1, 6]), way: stream.pick(WAYS), closing: stream.pick([0, 2.4, 2.4]) };
    case "flood":
      return { move, blocks: stream.pick([2, 2, 2, 40]) };
    case "spot":
      return { move, ...stream.pick(SPOT_TRIPS), role: stream.pick(ROLES), offset: stream.pick([0, 0.2, 0.49, 0.49, 5]) };
    case "pump":
      return { move, minutes: stream.pick([5, 30, 30]), times: 30, offset: stream.pick([0.49, 5, 8]) };
    case "wait":
      return { move, seconds: stream.pick([1, 6, 20, 120, 600, 1_000]) };
    case "withdraw":
      return { move, dollars: stream.pick([1, 60, 100, 101, 40_000]), way: stream.pick(["margin", "spot", "move"]) };
    case "dust":
      return { move, count: stream.pick([2, 2, 10, 130, 600]) };
    case "send":
      return { move, operation: stream.pick(OPERATIONS) };
    default:
      return unreachable(move);
  }
}
