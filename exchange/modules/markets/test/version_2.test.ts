/** Version 2 of the spot book. Where version 1 can be gamed, a test plays the same blocks on both and shows the difference. */

import t from "tap";
import { ALICE, BOB, CAROL } from "../../../../test/ledger/ledger_fixture.ts";
import { decodeMarketOperation, encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import type { MarketLimits } from "../limits.ts";
import {
  CASH,
  COIN,
  cancel,
  cancelAll,
  DAVE,
  endsOf,
  fillsOf,
  GRAINS,
  linked,
  MARKET,
  MarketFixture,
  order,
  type Plan,
  quote,
  rests,
  takes,
  VENUE,
} from "./market_fixture.ts";

const fixtureOf = (limits: Partial<MarketLimits> = {}, versionFirst = 2) =>
  new MarketFixture({ revision: 0, limits: { ...limits, versionFirst } }).open();
const inBoth = <T>(play: (fixture: MarketFixture) => T, limits: Partial<MarketLimits> = {}) =>
  [1, 2].map((version) => play(fixtureOf(limits, version)));
const conditionsOf = (fixture: MarketFixture, afterMs = 0) =>
  fixture.markets.conditions({ market: MARKET, timeMs: fixture.timeMs + afterMs });
const SECOND_MARKET: Plan = [VENUE, { type: "marketOpen", market: 2, base: COIN, quote: CASH, lot: 1, tickValue: 1 }];
const trade = (fixture: MarketFixture, price: number, size: number, afterMs = 10) =>
  fixture.mustRun({
    afterMs,
    open: [
      [ALICE, rests(90, "sell", price, size)],
      [BOB, takes(90, "buy", price, size)],
    ],
  });

function topOf(fixture: MarketFixture): string {
  const { bids = [], asks = [] } = fixture.markets.book({ market: MARKET, depth: 1 }) ?? {};
  return `${bids[0]?.price} ${asks[0]?.price}`;
}

t.test("X72: the new fields encode both ways, and version 1 refuses them", async (t) => {
  const operations: readonly MarketOperation[] = [
    cancelAll({ number: 5 }),
    { type: "orderLimitSet", subaccount: 0, units: 7 },
    { type: "marketSet", market: MARKET, state: "open", batchMs: 9, auctionAtMs: 2 ** 45 },
  ];
  t.strictSame(operations.map(encodeMarketOperation).map(decodeMarketOperation), operations);
  t.strictSame(
    inBoth((fixture) => fixture.run({ open: operations.map((operation) => [VENUE, operation]) }).codes.flat()),
    [
      ["reservedField", "reservedField", "reservedField"],
      ["ok", "ok", "ok"],
    ],
  );
});

t.test("X73: one lot at a huge limit is too small, and a sale at any price is not", async (t) => {
  const played = inBoth((fixture) => {
    fixture.mustRun({ open: [[ALICE, rests(1, "sell", 10, 1_000), rests(2, "buy", 9, 1_000)]] });
    return fixture
      .run({
        open: [
          [BOB, takes(1, "buy", 500, 1)],
          [CAROL, takes(1, "sell", 1, 12)],
        ],
      })
      .codes.flat();
  });
  t.strictSame(played, [
    ["ok", "orderTooSmall"],
    ["orderTooSmall", "ok"],
  ]);
});

t.test("X73: what a slide or a partial fill leaves below the least order ends", async (t) => {
  const fixture = fixtureOf();
  const slid = fixture.mustRun({
    open: [
      [ALICE, rests(1, "sell", 10, 1_000)],
      [BOB, quote(2_000, 1, 0, 0)],
      [DAVE, rests(1, "buy", 9, 50)],
    ],
  });
  t.match(
    slid.events.filter(({ type }) => type === "gone"),
    [{ why: "money", price: 2_000, size: 1 }],
  );
  t.strictSame(endsOf(fixture.mustRun({ open: [[CAROL, takes(1, "buy", 10, 991)]] }).events), ["1 money"], "a maker's 9 lots at 10");
  t.strictSame(endsOf(fixture.mustRun({ open: [[CAROL, order(2, "sell", 9, 55)]] }).events), ["2 money"], "a taker's 5 lots at 9");
  t.equal(topOf(fixture), "undefined undefined");
});

t.test("X73: an order that never rests needs no room on a full chain", async (t) => {
  const play = (fixture: MarketFixture) => {
    fixture.mustRun({ open: [[ALICE, rests(1, "buy", 100, 5), rests(2, "buy", 100, 5)]] });
    return fixture
      .run({
        open: [
          [BOB, order(1, "sell", 100, 5)],
          [BOB, takes(1, "sell", 100, 5)],
        ],
      })
      .codes.flat();
  };
  t.strictSame(inBoth(play, { ordersMax: 2 }), [
    ["noRoom", "noRoom"],
    ["noRoom", "ok"],
  ]);
});

t.test("X74: small takers cannot use up the trades, but a second trade still needs room", async (t) => {
  const play = (fixture: MarketFixture) => {
    fixture.mustRun({ open: [[ALICE, rests(1, "sell", 100, 8), ...[2, 3, 4, 5].map((id) => rests(id, "sell", 101, 1))]] });
    const { events } = fixture.mustRun({
      sealed: [
        [BOB, ...[1, 2, 3].map((id) => takes(id, "buy", 100, 1))],
        [CAROL, takes(9, "buy", 101, 9)],
      ],
    });
    return [fillsOf(events).length, ...endsOf(events)];
  };
  t.strictSame(inBoth(play, { marketTradesMax: 2 }), [
    [2, "3 room", "9 room"],
    [6, "9 room"],
  ]);
});

t.test("X79: an order that its owner removes within the block pushes no quote away", async (t) => {
  const played = inBoth((fixture) => {
    fixture.mustRun({ open: [[ALICE, quote(9_998, 100, 10_002, 100)]] });
    const phantom: Plan = [BOB, rests(1, "buy", 10_100, 101), order(2, "sell", 10_100, 50)];
    const sealed: readonly Plan[] = [phantom, [CAROL, takes(1, "buy", 10_103, 50)]];
    return fillsOf(fixture.mustRun({ sealed, open: [[ALICE, quote(9_999, 100, 10_003, 100)]] }).events);
  });
  t.strictSame(played, [["buy 50 at 10100"], ["buy 50 at 10003"]]);
});

t.test("X79: of two quotes that cross, the one further beyond the last middle slides, whatever their sizes", async (t) => {
  const fixture = fixtureOf();
  fixture.mustRun({ open: [[ALICE, quote(998, 10, 1_002, 10)]] });
  fixture.mustRun({
    open: [
      [ALICE, quote(999, 10, 1_003, 10)],
      [BOB, quote(1_010, 500, 1_020, 500)],
    ],
  });
  t.equal(topOf(fixture), "1002 1003");
});

t.test("X79: in an empty book, an order that slides rests behind one that had its price, also after a restore", async (t) => {
  const fixture = fixtureOf();
  const makers: readonly Plan[] = [
    [ALICE, quote(0, 0, 100, 40), quote(0, 0, 98, 10, { layer: 1 })],
    [BOB, quote(130, 30, 0, 0)],
    [CAROL, quote(99, 20, 0, 0)],
  ];
  fixture.mustRun({ open: makers });
  const twin = fixture.twin();
  const block = fixture.block({ open: [[DAVE, takes(1, "sell", 90, 25), takes(2, "buy", 140, 15)]] });
  t.strictSame(twin.execute(block).stateRoot, fixture.ledger.execute(block).stateRoot);
});

t.test("X80: a small order does not steer the middle, and without depth there is none", async (t) => {
  const play = (size: number) => (fixture: MarketFixture) => {
    fixture.mustRun({ open: [[ALICE, rests(1, "buy", 9_950, 10_000), rests(2, "sell", 10_050, 10_000)]] });
    const sealed: readonly Plan[] = [
      [CAROL, takes(1, "buy", 10_150, size)],
      [BOB, takes(1, "sell", 10_000, size), rests(2, "buy", 10_048, 1)],
    ];
    return fillsOf(fixture.mustRun({ sealed }).events);
  };
  t.strictSame(inBoth(play(5_000)), [["both 5000 at 10049"], ["both 5000 at 10000"]]);
  t.strictSame(play(10_001)(fixtureOf()), ["buy 10000 at 10050"]);
});

t.test("X80: large orders that draw the middle above the ask do not make a small taker pay it", async (t) => {
  const fixture = fixtureOf();
  fixture.mustRun({ open: [[ALICE, rests(1, "buy", 990, 5_000), rests(2, "sell", 1_000, 100), rests(3, "sell", 1_090, 5_000)]] });
  const sealed: readonly Plan[] = [
    [CAROL, takes(1, "buy", 1_050, 50)],
    [BOB, takes(1, "sell", 995, 1_000)],
    [DAVE, takes(1, "buy", 995, 1_000)],
  ];
  t.strictSame(fillsOf(fixture.mustRun({ sealed }).events), ["buy 50 at 1000"]);
});

t.test("X77: the band holds when the best bid is cancelled in the block, and cuts the limit of a rest", async (t) => {
  const sold = inBoth((fixture) => {
    fixture.mustRun({
      open: [
        [ALICE, rests(1, "buy", 10_000, 100)],
        [BOB, rests(1, "buy", 100, 100)],
      ],
    });
    const { events } = fixture.mustRun({ sealed: [[DAVE, takes(7, "sell", 50, 100)]], open: [[ALICE, cancel(1)]] });
    return [...fillsOf(events), ...endsOf(events)];
  });
  t.strictSame(sold, [
    ["sell 100 at 100", "1 cancelled"],
    ["1 cancelled", "7 band"],
  ]);
  const rested = inBoth((fixture) => {
    trade(fixture, 10_000, 1);
    fixture.mustRun({ open: [[CAROL, order(1, "buy", 100_000, 100)]] });
    return topOf(fixture);
  });
  t.strictSame(rested, ["100000 undefined", "11000 undefined"]);
});

t.test("X54: the reference is the last minute's mean by value, and the band doubles with each minute without a trade", async (t) => {
  const fixture = fixtureOf();
  t.match(conditionsOf(fixture), { reference: 0, low: 1, high: 2 ** 30 - 1 });
  trade(fixture, 1_000, 100, 60_000 - (fixture.timeMs % 60_000));
  t.match(conditionsOf(fixture), { reference: 1_000, low: 900, high: 1_100 }, "in the first minute the mean so far counts");
  trade(fixture, 1_100, 300);
  const mean = Math.floor((1_000 * 100_000 + 1_100 * 330_000) / 430_000);
  trade(fixture, 980, 1, 60_000);
  t.match(conditionsOf(fixture), { reference: mean, low: mean - 107, high: mean + 107 }, "a trade of this minute does not move it");
  t.strictSame(
    [1, 2, 3, 90].map((minutes) => conditionsOf(fixture, minutes * 60_000)?.high),
    [1_078, 1_176, 1_372, 2 ** 30 - 1],
  );
  t.equal(conditionsOf(fixtureOf({}, 1)), undefined);
});

t.test("X82: an order that waits at the edge doubles that side of the band, and a bid that stands holds it", async (t) => {
  const fixture = fixtureOf();
  const lowAfter = (plan: Plan) => fixture.mustRun({ open: [plan] }) && conditionsOf(fixture)?.low;
  const renew = () => lowAfter([CAROL, quote(0, 0, 100, 50)]);
  trade(fixture, 10_000, 1);
  t.strictSame([renew(), renew(), renew(), renew()], [8_000, 6_000, 2_000, 1]);
  t.equal(conditionsOf(fixture)?.high, 11_000);
  t.equal(lowAfter([CAROL, cancelAll()]), 9_000);
  fixture.mustRun({ open: [[DAVE, rests(1, "buy", 9_900, 50)]] });
  t.strictSame([renew(), renew()], [9_000, 9_000]);
});

t.test("X54: an owner limits one order's value, and its agent cannot lift that", async (t) => {
  const fixture = fixtureOf();
  const limit = (units: number): MarketOperation => ({ type: "orderLimitSet", subaccount: 1, units });
  const of = { subaccount: 1 };
  fixture.mustRun({
    open: [
      [
        ALICE,
        { type: "subaccountOpen", ...of },
        ...[COIN, CASH].map((asset) => ({ type: "deposit", ...of, asset, grains: 1e6 }) as const),
        limit(100),
      ],
      [BOB, { type: "agentServe", ...of, owner: ALICE }],
      [ALICE, { type: "agentSet", ...of, market: ALL_MARKETS, key: BOB, rights: "trade", tillMs: 0 }],
      [CAROL, rests(1, "buy", 100, 500)],
    ],
  });
  const attempts = [
    limit(0),
    rests(1, "buy", 100, 11, of),
    takes(2, "sell", 1, 11, of),
    quote(99, 5, 101, 10, of),
    rests(3, "buy", 100, 10, of),
  ];
  t.strictSame(fixture.run({ open: [[BOB, ...attempts]] }).codes, [
    ["subaccountNotFound", "orderAboveLimit", "orderAboveLimit", "orderAboveLimit", "ok"],
  ]);
  t.equal(fixture.markets.subaccount({ owner: ALICE, number: 1 })?.orderUnitsMax, 100);
  fixture.mustRun({ open: [[ALICE, limit(0), rests(1, "buy", 100, 11, of)]] });
});

t.test("X75: quote numbers count for each market, are bounded by block time, and cancelAll raises them", async (t) => {
  const fixture = fixtureOf();
  const numbered = (market: number, number: number) => quote(99, 5, 101, 5, { market, number });
  const codesOf = (...operations: readonly MarketOperation[]) => fixture.run({ open: [[ALICE, ...operations]] }).codes.flat();
  fixture.mustRun({ open: [SECOND_MARKET] });
  t.strictSame(codesOf(numbered(1, 50), numbered(2, 10), numbered(1, 49)), ["ok", "ok", "quoteTooOld"]);
  t.strictSame(codesOf(cancelAll({ market: 2, number: 20 }), numbered(2, 19), numbered(2, 20)), ["ok", "quoteTooOld", "ok"]);
  t.strictSame(codesOf(cancelAll({ number: 60 }), numbered(1, 59), numbered(2, 59)), ["ok", "quoteTooOld", "quoteTooOld"]);
  const bound = (fixture.timeMs + 10 + 10_000) * 1_000;
  t.strictSame(codesOf(numbered(1, bound + 1), cancelAll({ number: 2 ** 53 - 1 }), numbered(1, bound)), ["quoteNumberAhead", "ok", "ok"]);
});

t.test("X75: a closed subaccount leaves neither a number nor a record behind", async (t) => {
  const fixture = fixtureOf({ holdingsMax: 13 });
  const cycle = (number: number): Plan => [ALICE, { type: "subaccountOpen", subaccount: 1 }, quote(0, 0, 0, 0, { subaccount: 1, number })];
  for (const number of [9, 8, 7]) {
    fixture.mustRun({ open: [cycle(number)] });
    fixture.mustRun({ open: [[ALICE, { type: "subaccountClose", subaccount: 1 }]] });
  }
  t.strictSame(fixture.twin().snapshot().manifest, fixture.ledger.snapshot().manifest);
});

const withdrawAll: MarketOperation = { type: "withdraw", subaccount: 0, asset: COIN, grains: GRAINS };
/** Alice has three asks, and Bob's transaction, which fails, uses up the block's budget for cancels. */
function underAttack(versionFirst = 2, limits: Partial<MarketLimits> = {}) {
  const fixture = fixtureOf({ blockScansMax: 3, ...limits }, versionFirst);
  fixture.mustRun({
    open: [
      SECOND_MARKET,
      [ALICE, ...[1, 2, 3].map((id) => rests(id, "sell", 100, 5))],
      [BOB, ...[1, 2, 3].map((id) => rests(id, "buy", 50, 5))],
    ],
  });
  const run = (...open: readonly Plan[]) => {
    const { codes, events } = fixture.run({ open: [[BOB, linked(cancelAll()), cancel(99)], ...open] });
    return { codes: codes.slice(1).flat(), fills: fillsOf(events), ends: endsOf(events) };
  };
  return { fixture, run };
}

t.test("X76: a stranger cannot defeat a cancel, whatever is linked to it", async (t) => {
  const taker: Plan = [CAROL, takes(9, "buy", 100, 5)];
  t.match(underAttack(1).run([ALICE, linked(cancelAll()), withdrawAll], taker), { codes: ["cancelTooCostly"], fills: ["buy 5 at 100"] });
  const withdrawCash = { ...withdrawAll, asset: CASH };
  for (const behind of [
    [{ type: "cancelAfter", subaccount: 0, height: 0 }],
    [withdrawAll],
    [rests(1, "sell", 105, GRAINS)],
    [linked(withdrawAll), linked(withdrawCash), { type: "subaccountClose", subaccount: 0 }],
  ] as const) {
    const { codes, fills, ends } = underAttack().run([ALICE, linked(cancelAll()), ...behind], taker);
    t.strictSame(
      [new Set(codes), fills, ends.toSorted()],
      [new Set(["ok"]), [], ["1 cancelled", "2 cancelled", "3 cancelled", "9 unfilled"]],
    );
  }
});

t.test("X76: marked orders end before the next block, also after a restore, and the mark means no others", async (t) => {
  const { fixture, run } = underAttack();
  const marked = run([ALICE, rests(4, "sell", 100, 5, { market: 2 }), takes(5, "sell", 50, 5), cancelAll({ market: 1 })]);
  t.strictSame([marked.fills, marked.ends], [[], ["5 cancelled"]]);
  t.equal(fixture.holding(ALICE, COIN).reserved, 20);
  const twin = fixture.twin();
  const block = fixture.block({});
  t.strictSame(twin.execute(block).stateRoot, fixture.ledger.execute(block).stateRoot);
  t.strictSame(
    fixture.markets.openOrders({ owner: ALICE, number: 0 }).map(({ id }) => id),
    [4],
  );
});

t.test("X76: a subaccount that has had its own settling taken back loses that right for an hour", async (t) => {
  const { fixture, run } = underAttack();
  const wasteful: Plan = [ALICE, linked(cancelAll()), linked(withdrawAll), cancel(99)];
  const codes = run(wasteful, wasteful).codes.filter((code) => code !== "linkedOperationFailed");
  t.strictSame(codes, ["orderNotFound", "cancelTooCostly"]);
  fixture.run({ afterMs: 59 * 60_000 });
  t.equal(run([ALICE, linked(cancelAll()), withdrawAll]).codes[1], "cancelTooCostly");
  fixture.run({ afterMs: 60_000 });
  t.strictSame(run([ALICE, linked(cancelAll()), withdrawAll]).codes, ["ok", "ok"]);
});
