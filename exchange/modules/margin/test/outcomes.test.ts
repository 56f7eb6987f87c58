/** The checks of every block, in a crowded perpetual. No model runs here, so a planted bug that fails this test was seen in outcomes. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { margin } from "../api.ts";
import { type BlockPlan, Chain, personOf, type Sending } from "../sim/chain.ts";
import { Run } from "../sim/harm/run.ts";
import type { Step } from "../sim/harm/steps.ts";
import { SCALED_SETTING, Venue } from "../sim/harm/venue.ts";
import { Outcomes } from "../sim/outcomes/index.ts";
import { crowdedPlanOf } from "./crowded_plan.ts";
import { auctions, book, lossLimit, orders, position, price, trader } from "./harm_steps.ts";

const SEEDS = 16;
const CASES = [
  "X311 moved order",
  "X311 block runs out",
  "X311 triggerRetried",
  "X312 waiting auction",
  "X312 unfilled in an auction",
  "X313 liquidation fills",
  "X313 position waits",
  "X314 premium",
  "X315 replaced close",
  "X316 second price",
  "X316 funded order ends",
];

const venue = new Venue(LATEST_REVISION);

function follow(plan: readonly Step[]): { readonly violation: string | undefined; readonly reached: ReadonlySet<string> } {
  const reached = new Set<string>();
  const outcomes = new Outcomes({ ...SCALED_SETTING, reach: (name) => reached.add(name) });
  return { violation: new Run(venue, plan, { outcomes }).play(3).violation, reached };
}

const wait = (blocks: number): Step => ({ move: "wait", blocks });
const limit: typeof orders = (fields) => orders({ mode: "limit", count: 1, each: 300, ...fields });
const wideExit = limit({ isReduceOnly: true, each: 10_000, worse: 9 });

const PLANS: readonly (readonly [title: string, reaches: string, plan: readonly Step[]])[] = [
  [
    "X311: a lower loss limit buys no second move",
    "X311 moved order",
    [position(), book({ depth: 100 }), auctions(), lossLimit({ limit: 400 }), wideExit, wait(3), lossLimit({ limit: 100 })],
  ],
  ["X313: the smaller position is tried too", "X313 position waits", [trader({ token: 20_000 }), book({ depth: 0 }), price(), wait(30)]],
  [
    "X315: a close passes its own bids in an auction",
    "X315 close",
    [
      position({ who: "large", leverage: 1 }),
      auctions({ batchSeconds: 2 }),
      limit({ who: "large" }),
      { ...wideExit, who: "large", mode: "immediateOrCancel", worse: 1 },
    ],
  ],
  [
    "X316: a bid without margin for its price sets none",
    "X316 auction trade",
    [
      book({ spread: 2 }),
      auctions({ batchSeconds: 2 }),
      limit({ count: 2, each: 19_500, worse: 9 }),
      limit({ who: "small", worse: 5 }),
      limit({ who: "large", side: "sell", each: 19_500 }),
    ],
  ],
];

for (const [title, reaches, plan] of PLANS) {
  t.test(title, async (t) => {
    const { violation, reached } = follow(plan);
    t.equal(violation, undefined);
    t.ok(reached.has(reaches), reaches);
  });
}

t.test("X314: a far ask lifts the midpoint to 104, and a buyer of 3 still gets the book's mean of 103.67", async (t) => {
  const people = ["maker", "small", "large", "seller"].map(personOf);
  const chain = new Chain({
    people,
    assets: [{ asset: 1, decimals: 6, grainDigits: 3, unit: 1_000 }],
    feeds: "A/USD:2",
    contracts: [{ feed: "A/USD", asset: 1, lot: "1", tick: "0.1" }],
    revision: LATEST_REVISION,
  });
  const reached = new Set<string>();
  const outcomes = new Outcomes({ reach: (name) => reached.add(name) });
  function order(name: string, lots: number, price: number): Sending {
    const terms = { side: lots > 0 ? "buy" : "sell", size: Math.abs(lots), price: 10 * price, id: price } as const;
    return {
      sender: personOf(name),
      operations: [encodeMarketOperation({ type: "place", subaccount: 0, market: 1, mode: "limit", tillMs: 0, ...terms })],
    };
  }
  const operations = [
    encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }),
    ...slotsOf(margin, "deposit", { subaccount: 0, asset: 1, grains: 1e7 }),
  ];
  const plans: readonly Omit<BlockPlan, "afterMs">[] = [
    { open: people.map((sender) => ({ sender, operations })) },
    { open: [order("maker", 20, 99), order("maker", -2, 101), order("maker", -20, 109)] },
    { sealed: [order("small", 3, 109), order("large", 10, 109), order("seller", -10, 99)] },
  ];
  for (const plan of plans) {
    const reports = chain.reports([{ feed: 1, price: 10_000 }], 1_000);
    const block = chain.blockOf({ ...plan, afterMs: 1_000, open: [...(plan.open ?? []), ...reports] });
    t.equal(outcomes.follow({ ledger: chain.ledger, block, result: chain.execute(block) }), undefined);
  }
  t.ok(reached.has("X314 midpoint"));
});

t.test("X310, X311, X312, X313, X314, X315, X316: random steps violate nothing, and reach the rare cases", async (t) => {
  const missed = new Set(CASES);
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { violation, reached } = follow(crowdedPlanOf(seed));
    for (const name of reached) missed.delete(name);
    if (!t.equal(violation, undefined, `seed ${seed}`)) return;
  }
  t.same([...missed], []);
});
