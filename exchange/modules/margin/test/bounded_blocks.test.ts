/** X131, X132: what margin and the modules on it may do in a block or a transaction from revision 1 on. A twin that starts from a snapshot
 *  must reach the same roots. */

import t from "tap";
import { createOrderGas } from "../../../../client/gas.ts";
import { BLOCK_HOOK_WORK_MAX, gasSlot } from "../../../../types/fees/work.ts";
import { costsIn } from "../../../../types/modules/costs.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { placeOrder } from "../../../client/market_operations.ts";
import { guards } from "../../guards/api.ts";
import { state as guardsState } from "../../guards/state/index.ts";
import { about } from "../../guards/test/guards_fixture.ts";
import { DEFAULT_GUARD_PARAMETERS, NOBODY } from "../../guards/wire/limits.ts";
import { lending } from "../../lending/api.ts";
import { MARKET_LIMITS, ORDER_END_WORK } from "../../markets/limits.ts";
import { options } from "../../options/api.ts";
import { OptionsFixture } from "../../options/test/options_fixture.ts";
import { settlement } from "../../settlement/api.ts";
import { margin } from "../api.ts";
import { balanceOf } from "../sim/invariants.ts";
import { BTC, DOLLAR, idOf, MarginFixture, type Outcome, op, order, type Plan, slotsOf, USD } from "./margin_fixture.ts";

const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));
const ownersOf = ({ events }: Outcome, name: string, why?: string): unknown[] =>
  events.filter((event) => event.name === name && event.why === why).map(({ owner }) => owner);
const goneOf = ({ marketEvents }: Outcome): string[] => marketEvents.flatMap((event) => (event.type === "gone" ? [event.why] : []));

/** Alice, bob and carol are long 1,000 dollars with 103, 101 and 102. Dave is short. */
function openLongs(given: ConstructorParameters<typeof MarginFixture>[0]): MarginFixture {
  const fixture = new MarginFixture({ revision: 1, jump: "10%", ...given });
  fixture.open("alice", 103).open("bob", 101).open("carol", 102).open("dave", 10_000);
  for (const name of ["alice", "bob", "carol"]) fixture.trade(name, "dave", 1_000);
  fixture.must(["venue", op("giveToFund", { market: BTC, grains: 10_000 * DOLLAR })]);
  return fixture;
}

function addTopUp(fixture: MarginFixture, name: string): void {
  const deposit = { type: "deposit", subaccount: 1, asset: USD, grains: 500 * DOLLAR } as const;
  fixture.must([name, { type: "subaccountOpen", subaccount: 1 }, deposit, op("setTopUp", { source: 1, grains: 500 * DOLLAR })]);
}

t.test("X131: bankrupt accounts pass to the fund over several blocks, the lowest h first, and the mark waits for the last", async (t) => {
  const fixture = openLongs({ limits: { bankruptMax: 1 } });
  fixture.second({ [BTC]: 9_600 });
  fixture.addTwin();
  const blocks = [fixture.second({ [BTC]: 8_800 })];
  t.match(fixture.contract(), { mark: 9_600, status: "stale" });
  blocks.push(fixture.run(), fixture.run());
  t.same(
    blocks.map((block) => ownersOf(block, "positionClosed", "bankrupt")),
    [[idOf("bob")], [idOf("carol")], [idOf("alice")]],
  );
  t.match(fixture.contract(), { mark: 8_800, status: "live" });

  const before = openLongs({ revision: 0, limits: { bankruptMax: 1 } });
  before.second({ [BTC]: 9_600 });
  t.equal(ownersOf(before.second({ [BTC]: 8_800 }), "positionClosed", "bankrupt").length, 3, "revision 0 has no limit");
});

t.test("X131, X46: deleveraging cuts a limited number of positions in each block", async (t) => {
  const crash = (revision: number, deleveragedMax: number): MarginFixture => {
    const fixture = new MarginFixture({ revision, jump: "10%", limits: { deleveragedMax } });
    fixture.open("dave", 404).open("alice", 5_000).open("bob", 5_000).open("carol", 5_000);
    for (const [name, lots] of [
      ["alice", 1_000],
      ["bob", 2_000],
      ["carol", 1_000],
    ] as const)
      fixture.trade("dave", name, lots);
    fixture.second({ [BTC]: 9_600 });
    return fixture;
  };
  const cutOf = (block: Outcome): unknown[] => ownersOf(block, "positionClosed", "deleveraged");
  const fixture = crash(1, 2);
  fixture.addTwin();
  t.same(cutOf(fixture.second({ [BTC]: 8_800 })), ["bob", "alice"].map(idOf), "X163: the highest return, and the first of two equal ones");
  t.match(fixture.contract(), { mark: 9_600, status: "stale" });
  t.same(cutOf(fixture.run()), [idOf("carol")]);
  t.match(fixture.contract(), { mark: 8_800, status: "live" });

  for (const [whole, names] of [
    [crash(1, 3), ["bob", "alice", "carol"]],
    [crash(0, 1), ["alice", "bob", "carol"]],
  ] as const) {
    t.same(cutOf(whole.second({ [BTC]: 8_800 })), names.map(idOf));
    t.match(whole.contract(), { mark: 8_800, status: "live" });
  }
});

t.test("X131, X52: an account that had no turn among the top-ups gets it before it is liquidated or bankrupt", async (t) => {
  for (const prices of [[9_400], [9_600, 8_800]]) {
    const fixture = openLongs({ limits: { topUpsMax: 1 } });
    for (const name of ["alice", "bob", "carol"]) addTopUp(fixture, name);
    const last = prices.map((price) => fixture.second({ [BTC]: price })).at(-1) as Outcome;
    t.same(ownersOf(last, "toppedUp"), ["bob", "carol", "alice"].map(idOf), `at ${prices.at(-1)}`);
    t.same([...ownersOf(last, "liquidating"), ...ownersOf(last, "positionClosed", "bankrupt")], []);
  }
});

t.test("X132, X43: the orders of unsafe accounts beyond the block's budget are marked, and do not trade", async (t) => {
  const fixture = openLongs({ marketLimits: { endsMax: 1 } });
  for (const name of ["alice", "bob", "carol"]) fixture.must([name, order("sell", 100, 10_100, { mode: "postOnly" })]);
  fixture.addTwin();
  t.same(
    goneOf(fixture.second({ [BTC]: 9_400 })).filter((why) => why !== "unfilled"),
    ["money"],
  );
  const taken = fixture.run([["dave", order("buy", 300, 10_100, { mode: "immediateOrCancel" })]]);
  t.same(goneOf(taken), ["cancelled", "cancelled", "unfilled"]);
  t.equal(fixture.sizeOf("dave"), -3_000);
});

/** Alice has a bid in each of 63 options, on so many subaccounts. */
function openPortfolios(
  count: number,
  given: ConstructorParameters<typeof OptionsFixture>[0],
): { fixture: OptionsFixture; series: number[] } {
  const fixture = new OptionsFixture({ revision: 1, ...given });
  const series = fixture.list({ hasFuture: false, kinds: "calls", strikes: times(63, (at) => 12_000 + 100 * at) });
  for (let subaccount = 0; subaccount < count; subaccount++) {
    fixture.open("alice", 10_000, subaccount);
    fixture.must(["alice", ...series.map((market) => order("buy", 1_000, 100, { subaccount, market, mode: "postOnly" })), [gasSlot(512)]]);
  }
  return { fixture, series };
}

t.test("X131, X44: displacing an offer is charged for the margin of all offers, whatever its result", async (t) => {
  const { fixture } = openPortfolios(70, { limits: { offersMax: 70 } });
  fixture.must(["alice", ...times(70, (subaccount) => op("setBackstop", { subaccount, grains: 1_000 * DOLLAR }))]);
  fixture.open("carol", 5_000).addTwin();
  const offer = (dollars: number) => op("setBackstop", { grains: dollars * DOLLAR });
  t.equal(fixture.send("carol", offer(2_000)), "workExceeded");
  t.equal(fixture.send("carol", offer(1_000), [gasSlot(256)]), "noRoom");
  t.equal(fixture.ledger.query("work")?.transactions[0], 70 * 32, "32 for an offer with 63 options");
  t.equal(fixture.send("carol", offer(2_000), [gasSlot(256)]), "ok");
});

t.test("X132: the orders of a large account are free until the block's work for them is spent", async (t) => {
  const { fixture, series } = openPortfolios(1, { marketLimits: { freeOrderWorkMax: 300 } });
  fixture.open("bob", 1_000).addTwin();
  const bids = (count: number) => times(count, () => order("buy", 1_000, 100, { market: series[0] as number, mode: "postOnly" }));
  const plans: Plan[] = [
    ["alice", ...bids(10)],
    ["alice", ...bids(3)],
    ["alice", ...bids(3), [gasSlot(2)]],
    ["bob", ...times(20, () => order("buy", 20, 9_900))],
  ];
  t.same(fixture.run(plans).codes, ["ok", "workExceeded", "ok", "ok"]);
  t.equal(fixture.send("alice", ...bids(10)), "ok", "each block begins anew");
});

t.test("CL68: with the gas that the SDK adds, all joined orders of a large account run in a busy block", async (t) => {
  const { fixture, series } = openPortfolios(1, { marketLimits: { freeOrderWorkMax: 0 } });
  fixture.open("bob", 1_000);
  const workOf = (name: string) => fixture.query("orderWork", { owner: idOf(name), subaccount: 0 }).work;
  t.same([workOf("alice"), workOf("bob")], [160, 10]);
  const bids = times(8, () => order("buy", 1_000, 100, { market: series[0] as number }));
  const call = t.captureFn(async () => ({ ok: true, value: { orderWork: workOf("alice") } }));
  const gas = await createOrderGas(
    { call },
    idOf("alice"),
  )(bids.map(() => placeOrder({ market: 1, side: "buy", price: 100, size: 1_000, id: 1 })));
  t.equal(call.calls.length, 1);
  t.equal(fixture.send("alice", ...bids), "workExceeded");
  t.equal(fixture.send("alice", ...bids, [gasSlot(gas)]), "ok");
});

t.test("X132: a trade with a large account takes more of the room for trades", async (t) => {
  for (const revision of REVISIONS) {
    const { fixture, series } = openPortfolios(0, { revision, marketLimits: { marketTradesMax: 20 } });
    const bid = (market: number) => order("buy", 1_000, 100, { market, mode: "postOnly" });
    const market = series[0] as number;
    fixture.open("alice", 100_000).open("bob", 1_000_000);
    fixture.must(["alice", ...series.map(bid), ...times(5, () => bid(market))]);
    const { marketEvents } = fixture.must(["bob", order("sell", 6_000, 100, { market, mode: "immediateOrCancel" })]);
    t.equal(marketEvents.filter(({ type }) => type === "fill").length, revision === 0 ? 6 : 3);
  }
});

t.test("X132, X74: first trades with a large account need room once they have weighed as much as the block's trades", async (t) => {
  const { fixture, series } = openPortfolios(0, { marketLimits: { tradesMax: 20 } });
  const market = series[0] as number;
  fixture.open("alice", 100_000).open("bob", 1_000_000);
  fixture.must([
    "alice",
    ...[...series, ...times(5, () => market)].map((each) => order("buy", 1_000, 100, { market: each, mode: "postOnly" })),
  ]);
  const outcome = fixture.must(["bob", ...times(6, () => order("sell", 1_000, 100, { market, mode: "immediateOrCancel" }))]);
  t.same(goneOf(outcome), ["room", "room"], "each weighs 16: two are free, and two have room");
});

t.test("RW2, X30: the deposit of a margin account rises as the module's limit comes near", async (t) => {
  const fixture = new MarginFixture({ revision: 1, accountDeposit: 1_000n, limits: { accountsMax: 64 } });
  const balance = (): bigint => balanceOf(fixture.ledger, { account: idOf("alice"), asset: USD });
  // The two funds have the first places.
  const prices = times(62, (subaccount) => {
    fixture.must(["alice", { type: "subaccountOpen", subaccount }]);
    const before = balance();
    fixture.must(["alice", op("deposit", { subaccount, asset: USD, grains: 1 })]);
    return before - balance() - 1n;
  });
  t.same([prices[0], prices[29], prices[30], prices[61]], [1_000n, 1_000n, 2_000n, 65_536_000n]);
});

t.test("GW9, X123: the orders of paused subaccounts end as far as the guards' work goes, and the others in the next block", async (t) => {
  const fixture = new MarginFixture({ revision: 1, later: [{ state: guardsState, parameters: DEFAULT_GUARD_PARAMETERS }] });
  const names = ["alice", "bob"];
  for (const name of names) {
    fixture.open(name, 100_000);
    fixture.must(...times(2, (): Plan => [name, ...times(1_024, () => order("buy", 20, 9_900, { mode: "postOnly" }))]));
  }
  fixture.must(...names.map((name): Plan => [name, about("pause", name, { reason: "" })]));
  t.same(
    times(3, () => goneOf(fixture.run()).length),
    [2_048, 2_048, 0],
  );
});

t.test("GW9: the trading modules keep to three quarters of the work of a block's hooks", async (t) => {
  const declared = [margin, options, lending, guards, settlement].map((api) => costsIn(api).hookWork ?? Number.POSITIVE_INFINITY);
  // The markets count orders instead: those that end before the block or in matching, and trades at 2.5 each.
  const counted = 2 * MARKET_LIMITS.endsMax * ORDER_END_WORK + 2.5 * MARKET_LIMITS.tradesMax;
  t.ok(declared.reduce((sum, work) => sum + work, counted) <= 0.75 * BLOCK_HOOK_WORK_MAX);
});

t.test("RW4, X69: the deposit of a protection that has ended comes back when its owner ends it again", async (t) => {
  const parameters = { ...DEFAULT_GUARD_PARAMETERS, changeSeconds: 1 };
  const fixture = new MarginFixture({ revision: 1, accountDeposit: 1_000n, later: [{ state: guardsState, parameters }] });
  const balance = (): bigint => balanceOf(fixture.ledger, { account: idOf("alice"), asset: USD });
  const protect = (key: string) => slotsOf(guards, "protect", { secondKey: key, safeAccount: key, daily: new Uint8Array() });
  const before = balance();
  fixture.must(["alice", protect(idOf("bob")), protect(NOBODY)]);
  fixture.addTwin();
  fixture.run([], 1_000);
  t.ok(balance() < before);
  t.same([fixture.send("alice", protect(NOBODY)), balance(), fixture.send("alice", protect(NOBODY))], ["ok", before, "notProtected"]);
});
