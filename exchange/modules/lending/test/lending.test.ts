/** The rules of collateral, debts and pools on a real ledger, as traders with an edge would try them. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { linked, openAccount, registerAsset, transfer } from "../../../../client/operations.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { BTC, DOLLAR, ETH, idOf, op as marginOp, order, SPOT, USD } from "../../margin/sim/fixture.ts";
import { Debts } from "../../margin/state/collateral.ts";
import { venue } from "../../venue/api.ts";
import { eventsOf, LendingFixture, op, post, release, supply, withdraw } from "../sim/fixture.ts";

const dollars = (grains) => Math.round(grains / DOLLAR);
const named = (events, name) => events.filter((event) => event.name === name);
const deposit = (amount, subaccount = 0) => marginOp("deposit", { subaccount, asset: USD, grains: amount * DOLLAR });
const redeemAll = (fixture, name) => op("redeem", { asset: USD, shares: fixture.lender(name).shares });

/** Erin lends. A twin from a snapshot must reach every root. */
function lent(amount, options = {}) {
  const fixture = new LendingFixture({ jump: "10%", ...options, parameters: { periodSeconds: 5, ...options.parameters } });
  if (amount > 0) fixture.must(["erin", supply(amount)]);
  fixture.addTwin();
  return fixture;
}

t.test("X38: collateral counts after its haircut, from 1,000 units and up to the cap, and is no part of an empty account", async (t) => {
  const fixture = lent(0, { lendingLimits: { accountsMax: 1 } });
  fixture.must(["alice", { type: "subaccountOpen", subaccount: 0 }], ["bob", { type: "subaccountOpen", subaccount: 0 }]);
  const tries = [post(0), post(1_249), post(1_250_001), op("post", { subaccount: 0, market: BTC, lots: 1 }), post(5, 1), post(2_000)];
  const codes = ["badAmount", "collateralTooSmall", "capReached", "collateralNotFound", "subaccountNotFound", "ok"];
  t.strictSame(
    tries.map((each) => fixture.send("alice", each)),
    codes,
  );
  t.equal(fixture.health("alice").equity, 1_600 * DOLLAR);
  t.equal(fixture.send("bob", post(2_000)), "noRoom");
  const steps = [marginOp("closeAccount", {}), release(2_001), release(751), release(2_000), marginOp("closeAccount", {})];
  t.strictSame(
    steps.map((each) => fixture.send("alice", each)),
    ["notEmpty", "badAmount", "collateralTooSmall", "ok", "ok"],
  );
});

t.test("X38: only the venue lists, with a haircut that covers the feed's jumps; the guardian's lower cap lowers no value", async (t) => {
  const fixture = lent(0, { revision: 0 }).borrow("alice", { lots: 10_000 });
  const set = (fields) => op("setCollateral", { market: SPOT, feed: 2, haircutPpm: 300_000, capUnits: 10_000, ...fields });
  t.equal(fixture.send("alice", set({})), "notApproved");
  const wrong = [{ haircutPpm: 99_999 }, { feed: 1 }, { feed: 9 }, { market: BTC }, { market: 99 }, { capUnits: 2 ** 30 }];
  const codes = ["badTerms", "badListing", "feedNotFound", "badListing", "badListing", "badTerms"];
  t.strictSame(
    wrong.map((fields) => fixture.send("venue", set(fields))),
    codes,
  );
  const lower = op("lowerCap", { market: SPOT, capUnits: 0 });
  t.strictSame(
    ["alice", "guardian"].map((name) => fixture.send(name, lower)),
    ["notGuardian", "ok"],
  );
  fixture.seconds(2, { [ETH]: 10_500 });
  t.equal(fixture.health("alice").equity, 8_000 * DOLLAR);
  fixture.must(["venue", set({})]);
  fixture.seconds(1, { [ETH]: 10_000 });
  t.equal(fixture.health("alice").equity, 7_000 * DOLLAR);
});

t.test(
  "X39, X109: a loan ends at ten elevenths of the collateral and at 0.9 of the pool, and never takes other accounts' money",
  async (t) => {
    const fixture = lent(0).open("carol", 50_000).borrow("alice", { lots: 11_000 }).borrow("bob", { lots: 11_000 });
    t.equal(fixture.send("alice", withdraw(1)), "marginTooLow");
    fixture.must(["erin", supply(10_000)]);
    t.equal(fixture.health("alice").withdrawable, 8_000 * DOLLAR);
    fixture.must(["alice", withdraw(8_000)]);
    t.equal(dollars(fixture.health("bob").withdrawable), 1_000);
    t.equal(fixture.send("bob", withdraw(1_001)), "marginTooLow");
    t.equal(fixture.send("alice", release(1)), "marginTooLow");
    t.equal(fixture.send("carol", withdraw(50_000)), "ok");
  },
);

t.test("X39: interest follows utilisation, and repaying just before the charge avoids none", async (t) => {
  for (const [loan, ratePpm] of [
    [40_000, 40_000],
    [80_000, 80_000],
    [89_000, 350_000],
  ]) {
    const fixture = lent(100_000).borrow("alice", { lots: 200_000, dollars: loan });
    const period = (loan * ratePpm * 5) / (365 * 86_400);
    t.equal(fixture.pool.interest, Math.ceil(period));
    const charge = named(fixture.seconds(10), "interestCharged").at(-1);
    t.ok(Math.abs(charge.grains / period - 1) < 0.01, `${charge.grains} for ${period}`);
    t.equal(fixture.account("alice").debt, loan * DOLLAR + fixture.pool.interest);
    t.equal(fixture.pool.cash, 100_000 * DOLLAR + fixture.pool.interest);
  }
});

t.test("X39, X41: operations that fail do not make the next loan value all debtors again", async (t) => {
  const fixture = lent(100_000).borrow("alice", { lots: 10_000 }).borrow("bob", { lots: 10_000 }).borrow("carol", { lots: 10_000 });
  const failing = linked([...marginOp("giveToFund", { market: BTC, grains: 1 }), ...post(0)]);
  const valuations = t.capture(Debts.prototype, "set", Debts.prototype.set);
  fixture.run([["alice", failing, withdraw(1), failing, withdraw(1)]]);
  t.equal(dollars(fixture.account("alice").debt), 2);
  t.equal(new Set(valuations().map(({ args: [slot] }) => slot)).size, 1);
});

t.test("X108: a gain that repays a loan does not free the collateral past the allowance, and a deposit does", async (t) => {
  const fixture = lent(100_000, { revision: 0 }).open("bob", 100_000).borrow("alice", { lots: 10_000, dollars: 2_000 });
  fixture.trade("alice", "bob", 30_000);
  fixture.second({ [BTC]: 10_900 });
  fixture.trade("bob", "alice", 30_000);
  t.equal(fixture.account("alice").debt, 0);
  t.equal(fixture.send("alice", release(10_000)), "allowanceUsedUp");
  t.equal(fixture.send("alice", deposit(2_000), release(10_000)), "ok");
});

t.test("X109: without credit a debtor cannot lose money to a friend, and can still close near the mark", async (t) => {
  const fixture = lent(0, { revision: 0 }).open("bob", 100_000).borrow("alice", { lots: 100_000 });
  const fills = (side, price) => {
    const maker = order(side === "buy" ? "sell" : "buy", 1_000, price, { mode: "postOnly" });
    const { marketEvents } = fixture.must(["bob", maker], ["alice", order(side, 1_000, price, { mode: "immediateOrCancel" })]);
    fixture.must(["bob", { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" }]);
    return marketEvents.some(({ type }) => type === "fill");
  };
  t.strictSame([fills("buy", 10_900), fills("buy", 10_000), fills("sell", 9_100), fills("sell", 9_800)], [false, true, false, true]);
  t.equal(fixture.account("alice").debt, 20 * DOLLAR);
});

t.test("X109: the liquidation price counts the margin of the debt that the loss would bring", async (t) => {
  const fixture = lent(100_000).open("bob", 100_000).borrow("alice", { lots: 10_000 });
  fixture.trade("alice", "bob", 70_000);
  const [{ liquidationPrice }] = fixture.health("alice").positions;
  const isUnsafeAt = (price) => {
    fixture.second({ [BTC]: price });
    return fixture.health("alice").equity < fixture.health("alice").maintenance;
  };
  t.strictSame([liquidationPrice + 1, liquidationPrice].map(isUnsafeAt), [false, true]);
});

t.test("X110: collateral without a valid index backs no takeover and no offer of one", async (t) => {
  const fixture = lent(100_000).open("bob", 100_000).open("carol", 1_000).borrow("alice", { lots: 10_000 });
  fixture.trade("carol", "bob", 10_000);
  fixture.seconds(7, { [BTC]: 9_200, [ETH]: 0 });
  const takeOver = marginOp("takeOver", { owner: idOf("carol"), target: 0, sharePpm: 1_000_000 });
  t.equal(fixture.send("alice", marginOp("setBackstop", { grains: 5_000 * DOLLAR })), "marginTooLow");
  t.equal(fixture.send("alice", takeOver), "marginTooLow");
  fixture.second({ [ETH]: 10_000 });
  t.equal(fixture.send("alice", takeOver), "ok");
});

t.test("X110: a pump raises the value by 1% a minute, and a stale index backs no loan", async (t) => {
  const fixture = lent(100_000, { revision: 0 }).borrow("alice", { lots: 10_000 }).borrow("bob", { lots: 10_000 });
  fixture.seconds(12, { [ETH]: 30_000 });
  t.equal(fixture.listing.indexValue, 3 * DOLLAR);
  t.ok(fixture.listing.lotValue > 800_000 && fixture.listing.lotValue < 802_000);
  fixture.seconds(7, { [ETH]: 0 });
  t.strictSame(
    [withdraw(1), post(1), release(10_000)].map((each) => fixture.send("alice", each)),
    ["marginTooLow", "indexNotValid", "ok"],
  );
  fixture.seconds(30);
  fixture.seconds(59, { [ETH]: 30_000 });
  t.equal(fixture.listing.isLive, false);
  fixture.seconds(2);
  t.equal(fixture.send("bob", withdraw(1)), "ok");
});

t.test("X111: below h = 1 a fifth is sold each second, never below the limit, and a low bid moves no value", async (t) => {
  const fixture = lent(100_000).fundSpot("bob").borrow("alice", { lots: 11_000, dollars: 8_000 });
  fixture.bid("bob", 50_000, 8_900);
  t.strictSame(named(fixture.seconds(2, { [ETH]: 9_400 }), "collateralSold"), []);
  t.equal(fixture.listing.lotValue, 752_000);
  fixture.bid("bob", 50_000, 9_300);
  const sold = named([...eventsOf(fixture.run()), ...fixture.seconds(3)], "collateralSold");
  t.strictSame(
    sold.map(({ lots, grains }) => [lots, dollars(grains)]),
    [[2_200, 2_045]],
  );
  const { equity, maintenance, holdings } = fixture.account("alice");
  t.ok(equity > maintenance);
  t.equal(holdings[0].lots, 8_800);
});

t.test("X111, X74: from revision 1, a chain without contracts sells collateral too", async (t) => {
  for (const revision of REVISIONS) {
    const fixture = lent(100_000, { revision, hasContracts: false }).fundSpot("bob").borrow("alice", { lots: 11_000, dollars: 8_000 });
    fixture.bid("bob", 50_000, 9_300);
    const sold = named(fixture.seconds(3, { [ETH]: 9_400 }), "collateralSold").map(({ lots }) => lots);
    const { equity, maintenance } = fixture.account("alice");
    t.strictSame([sold, equity > maintenance], revision === 0 ? [[], false] : [[2_200], true]);
  }
});

/** Lists an asset of Alice's that follows BTC, and returns its market. */
function listSecondAsset(fixture) {
  const asset = 3;
  const market = ETH + 1;
  const to = idOf("alice");
  fixture.must([
    "venue",
    [registerAsset({ asset, decimals: 6 }), openAccount({ account: to, asset }), transfer({ to, asset, amount: 10n ** 9n })],
  ]);
  fixture.must([
    "venue",
    { type: "assetAdmit", asset, grainDigits: 0, unit: 0 },
    { type: "marketOpen", market, base: asset, quote: USD, lot: 10_000, tickValue: 100 },
    op("setCollateral", { market, feed: 1, haircutPpm: 200_000, capUnits: 100_000 }),
  ]);
  fixture.second();
  return market;
}

t.test("X38: holdings that are each below 1,000 units can be released, the smallest first", async (t) => {
  const fixture = lent(0).borrow("alice", { lots: 1_250 });
  const market = listSecondAsset(fixture);
  fixture.must(["alice", op("post", { subaccount: 0, market, lots: 600 }), release(550)]);
  const steps = [release(700), release(100), op("release", { subaccount: 0, market, lots: 600 }), release(700)];
  t.strictSame(
    steps.map((each) => fixture.send("alice", each)),
    ["collateralTooSmall", "collateralTooSmall", "ok", "ok"],
  );
});

t.test("X111: while places are short, collateral below 500 units is sold, and its place is free again", async (t) => {
  const fixture = lent(0, { revision: 0, lendingLimits: { accountsMax: 2 } }).fundSpot("bob");
  fixture.borrow("alice", { lots: 1_250 }).seconds(4, { [ETH]: 4_000 });
  fixture.bid("bob", 50_000, 4_000);
  t.strictSame(named(fixture.seconds(2), "collateralSold"), []);
  fixture.borrow("carol", { lots: 4_000 }).seconds(2);
  t.match(fixture.account("alice"), { holdings: { length: 0 } });
  t.strictSame([dollars(fixture.health("alice").equity), fixture.account("carol").holdings[0].lots], [500, 4_000]);
  t.equal(fixture.send("dave", { type: "subaccountOpen", subaccount: 0 }, post(4_000)), "ok");
});

t.test("X110, X113: collateral whose feed stays dead is written off, so lenders leave and join, and a halt does not count", async (t) => {
  const fixture = lent(10_000, { lendingLimits: { staleSecondsMax: 15, writeOffSeconds: 10 } });
  fixture.borrow("alice", { lots: 11_000, dollars: 4_000 }).borrow("bob", { lots: 5_000 });
  fixture.seconds(7, { [ETH]: 0 });
  fixture.must(["erin", redeemAll(fixture, "erin")]);
  fixture.run([], 30 * 86_400_000);
  t.strictSame([named(fixture.seconds(10), "redeemed"), fixture.listing.lotValue], [[], 800_000]);
  t.equal(fixture.send("dave", supply(1_000)), "indexNotValid");
  const events = fixture.seconds(20);
  t.strictSame(
    [...named(events, "collateralSeized"), ...named(events, "redeemed")].map(({ owner, grains }) => [owner, dollars(grains)]),
    [
      [idOf("alice"), 4_000],
      [idOf("erin"), 5_999],
    ],
  );
  t.strictSame([fixture.send("bob", release(5_000)), fixture.send("dave", supply(1_000))], ["ok", "ok"]);
  t.equal(dollars(fixture.lender("dave").value), 1_000);
  fixture.seconds(3, { [ETH]: 10_000 });
  t.equal(fixture.send("carol", supply(1_000)), "indexNotValid", "the gain of a feed's return is not for those who saw it");
  fixture.seconds(61);
  t.strictSame([fixture.listing.lotValue, fixture.send("carol", supply(1_000))], [800_000, "ok"]);
});

t.test("X111: a larger holding that nobody bids for does not shield the others", async (t) => {
  const fixture = lent(100_000).fundSpot("bob").borrow("alice", { lots: 5_000 });
  const market = listSecondAsset(fixture);
  fixture.must(["alice", op("post", { subaccount: 0, market, lots: 6_000 }), withdraw(8_000)]);
  fixture.addTwin();
  fixture.bid("bob", 50_000, 9_400);
  const [sold] = named(fixture.seconds(1, { [BTC]: 9_400, [ETH]: 9_400 }), "collateralSold");
  t.equal(sold?.market, SPOT);
});

t.test("X111: above a utilisation of 1 the largest debtor is sold, also in a market with auctions", async (t) => {
  const fixture = lent(2_000, { revision: 0 }).fundSpot("bob").open("carol", 100_000).borrow("alice", { lots: 100_000 });
  fixture.borrow("dave", { lots: 10_000, dollars: 500 }).trade("alice", "carol", 50_000);
  fixture.bid("bob", 50_000, 9_990);
  fixture.must(["venue", { type: "marketSet", market: SPOT, state: "open", batchMs: 2_000 }]);
  const sold = named(fixture.seconds(6, { [BTC]: 9_400 }), "collateralSold");
  t.strictSame([...new Set(sold.map(({ owner }) => owner))], [idOf("alice")]);
  t.ok(fixture.pool.debts <= fixture.pool.cash && fixture.pool.debts > 0.9 * fixture.pool.cash);
});

t.test("X112: a crash hands collateral to the lenders against the debt, and only they lose", async (t) => {
  const fixture = lent(100_000, { revision: 0 }).fundSpot("bob").open("carol", 5_000).borrow("alice", { lots: 11_000, dollars: 8_000 });
  const [seized] = named(fixture.seconds(4, { [ETH]: 5_000 }), "collateralSeized");
  t.equal(dollars(seized.grains), 8_000);
  t.strictSame([fixture.account("alice").equity, fixture.account("alice").holdings], [0, []]);
  fixture.addTwin();
  fixture.bid("bob", 50_000, 5_000);
  fixture.seconds(10);
  t.strictSame([dollars(fixture.pool.cash), fixture.pool.holdings], [100_000 - 8_000 + 5_498, []]);
  t.equal(fixture.send("carol", withdraw(5_000)), "ok");
});

t.test("X112: lenders and fund share the equity in proportion to their losses", async (t) => {
  const fixture = lent(100_000, { revision: 0 }).open("bob", 100_000).borrow("alice", { lots: 10_000, dollars: 4_000 });
  fixture.must(["bob", marginOp("giveToFund", { market: BTC, grains: 100_000 * DOLLAR })]);
  fixture.trade("alice", "bob", 30_000);
  const [seized] = named(fixture.seconds(3, { [BTC]: 8_000, [ETH]: 7_500 }), "collateralSeized");
  t.equal(dollars(seized.grains), 8_000 - 4_000 / 4);
  t.equal(dollars(fixture.contract().fund.equity), 100_000 + 3_000 - 6_000);
});

t.test("X113: a lender who sees a crash first cannot leave before it, and one who joins before a charge gains nothing", async (t) => {
  const fixture = lent(50_000, { revision: 0 }).borrow("alice", { lots: 55_000, dollars: 40_000 });
  fixture.seconds(3);
  fixture.must(["dave", supply(50_000)]);
  fixture.seconds(1);
  t.ok(fixture.lender("dave").value <= 50_000 * DOLLAR + 100);
  fixture.must(["dave", redeemAll(fixture, "dave")]);
  const [paid] = named(fixture.seconds(10, { [ETH]: 5_000 }), "redeemed");
  t.equal(dollars(paid.grains), 50_000 - (40_000 - 22_000) / 2);
});

t.test("X113: nobody joins while a stale index hides a seizure, whose gain belongs to those who could not leave", async (t) => {
  const fixture = lent(10_000).borrow("alice", { lots: 11_000, dollars: 8_000 });
  fixture.run([], 31_000);
  fixture.seconds(59, { [ETH]: 9_050 });
  t.equal(fixture.send("dave", supply(1_000_000)), "indexNotValid");
  t.equal(named(fixture.seconds(3), "collateralSeized").length, 1);
  t.equal(fixture.send("dave", supply(1_000_000)), "ok");
});

t.test("X113: redemptions stop at a utilisation of 0.9 and wait for a stale index, and the first unit stays", async (t) => {
  const fixture = lent(10_000).borrow("alice", { lots: 11_000, dollars: 4_500 });
  fixture.seconds(7, { [ETH]: 0 });
  fixture.must(["erin", redeemAll(fixture, "erin")]);
  t.strictSame(named(fixture.seconds(11), "redeemed"), []);
  t.equal(dollars(named(fixture.seconds(5, { [ETH]: 10_000 }), "redeemed")[0].grains), 5_000);
  fixture.must(["alice", deposit(5_000)]);
  t.equal(fixture.pool.credit < DOLLAR, true);
  fixture.seconds(5);
  t.strictSame([fixture.pool.shares, dollars(fixture.pool.cash), fixture.lender("erin").redemptions], [BigInt(DOLLAR), 1, []]);
});

t.test("X114: nobody collects the fees that cover a loss beyond the pool, which then takes money at a fair price", async (t) => {
  const fixture = lent(100, { revision: 0, fees: { takerPpm: 10_000 } })
    .fundSpot("bob")
    .open("carol", 10 ** 6)
    .open("dave", 10 ** 6);
  fixture.borrow("alice", { lots: 2_000 }).trade("carol", "alice", 8_000);
  fixture.second({ [BTC]: 10_900 });
  fixture.seconds(8, { [ETH]: 1_000 });
  t.ok(fixture.pool.value < 0);
  t.equal(fixture.send("dave", supply(1_000)), "poolInsolvent");
  fixture.must(["erin", redeemAll(fixture, "erin")]);
  t.strictSame([named(fixture.seconds(11), "redeemed"), fixture.lender("erin").redemptions[0].value], [[], 0]);
  const collect = marginOp("collectFees", { asset: USD });
  t.equal(fixture.send("dave", collect), "badAmount");
  fixture.trade("carol", "dave", 100_000);
  t.equal(fixture.send("dave", collect), "ok");
  t.equal(named(fixture.seconds(5), "shortfallCovered").length, 1);
  t.equal(fixture.pool.value, DOLLAR);
  fixture.bid("bob", 50_000, 1_000);
  fixture.seconds(3);
  t.equal(eventsOf(fixture.must(["dave", supply(1_000)])).length, 1);
  t.ok(1_000 * DOLLAR - fixture.lender("dave").value <= 1);
  fixture.seconds(5);
  t.strictSame([fixture.lender("erin").redemptions, dollars(fixture.lender("dave").value)], [[], 1_000], "who left took nothing of his");
});

t.test("X335: the venue cannot take a lending pool out as if it were an insurance fund", async (t) => {
  t.equal(lent(1_000).send("venue", marginOp("withdrawFund", { feed: 0, asset: USD })), "contractNotFound");
});

t.test("X333: a market that a new tick has closed cannot become collateral, but its successor can", async (t) => {
  const fixture = lent(0, { parameters: { collateral: "" } });
  const list = (market) => fixture.send("venue", op("setCollateral", { market, feed: 2, haircutPpm: 300_000, capUnits: 10_000 }));
  fixture.must(["venue", slotsOf(venue, "setSpotTick", { market: SPOT, lot: 10_000, tickValue: 7 })]);
  t.same([list(SPOT), list(ETH + 1)], ["badListing", "ok"]);
});
