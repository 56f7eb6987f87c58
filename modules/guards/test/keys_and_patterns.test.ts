/** A stolen owner's key, wash trading and front-running, on a real ledger. Dave is alice's second key, and erin her safe account. */

import t from "tap";
import { urgentClaimsOf } from "../../../test/support/urgent_claims.ts";
import { balanceOf } from "../../margin/sim/invariants.ts";
import { BTC, COIN, DOLLAR, idOf, op, order, SPOT, slotsOf, USD } from "../../margin/test/margin_world.ts";
import { options } from "../../options/api.ts";
import { state as optionsState } from "../../options/state/index.ts";
import { state as revisionState } from "../../revision/state/index.ts";
import { DAY_MS, encodeDailyLimits } from "../wire/limits.ts";
import { about, eventsOf, GuardsWorld, protecting } from "./guards_world.ts";

const NOBODY = "0".repeat(64);
const withdrawal = (dollars, asset = USD) => ({ type: "withdraw", subaccount: 1, asset, grains: dollars * DOLLAR });
const makes = (side, size, price, fields = {}) => order(side, size, price, { mode: "postOnly", ...fields });
const fillsOf = ({ marketEvents }) => marketEvents.filter(({ type }) => type === "fill");
const leftOf = (world) => world.ask("protection", { owner: idOf("alice") }).terms[0].daily[0].left / DOLLAR;

function protectedWorld(given = {}) {
  const world = new GuardsWorld(given).open("alice", 50_000).openSpot("alice", 50_000, 1).open("bob", 1_000_000);
  world.must(["alice", protecting(1_000)]);
  return world;
}

t.test("X69, X126: every way out shares one daily limit, which refills evenly", async (t) => {
  const world = protectedWorld({ later: [{ state: optionsState, parameters: { windowSeconds: 4, restSeconds: 3 } }] });
  const vault = (dollars) =>
    slotsOf(options, "openVault", { subaccount: 5, from: 0, perpetual: BTC, tenorDays: 7, grains: dollars * DOLLAR });
  world.must(
    ["bob", { type: "subaccountOpen", subaccount: 5 }, vault(5_000)],
    ["alice", ...[2, 5].map((subaccount) => ({ type: "subaccountOpen", subaccount }))],
  );
  world.addTwin();
  const ways = (dollars) => [
    withdrawal(dollars),
    op("withdraw", { grains: dollars * DOLLAR }),
    op("move", { to: 2, grains: dollars * DOLLAR }),
    op("setTopUp", { source: 1, grains: dollars * DOLLAR }),
    slotsOf(options, "joinVault", { subaccount: 0, vault: 1, grains: dollars * DOLLAR }),
  ];
  const codesOf = (operations) => world.run(operations.map((each) => ["alice", each])).codes;
  t.strictSame(codesOf([...ways(1_001), vault(2_000), withdrawal(0.01, COIN)]), Array(7).fill("withdrawalLimit"));
  world.must(["dave", about("lift", "alice", { asset: USD, grains: 5_000 * DOLLAR })]);
  t.strictSame(codesOf([...ways(1_000), withdrawal(1)]), [...Array(5).fill("ok"), "withdrawalLimit"]);
  world.run([], DAY_MS / 4);
  t.equal(leftOf(world), 250);
  world.run([], 3 * DAY_MS);
  t.equal(leftOf(world), 1_000);
  t.equal(world.send("bob", op("withdraw", { grains: 5_000 * DOLLAR })), "ok");
});

t.test("X126: a takeover is counted and never refused, and a paused subaccount takes over nobody", async (t) => {
  const world = protectedWorld().open("carol", 1_000_000);
  world.trade("alice", "bob", 490_000);
  world.must(["carol", about("pause", "carol")]);
  const takeover = op("takeOver", { owner: idOf("alice"), target: 0, sharePpm: 1_000_000 });
  t.strictSame(
    world.second({ [BTC]: 9_200 }, [
      ["carol", takeover],
      ["bob", takeover],
    ]).codes,
    ["noRight", "ok"],
  );
  t.equal(leftOf(world), 0);
});

t.test("X126: leaving a vault counts, or a thief would spread the shares over new subaccounts", async (t) => {
  const world = protectedWorld({ later: [{ state: optionsState, parameters: { windowSeconds: 4, restSeconds: 3 } }] });
  const opening = slotsOf(options, "openVault", { subaccount: 5, from: 0, perpetual: BTC, tenorDays: 7, grains: 20_000 * DOLLAR });
  world.must(["dave", about("lift", "alice", { asset: USD, grains: 21_000 * DOLLAR })]);
  world.open("alice", 1, 2).must(["alice", { type: "subaccountOpen", subaccount: 5 }, opening]);
  const leaving = ["alice", slotsOf(options, "leaveVault", { subaccount: 2, vault: 1, shares: 1_000 * DOLLAR })];
  t.strictSame(world.run([leaving, leaving]).codes, ["ok", "withdrawalLimit"]);
});

t.test("X44, X68: a paused backstop keeps no other from its place in line", async (t) => {
  const world = new GuardsWorld({ limits: { backstopsMax: 1 } }).open("alice", 50_000).open("bob", 1_000_000).open("carol", 2_000_000);
  world.trade("alice", "bob", 490_000);
  const offering = (dollars) => op("setBackstop", { grains: dollars * DOLLAR });
  world.must(["bob", offering(500_000)], ["carol", offering(2_000_000), about("pause", "carol")]);
  const takeovers = world.second({ [BTC]: 9_200 }).events.filter(({ name }) => name === "takenOver");
  t.match(takeovers, [{ taker: idOf("bob") }]);
});

t.test("X69: the thief loosens nothing, and the second key stops it and saves the money", async (t) => {
  const world = protectedWorld();
  const ending = protecting(0, { secondKey: NOBODY, safeAccount: NOBODY, daily: new Uint8Array() });
  world.must(["alice", ending, makes("buy", 40_000, 9_999, { subaccount: 1, market: SPOT })]);
  const rescuing = (subaccount) => about("rescue", "alice", { subaccount, asset: USD, grains: 50_000 * DOLLAR });
  const lifting = about("lift", "alice", { asset: USD, grains: 1e12 });
  const tried = [lifting, rescuing(0), about("setLimits", "alice", { lossUnits: 1e9 }), about("resume", "alice")];
  for (const name of ["alice", "bob"]) t.strictSame(world.run(tried.map((each) => [name, each])).codes, Array(4).fill("notSecondKey"));
  t.equal(world.send("bob", about("strikeChange", "alice")), "notSecondKey");
  t.equal(world.send("dave", rescuing(1)), "cannotRescue");
  world.must(["dave", about("strikeChange", "alice"), about("pause", "alice", { subaccount: 1 })]);
  world.addTwin();
  const safe = () => balanceOf(world.ledger, { account: idOf("erin"), asset: USD });
  const before = safe();
  world.must(["dave", rescuing(0), rescuing(1)]);
  t.strictSame([safe() - before, world.health("alice").equity], [100_000n * BigInt(DOLLAR), 0]);
  world.run([], 2 * DAY_MS);
  t.equal(world.send("alice", withdrawal(0.01, COIN)), "withdrawalLimit");
});

t.test("X69: a change waits 48 hours, and bad terms are refused", async (t) => {
  const world = protectedWorld();
  world.must(["alice", protecting(5_000, { secondKey: idOf("carol") })]);
  t.strictSame(world.run([["alice", withdrawal(2_000)]], 2 * DAY_MS - 1).codes, ["withdrawalLimit"]);
  const due = [
    ["alice", withdrawal(2_000)],
    ["dave", about("strikeChange", "alice")],
    ["carol", about("strikeChange", "alice")],
  ];
  t.strictSame([world.run(due).codes, leftOf(world)], [["ok", "notSecondKey", "noChange"], 3_000]);
  const twice = encodeDailyLimits([1, 2].map((grains) => ({ asset: USD, grains })));
  const bad = [
    { secondKey: idOf("bob") },
    { safeAccount: NOBODY },
    { daily: twice },
    { daily: encodeDailyLimits([{ asset: 9, grains: 1 }]) },
  ];
  t.strictSame(world.run(bad.map((terms) => ["bob", protecting(1, terms)])).codes, ["badKeys", "badKeys", "badLimits", "badLimits"]);
});

t.test("X56, X124: a pair that trades back and forth earns no rebate, and keeps it with everybody else", async (t) => {
  const world = new GuardsWorld({ fees: { takerPpm: 500, rebatePpm: 100 } });
  for (const name of ["alice", "bob", "carol"]) world.open(name, 1_000_000);
  const hit = (taker, side) =>
    world.must(["alice", makes(side === "buy" ? "sell" : "buy", 30_000, 10_000)], [taker, order(side, 30_000, 10_000)]);
  const rebateOf = (outcome) => fillsOf(outcome).map(({ buyer, seller }) => 0 - Math.min(buyer.fee, seller.fee))[0] / DOLLAR;
  const outcomes = ["buy", "sell", "buy", "sell", "buy"].map((side) => hit("bob", side));
  t.strictSame(outcomes.map(rebateOf), [3, 3, 3, 3, 0]);
  t.match(outcomes.flatMap(eventsOf), [{ name: "washTraded", value: 120_000 * DOLLAR }]);
  t.equal(rebateOf(hit("carol", "buy")), 3, "bob has taken nothing from alice");
  for (let round = 0; round < 12; round++) t.strictSame(eventsOf(hit("carol", "buy")), [], "one-way trade is no wash");
  world.run([], DAY_MS);
  for (let second = 0; second < 65; second++) world.second();
  const later = [hit("bob", "sell"), world.second()].flatMap(fillsOf);
  t.strictSame([later.length, world.status("bob").counts[0].washTillMs], [1, 0]);
});

t.test("X124: a pair's spot fills add nothing to a fee level", async (t) => {
  const feeAfter = (washUnits) => {
    const world = new GuardsWorld({ parameters: { washUnits } }).openSpot("alice", 2_000_000).openSpot("bob", 2_000_000);
    const trade = (side, size) =>
      world.must(
        ["alice", makes(side === "buy" ? "sell" : "buy", size, 10_000, { market: SPOT })],
        ["bob", order(side, size, 10_000, { market: SPOT })],
      );
    for (let round = 0; round < 40; round++) trade(round % 2 === 0 ? "buy" : "sell", round < 2 ? 50_000 : 1_000_000);
    return fillsOf(trade("buy", 10_000))[0].buyer.fee;
  };
  t.ok(feeAfter(100_000) > feeAfter(0));
});

t.test("X125: the third front-run of a day demands sealed takers, and a maker in the same trades is not marked", async (t) => {
  const world = new GuardsWorld();
  for (const name of ["alice", "bob", "carol", "dave"]) world.open(name, 1_000_000);
  const sandwich = (exit) =>
    eventsOf(world.must(["carol", makes("sell", 5_000, 10_000)], ["alice", order("buy", 5_000, 10_000)], ...exit)).map(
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
  t.strictSame(world.run([...tried.map((each) => ["alice", each]), ["bob", tried[0]]]).codes, ["sealedOnly", "ok", "ok"]);
  world.must(["carol", order("sell", 100, 10_000)]);
  world.run([], DAY_MS + 1_000);
  t.equal(world.status("alice").sealedTillMs, 0);
  // After so long without an index, the contract trades in auctions for some minutes.
  world.run([], 2 * DAY_MS - (world.timeMs % DAY_MS) - 300_000);
  const countsAfter = (seconds) => {
    for (let second = 0; second < seconds; second++) world.second();
    return [1, 2].flatMap(() => sandwich(victimTaking()));
  };
  t.strictSame([...countsAfter(295), ...countsAfter(6)], [1, 2, 1, 2], "X56: the count begins again at midnight UTC");
});

t.test("X69, X123: from revision 1 a strike and a pause are urgent from those who may send them, while they have an effect", async (t) => {
  const world = protectedWorld({ later: [{ state: revisionState, parameters: { recordDeposit: 0n, recordsMax: 0 } }] });
  const old = protectedWorld();
  for (const each of [world, old]) each.must(["alice", protecting(9_000)]);
  const isUrgent = (name, slots, { ledger } = world) => urgentClaimsOf(ledger, idOf(name), slots) !== undefined;
  for (const slots of [about("strikeChange", "alice"), about("pause", "alice")]) {
    t.same([isUrgent("dave", slots), isUrgent("bob", slots), isUrgent("dave", slots, old)], [true, false, false]);
    world.must(["dave", slots]);
    t.notOk(isUrgent("dave", slots));
  }
  world.run([], 450_000);
  t.ok(isUrgent("dave", about("pause", "alice")), "a renewal in the second half of the pause");
});
