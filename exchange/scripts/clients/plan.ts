/** CT2: what a seed draws. */

import { createStream } from "../../../chaos/trace/streams.ts";
import { margin } from "../../modules/margin/api.ts";

export const FRONT_ENDS = ["sdk", "sender", "trader", "ticket", "ccxt", "fix", "hyperliquid"] as const;
export type FrontEndName = (typeof FRONT_ENDS)[number];

const COMMON_FAULTS = ["losses", "outage", "slowNode", "notFound", "rateLimit", "lag", "cut", "crash", "halt", "gatewayKill"] as const;
const RARE_FAULTS = ["staleNode", "stateSync", "risingFees", "newTick"] as const;
export type FaultName = (typeof COMMON_FAULTS)[number] | (typeof RARE_FAULTS)[number] | "mixedReplies" | "failedQueries";

export const FULL_NODE_FAULTS: readonly FaultName[] = ["lag", "cut", "crash", "staleNode", "stateSync"];

export type Routine =
  "quote" | "take" | "bracket" | "stop" | "stopLimit" | "close" | "cancelAll" | "flood" | "large" | "batch" | "isolated" | "joined";

/** One node, a list of two, or both behind a load balancer or `createGateway`. */
export type Route = "one" | "two" | "balancer" | "edge";

export interface Plan {
  readonly seed: number;
  readonly frontEnds: readonly FrontEndName[];
  readonly route: Route;
  readonly faults: readonly FaultName[];
  readonly routines: readonly Routine[];
  readonly validators: number;
  readonly isSpot: boolean;
  readonly marginVersion: number;
  readonly orderLinks: boolean;
  /** Undefined: the default. */
  readonly deadlineMs: number | undefined;
}

const EXITS: readonly Routine[] = ["bracket", "bracket", "stop"];
const ROUTINES: readonly Routine[] = ["quote", "take", "bracket", "stop", "stopLimit", "close", "cancelAll"];
/** The version of margin that has brackets, and cannot amend a trigger. */
const RELEASED = 2;

/** Some faults show only where several choices meet, so seeds take turns in fixing those. All else is drawn. */
const FOCUSES: readonly Partial<Plan>[] = [
  {},
  { frontEnds: ["sdk", "ccxt"], route: "balancer", faults: ["lag"], routines: ["quote", "cancelAll"] },
  { frontEnds: ["ticket"], route: "one", faults: ["risingFees"], routines: ["bracket"], isSpot: false },
  { frontEnds: ["trader"], route: "edge", faults: ["rateLimit"], deadlineMs: 2_000, isSpot: true },
  { frontEnds: ["hyperliquid"], route: "one", routines: EXITS, isSpot: false },
  {},
  { frontEnds: ["sender", "sdk"], route: "two", faults: ["staleNode"], orderLinks: false, isSpot: true },
  { frontEnds: ["hyperliquid", "fix"], route: "one", faults: ["stateSync"] },
  { frontEnds: ["ccxt"], route: "one", routines: [...EXITS, "stopLimit"], isSpot: false },
  { frontEnds: ["fix", "hyperliquid"], route: "one", faults: ["notFound", "gatewayKill"] },
  {},
  { frontEnds: ["trader"], route: "one", faults: ["crash"], orderLinks: false, deadlineMs: undefined, isSpot: true },
  { frontEnds: ["hyperliquid", "ccxt"], route: "one", faults: ["newTick"], routines: ["stop", "quote"], isSpot: false },
  { frontEnds: ["sender"], route: "one", faults: ["rateLimit"], routines: ["flood"], orderLinks: false, deadlineMs: 700, isSpot: true },
  { frontEnds: ["hyperliquid"], route: "one", faults: ["slowNode"], routines: ["quote", "close", "large"], isSpot: false },
  {},
  { frontEnds: ["ccxt"], route: "one", faults: ["lag", "cut"], routines: ["stopLimit", "cancelAll"], isSpot: false },
  { frontEnds: ["hyperliquid"], route: "one", faults: ["gatewayKill"], routines: ["take", "quote", "stop", "stopLimit"], isSpot: false },
  { frontEnds: ["hyperliquid"], route: "one", faults: ["lag"], routines: ["stop", "stopLimit"], isSpot: false },
];

const ISOLATED: Partial<Plan> = { route: "one", routines: ["isolated"], isSpot: false, marginVersion: margin.version };

/** These share the last turn of each round. A new focus goes here, so that the seeds of the others stay as they are. */
const RARE_FOCUSES: readonly Partial<Plan>[] = [
  { frontEnds: ["sender", "trader"], route: "edge", faults: ["mixedReplies"], isSpot: true },
  { frontEnds: ["hyperliquid", "ccxt"], route: "one", faults: ["losses"], routines: ["batch", "quote"], isSpot: false },
  { ...ISOLATED, frontEnds: ["sdk", "ccxt"], faults: ["failedQueries"] },
  { ...ISOLATED, frontEnds: ["sdk"], faults: ["rateLimit"], orderLinks: false, deadlineMs: 2_000 },
  { frontEnds: ["sender"], route: "one", faults: ["losses"], routines: ["joined"], isSpot: true },
  {},
];

const ROUND_SEEDS = FOCUSES.length + 1;

/** The distance to the next seed with the same focus. */
export const periodOf = (seed: number): number => ROUND_SEEDS * (seed % ROUND_SEEDS < FOCUSES.length ? 1 : RARE_FOCUSES.length);

/** Later seeds add a drawn fault to those of their focus. */
const UNMIXED_SEEDS = 200;

/** CT8: every fifth seed also has twins of each front end that encrypts, by turns on spot markets and on perpetuals. */
export function twinPlanOf({ seed, ...plan }: Plan): Plan | undefined {
  if (seed % 5 !== 0) return undefined;
  const frontEnds = FRONT_ENDS.filter((name) => name !== "sender");
  return {
    ...plan,
    seed,
    frontEnds,
    route: "one",
    faults: [],
    routines: [],
    validators: 1,
    isSpot: seed % 10 === 5,
    deadlineMs: undefined,
  };
}

/** CT12: every fifth seed also pays through its own route and faults. */
export function paymentPlanOf(plan: Plan): Plan | undefined {
  if (plan.seed % 5 !== 1) return undefined;
  const paying: Plan = { ...plan, frontEnds: ["sender"], routines: [], isSpot: true };
  return { ...paying, faults: plan.faults.filter((fault) => applies(fault, paying)) };
}

export function planOf(seed: number): Plan {
  const random = createStream(seed, "clients/plan");
  const focus = FOCUSES[seed % ROUND_SEEDS] ?? RARE_FOCUSES[Math.floor(seed / ROUND_SEEDS) % RARE_FOCUSES.length];
  const route = random.pick<Route>(["one", "two", "two", "two", "balancer", "balancer", "balancer", "edge"]);
  const plan: Plan = {
    seed,
    // `createGateway` serves no event stream.
    frontEnds: route === "edge" ? ["sender", "trader"] : random.shuffled(FRONT_ENDS).slice(0, random.pick([1, 1, 2])),
    route,
    faults: [...random.shuffled(COMMON_FAULTS).slice(0, random.between(1, 3)), ...RARE_FAULTS.filter(() => random.chance(0.12))],
    routines: ["quote", ...ROUTINES.filter(() => random.chance(0.6))],
    validators: random.chance(0.12) && focus?.frontEnds === undefined ? 4 : 1,
    isSpot: random.chance(0.25),
    marginVersion: random.pick([RELEASED, margin.version]),
    orderLinks: random.chance(0.7),
    deadlineMs: random.pick([undefined, undefined, 3_000]),
    ...focus,
  };
  const isMixed = seed >= UNMIXED_SEEDS && focus?.faults !== undefined && !plan.routines.includes("flood");
  const faults = [...new Set([...plan.faults, ...(isMixed ? [random.pick(COMMON_FAULTS)] : [])])].filter((fault) => applies(fault, plan));
  return { ...plan, faults: faults.length > 0 ? faults : ["losses"] };
}

function applies(fault: FaultName, { route, isSpot, frontEnds, faults }: Plan): boolean {
  // `createTrader` takes one node.
  if (fault === "staleNode") return route === "two" && !frontEnds.includes("trader") && !faults.includes("stateSync");
  if (fault === "gatewayKill") return frontEnds.includes("fix") || frontEnds.includes("hyperliquid");
  return fault !== "newTick" || !isSpot;
}

const ROUTE_WORDS = { one: "one node", two: "two nodes", balancer: "a load balancer", edge: "createGateway" };

export const describePlan = (plan: Plan): string =>
  [
    `${plan.frontEnds.join(" and ")} through ${ROUTE_WORDS[plan.route]}${plan.orderLinks ? "" : " without order links"}`,
    plan.isSpot ? "spot" : `margin version ${plan.marginVersion}`,
    plan.validators === 1 ? "1 validator" : `${plan.validators} validators`,
    ...(plan.deadlineMs === undefined ? [] : [`deadline ${plan.deadlineMs} ms`]),
    plan.faults.join(", "),
  ].join("; ");
