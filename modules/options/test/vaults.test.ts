/** Alice manages a vault in her subaccount 1. Its puts have a strike of 101.00, and trade in an auction every 2 s. */

import t from "tap";
import { violationsOf } from "../../margin/test/conservation.ts";
import { BTC, DOLLAR, idOf, op, order, USD } from "../../margin/test/margin_world.ts";
import { NEAR_MS, OptionsWorld, optionsOp } from "./options_world.ts";

const [CALL, PUT, FAR_PUT, BOOK_PUT] = [4, 5, 6, 7];
const CANCEL = { type: "cancelAll", subaccount: 1, market: PUT, sides: "both" } as const;
const join = (grains) => optionsOp("joinVault", { subaccount: 0, vault: 1, grains });
const leave = (shares) => optionsOp("leaveVault", { subaccount: 0, vault: 1, shares });
const sell = (size, price, market = PUT) => order("sell", size, price, { subaccount: 1, market });
const vaultOf = (world, name = "bob") => world.ask("vault", { vault: 1, owner: idOf(name) });

/** Returns right after an auction. */
function opened() {
  const world = new OptionsWorld().open("alice", 10_000).open("bob", 10_000).open("carol", 100_000);
  const open = optionsOp("openVault", { subaccount: 1, from: 0, perpetual: BTC, tenorDays: 7, grains: 1_100 * DOLLAR });
  world.must(["alice", { type: "subaccountOpen", subaccount: 1 }, open], ["bob", join(9_000 * DOLLAR)]);
  const terms = { expiryMs: NEAR_MS, hasFuture: false, strikes: [10_100], batchMs: 2_000 };
  world.list(terms);
  world.list({ hasFuture: false, kinds: "puts", batchMs: 2_000 });
  world.list({ ...terms, kinds: "puts", strikes: [10_200], batchMs: 0 });
  world.addTwin();
  while (world.send("alice", sell(1_000, 1_000)) === "ok") world.run([["alice", CANCEL]], 250);
  while (world.send("alice", sell(1_000, 1_000)) !== "ok") world.run([], 250);
  world.must(["alice", CANCEL]);
  return world;
}

t.test("X67: a manager only sells covered puts near the mark, early in an auction, and cannot reach the money", async (t) => {
  const world = opened();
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
  t.same(world.run(refused.map((each) => ["alice", each])).codes, Array(refused.length).fill("noRight"));
  t.same(
    [sell(10_001, 110), sell(9_000, 110), sell(1_001, 110)].map((each) => world.send("alice", each)),
    ["freeTooLow", "ok", "freeTooLow"],
  );
  t.same(world.run([["alice", sell(1_000, 110)]], 1_100).codes, ["marketClosed"]);
});

t.test("X67, X100: a round: shareholders wait for the expiry, share the result, and the vault rests", async (t) => {
  const world = opened();
  world.must(["alice", sell(10_000, 110)], ["carol", order("buy", 10_000, 110, { market: PUT })]);
  world.until(world.timeMs + 2_000);
  t.match(vaultOf(world), { cash: 10_210 * DOLLAR, covered: 10_100 * DOLLAR, expiryMs: NEAR_MS });
  t.same([world.send("bob", leave(1)), world.send("carol", join(100 * DOLLAR))], ["vaultBusy", "vaultBusy"]);
  world.second({ [BTC]: 9_485 });
  world.until(NEAR_MS);
  t.match(vaultOf(world), { cash: 9_595 * DOLLAR, rounds: 1, restUntilMs: NEAR_MS + 4_000, heldValue: 8_550 * DOLLAR });
  t.same([world.send("bob", leave(9_000 * DOLLAR + 1)), world.send("bob", leave(9_000 * DOLLAR))], ["badAmount", "ok"]);
  world.must(["alice", leave(1_099 * DOLLAR)], ["carol", join(95 * DOLLAR)]);
  t.match(vaultOf(world, "carol"), { shares: 101 * DOLLAR, held: 100 * DOLLAR });
  t.same([world.portfolio("bob").cash, violationsOf(world)], [9_550 * DOLLAR, []]);
});

t.test("X67, X100: an open order locks nobody in, and does not trade once its cover has left or the mark has risen", async (t) => {
  for (const change of [(world) => world.must(["bob", leave(9_000 * DOLLAR)]), (world) => world.report({ [BTC]: 9_900 })]) {
    const world = opened();
    world.must(["alice", sell(10_000, 110)], ["carol", order("buy", 10_000, 110, { market: PUT })]);
    change(world);
    world.until(world.timeMs + 2_000);
    t.same([world.series(PUT).openInterest, violationsOf(world)], [0, []]);
  }
});

t.test("X100: a shareholder keeps 10 units or nothing, so an entry in the table of shares ties money up", async (t) => {
  const world = opened();
  const codes = [9_000 * DOLLAR - 1, 8_990 * DOLLAR + 1, 8_990 * DOLLAR, 1, 10 * DOLLAR].map((shares) => world.send("bob", leave(shares)));
  t.same([codes, vaultOf(world).held], [["badAmount", "badAmount", "ok", "badAmount", "ok"], 0]);
});
