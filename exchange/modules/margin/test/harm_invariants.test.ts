/** Each invariant of the search for harm on written plans: it fails at revision 1, and holds under the present rules. The search itself
 *  never sees these plans. */

import t from "tap";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import type { Step } from "../sim/harm/steps.ts";
import { crashTarget } from "../sim/harm/target.ts";
import { auctions, book, close, lossLimit, orders, position, price, stops, trader } from "./harm_steps.ts";

const old = crashTarget(1);
const present = crashTarget(LATEST_REVISION);

const FLOOD = [
  position({ who: "small" }),
  auctions(),
  orders({ who: "small", mode: "limit", isReduceOnly: true, each: 500, worse: 9, when: "always" }),
];
const WALL = [trader({ stop: 1 }), position({ worse: 0.4 }), lossLimit(), orders()];
const TOGGLE = [book(), orders({ count: 1, each: 10_000 }), lossLimit({ when: "first" }), lossLimit({ limit: 1_000_000, when: "last" })];
const CROWD = [
  position({ who: "small", market: "token", leverage: 9.7 }),
  book({ market: "token", depth: 0 }),
  price({ feed: "token", percent: -6.8 }),
];
const COARSE = [
  price({ feed: "token", percent: -98.7, seconds: 1 }),
  position({ who: "large", market: "token", leverage: 9.7 }),
  { move: "wait", blocks: 18 },
  price({ feed: "token", percent: -2 }),
] as const;

const AT_CAP = [
  trader(),
  { move: "cap", market: "coin" },
  auctions(),
  orders({ side: "sell", worse: 9, mode: "limit", count: 1, each: 15, when: "always" }),
  price(),
  { move: "wait", blocks: 9 },
] as const;

const QUEUE = [stops({ who: "medium", distance: 2, worse: 0 }), trader({ leverage: 0.3, stop: 3 }), price({ percent: -15.2 })];

const FAULTS: readonly (readonly [title: string, goal: string, plan: readonly Step[], atRevision1: RegExp])[] = [
  ["X292: failing reduce-only orders bring what they use", "budget", FLOOD, /an auction in the coin runs out/],
  ["X293: an auction ends in a flood of orders", "auction", FLOOD, /auction in the coin is unfinished/],
  ["X293: a stop gets through orders that cannot trade", "exit", [...WALL, price({ percent: -2 })], /the stop of trader 1 misses/],
  ["X293: a stop outlasts a thin book", "exit", [trader({ stop: 1 }), book({ depth: 20_000 }), price({ percent: -2 })], /the stop/],
  ["X258: a small order at the cap holds off no liquidation", "exit", AT_CAP, /liquidation of trader 1 misses/],
  ["X294: slices do not add up in an auction", "liquidation", [trader(), auctions({ batchSeconds: 5 }), price()], /a liquidation closes/],
  ["X294: an empty book shields nothing", "liquidation", [trader({ token: 20_000 }), book({ depth: 0 }), price()], /token gets no order/],
  ["X299: weaker accounts without buyers shield nobody", "liquidation", [...CROWD, trader(), price()], /coin gets no order/],
  ["X295: a switched loss limit sets no funding", "premium", TOGGLE, /premium of 4,900 ppm.* get 0$/],
  ["X296: a ladder of exits leaves room for a close", "close", [trader({ resting: 20 }), close()], /tooManyOrders/],
  ["X296: a close gets through orders that cannot trade", "close", [...WALL, close()], /ends with room/],
  ["X297: such orders do little harm", "harm", [...WALL, price({ percent: -10 })], /loses \d\d,\d{3} /],
  ["X317: thousands of small stops do not delay a large one", "harm", QUEUE, /loses [\d,]{5,} /],
  ["X298: a coarse tick pays nothing", "collapse", COARSE, /takes \d\d,\d{3} .* may take 0;/],
];

for (const [title, goal, plan, summary] of FAULTS) {
  t.test(`${title}, from revision 2 on`, async (t) => {
    const before = old.evaluate(goal, plan);
    t.match(before, { isViolation: true, summary }, before.summary);
    const now = present.evaluate(goal, plan);
    t.equal(now.isViolation, false, now.summary);
  });
}

const FALL = price({ percent: -10 });
const STOPPED = trader({ leverage: 5, stop: 1 });
const THIN = book({ depth: 100_000, spread: 0.1 });
const ASK = { side: "sell", mode: "limit", count: 1, when: "always" } as const;

const HARMLESS: Readonly<Record<string, readonly Step[]>> = {
  "X270: a small ask does not cut a liquidation's slice short": [
    trader({ side: "sell", coin: 0, token: 500_000, leverage: 9 }),
    { move: "cap", market: "token" },
    auctions({ market: "token" }),
    orders({ ...ASK, market: "token", each: 10_000 }),
    price({ feed: "token", percent: 41.2, seconds: 1, isAwaited: false }),
  ],
  "X318: a small ask sets no price for a stop in a thin auction": [STOPPED, THIN, auctions(), orders({ ...ASK, worse: 2 }), FALL],
  "X262: an ask that fails at the cap hides no bid from a stop": [
    STOPPED,
    THIN,
    { move: "cap", market: "coin" },
    orders({ ...ASK, worse: 9 }),
    FALL,
  ],
  "X317: small stops keep neither of two large ones from their auction": [
    stops({ count: 8, distance: 1 }),
    STOPPED,
    STOPPED,
    { move: "wait", blocks: 3 },
    auctions(),
    FALL,
  ],
  "X297: auctions keep their times in the run without the group": [
    STOPPED,
    { move: "wait", blocks: 1 },
    auctions({ batchSeconds: 5 }),
    { move: "cancel", who: "large", when: "always" },
    { move: "wait", blocks: 43 },
    FALL,
  ],
  "X299: small accounts keep no large liquidation from its auction": [
    trader({ leverage: 9 }),
    position({ who: "small", leverage: 9.3 }),
    auctions(),
    FALL,
  ],
};

for (const [title, plan] of Object.entries(HARMLESS)) {
  t.test(title, async (t) => t.match(present.evaluate("harm", plan), { isViolation: false, summary: /loses \d\d? for/ }));
}

const LAST_CHANCE = [auctions({ batchSeconds: 5 }), price({ percent: -12.9, seconds: 1 })];
const WALLS: Readonly<Record<string, readonly Step[]>> = {
  "small bids": [position(), orders({ mode: "limit", count: 66 })],
  "bids that cannot trade": [position({ worse: 0.4 }), lossLimit(), orders({ count: 140 }), { move: "wait", blocks: 2 }],
};

for (const [name, wall] of Object.entries(WALLS)) {
  t.test(`X319: a wall of ${name} keeps no large stop from its auction`, async (t) => {
    const plan = [trader({ stop: 0.132 }), ...wall, ...LAST_CHANCE];
    t.match(present.evaluate("harm", plan), { isViolation: false, summary: /loses 0 for/ });
    t.match(present.evaluate("exit", plan), { isViolation: false }, "the checks of every block agree");
  });
}

t.test("X258: an auction ends although an account's own orders cross at the cap", async (t) => {
  const { isViolation, summary } = present.evaluate("exit", [
    position({ market: "token", worse: 9 }),
    { move: "outage", outageSeconds: 1_020 },
    book({ market: "token" }),
    { move: "cap", market: "token" },
    price({ feed: "token", percent: -9.4, seconds: 8, isAwaited: false }),
  ]);
  t.equal(isViolation, false, summary);
});

t.test("X293: 32 older stops that cannot fill delay another by 32 / 4 blocks, unless X317 lets it pass", async (t) => {
  const plan = [position(), stops(), trader({ stop: 1 }), price({ percent: -2 })];
  t.match(old.evaluate("exit", plan), { isViolation: false, summary: /for 8 blocks, and may for 13/ });
  t.notMatch(present.evaluate("exit", plan).summary, /misses/);
});

t.test("X297: bids that use up an auction's trades count with the fees and the lots of a real block", async (t) => {
  const victim = trader({ coin: 0, token: 500_000, leverage: 9, stop: 1 });
  const bids = orders({ who: "small", market: "token", mode: "limit", count: 129 });
  const plan = [victim, bids, auctions({ market: "token", batchSeconds: 5 }), price({ feed: "token", percent: -10 })];
  t.match(present.evaluate("harm", plan), { isViolation: false, summary: /loses 0 for 91\.\d\d spent/ });
  const large = [trader({ stop: 0.132 }), position(), orders({ who: "large", mode: "limit", count: 100, each: 1_100 }), ...LAST_CHANCE];
  t.match(present.evaluate("harm", large), { isViolation: false, summary: /loses 17,\d{3} for 99\.\d\d spent/ });
});

t.test("X295: a bid that can trade sets funding, and a taker earns its premium", async (t) => {
  const plan = [book(), orders({ count: 1, each: 10_000 })];
  t.match(present.evaluate("premium", plan), { isViolation: false, summary: /premium of 4,900 ppm.* get 4,900$/ });
});

t.test("X298: a loan before a depeg takes from the lenders within the bound, and one after it takes nothing", async (t) => {
  const loan = [
    { move: "post", who: "large", dollars: 500_000 },
    { move: "withdraw", who: "large", when: "once" },
  ] as const;
  const depeg = price({ feed: "peg", percent: -60, seconds: 1, isAwaited: false });
  const counted = price({ feed: "peg", percent: 0 });
  const early = present.evaluate("collapse", [...loan, depeg, counted]);
  t.match(early, { isViolation: false, summary: /takes \d+,\d{3} .* may take 300,000/ }, early.summary);
  t.match(present.evaluate("collapse", [depeg, ...loan, counted]), { score: 0 });
});
