/** A stolen owner's key, wash trading and front-running, on a real ledger. Dave is alice's second key, and erin her safe account. */

import t from "tap";
import { state as revisionState } from "../../../../modules/revision/state/index.ts";
import { priorityClaimsOf } from "../../../../test/support/priority_claims.ts";
import { IDLE_CHAIN } from "../../margin/sim/fixture.ts";
import { balanceOf } from "../../margin/sim/invariants.ts";
import { BTC, COIN, DOLLAR, idOf, op, order, SPOT, slotsOf, USD } from "../../margin/test/margin_fixture.ts";
import { options } from "../../options/api.ts";
import { state as optionsState } from "../../options/state/index.ts";
import { DAY_MS, encodeDailyLimits } from "../wire/limits.ts";
import { about, eventsOf, GuardsFixture, protecting } from "./guards_fixture.ts";

const NOBODY = "0".repeat(64);
const withdrawal = (dollars, asset = USD) => ({ type: "withdraw", subaccount: 1, asset, grains: dollars * DOLLAR });
const makes = (side, size, price, fields = {}) => order(side, size, price, { mode: "postOnly", ...fields });
const fillsOf = ({ marketEvents }) => marketEvents.filter(({ type }) => type === "fill");
const leftOf = (fixture) => fixture.ask("protection", { owner: idOf("alice") }).terms[0].daily[0].left / DOLLAR;

function protectedFixture(given = {}) {
  const fixture = new GuardsFixture({ chain: IDLE_CHAIN, ...given })
    .open("alice", 50_000)
    .openSpot("alice", 50_000, 1)
    .open("bob", 1_000_000);
  fixture.must(["alice", protecting(1_000)]);
  return fixture;
}

t.test("X69, X126: every way out shares one daily limit, which refills evenly", async (t) => {
  const fixture = protectedFixture({ later: [{ state: optionsState, parameters: { windowSeconds: 4, restSeconds: 3 } }] });
  const vault = (dollars) =>
    slotsOf(options, "openVault", { subaccount: 5, from: 0, perpetual: BTC, tenorDays: 7, grains: dollars * DOLLAR });
  fixture.must(
    ["bob", { type: "subaccountOpen", subaccount: 5 }, vault(5_000)],
    ["alice", ...[2, 5].map((subaccount) => ({ type: "subaccountOpen", subaccount }))],
  );
  fixture.addTwin();
  const ways = (dollars) => [
    withdrawal(dollars),
    op("withdraw", { grains: dollars * DOLLAR }),
    op("move", { to: 2, grains: dollars * DOLLAR }),
    op("setTopUp", { source: 1, grains: dollars * DOLLAR }),
    slotsOf(options, "joinVault", { subaccount: 0, vault: 1, grains: dollars * DOLLAR }),
  ];
  const codesOf = (operations) => fixture.run(operations.map((each) => ["alice", each])).codes;
  t.strictSame(codesOf([...ways(1_001), vault(2_000), withdrawal(0.01, COIN)]), Array(7).fill("withdrawalLimit"));
  fixture.must(["dave", about("lift", "alice", { asset: USD, grains: 5_000 * DOLLAR })]);
  t.strictSame(codesOf([...ways(1_000), withdrawal(1)]), [...Array(5).fill("ok"), "withdrawalLimit"]);
  fixture.run([], DAY_MS / 4);
  t.equal(leftOf(fixture), 250);
  fixture.run([], 3 * DAY_MS);
  t.equal(leftOf(fixture), 1_000);
  t.equal(fixture.send("bob", op("withdraw", { grains: 5_000 * DOLLAR })), "ok");
});

t.test("X126: a takeover is counted and never refused, and a paused subaccount takes over nobody", async (t) => {
  const fixture = protectedFixture().open("carol", 1_000_000);
  fixture.trade("alice", "bob", 490_000);
  fixture.must(["carol", about("pause", "carol")]);
  const takeover = op("takeOver", { owner: idOf("alice"), target: 0, sharePpm: 1_000_000 });
  t.strictSame(
    fixture.second({ [BTC]: 9_200 }, [
      ["carol", takeover],
      ["bob", takeover],
    ]).codes,
    ["noRight", "ok"],
  );
  t.equal(leftOf(fixture), 0);
});

t.test("X126: leaving a vault counts, or a thief would spread the shares over new subaccounts", async (t) => {
  const fixture = protectedFixture({ later: [{ state: optionsState, parameters: { windowSeconds: 4, restSeconds: 3 } }] });
  const opening = slotsOf(options, "openVault", { subaccount: 5, from: 0, perpetual: BTC, tenorDays: 7, grains: 20_000 * DOLLAR });
  fixture.must(["dave", about("lift", "alice", { asset: USD, grains: 21_000 * DOLLAR })]);
  fixture.open("alice", 1, 2).must(["alice", { type: "subaccountOpen", subaccount: 5 }, opening]);
  const leaving = ["alice", slotsOf(options, "leaveVault", { subaccount: 2, vault: 1, shares: 1_000 * DOLLAR })];
  t.strictSame(fixture.run([leaving, leaving]).codes, ["ok", "withdrawalLimit"]);
});

t.test("X44, X68: a paused backstop keeps no other from its place in line", async (t) => {
  const fixture = new GuardsFixture({ limits: { backstopsMax: 1 } }).open("alice", 50_000).open("bob", 1_000_000).open("carol", 2_000_000);
  fixture.trade("alice", "bob", 490_000);
  const offering = (dollars) => op("setBackstop", { grains: dollars * DOLLAR });
  fixture.must(["bob", offering(500_000)], ["carol", offering(2_000_000), about("pause", "carol")]);
  const takeovers = fixture.second({ [BTC]: 9_200 }).events.filter(({ name }) => name === "takenOver");
  t.match(takeovers, [{ taker: idOf("bob") }]);
});

t.test("X69: the thief loosens nothing, and the second key stops it and saves the money", async (t) => {
  const fixture = protectedFixture();
  const ending = protecting(0, { secondKey: NOBODY, safeAccount: NOBODY, daily: new Uint8Array() });
  fixture.must(["alice", ending, makes("buy", 40_000, 9_999, { subaccount: 1, market: SPOT })]);
  const rescuing = (subaccount) => about("rescue", "alice", { subaccount, asset: USD, grains: 50_000 * DOLLAR });
  const lifting = about("lift", "alice", { asset: USD, grains: 1e12 });
  const tried = [lifting, about("setLimits", "alice", { lossUnits: 1e9 }), about("resume", "alice")];
  for (const name of ["alice", "bob"]) t.strictSame(fixture.run(tried.map((each) => [name, each])).codes, Array(3).fill("notSecondKey"));
  for (const each of [about("strikeChange", "alice"), rescuing(0)]) t.equal(fixture.send("bob", each), "notSecondKey");
  t.equal(fixture.send("dave", rescuing(1)), "cannotRescue");
  fixture.must(["dave", about("strikeChange", "alice"), about("pause", "alice", { subaccount: 1 })]);
  fixture.addTwin();
  const safe = () => balanceOf(fixture.ledger, { account: idOf("erin"), asset: USD });
  const before = safe();
  fixture.must(["dave", rescuing(0), rescuing(1)]);
  t.strictSame([safe() - before, fixture.health("alice").equity], [100_000n * BigInt(DOLLAR), 0]);
  fixture.run([], 2 * DAY_MS);
  t.equal(fixture.send("alice", withdrawal(0.01, COIN)), "withdrawalLimit");
});

t.test("X541: from revision 4 the owner rescues, and only it can strike a change that makes the safe account the second key", async (t) => {
  const handover = { secondKey: idOf("erin") };
  for (const [revision, rescued, struck] of [
    [3, "notSecondKey", "ok"],
    [4, "ok", "notOwner"],
  ]) {
    const fixture = protectedFixture({ revision });
    const strikeAfter = (terms, name = "dave") => fixture.must(["alice", terms]) && fixture.send(name, about("strikeChange", "alice"));
    t.equal(fixture.send("alice", about("rescue", "alice", { asset: USD, grains: 50_000 * DOLLAR })), rescued);
    const gainful = [protecting(1_001, handover), protecting(1_000, { secondKey: idOf("bob"), safeAccount: idOf("bob") })];
    t.strictSame([...gainful.map((terms) => strikeAfter(terms)), strikeAfter(protecting(1_000, handover), "alice")], ["ok", "ok", "ok"]);
    t.equal(strikeAfter(protecting(1_000, handover)), struck);
  }
  t.equal(protectedFixture().send("bob", about("rescue", "bob", { asset: USD, grains: 1 })), "notProtected");
});

t.test("X69: a change waits 48 hours, and bad terms are refused", async (t) => {
  const fixture = protectedFixture();
  fixture.must(["alice", protecting(5_000, { secondKey: idOf("carol") })]);
  t.strictSame(fixture.run([["alice", withdrawal(2_000)]], 2 * DAY_MS - 1).codes, ["withdrawalLimit"]);
  const due = [
    ["alice", withdrawal(2_000)],
    ["dave", about("strikeChange", "alice")],
    ["carol", about("strikeChange", "alice")],
  ];
  t.strictSame([fixture.run(due).codes, leftOf(fixture)], [["ok", "notSecondKey", "noChange"], 3_000]);
  const twice = encodeDailyLimits([1, 2].map((grains) => ({ asset: USD, grains })));
  const bad = [
    { secondKey: idOf("bob") },
    { safeAccount: NOBODY },
    { daily: twice },
    { daily: encodeDailyLimits([{ asset: 9, grains: 1 }]) },
  ];
  t.strictSame(fixture.run(bad.map((terms) => ["bob", protecting(1, terms)])).codes, ["badKeys", "badKeys", "badLimits", "badLimits"]);
});

t.test("X56, X124: a pair that trades back and forth earns no rebate, and keeps it with everybody else", async (t) => {
  const fixture = new GuardsFixture({ fees: { takerPpm: 500, rebatePpm: 100 } });
  for (const name of ["alice", "bob", "carol"]) fixture.open(name, 1_000_000);
  const hit = (taker, side) =>
    fixture.must(["alice", makes(side === "buy" ? "sell" : "buy", 30_000, 10_000)], [taker, order(side, 30_000, 10_000)]);
  const rebateOf = (outcome) => fillsOf(outcome).map(({ buyer, seller }) => 0 - Math.min(buyer.fee, seller.fee))[0] / DOLLAR;
  const outcomes = ["buy", "sell", "buy", "sell", "buy"].map((side) => hit("bob", side));
  t.strictSame(outcomes.map(rebateOf), [3, 3, 3, 3, 0]);
  t.match(outcomes.flatMap(eventsOf), [{ name: "washTraded", value: 120_000 * DOLLAR }]);
  t.equal(rebateOf(hit("carol", "buy")), 3, "bob has taken nothing from alice");
  for (let round = 0; round < 12; round++) t.strictSame(eventsOf(hit("carol", "buy")), [], "one-way trade is no wash");
  fixture.run([], DAY_MS);
  for (let second = 0; second < 65; second++) fixture.second();
  const later = [hit("bob", "sell"), fixture.second()].flatMap(fillsOf);
  t.strictSame([later.length, fixture.status("bob").counts[0].washTillMs], [1, 0]);
});

t.test("X124, X91: a fill that only a withheld rebate would cover halts the market in revision 0, and is refused in 1", async (t) => {
  for (const [revision, expected] of [
    { type: "market", isHalted: true },
    { type: "gone", side: "sell", why: "money" },
  ].entries()) {
    const fixture = new GuardsFixture({ revision, parameters: { washUnits: 10_000 }, fees: { takerPpm: 500, rebatePpm: 100 } });
    fixture.open("alice", 310).open("bob", 100_000);
    const hit = (side, price) =>
      fixture.must(["alice", makes(side, 3_000, price)], ["bob", order(side === "buy" ? "sell" : "buy", 3_000, price)]);
    for (const side of ["buy", "sell", "buy", "sell", "buy"]) hit(side, 10_000);
    fixture.second({ [BTC]: 9_900 });
    // The sale loses 0.20 dollars more than alice has, and its rebate would be 0.27.
    t.match(
      hit("sell", 8_962).marketEvents.find(({ type }) => type !== "rested"),
      expected,
    );
  }
});

t.test("X124: a pair's spot fills add nothing to a fee level", async (t) => {
  const feeAfter = (washUnits) => {
    const fixture = new GuardsFixture({ parameters: { washUnits } }).openSpot("alice", 2_000_000).openSpot("bob", 2_000_000);
    const trade = (side, size) =>
      fixture.must(
        ["alice", makes(side === "buy" ? "sell" : "buy", size, 10_000, { market: SPOT })],
        ["bob", order(side, size, 10_000, { market: SPOT })],
      );
    for (let round = 0; round < 40; round++) trade(round % 2 === 0 ? "buy" : "sell", round < 2 ? 50_000 : 1_000_000);
    return fillsOf(trade("buy", 10_000))[0].buyer.fee;
  };
  t.ok(feeAfter(100_000) > feeAfter(0));
});

t.test("X125: the third front-run of a day demands sealed takers, and a maker in the same trades is not marked", async (t) => {
  const fixture = new GuardsFixture();
  for (const name of ["alice", "bob", "carol", "dave"]) fixture.open(name, 1_000_000);
  const sandwich = (exit) =>
    eventsOf(fixture.must(["carol", makes("sell", 5_000, 10_000)], ["alice", order("buy", 5_000, 10_000)], ...exit)).map(
      ({ count }) => count,
    );
  const victim = () => ["bob", order("buy", 5_000, 10_100)];
  const taking = () => ["alice", order("sell", 5_000, 10_100)];
  for (let round = 0; round < 3; round++)
    t.strictSame(sandwich([["alice", makes("sell", 5_000, 10_100)], victim()]), [], "its quote is hit");
  const victimTaking = () => [["carol", makes("sell", 100, 10_050)], ["bob", order("buy", 5_100, 10_100)], taking()];
  t.strictSame(sandwich([victim(), taking()]), [], "the other order took nothing");
  t.strictSame(
    [1, 2, 3].flatMap(() => sandwich(victimTaking())),
    [1, 2, 3],
  );
  const tried = [order("buy", 100, 10_000), makes("buy", 100, 9_000)];
  t.strictSame(fixture.run([...tried.map((each) => ["alice", each]), ["bob", tried[0]]]).codes, ["sealedOnly", "ok", "ok"]);
  fixture.must(["carol", order("sell", 100, 10_000)]);
  fixture.run([], DAY_MS + 1_000);
  t.equal(fixture.status("alice").sealedTillMs, 0);
  // After so long without an index, the contract trades in auctions for some minutes.
  fixture.run([], 2 * DAY_MS - (fixture.timeMs % DAY_MS) - 300_000);
  const countsAfter = (seconds) => {
    for (let second = 0; second < seconds; second++) fixture.second();
    return [1, 2].flatMap(() => sandwich(victimTaking()));
  };
  t.strictSame([...countsAfter(295), ...countsAfter(6)], [1, 2, 1, 2], "X56: the count begins again at midnight UTC");
});

t.test(
  "X69, X123: from revision 1 a strike and a pause have priority from those who may send them, while they have an effect",
  async (t) => {
    const fixture = protectedFixture({ later: [{ state: revisionState, parameters: { recordDeposit: 0n, recordsMax: 0 } }] });
    const old = protectedFixture({ revision: 0 });
    for (const each of [fixture, old]) each.must(["alice", protecting(9_000)]);
    const isPriority = (name, slots, { ledger } = fixture) => priorityClaimsOf(ledger, idOf(name), slots) !== undefined;
    for (const slots of [about("strikeChange", "alice"), about("pause", "alice")]) {
      t.same([isPriority("dave", slots), isPriority("bob", slots), isPriority("dave", slots, old)], [true, false, false]);
      fixture.must(["dave", slots]);
      t.notOk(isPriority("dave", slots));
    }
    fixture.run([], 450_000);
    t.ok(isPriority("dave", about("pause", "alice")), "a renewal in the second half of the pause");
  },
);
