/** The logic of the trading screen: what the ticket signs and says, what a change of an order sends, the CSV files, and the portfolio. */

import t from "tap";
import { encodeOperations } from "../../../../client/modules/transactions.ts";
import { CATALOG } from "../../../../test/client/dashboard/catalog.ts";
import { decodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { planChange } from "../client/planner.ts";
import { bracketIdsOf } from "../client/terms.ts";
import { createBlockClock } from "../panel/screen/block_clock.ts";
import { amendingOf, amendingTriggerOf, cancellingOf, protectingOf } from "../panel/screen/changes.ts";
import { firedTextOf } from "../panel/screen/checks.ts";
import { closePlanOf, movedTextOf, WHOLE_AT_MARKET } from "../panel/screen/close_plan.ts";
import { effectsOf } from "../panel/screen/effects.ts";
import { csvOf, HISTORIES, withAmendments } from "../panel/screen/history_rows.ts";
import { movableOf, returnOf, waitingOf } from "../panel/screen/own.ts";
import { EMPTY_ENTRY, planOf } from "../panel/screen/plan.ts";
import { profitOf, worthOf } from "../panel/screen/profit.ts";
import { performWith } from "../panel/signing.ts";

const USD = 1_000_000;
const [spot] = CATALOG.markets;
const perpetual = { ...spot, market: 2, symbol: "ETH-PERP", isContract: true };
const contract = {
  market: 2,
  mark: 10_000,
  initialPpm: 100_000,
  currentInitialPpm: 100_000,
  maintenancePpm: 50_000,
  takerPpm: 500,
  makerPpm: 0,
  rebatePpm: 0,
};
const book = { bids: [{ price: 9_990, size: 1e6 }], asks: [{ price: 10_000, size: 1e6 }] };
const healthOf = (equity: number) => ({
  asset: 1,
  cash: equity,
  equity,
  value: 0,
  initial: 0,
  maintenance: 0,
  positions: [],
  triggers: [],
});
const NOTHING = { health: undefined, positions: [], orders: [], holdings: [], main: new Map() };
const FUNDED = { ...NOTHING, health: healthOf(1_000 * USD), holdings: [{ asset: 1, free: 1_000 * USD, reserved: 0 }] };

const plan = (entry: object, setting: object = {}) =>
  planOf({ ...EMPTY_ENTRY, ...entry }, { market: perpetual, contract, book, own: FUNDED, leverage: 10, ...setting }, 7);
const ON_SPOT = { market: spot, contract: undefined };

t.test("planOf: a size in coins, dollars or percent", async (t) => {
  const cases = [
    [{ size: "2" }, {}, 2_000],
    [{ size: "250.09", unit: "quote" }, {}, 2_500],
    [{ size: "250", unit: "quote", type: "Limit", price: "50" }, ON_SPOT, 5_000],
    // 2 · (1,000 − fee) / 100
    [{ size: "100", unit: "percent" }, { leverage: 2 }, 19_980],
    [{ size: "50%" }, { leverage: 2 }, 9_990],
    // The reserve of a market order is at its worst price, with the fee: 1,000 / (101 · 1.0005)
    [{ size: "100", unit: "percent" }, ON_SPOT, 9_896],
  ] as const;
  for (const [entry, setting, size] of cases) t.match(plan(entry, setting), { steps: [{ order: { size, id: 7 } }], warning: undefined });
});

t.test("planOf: fees, margin, the liquidation price and the bracket, before sending", async (t) => {
  const { rows, steps } = plan({ size: "50", hasBracket: true, takeProfit: "110", stopLoss: "95" });
  t.hasStrict(Object.fromEntries(rows), {
    Value: "5,000.00 USD",
    "Taker fee": "2.50 USD",
    "Account margin": "0.00 → 500.00 USD",
    // 997.5 + 50 · (p − 100) < 0.05 · 50 · p
    "Liquidation price": "84.26 USD",
    "At the take profit": "+500.00 USD",
    "At the stop loss": "-250.00 USD",
  });
  const closing = { side: "sell", size: 50_000, isReduceOnly: true };
  t.match(steps, [{ type: "place" }, { trigger: { ...closing, triggerPrice: 11_000 } }, { trigger: { ...closing, triggerPrice: 9_500 } }]);
  const fees = { tiers: [{ fromUnits: 10, takerPpm: 100, makerPpm: 0 }], volume: 10 * USD };
  t.match(Object.fromEntries(plan({ size: "50" }, { own: { ...FUNDED, fees } }).rows), { "Taker fee": "0.50 USD" }, "X239: in its tier");
  t.match(plan({ type: "Stop", size: "1", trigger: "105", stopLimit: "106" }).steps, [{ trigger: { limit: 10_600, rests: true } }]);
  const option = { market: { ...perpetual, series: { kind: "call" } }, contract: undefined };
  t.match(plan({ size: "1", isReduceOnly: true }, option).steps, [{ order: { isReduceOnly: true } }], "the chain checks an option");
  t.equal(plan({ size: "50", takeProfit: "110" }).steps.length, 1, "a hidden field is not sent");
  t.match(plan({ type: "Stop", size: "1", trigger: "105" }).steps, [
    { trigger: { kind: "stop", limit: 11_025, rests: false, isReduceOnly: false } },
  ]);
});

t.test("X36: the margin before and after an order counts open orders and other markets", async (t) => {
  // 100 for the position, 50 for its open buys, and 30 in another market.
  const positions = [{ market: 2, size: 10_000, buys: 5_000, sells: 0, mark: 10_000, cost: 1_000 * USD, profit: 0, fundingOwed: 0 }];
  const own = { ...FUNDED, positions, health: { ...FUNDED.health, initial: 180 * USD, positions } };
  const marginOf = (entry) => Object.fromEntries(plan(entry, { own }).rows)["Account margin"];
  t.equal(marginOf({ size: "2" }), "180.00 → 200.00 USD");
  t.equal(marginOf({ size: "99", side: "sell", isReduceOnly: true }), "180.00 → 80.00 USD");
});

t.test("planOf: says why an order cannot be sent", async (t) => {
  const cases = [
    [{ size: "1" }, { ...ON_SPOT, market: { ...spot, state: "cancelsOnly" } }, /^This market is halted/],
    [{ size: "1" }, { ...ON_SPOT, market: { ...spot, state: "noTakers" } }, /only post-only/],
    [{ size: "1" }, { contract: { ...contract, isHalted: true } }, /^This market is halted/],
    [{ size: "1" }, { contract: { ...contract, status: "stale" } }, /can only reduce/],
    [{ size: "1,5" }, {}, /^The size must be a decimal number/],
    [{ size: "101", unit: "percent" }, {}, /at most 100%/],
    [{ size: "50", unit: "percent" }, { own: NOTHING }, /Nothing is available/],
    [{ size: "1" }, { book: { bids: [], asks: [] } }, /^Nobody is selling now/],
    [{ size: "1", isReduceOnly: true }, {}, /would not reduce/],
    [{ size: "30" }, { leverage: 2 }, /more margin than is available at 2×/],
    [{ size: "1", hasBracket: true, stopLoss: "101" }, {}, /must be below the mark/],
    [
      { size: "3", hasBracket: true, stopLoss: "95" },
      { own: { ...FUNDED, positions: [{ market: 2, size: -1 }] } },
      /against your position/,
    ],
    [{ size: "1", type: "Stop", trigger: "99" }, {}, /must be above the mark/],
    [{ size: "1", type: "Stop", trigger: "105", stopLimit: "104" }, {}, /must not be below its trigger price/],
    [{ size: "1", side: "sell" }, ON_SPOT, /more ETH than is available/],
  ] as const;
  for (const [entry, setting, warning] of cases) t.match(plan(entry, setting), { steps: undefined, warning });
});

t.test("planOf: a market order trades at once, at most 1 % beyond the best price, rounded outwards to a tick", async (t) => {
  const thin = { bids: [9_999, 5_000].map((price) => ({ price, size: 10 })), asks: [10_099, 20_000].map((price) => ({ price, size: 10 })) };
  const orderOf = (side, setting) => plan({ side, size: "1" }, { ...setting, book: thin }).steps[0].order;
  t.match(orderOf("sell"), { mode: "immediateOrCancel", price: 9_899 });
  for (const setting of [{}, ON_SPOT]) t.match(orderOf("buy", setting), { mode: "immediateOrCancel", price: 10_200 });
});

t.test("planOf: at 5×, 1,000 USD of equity allow no order that takes the positions above 5,000 USD", async (t) => {
  const isSent = (entry, value = 0) => {
    const own = { ...FUNDED, health: { ...FUNDED.health, value: value * USD } };
    return plan(entry, { own, leverage: 5 }).steps !== undefined;
  };
  for (const type of ["Market", "Limit"]) {
    const [fits, exceeds] = ["49", "50.001"].map((size) => ({ type, size, price: "100" }));
    t.same([isSent(fits), isSent(exceeds), isSent(fits, 200)], [true, false, false], type);
  }
});

t.test("planOf: the deposit that an order asks for is enough for it", async (t) => {
  for (const leverage of [1, 3, 10])
    for (const entry of [{ size: "0.1" }, { size: "77", side: "sell" }, { size: "40", type: "Limit", price: "100.5" }]) {
      const { shortfall, steps } = plan(entry, { own: NOTHING, leverage });
      t.equal(steps, undefined);
      t.match(plan(entry, { own: { ...NOTHING, health: healthOf(shortfall.grains) }, leverage }), { steps: Array, shortfall: undefined });
    }
});

t.test("X16: a bracket follows its entry, and outlives one that has fills", async (t) => {
  const order = { market: 2, id: 7, side: "buy", price: 9_000, size: 1_000, tillMs: 5, isPostOnly: true };
  const stop = { id: bracketIdsOf(7).stop, market: 2, side: "sell", kind: "stop", isReduceOnly: true, triggerPrice: 8_000, limit: 7_600 };
  const withStop = (size: number) => ({ ...healthOf(0), triggers: [{ ...stop, size }] });
  t.match(cancellingOf(order, withStop(1_000)), [{ order: { openSize: 1_000 } }, { type: "cancelTrigger" }]);
  t.strictSame(cancellingOf(order, withStop(1_500)), [{ type: "cancel", order: { market: 2, id: 7, openSize: 0 } }]);
  const [{ account, change }] = amendingOf(perpetual, order, { price: "91", size: "2" }, withStop(1_500));
  t.match(planChange(account, change, { shrinking: true, marginVersion: 1 }, { resizesExits: true }), {
    after: { id: 7, price: 9_100, size: 2_000, tillMs: 5, mode: "postOnly" },
    exits: [{ id: stop.id, size: 2_500 }],
  });
  t.strictSame(amendingOf(perpetual, order, { price: "90", size: "1" }, undefined), [], "an unchanged order keeps its place");
  t.throws(() => amendingOf(perpetual, order, { price: "79", size: "1" }, withStop(1_000)), /stop-loss must be below/);
  const moved = amendingTriggerOf(perpetual, { ...stop, size: 1 }, { price: "85", size: "1" }, 10_000, NOTHING);
  t.match(moved[0].change.next, { trigger: { price: 8_500 }, price: 8_100 });

  const held = { health: withStop(1_000), position: { market: 2, size: 1_000, mark: 10_000 } };
  t.match(protectingOf(perpetual, held, { takeProfit: "120", stop: "80" }), { length: 1, 0: { trigger: { kind: "takeProfit" } } });
  t.match(protectingOf(perpetual, held, { takeProfit: "", stop: " " }), { length: 1, 0: { type: "cancelTrigger" } });
  const waiting = { ...held, health: { triggers: [{ ...stop, size: 1_000, pendingSize: 1_000, isExit: true, entryId: 7 }] } };
  const protecting = protectingOf(perpetual, waiting, { takeProfit: "", stop: "80" });
  t.match(protecting, [{ type: "placeTrigger" }], "X264: the stop of an unfilled entry does not protect the position");
});

t.test("LG15: a dialog lists every trigger that it changes, and TP/SL leaves none beside those that it shows", async (t) => {
  const stop = { market: 2, kind: "stop", side: "sell", isReduceOnly: true, size: 500, limit: 7_000 };
  const triggers = [8_000, 7_500].map((triggerPrice, id) => ({ ...stop, id: id + 1, triggerPrice }));
  const position = { market: 2, size: 1_000, mark: 10_000, liquidationPrice: 6_000 };
  const own = { ...NOTHING, health: { triggers, positions: [position] }, positions: [position] };
  const effectsFor = (price) => effectsOf(perpetual, protectingOf(perpetual, { ...own, position }, { takeProfit: "", stop: price }), own);
  const cancelled = "Cancels the stop for 0.500 at 75.00.";
  t.strictSame(effectsFor(""), { changes: ["Cancels the stop for 0.500 at 80.00.", cancelled], warning: undefined });
  const changes = [cancelled, "Changes the stop for 0.500 at 80.00 to one for the whole position at 70.00."];
  t.strictSame(effectsFor("70"), { changes, warning: undefined });
  t.match(effectsFor("60").warning, "liquidated at 60.00, before this stop fires");
  const exit = { ...triggers[0], size: 1_000, pendingSize: 1_000, isExit: true, entryId: 7 };
  const amending = amendingOf(perpetual, ENTRY, { price: "91", size: "2" }, { triggers: [exit] });
  t.strictSame(effectsOf(perpetual, amending, NOTHING).changes, [
    "Changes the order for 1.000 at 90.00 to one for 2.000 at 91.00.",
    "Changes its stop for 1.000 at 80.00 to 2.000.",
  ]);
});

t.test("LG15: a stop loss beyond the liquidation price gets a warning, and no figure of its loss", async (t) => {
  for (const [side, near, far] of [
    ["buy", "95", "70"],
    ["sell", "105", "130"],
  ]) {
    const [early, late] = [near, far].map((stopLoss) => plan({ side, size: "50", hasBracket: true, stopLoss }));
    t.equal(early.warning, undefined);
    t.match(late.warning, /^You would be liquidated at [\d.]+, before this stop fires/);
    t.same(late.rows.at(-1), ["At the stop loss", "Liquidated before"]);
  }
  const positions = [{ market: 2, size: 1_000, cost: 100 * USD, mark: 10_000, buys: 0, sells: 0, liquidationPrice: 8_000 }];
  const own = { ...FUNDED, positions, health: { ...FUNDED.health, positions } };
  t.match(plan({ type: "Stop", side: "sell", size: "1", trigger: "79", isReduceOnly: true }, { own }).warning, "liquidated at 80.00");
});

t.test("LG16: a figure is as old as its block, also on a device whose clock is ahead", async (t) => {
  const clock = createBlockClock();
  const ages = [
    [0, 81_000, false],
    [100_000, 110_000, true],
    [100_000, 119_000, false],
    [200_000, 300_000, true],
  ].map(([blockMs, nowMs, hasJustArrived]) => clock.ageMsOf(blockMs, { nowMs, hasJustArrived }));
  t.same(ages, [81_000, 0, 9_000, 70_000]);
});

t.test("withAmendments: an order that its successor has replaced is amended, and not cancelled", async (t) => {
  const row = (id, placedMs, timeMs) => ({
    order: { market: 2, id, placedMs, timeMs, why: "cancelled" },
    cells: [{ exact: "cancelled" }, {}],
  });
  const rows = withAmendments([row(1, 20, 30), row(1, 10, 20), row(2, 10, 40), row(3, 50, 50)], [{ market: 2, id: 2, placedMs: 40 }]);
  t.same(
    rows.map(({ cells }) => cells[0].exact),
    ["cancelled", "amended", "amended", "cancelled"],
  );
});

const ENTRY = { market: 2, id: 7, side: "buy", price: 9_000, size: 1_000, tillMs: 0, isPostOnly: true };
const answering = (value: object) => async () => ({ ok: true, value });

/** Returns the operations of each transaction. Every order ends without a fill. */
async function sentFor(
  steps,
  { revision = 1, version = 2, marginVersion = 1, order = answering({ status: "gone", filledSize: 0 }), told = [] } = {},
) {
  const call = answering({ configured: [], modules: [{ id: 7, version: marginVersion }] });
  const rpc = {
    status: answering({ revision }),
    catalog: answering({ version, assets: [], traded: [], markets: [] }),
    order,
  };
  const sent = [];
  async function send(operations) {
    sent.push(encodeOperations(operations, { isAtomic: false }).slots.map((each) => decodeMarketOperation(each)));
    return { height: 1 };
  }
  const chain = async () => ({ genesis: { assets: [], parameters: {} } });
  const client = { account: "owner", send, chain, read: async (request) => (await request(rpc, call)).value };
  told.push(await performWith(client, { key: { type: "seed" }, subaccount: 1, act: { type: "trade", groups: [steps] } }));
  return sent;
}

t.test("X238: a smaller size keeps its place, and is a replacement on a chain without that rule", async (t) => {
  const steps = amendingOf(perpetual, ENTRY, { price: "90", size: "0.4" }, undefined);
  t.match(await sentFor(steps), { length: 1, 0: { length: 1, 0: { type: "cancel", id: 7, openSize: 1_000, keptSize: 400 } } });
  for (const chain of [{ revision: 0 }, { version: 1 }])
    t.match(await sentFor(steps, chain), [
      [
        { type: "cancel", openSize: 1_000 },
        { type: "place", id: 7, size: 400 },
      ],
    ]);
  t.match(await sentFor(amendingOf(perpetual, ENTRY, { price: "91", size: "0.4" }, undefined)), [[{ type: "cancel" }, { type: "place" }]]);
});

t.test("X16: an amended order that ends unfilled leaves the stop of what it had filled before", async (t) => {
  const stop = { id: bracketIdsOf(7).stop, market: 2, side: "sell", kind: "stop", isReduceOnly: true, triggerPrice: 8_000, limit: 7_600 };
  const amend = (size: number) => amendingOf(perpetual, ENTRY, { price: "101", size: "2" }, { triggers: [{ ...stop, size }] });
  t.equal((await sentFor(amend(1_500))).length, 1);
  t.equal((await sentFor(amend(1_000))).length, 2, "without a fill the stop is cancelled");
  const told = [];
  await sentFor(amend(1_000), { order: () => Promise.reject(new Error("no node answers")), told });
  t.match(told, [{ isDone: true, text: "its result is unknown" }], "a failed read does not count as a fill");
  const linked = amendingOf(
    perpetual,
    ENTRY,
    { price: "101", size: "2" },
    { triggers: [{ ...stop, size: 1_000, isExit: true, entryId: 7 }] },
  );
  t.equal((await sentFor(linked, { marginVersion: 2 })).length, 1, "X264: the chain ends an exit itself");
});

t.test("csvOf: numbers are exact, text stays text, and no entry is left out", async (t) => {
  const trade = { height: 1, index: 0, timeMs: 0, subaccount: 0, id: 1, origin: "order", side: "buy", role: "maker", left: 0 };
  const trades = [1, 9].map((market) => ({ ...trade, market, price: 123_456, size: 1_001, fee: -7 }));
  const linesFor = (symbol: string): string[] => {
    const page = HISTORIES.Fills.Spot.read({ toHeight: 1, knownFromMs: 0, next: null, trades }, { markets: [{ ...spot, symbol }] });
    return csvOf(HISTORIES.Fills.Spot, page.entries).split("\r\n");
  };
  t.strictSame(linesFor("ETH/USD"), [
    '\uFEFF"Time","Market","Side","Type","Price","Size","Value","Fee"',
    '"1970-01-01T00:00:00.000Z","ETH/USD","buy","maker",1234.56,1.001,1235.79456,-0.000007',
    '"1970-01-01T00:00:00.000Z","market 9",,,,,,',
    "",
  ]);
  const cases = { "=1+1": `"'=1+1"`, "\t@A": `"' @A"`, 'a",-1': '"a"",-1"', "a;+1": `"a;'+1"`, "a\r\n=1": '"a  =1"' };
  for (const [symbol, field] of Object.entries(cases)) t.match(linesFor(symbol)[1], `Z",${field},"buy"`);
});

t.test("the portfolio: its value at last prices, and its profit over time", async (t) => {
  const own = { ...FUNDED, main: new Map([[1, 5_000_000n]]).set(2, 2_000_000n) };
  const worthAt = (last: number | null) => worthOf(own, spot.quote, { catalog: CATALOG, tickers: new Map([[1, { last }]]) });
  t.strictSame(worthAt(10_000), { main: 205 * USD, spot: 1_000 * USD, margin: 1_000 * USD, unpriced: [] });
  t.match(worthAt(null), { main: 5 * USD, unpriced: ["ETH"] });
  t.equal(movableOf(own, "main", spot.quote, CATALOG), 3 * USD, "the main account keeps some money for fees");

  const fill = { market: 1, price: 10, size: 1, payment: 0, fee: 1 };
  const fills = [{ ...fill, timeMs: 9, profit: 50, payment: -5 }].concat({ ...fill, timeMs: 2, profit: 0 });
  const { curve, ...sums } = profitOf({ fills, payments: [{ startMs: 0, paid: 3 }] }, CATALOG, 20);
  t.strictSame(sums, { realized: 45, fees: 2, funding: -3, volume: 200, net: 40 });
  t.strictSame(curve.map(Object.values), [
    [2, -1],
    [9, 43],
    [20, 40],
  ]);
});

t.test("LG15: an order far from the market asks first", async (t) => {
  const limit = (side, price) => ({ type: "Limit", size: "1", side, price });
  const stop = { type: "Stop", size: "1", trigger: "120.01" };
  const option = { market: { ...perpetual, series: { kind: "call" } }, contract: undefined, mark: 8_000 };
  const far = [
    [limit("buy", "105.01"), {}, "5.0% above the mark of 100.00. It may fill at a much worse"],
    [limit("sell", "90"), {}, "10.0% below the mark"],
    [limit("buy", "49"), {}, "unlikely to fill"],
    [limit("buy", "200"), ON_SPOT, "above the market price of 99.95"],
    [limit("buy", "121"), option, "above the mark of 80.00"],
    [{ size: "1" }, { contract: { ...contract, mark: 9_400 } }, "above the mark of 94.00"],
    [{ ...stop, stopLimit: "130" }, {}, "above the trigger price"],
  ];
  for (const [entry, setting, question] of far) t.match(plan(entry, setting), { steps: Array, question });
  for (const [entry, setting] of [[limit("buy", "105")], [limit("buy", "50")], [stop], [{ size: "1" }], [{ size: "1" }, option]])
    t.match(plan(entry, setting), { steps: Array, question: undefined });
});

t.test("LG15: a position closes in part, at a limit, or with more slippage", async (t) => {
  const bids = [9_850, 9_700, 8_999].map((price) => ({ price, size: 1_000 }));
  const position = { size: 4_000, mark: 10_000, cost: 380 * USD };
  const close = (entry, more) =>
    closePlanOf({ ...WHOLE_AT_MARKET, ...entry }, { market: perpetual, contract, position, book: { ...book, bids }, ...more });
  const profitAt = (entry, more) => close(entry, more).rows.at(-1)[1];
  const order = { side: "sell", size: 1_000, isReduceOnly: true, mode: "immediateOrCancel" };
  t.match(close({ size: "25%" }), { order: { ...order, price: 9_900 }, offer: { ...order, price: 9_850 }, warning: /^Nothing.*1.50%/ });
  t.match(close({}), { offer: { price: 9_700 }, warning: /2.000 ETH would fill/ }, "X77: no price beyond the band is offered");
  t.match(close({ slippage: "20" }), { offer: undefined, warning: /^Only 2.000 ETH.*Use a limit order/ });
  t.match(close({ size: "2", slippage: "3" }), { order: { price: 9_700, size: 2_000 }, offer: undefined, warning: undefined });
  t.equal(profitAt({ size: "2", slippage: "3" }), "+5.50 USD");
  t.match(close({ type: "Limit", price: "110" }).order, { mode: "limit", price: 11_000, size: 4_000, isReduceOnly: true });
  const short = { position: { ...position, size: -4_000 } };
  t.match([close({}, short).order, profitAt({}, short)], [{ side: "buy", price: 10_100 }, "-20.00 USD"]);
  for (const entry of [{ size: "4.001" }, { size: "0%" }, { size: "101%" }, { slippage: "1,5" }, { slippage: "-1" }])
    t.match(close(entry), { order: undefined, warning: String });
  t.match(close({}, { contract: { ...contract, isHalted: true } }), { order: undefined, warning: /halted/ });
});

t.test("LG15: an offer that has got worse since it was shown asks first", async (t) => {
  const moved = (side, price) => movedTextOf(perpetual, { side, price }, [9_900, 10_000]);
  t.equal(moved("sell", 9_600), "The price has moved from 100.00 to 96.00.");
  t.equal(moved("buy", 10_000), "The price has moved from 99.00 to 100.00.");
  t.same([moved("sell", 9_950), moved("sell", 10_400), moved("buy", 9_600)], [undefined, undefined, undefined]);
});

t.test("the account: waiting profit, the return on margin, and a stop that has not filled", async (t) => {
  const releases = [30, 20].map((grains) => ({ grains }));
  const waiting = (equity) => waitingOf({ equity, paidIn: 100, withdrawable: Math.min(100, equity) }, releases).map(({ grains }) => grains);
  t.same([150, 140, 110, 90].map(waiting), [[30, 20], [30, 10], [10], []]);
  t.equal(returnOf({ profit: -10, cost: 1_000 }, 100_000), -0.1);
  const fired = (hasFired) =>
    firedTextOf(CATALOG, { health: { triggers: [{ market: 1, kind: "stop", size: 1, limit: 9_000, hasFired }] } });
  t.match([fired(true), fired(false)], [/has fired, but has not fully filled at 90.00/, undefined]);
});
