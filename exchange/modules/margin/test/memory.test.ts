/** What the module keeps in memory changes no result, and its arithmetic in doubles equals that of BigInt. */

import * as fc from "fast-check";
import t from "tap";
import { Height, TimestampMs } from "../../../../types/ids.ts";
import { LATEST_RULES } from "../../../../types/protocol_rules.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { sharesOf } from "../earlier/revision_0.ts";
import { fractionCeil, isProductBelow, mulDivFloor, rateCeil, smallest } from "../state/numbers.ts";
import { violationsOf } from "./conservation.ts";
import { BTC, DOLLAR, ETH, idOf, MarginFixture, op, order, type Plan, USD } from "./margin_fixture.ts";

const seed = Number(process.env.PROPERTY_SEED ?? 29);
const check = (property) => fc.assert(property, { seed, numRuns: 2_000 });
const upTo = (bits: number) => fc.bigInt(0n, 2n ** BigInt(bits) - 1n).map(Number);
const signed = fc.integer({ min: 1 - 2 ** 32, max: 2 ** 32 - 1 });
const ceilOf = (a: bigint, d: bigint) => Number(a > 0n ? (a + d - 1n) / d : a / d);

t.test("X90: products beyond 2^53 are exact", async (t) => {
  const floors = (a, b, more) => mulDivFloor(a, b, b + more + 1) === Number((BigInt(a) * BigInt(b)) / BigInt(b + more + 1));
  await t.resolves(check(fc.property(upTo(52), fc.oneof(upTo(20), upTo(50)), upTo(24), floors)));
  const rates = (amount, ppm) => rateCeil(amount, ppm) === ceilOf(BigInt(amount) * BigInt(ppm), 1_000_000n);
  await t.resolves(check(fc.property(upTo(52), fc.nat(1_000_000), rates)));
  await t.resolves(
    check(fc.property(signed, signed, (size, part) => fractionCeil(size, part) === ceilOf(BigInt(size) * BigInt(part), 2n ** 32n))),
  );
  await t.resolves(check(fc.property(upTo(50), (a) => isProductBelow(a, a + 2, a + 1, a + 1) && !isProductBelow(a + 1, a + 1, a, a + 2))));
});

t.test("smallest equals a sort, and X46's shares add up without passing any size", async (t) => {
  const lists = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 60, size: "max" });
  const sorts = (items, count) => `${smallest(items, count)}` === `${Float64Array.from(items).sort().subarray(0, count)}`;
  await t.resolves(check(fc.property(lists, fc.nat(20), sorts)));
  const sumOf = (items) => items.reduce((sum, item) => sum + item, 0);
  const divides = (sizes, part) => {
    const total = 1 + (part % sumOf(sizes));
    const shares = sharesOf(Float64Array.from(sizes), total);
    return sumOf(shares) === total && shares.every((share, index) => share <= sizes[index]);
  };
  await t.resolves(check(fc.property(lists, fc.nat(), divides)));
});

/** A twin that has just been restored has valued every account, so it is the full scan. The first ledger keeps its watch list, and also
 *  runs each block's transactions as a dry run first, which the twins never see. */
t.test(`X41, MC1, MC4, MC5: the watch list equals a full scan, through rollbacks and restores (seed ${seed})`, async (t) => {
  const names = Array.from({ length: 24 }, (_, index) => `trader ${index}`);
  const fixture = new MarginFixture({ traders: names, fees: { takerPpm: 450, rebatePpm: 50 }, limits: { forcedMax: 3, callsMax: 2 } });
  let word = seed;
  const below = (end: number) => {
    word = (Math.imul(word, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((word / 2 ** 32) * end);
  };
  const spot = [
    { type: "subaccountOpen", subaccount: 1 },
    { type: "deposit", subaccount: 1, asset: USD, grains: 10 ** 10 },
  ] as const;
  for (const name of names) fixture.open(name, name === names[0] || name === names[1] ? 50_000 : 400).must([name, ...spot]);
  fixture.must(
    [names[0], op("setBackstop", { grains: 8_000 * DOLLAR })],
    ["erin", op("giveToFund", { market: BTC, grains: 200 * DOLLAR })],
  );
  const operationOf = (): Plan[1] => {
    const market = [BTC, ETH][below(2)];
    const side = below(2) === 0 ? "buy" : "sell";
    const price = fixture.prices[market] - 60 + below(120);
    const rare = [
      () => op("deposit", { asset: USD, grains: below(400) * DOLLAR }),
      () => op("withdraw", { grains: below(300) * DOLLAR }),
      () =>
        op("takeOver", {
          owner: fixture.query("takeovers", { count: 1 }).accounts[0]?.owner ?? idOf("erin"),
          target: 0,
          sharePpm: 1_000_000,
        }),
      () => op("setTopUp", { source: 1, grains: below(2) * below(100) * DOLLAR }),
      () =>
        op("placeTrigger", {
          id: below(3),
          market,
          side,
          kind: "stop",
          triggerPrice: price,
          limit: price,
          size: 500,
          isReduceOnly: below(2) === 0,
        }),
      () => ({ type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both" }),
    ];
    return rare[below(14)]?.() ?? order(side, 50 + below(3_000), price, { market });
  };
  const seen = new Set<string>();
  for (let second = 0; second < 40; second++) {
    fixture.twins.length = 0;
    fixture.addTwin();
    const plans = names.filter(() => below(2) === 0).map((name): Plan => [name, operationOf(), operationOf()]);
    const transactions = plans.map((plan) => fixture.ledger.parse(fixture.bytesOf(plan)).transaction);
    const context = { height: Height.next(fixture.ledger.height), timeMs: TimestampMs.of(fixture.timeMs), rules: LATEST_RULES };
    fixture.ledger.query("dryRun", { ...context, payee: idOf("venue"), groups: [{ transactions, isAllOrNone: false }] });
    // The last seconds are a crash.
    const moveOf = () => (second >= 34 ? -0.09 : (below(2_001) - 1_000) / (below(2) === 0 ? 11_000 : 100_000));
    const stepOf = (market: number) => Math.round(fixture.prices[market] * (1 + moveOf()));
    for (const { name, why } of fixture.second({ [BTC]: stepOf(BTC), [ETH]: stepOf(ETH) }, plans).events) seen.add(`${why ?? name}`);
    const violations = violationsOf(fixture);
    if (violations.length > 0) t.fail(`second ${second}: ${violations}`);
  }
  const expected = ["called", "toppedUp", "liquidating", "takeover", "bankrupt", "deleveraged", "fired"];
  t.same(
    expected.filter((name) => !seen.has(name)),
    [],
  );
  t.same(
    fixture.query("contracts", {}).contracts.map(({ isHalted }) => isHalted),
    [false, false],
  );
});
