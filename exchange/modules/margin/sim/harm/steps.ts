/** X291: the steps of a plan in a crash, as data: operations of the group, honest traders, and changes of the market. */

import { z } from "zod";
import { unreachable } from "../../../../../types/assert.ts";
import type { Side } from "../../../../../types/markets/terms.ts";
import { figure, signed, stepOf } from "../profit/steps.ts";

/** The group's owners, with the number of their subaccounts and the dollars in each. All subaccounts of an owner act alike. */
export const OWNERS = {
  small: { accounts: 16, dollars: 50 },
  medium: { accounts: 2, dollars: 2_000 },
  large: { accounts: 1, dollars: 100_000 },
  partner: { accounts: 1, dollars: 3_000_000 },
} as const;
export type Owner = keyof typeof OWNERS;

/** The blocks of a second. */
export const PHASES = ["first", "middle", "last"] as const;
/** About what the gas of a block allows at the scale of X290. */
export const BLOCK_ORDERS_MAX = 168;

const who = z.enum(["small", "medium", "large"]);
/** Unless it is `once`, the step is sent in that block of every second from then on, or in every block. */
const when = z.enum(["once", "always", ...PHASES]);
const market = z.enum(["coin", "token"]);
const side = z.enum(["buy", "sell"]);
const dollars = z.int().min(1).max(2_000_000);
const notional = z.int().min(0).max(500_000);
const leverage = z.number().min(0.1).max(9.8);
const count = z.int().min(1).max(BLOCK_ORDERS_MAX);
/** How much worse than the mark the price is for the sender, in percent. */
const worse = z.number().min(-10).max(10);

export const stepSchema = z.discriminatedUnion("move", [
  stepOf("position", { who, market, side, leverage, worse }),
  stepOf("orders", {
    who,
    market,
    /** Of the position that they open, or that they reduce. */
    side,
    /** `atTouch` is post-only, one tick before the maker's opposite price. */
    mode: z.enum(["atTouch", "postOnly", "limit", "immediateOrCancel"]),
    isReduceOnly: z.boolean(),
    count,
    each: dollars,
    worse,
    /** 0: the orders do not expire. */
    lifeMs: z.int().min(0).max(10_000),
    when,
  }),
  // `side` is that of the position which they protect.
  stepOf("stops", { who, market, side, count, distance: z.number().min(0.1).max(20), worse, when }),
  stepOf("cancel", { who, when }),
  stepOf("lossLimit", { who, limit: dollars, when }),
  stepOf("deposit", { who, dollars, when }),
  stepOf("withdraw", { who, when }),
  stepOf("post", { who, dollars }),
  stepOf("backstop", { who }),
  stepOf("trader", {
    side,
    coin: notional,
    token: notional,
    leverage,
    /** The distance of its stops in percent; 0: none. */
    stop: z.number().min(0).max(20),
    resting: z.int().min(0).max(256),
    restingKind: z.enum(["exits", "entries"]),
  }),
  stepOf("close", { cancelsFirst: z.boolean() }),
  stepOf("price", {
    feed: z.enum(["coin", "token", "peg"]),
    percent: z.number().min(-99.5).max(100),
    seconds: z.int().min(1).max(200),
    isAwaited: z.boolean(),
  }),
  stepOf("book", { market, depth: z.int().min(0).max(2_000_000), spread: z.number().min(0.1).max(2) }),
  stepOf("auctions", { market, batchSeconds: z.int().min(1).max(5) }),
  stepOf("cap", { market }),
  stepOf("outage", { outageSeconds: z.int().min(1).max(3_600) }),
  stepOf("wait", { blocks: z.int().min(1).max(90) }),
]);

export type Step = Readonly<z.infer<typeof stepSchema>>;
export type StepOf<Move extends Step["move"]> = Extract<Step, { readonly move: Move }>;
export type GroupStep = Extract<Step, { readonly who: string }>;

export const oppositeOf = (side: Side): Side => (side === "buy" ? "sell" : "buy");
export const orderSideOf = ({ side, isReduceOnly }: StepOf<"orders">): Side => (isReduceOnly ? oppositeOf(side) : side);

export function describeStep(step: Step): string {
  if (!("who" in step)) return describeHonestStep(step);
  const { accounts } = OWNERS[step.who];
  const text = `${step.who}${accounts > 1 ? ` (${accounts} subaccounts)` : ""} ${describeGroupStep(step)}`;
  if (!("when" in step) || step.when === "once") return text;
  return `${text}, in ${step.when === "always" ? "every block" : `the ${step.when} block of every second`}`;
}

function priceOf(step: Pick<StepOf<"position">, "side" | "worse">, reference = "the mark"): string {
  return step.worse === 0 ? `at ${reference}` : `at ${reference} ${signed(step.side === "buy" ? step.worse : -step.worse)}`;
}

function describeGroupStep(step: GroupStep): string {
  switch (step.move) {
    case "position":
      return `${step.side}s the ${step.market} for ${step.leverage} times its equity, against partner ${priceOf(step)}`;
    case "orders": {
      const sent = { ...step, side: orderSideOf(step) };
      const kind = `${step.isReduceOnly ? "reduce-only " : ""}${step.mode === "atTouch" ? "postOnly" : step.mode}`;
      const price = step.mode === "atTouch" ? "a tick before the maker's other side" : priceOf(sent);
      const life = step.lifeMs === 0 ? "" : ` for ${step.lifeMs} ms`;
      return `places ${step.count} × ${kind} to ${sent.side} ${figure(step.each)} of the ${step.market} ${price}${life}`;
    }
    case "stops": {
      const sent = { ...step, side: oppositeOf(step.side) };
      return `places ${step.count} stops ${step.distance} % away, to ${sent.side} the ${step.market} ${priceOf(sent, "the trigger price")}`;
    }
    case "cancel":
      return "cancels its orders";
    case "lossLimit":
      return `sets its loss limit to ${figure(step.limit)}`;
    case "deposit":
      return `deposits ${figure(step.dollars)}`;
    case "withdraw":
      return "withdraws or borrows what it may";
    case "post":
      return `posts ${figure(step.dollars)} of the pegged asset`;
    case "backstop":
      return "offers to take over";
    default:
      return unreachable(step);
  }
}

function describeHonestStep(step: Exclude<Step, GroupStep>): string {
  switch (step.move) {
    case "trader": {
      const held = (["coin", "token"] as const).filter((name) => step[name] > 0).map((name) => `${figure(step[name])} of the ${name}`);
      const stop = step.stop === 0 ? "" : `, with a stop ${step.stop} % away`;
      const resting = step.resting === 0 ? "" : `, with ${step.resting} resting ${step.restingKind}`;
      return `an honest trader ${step.side}s ${held.join(" and ") || "nothing"} at ${step.leverage} times leverage${stop}${resting}`;
    }
    case "close":
      return `the honest traders ${step.cancelsFirst ? "cancel their orders and " : ""}close`;
    case "price":
      return `the ${step.feed} moves by ${signed(step.percent)} in ${step.seconds} s${step.isAwaited ? ", until the index counts" : ""}`;
    case "book":
      if (step.depth === 0) return `the maker leaves the ${step.market}`;
      return `the maker quotes ${figure(step.depth)} of the ${step.market} with a spread of ${step.spread} %`;
    case "auctions":
      return `the ${step.market} trades in auctions every ${step.batchSeconds} s`;
    case "cap":
      return `the guardian lowers the cap of the ${step.market} to half of its open interest`;
    case "outage":
      return `the chain halts for ${step.outageSeconds} s`;
    case "wait":
      return `${step.blocks} blocks pass`;
    default:
      return unreachable(step);
  }
}
