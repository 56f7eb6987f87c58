/** X239: fee tiers on derivatives. */

import t from "tap";
import { FEE_PERIOD_MS } from "../../markets/state/fee_schedule.ts";
import { BTC, DOLLAR, ETH, type FixtureOptions, idOf, MarginFixture, op, order } from "../sim/fixture.ts";
import { parseContractList } from "../wire/contracts.ts";
import { formatTiers, parseTiers, tierFieldsOf } from "../wire/fee_tiers.ts";

const SILVER = { fromUnits: 1_000, takerPpm: 400, makerPpm: 50 };
const GOLD = { fromUnits: 3_000, takerPpm: 300, makerPpm: -20 };

const setTier = (tier) => op("setFeeTier", tierFieldsOf(tier));

function tieredFixture(tiers = [GOLD, SILVER], options: FixtureOptions = {}): MarginFixture {
  const fixture = new MarginFixture({ revision: 1, fees: { takerPpm: 450, makerPpm: 100 }, ...options });
  for (const name of ["alice", "bob", "carol"]) fixture.open(name, 50_000);
  fixture.must(["venue", ...tiers.map(setTier)]);
  fixture.addTwin();
  return fixture;
}

/** The buyer's and the seller's fee, in millionths of a trade of 1,000 dollars. */
function ratesIn({ marketEvents }): readonly number[] {
  const { buyer, seller } = marketEvents.find(({ type }) => type === "fill");
  return [buyer.fee / 1_000, seller.fee / 1_000];
}

const volumeOf = (fixture: MarginFixture, name: string): number =>
  fixture.query("feeTiers", { owner: idOf(name), subaccount: 0 }).volume / DOLLAR;

t.test("X239: each side pays the tier of its own volume before the trade, over all contracts", async (t) => {
  const fixture = tieredFixture();
  const trade = (buyer: string, seller: string, market: number = BTC) => ratesIn(fixture.trade(buyer, seller, 1_000, { market }));
  t.same(trade("alice", "bob"), [450, 100]);
  t.same(trade("alice", "carol", ETH), [400, 100]);
  t.same(trade("bob", "alice"), [400, 50]);
  t.same(trade("carol", "alice"), [400, -20]);
  t.same(trade("alice", "bob"), [300, 50]);
  t.equal(volumeOf(fixture, "alice"), 5_000);
  fixture.run([], FEE_PERIOD_MS);
  t.equal(volumeOf(fixture, "alice"), 5_000, "the last period counts");
  fixture.run([], FEE_PERIOD_MS);
  t.equal(volumeOf(fixture, "alice"), 0);
});

t.test("X239: a tier never raises a fee, and a rebate never exceeds the other side's fee", async (t) => {
  const fixture = tieredFixture([{ fromUnits: 1, takerPpm: 900, makerPpm: -800 }]);
  fixture.trade("alice", "bob", 1_000);
  t.same(ratesIn(fixture.trade("alice", "bob", 1_000)), [450, -450]);
  t.equal(volumeOf(fixture, "bob"), 1_000, "a trade that costs nothing adds no volume");
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 1 }]);
  t.same(ratesIn(fixture.trade("alice", "bob", 1_000)), [0, 0], "nobody is paid in an auction");
});

t.test("X239: an owner's trade with itself adds no volume, nor does any trade without tiers", async (t) => {
  const fixture = tieredFixture().open("alice", 50_000, 1);
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open", batchMs: 1 }]);
  const outcome = fixture.must(["alice", order("buy", 1_000, 10_000), order("sell", 1_000, 10_000, { subaccount: 1 })]);
  t.same([ratesIn(outcome), volumeOf(fixture, "alice")], [[275, 275], 0]);
  fixture.must(["venue", ...[SILVER, GOLD].map(({ fromUnits }) => op("removeFeeTier", { fromUnits }))]);
  fixture.trade("bob", "carol", 1_000);
  t.equal(volumeOf(fixture, "bob"), 0);
});

t.test("X239: only the venue sets tiers, within their bounds, and only from revision 1 on", async (t) => {
  const fixture = tieredFixture();
  const tiers = () => fixture.query("feeTiers", { owner: idOf("nobody"), subaccount: 0 }).tiers;
  t.equal(fixture.send("alice", setTier(SILVER)), "notApproved");
  for (const wrong of [{ fromUnits: 0 }, { takerPpm: 10_001 }, { makerPpm: -401 }])
    t.equal(fixture.send("venue", setTier({ ...SILVER, ...wrong })), "badTerms", JSON.stringify(wrong));
  t.equal(fixture.send("venue", op("removeFeeTier", { fromUnits: 7 })), "badTerms");
  fixture.must(["venue", setTier({ ...GOLD, takerPpm: 250 })]);
  t.same(tiers(), [SILVER, { ...GOLD, takerPpm: 250 }]);
  fixture.must(["venue", ...[1, 2, 3, 4, 5, 6].map((fromUnits) => setTier({ ...SILVER, fromUnits }))]);
  t.equal(fixture.send("venue", setTier({ ...SILVER, fromUnits: 7 })), "noRoom");
  t.equal(new MarginFixture({ revision: 0 }).send("venue", setTier(SILVER)), "revisionTooLow");
});

t.test("X239: the parameter `contracts` lists tiers beside contracts", async (t) => {
  const text = [...formatTiers([SILVER, GOLD]), "BTC/USD:1:0.001:0.5:5%"].join(",");
  t.same([parseTiers(text), parseContractList(text).length], [[SILVER, GOLD], 1]);
});
