/** Alice manages a vault in her subaccount 1. Its puts have a strike of 101.00, and trade in an auction every 2 s. */

import t from "tap";
import { violationsOf } from "../../margin/test/conservation.ts";
import { BTC, DOLLAR, idOf, op, order, USD } from "../../margin/test/margin_fixture.ts";
import { NEAR_MS, OptionsFixture, optionsOp } from "./options_fixture.ts";

const CALL = 4;
const PUT = 5;
const FAR_PUT = 6;
const BOOK_PUT = 7;
const CANCEL = { type: "cancelAll", subaccount: 1, market: PUT, sides: "both" } as const;
const join = (grains) => optionsOp("joinVault", { subaccount: 0, vault: 1, grains });
const leave = (shares) => optionsOp("leaveVault", { subaccount: 0, vault: 1, shares });
const sell = (size, price, market = PUT) => order("sell", size, price, { subaccount: 1, market });
const vaultOf = (fixture, name = "bob") => fixture.ask("vault", { vault: 1, owner: idOf(name) });

/** Returns right after an auction. */
function opened() {
  const fixture = new OptionsFixture().open("alice", 10_000).open("bob", 10_000).open("carol", 100_000);
  const open = optionsOp("openVault", { subaccount: 1, from: 0, perpetual: BTC, tenorDays: 7, grains: 1_100 * DOLLAR });
  fixture.must(["alice", { type: "subaccountOpen", subaccount: 1 }, open], ["bob", join(9_000 * DOLLAR)]);
  const terms = { expiryMs: NEAR_MS, hasFuture: false, strikes: [10_100], batchMs: 2_000 };
  fixture.list(terms);
  fixture.list({ hasFuture: false, kinds: "puts", batchMs: 2_000 });
  fixture.list({ ...terms, kinds: "puts", strikes: [10_200], batchMs: 0 });
  fixture.addTwin();
  while (fixture.send("alice", sell(1_000, 1_000)) === "ok") fixture.run([["alice", CANCEL]], 250);
  while (fixture.send("alice", sell(1_000, 1_000)) !== "ok") fixture.run([], 250);
  fixture.must(["alice", CANCEL]);
  return fixture;
}

t.test("X67: a manager only sells covered puts near the mark, early in an auction, and cannot reach the money", async (t) => {
  const fixture = opened();
  const refused = [
    sell(1_000, 200, CALL),
    order("buy", 1_000, 100, { subaccount: 1, market: PUT }),
    sell(1_000, 10_000, BTC),
    sell(1_000, 1_300, FAR_PUT),
    sell(1_000, 300, BOOK_PUT),
    sell(2_000, 99),
    op("withdraw", { subaccount: 1, grains: 1 }),
    op("move", { subaccount: 1, to: 0, grains: 1 }),
    op("setBackstop", { subaccount: 1, grains: 2_000 * DOLLAR }),
    op("deposit", { subaccount: 1, asset: USD, grains: 1 }),
  ];
  t.same(fixture.run(refused.map((each) => ["alice", each])).codes, Array(refused.length).fill("noRight"));
  t.same(
    [sell(10_001, 110), sell(9_000, 110), sell(1_001, 110)].map((each) => fixture.send("alice", each)),
    ["freeTooLow", "ok", "freeTooLow"],
  );
  t.same(fixture.run([["alice", sell(1_000, 110)]], 1_100).codes, ["marketClosed"]);
});

t.test("X67, X100: a round: shareholders wait for the expiry, share the result, and the vault rests", async (t) => {
  const fixture = opened();
  fixture.must(["alice", sell(10_000, 110)], ["carol", order("buy", 10_000, 110, { market: PUT })]);
  fixture.until(fixture.timeMs + 2_000);
  t.match(vaultOf(fixture), { cash: 10_210 * DOLLAR, covered: 10_100 * DOLLAR, expiryMs: NEAR_MS });
  t.same([fixture.send("bob", leave(1)), fixture.send("carol", join(100 * DOLLAR))], ["vaultBusy", "vaultBusy"]);
  fixture.second({ [BTC]: 9_485 });
  fixture.until(NEAR_MS);
  t.match(vaultOf(fixture), { cash: 9_595 * DOLLAR, rounds: 1, restUntilMs: NEAR_MS + 4_000, heldValue: 8_550 * DOLLAR });
  t.same([fixture.send("bob", leave(9_000 * DOLLAR + 1)), fixture.send("bob", leave(9_000 * DOLLAR))], ["badAmount", "ok"]);
  fixture.must(["alice", leave(1_099 * DOLLAR)], ["carol", join(95 * DOLLAR)]);
  t.match(vaultOf(fixture, "carol"), { shares: 101 * DOLLAR, held: 100 * DOLLAR });
  t.same([fixture.portfolio("bob").cash, violationsOf(fixture)], [9_550 * DOLLAR, []]);
});

t.test("X67, X100: an open order locks nobody in, and does not trade once its cover has left or the mark has risen", async (t) => {
  for (const change of [(fixture) => fixture.must(["bob", leave(9_000 * DOLLAR)]), (fixture) => fixture.report({ [BTC]: 9_900 })]) {
    const fixture = opened();
    fixture.must(["alice", sell(10_000, 110)], ["carol", order("buy", 10_000, 110, { market: PUT })]);
    change(fixture);
    fixture.until(fixture.timeMs + 2_000);
    t.same([fixture.series(PUT).openInterest, violationsOf(fixture)], [0, []]);
  }
});

t.test("X100: a shareholder keeps 10 units or nothing, so an entry in the table of shares ties money up", async (t) => {
  const fixture = opened();
  const codes = [9_000 * DOLLAR - 1, 8_990 * DOLLAR + 1, 8_990 * DOLLAR, 1, 10 * DOLLAR].map((shares) =>
    fixture.send("bob", leave(shares)),
  );
  t.same([codes, vaultOf(fixture).held], [["badAmount", "badAmount", "ok", "badAmount", "ok"], 0]);
});

t.test("X259: a bid whose margin has just come back from a vault does not set funding", async (t) => {
  const fixture = new OptionsFixture({ revision: 2 }).open("alice", 10_000).open("bob", 2_500);
  const open = optionsOp("openVault", { subaccount: 1, from: 0, perpetual: BTC, tenorDays: 7, grains: 1_100 * DOLLAR });
  fixture.must(["alice", { type: "subaccountOpen", subaccount: 1 }, open], ["bob", order("buy", 10_000, 10_050)]);
  const rates = [1, 2].map(() => fixture.second() && fixture.contract().fundingPpm);
  fixture.must(["bob", join(1_490 * DOLLAR), leave(1_490 * DOLLAR)]);
  fixture.second();
  t.same([rates[1], fixture.contract().fundingPpm], [4_500, 100]);
});
