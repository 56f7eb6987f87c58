/** Series and vaults beside the lending module. Alice's collateral counts for 8,000 dollars, and she has no cash. */

import t from "tap";
import { PARAMETERS, post, supply, withdraw } from "../../lending/sim/fixture.ts";
import { state } from "../../lending/state/index.ts";
import { BTC, DOLLAR, op, order } from "../../margin/test/margin_fixture.ts";
import { OptionsFixture, optionsOp } from "./options_fixture.ts";

function lent(dollars, options = {}) {
  const fixture = new OptionsFixture({ ...options, later: [{ state, parameters: PARAMETERS }] }).open("bob", 100_000);
  fixture.must(["carol", supply(dollars)], ["alice", { type: "subaccountOpen", subaccount: 0 }, post(10_000)]);
  return fixture;
}

t.test("X39, X100: joining a vault on credit has the limit and the cost of a withdrawal", async (t) => {
  const fixture = lent(1_000);
  const open = optionsOp("openVault", { subaccount: 1, from: 0, perpetual: BTC, tenorDays: 7, grains: 100 * DOLLAR });
  fixture.must(["bob", { type: "subaccountOpen", subaccount: 1 }, open]);
  const join = ["alice", optionsOp("joinVault", { subaccount: 0, vault: 1, grains: 600 * DOLLAR })] as const;
  t.same(fixture.run([join, join]).codes, ["ok", "marginTooLow"]);
  const other = lent(1_000);
  other.must(["alice", withdraw(600)]);
  const { cash } = fixture.portfolio("alice");
  t.same([cash, cash < -600 * DOLLAR], [other.portfolio("alice").cash, true]);
});

t.test("X40, X109: an order in an option leaves the margin of a debt", async (t) => {
  const fixture = lent(100_000);
  const [, market] = fixture.list();
  fixture.must(["alice", withdraw(6_000)]);
  // 1,400 dollars are free, and 1,000 sold calls need about 205.
  const codes = [7_000, 6_500].map((size) => fixture.send("alice", order("sell", size, 1_192, { market })));
  t.same(codes, ["freeTooLow", "ok"]);
});

t.test("X44, X109: whoever takes series over keeps the margin of its debt", async (t) => {
  const fixture = lent(100_000, { revision: 0 }).open("dave", 2_100);
  const [, market] = fixture.list();
  fixture.must(["alice", withdraw(6_000)], ["erin", op("giveToFund", { market: BTC, grains: 10_000 * DOLLAR })]);
  fixture.tradeIn(market, ["bob", "dave"], 10_000);
  const calm = fixture.surface;
  fixture.surface = { ...calm, volatilities: calm.volatilities.map(() => 2_000_000) };
  fixture.second();
  fixture.surface = calm;
  fixture.second();
  const codes = [8_000, 6_500].map((size) => fixture.send("alice", op("takeFromFund", { market, size })));
  t.same(codes, ["marginTooLow", "ok"]);
});
