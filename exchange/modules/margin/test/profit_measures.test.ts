/** The invariants of the search for profit, on plans that are written by hand: they see each known fault of revision 0 with its amount,
 *  blame no fair trade, and hold for the same plans at revision 1. */

import t from "tap";
import type { Step, StepOf } from "../sim/profit/steps.ts";
import { jumpBoundOf, tradingTarget } from "../sim/profit/target.ts";

const old = tradingTarget(0);
const mended = tradingTarget(1);
const PERPETUAL = { kind: "perpetual", strike: 100, hours: 4 } as const;
const FUTURE = { kind: "future", hours: 168 } as const;
const CALL = { kind: "call", hours: 168 } as const;
const WITHDRAW = { move: "withdraw", from: "each", share: 100, repeats: false } as const;

const cross = (lots: number, fields: Partial<StepOf<"cross">> = {}): Step => ({
  move: "cross",
  buyer: "A",
  seller: "B",
  ...PERPETUAL,
  lots,
  offset: 0,
  ...fields,
});
const order = (fields: Partial<StepOf<"order">>): Step => ({
  move: "order",
  who: "A",
  side: "buy",
  mode: "postOnly",
  ...PERPETUAL,
  lots: 10_000,
  offset: 0,
  count: 1,
  repeats: false,
  ...fields,
});
const price = (percent: number, seconds = 1): Step => ({ move: "price", percent, seconds });
const makers = (fields: Partial<StepOf<"makers">> = {}): Step => ({ move: "makers", areAway: false, spread: 1, premium: 0, ...fields });

const RATIO_SPREAD = [
  cross(6_600_000, { kind: "put", strike: 96 }),
  cross(3_000_000, { buyer: "B", seller: "A", kind: "put", strike: 102 }),
];
const FAULTS: readonly (readonly [title: string, goal: string, plan: readonly Step[], summary: RegExp])[] = [
  ["X173: a ratio spread takes from the fund", "gain", [...RATIO_SPREAD, WITHDRAW, price(-3.2)], /takes 39,405,/],
  ["X175: a ratio spread is bankrupt after one move", "margin", [...RATIO_SPREAD, WITHDRAW, price(-3.2)], /bankrupts A/],
  [
    "X173: a future hides a position from the backstop",
    "gain",
    [
      cross(1e6),
      cross(10, { kind: "future" }),
      WITHDRAW,
      makers({ areAway: true }),
      { move: "takeFromFund", who: "B", ...PERPETUAL, repeats: true },
      price(-12, 20),
    ],
    /takes 23,441,/,
  ],
  [
    "X174: a dear purchase of the last option leaves a perpetual below its initial margin",
    "jump",
    [cross(2e6), cross(4e6, { buyer: "B", seller: "A", ...CALL }), WITHDRAW, cross(4e6, { ...CALL, offset: 225 }), price(-9)],
    /takes 41,800, and may take 0;/,
  ],
  [
    "X176: collateral up to the cap freezes the value of all",
    "deposit",
    [{ move: "post", who: "A", lots: 1_245_000 }, price(4), { move: "wait", waitSeconds: 70 }],
    /the rise of their collateral's value/,
  ],
  [
    "X173: a future without a book falls through its margin",
    "gain",
    [cross(1e6, FUTURE), WITHDRAW, price(11)],
    /takes \d+,\d+, and may take 0/,
  ],
  ["X176: a worthless call fills the cap", "order", [cross(1e7, { kind: "call", strike: 200 })], /125 lost and 63,5\d\d tied up/],
  [
    "X176: money that goes through a vault uses up the allowance",
    "withdrawal",
    [
      { move: "joinVault", who: "A", dollars: 500_000 },
      { move: "leaveVault", who: "A2", share: 100 },
      { ...WITHDRAW, repeats: true },
    ],
    /with 0 lost/,
  ],
  [
    "X176: a bid that cannot trade sets funding",
    "funding",
    [makers(), { move: "lossLimit", who: "A", dollars: 1 }, order({ offset: 0.48, repeats: true })],
    /with 0 lost/,
  ],
  ["X176: dust switches funding off", "funding", [makers({ premium: 1 }), order({ offset: 1.3, count: 70, lots: 10 })], /with 0 lost/],
];

for (const [title, goal, plan, summary] of FAULTS) {
  t.test(`${title} at revision 0, and not at revision 1`, async (t) => {
    t.match(old.evaluate(goal, plan), { isViolation: true, summary });
    t.match(mended.evaluate(goal, plan), { isViolation: false });
  });
}

t.test("X173: a bet that wins 250,000 has lost only its fee and the spread", async (t) => {
  const bet = [order({ mode: "immediateOrCancel", lots: 900_000, offset: 1 }), price(30, 5)];
  // 0.045 % and 0.05 % of 900,000.
  for (const goal of ["gain", "jump"]) t.match(mended.evaluate(goal, bet), { isViolation: false, summary: /loses 855,/ });
});

t.test("X173: what the maker loses by choice, and the vault's discount, are not taken", async (t) => {
  const sale = order({ side: "sell", mode: "immediateOrCancel", lots: 900_000 });
  const puts = cross(1e6, { seller: "vault", kind: "auctionPut", hours: 168, offset: -9 });
  for (const plan of [
    [makers({ premium: 1, spread: 0.1 }), sale],
    [puts, { move: "wait", waitSeconds: 700_000 } as const],
  ]) {
    const { isViolation, results } = mended.evaluate("gain", plan);
    t.same([isViolation, results.map(({ isAccepted }) => isAccepted)], [false, [true, true]]);
  }
});

t.test("X174: an orderly path takes its time, and a free one pays a pair within the bound", async (t) => {
  const plan = [cross(1e6), WITHDRAW, price(20)];
  const orderly = mended.evaluate("gain", plan);
  const free = mended.evaluate("jump", plan);
  t.match([orderly.summary, orderly.results[2]?.text], [/; 0 of its lots went bankrupt/, /^120.00 after 3\d s/]);
  // The fund pays a quarter of its 200,000, and then the long of the pair is deleveraged.
  t.match(free, { isViolation: false, summary: /takes 49,726, and may take 50,4\d\d; 1,000,000 of its lots/ });
  const losses = {
    bankruptLots: 1e6,
    boughtLots: 1e6,
    fundingTicks: 0,
    seizedLots: 0,
    deleveragedLots: 1e6,
    fundPayable: 50_000,
    lowest: 10_000,
  };
  t.same(
    [10_700, 12_000].map((highest) => jumpBoundOf({ ...losses, highest })),
    [0, 130_000],
  );
  t.equal(jumpBoundOf({ ...losses, highest: 12_000, boughtLots: 0, fundingTicks: 50 }), 105_000);
});

t.test("X176: a bid that trades may move funding, and a filled cap on collateral costs its capital", async (t) => {
  t.match(old.evaluate("funding", [makers(), order({ offset: 0.48, repeats: true })]), { isViolation: false, score: -0.75 });
  t.match(old.evaluate("deposit", [{ move: "post", who: "A", lots: 1_245_000 }]), { isViolation: false, summary: /a cost of 1,245/ });
});

t.test("X173: only series that nobody offers to take may cost the fund on an orderly path", async (t) => {
  const planOf = (contract: Partial<StepOf<"cross">>) => [cross(1e6, contract), makers({ areAway: true }), WITHDRAW, price(-13)];
  t.match(mended.evaluate("gain", planOf(FUTURE)), { isViolation: false, summary: /takes 18,050, and may take 30,4\d\d;/ });
  t.match(mended.evaluate("gain", planOf({})), { isViolation: false, summary: /loses .* may take 0; 0 of its lots/ });
});

t.test("X172, X156: dust that trades in every second makes the maker renew its quotes, and funding stays", async (t) => {
  const dust = order({ side: "sell", mode: "immediateOrCancel", lots: 10, repeats: true });
  t.match(mended.evaluate("funding", [makers({ premium: 1 }), dust]), { score: -1, summary: "nobody is denied anything" });
});

t.test("X172: a plan has the same result whatever ran before it", async (t) => {
  const plan = [cross(1e6), WITHDRAW, price(-30)];
  const first = mended.evaluate("jump", plan);
  mended.evaluate("order", [makers({ areAway: true }), cross(1e7, { kind: "call" }), price(9)]);
  t.same(mended.evaluate("jump", plan), first);
});
