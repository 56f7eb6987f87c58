/** What the manual promises about perpetuals, on the example venue. A lot is 0.001 BTC, and the mark is 60,000. */

import t from "tap";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { DAY_MS, DOLLAR, idOf, openExampleVenue, slotsOf } from "../../../test/support/example_venue.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { oracles } from "../../oracles/api.ts";
import { venue as venueKeys } from "../../venue/api.ts";
import { margin } from "../api.ts";
import { encodePayments } from "../wire/repayments.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";

const market = 2;
const PERSISTENT_STOP = {
  ...NO_TRIGGER_OPTIONS,
  id: 1,
  side: "sell",
  kind: "stop",
  triggerPrice: 118_000,
  limit: 112_100,
  size: 10_000,
  isReduceOnly: true,
  persists: true,
};
const grainsOf = (dollars) => dollars * Number(DOLLAR);
const dollarsOf = (grains) => Math.round(grains / Number(DOLLAR));
const op = (name, input) => slotsOf(margin, name, { subaccount: 1, market, ...input });
const withoutFees = (text) => text.replace("takerFee: 0.045%\n  makerFee: 0.01%", "takerFee: 0%\n  makerFee: 0%");

/** As in exchange/docs/venue/losses.md, Alice has 70,000 and is long 600,000 against Bob, and the fund has 200,000. Carol has only cash. */
async function open(revision = LATEST_REVISION) {
  const venue = await openExampleVenue({ people: ["alice", "bob", "carol"], edit: withoutFees, revision });
  const money = (dollars) => ({ asset: venue.usd, grains: grainsOf(dollars) });
  const deposit = (name, dollars, subaccount = 1) =>
    venue.must(name, { type: "subaccountOpen", subaccount }, op("deposit", { subaccount, ...money(dollars) }));
  let id = 0;
  const order = (side, size, dollars) => ({
    type: "place",
    subaccount: 1,
    market,
    side,
    mode: "limit",
    price: 2 * dollars,
    size,
    tillMs: 0,
    id: ++id,
  });
  function pass(seconds, dollars = venue.prices[1] / 100) {
    venue.prices[1] = 100 * dollars;
    for (let second = 0; second < seconds; second++) venue.second();
  }
  const health = (name, subaccount = 1) => venue.query("margin", "health", { owner: idOf(name), subaccount });
  const contract = () => venue.query("margin", "contracts").contracts[0];
  pass(1);
  for (const [name, dollars] of Object.entries({ alice: 70_000, bob: 1_000_000, carol: 50_000 })) deposit(name, dollars);
  venue.must("carol", op("giveToFund", money(200_000)));
  venue.must("bob", order("sell", 10_000, 60_000));
  venue.must("alice", order("buy", 10_000, 60_000));
  return { venue, money, deposit, order, pass, health, contract };
}

t.test("X45, X46: a fall costs the owner, the fund above its floor and the winners in turn, and no other account", async (t) => {
  for (const [price, losses] of [
    [57_000, [30_000, 0, 0]],
    [51_000, [70_000, 20_000, 0]],
    [46_800, [70_000, 50_000, 12_000]],
  ]) {
    const { venue, money, deposit, pass, health, contract } = await open();
    deposit("alice", 5_000, 2);
    pass(5, price);
    const missed = 10 * (60_000 - price) - (dollarsOf(health("bob").equity) - 1_000_000);
    t.same([70_000 - dollarsOf(health("alice").equity), 200_000 - dollarsOf(contract().fund.equity), missed], losses);
    const withdrawals = [
      ["alice", op("withdraw", { subaccount: 2, ...money(5_000) })],
      ["carol", op("withdraw", money(50_000))],
    ];
    t.same(venue.run(withdrawals), ["ok", "ok"]);
  }
});

t.test("X281, X282: a far price fires no stop and liquidates nobody while it is held, and trading resumes when it returns", async (t) => {
  const { venue, money, order, pass, health, contract } = await open();
  const stop = { id: 1, side: "sell", kind: "stop", triggerPrice: 118_000, limit: 1, size: 10_000, isReduceOnly: true };
  venue.must("alice", op("placeTrigger", stop));
  venue.must("bob", order("buy", 10_000, 59_000));
  pass(299, 46_000);
  venue.must("guardian", slotsOf(oracles, "holdFeed", { feed: 1, seconds: 3_600 }));
  pass(70);
  t.match(health("alice"), { positions: [{ size: 10_000 }], triggers: [{ id: 1 }] });
  t.same([venue.send("bob", op("withdraw", money(1))), venue.send("carol", order("sell", 1, 59_000))], ["indexNotValid", "marketClosed"]);
  pass(63, 60_000);
  t.same([contract().status, dollarsOf(health("alice").equity)], ["live", 70_000]);
});

t.test("X32: a book at the edge of the band costs longs 8 % in eight hours, and no more", async (t) => {
  const { venue, order, pass, contract } = await open();
  venue.must("bob", order("buy", 200, 1_000_000));
  pass(3);
  t.match(contract(), { mark: 120_000, bestBeyondMark: 132_000, fundingPpm: 80_000 });
});

t.test("X10: an agent trades in a margin account, and takes no money out of it", async (t) => {
  const { venue, money, order, health } = await open();
  const served = { subaccount: 1, market: ALL_MARKETS };
  venue.must("bob", { type: "subaccountOpen", subaccount: 2 });
  venue.must("taker", { type: "agentServe", ...served, owner: idOf("bob") });
  venue.must("bob", { type: "agentSet", ...served, key: idOf("taker"), rights: "trade", tillMs: 0 });
  const { equity } = health("bob");
  const tries = [
    order("buy", 1, 59_000),
    op("withdraw", money(1)),
    op("move", { to: 2, ...money(1) }),
    op("setTopUp", { source: 2, ...money(1) }),
    { type: "withdraw", subaccount: 1, ...money(1) },
  ];
  t.same(venue.run(tries.map((each) => ["taker", each])), ["ok", ...Array(4).fill("subaccountNotFound")]);
  t.match(health("bob"), { equity, positions: [{ buys: 1 }] });
});

t.test("X283: two repayments around the end of a week take half of a fund, and before revision 4 three quarters", async (t) => {
  for (const [revision, left] of [
    [3, 50_000],
    [LATEST_REVISION, 100_000],
  ]) {
    const { venue, pass, contract } = await open(revision);
    let announcement = 0;
    function announce(dollars) {
      const payments = encodePayments([{ owner: idOf("carol"), subaccount: 1, grains: grainsOf(dollars) }]);
      venue.must(
        "signer-1",
        slotsOf(venueKeys, "announce", announcementOf(margin, "repayFromFund", { market, asset: venue.usd, payments })),
      );
      venue.must("signer-2", slotsOf(venueKeys, "approve", { announcement: ++announcement }));
    }
    /** The gap is a halt of the chain, after which announcements wait for up to three minutes. */
    function wait(days) {
      venue.run([], days * DAY_MS);
      pass(185);
    }
    announce(1);
    wait(2);
    wait(4.9);
    announce(99_999);
    wait(0.2);
    announce(50_000);
    wait(1.8);
    t.equal(dollarsOf(contract().fund.equity), 100_000);
    wait(0.2);
    t.equal(dollarsOf(contract().fund.equity), left);
    if (revision < LATEST_REVISION) continue;
    wait(5);
    announce(50_000);
    wait(2);
    t.equal(dollarsOf(contract().fund.equity), 50_000, "a week after the last repayment");
  }
});

t.test("X262: above the loss limit, a stop waits for a bid within a quarter of the initial rate", async (t) => {
  const { venue, order, pass, health } = await open();
  venue.must("alice", op("placeTriggerOrder", PERSISTENT_STOP));
  venue.must("bob", order("buy", 10_000, 56_500));
  pass(3, 58_000);
  t.match(health("alice"), { positions: [{ size: 10_000, mark: 116_000 }], triggers: [{ id: 1 }] });
  venue.must("bob", order("buy", 10_000, 56_600));
  pass(2);
  t.strictSame(health("alice").positions, []);
});

t.test("X54: the limit on one order refuses a close, and spares a reduce-only trigger", async (t) => {
  const { venue, order, pass, health } = await open();
  venue.must("alice", { type: "orderLimitSet", subaccount: 1, units: 1_000 });
  venue.must("bob", order("buy", 10_000, 58_900));
  t.equal(venue.send("alice", { ...order("sell", 10_000, 58_900), isReduceOnly: true }), "orderAboveLimit");
  venue.must("alice", op("placeTriggerOrder", PERSISTENT_STOP));
  pass(2, 58_900);
  t.strictSame(health("alice").positions, []);
});

t.test("X54: a sale counts against the limit at the higher of its price and the best bid", async (t) => {
  const { venue, money } = await open();
  const spot = { type: "place", subaccount: 0, market: 1, mode: "limit", size: 1_000, tillMs: 0 };
  const account = { type: "subaccountOpen", subaccount: 0 };
  venue.must("bob", account, { type: "deposit", subaccount: 0, ...money(5_000) });
  venue.must("alice", account, { type: "deposit", subaccount: 0, asset: venue.eth, grains: 5_000_000 });
  venue.must("alice", { type: "orderLimitSet", subaccount: 0, units: 1_000 });
  const sell = (id, dollars) => venue.send("alice", { ...spot, id, side: "sell", mode: "immediateOrCancel", price: 100 * dollars });
  t.same([sell(1, 900), sell(2, 1_001)], ["ok", "orderAboveLimit"]);
  venue.must("bob", { ...spot, id: 1, side: "buy", price: 100_100 });
  t.equal(sell(3, 900), "orderAboveLimit");
});

t.test("X160: a low lowers what can leave at once if it lasts an hour, and not if it passes between two checks", async (t) => {
  for (const [lowMs, withdrawable] of [
    [0, 70_000],
    [3_600_000, 60_000],
  ]) {
    const { venue, order, pass, health } = await open();
    pass(2, 59_000);
    venue.run([], lowMs);
    pass(lowMs === 0 ? 2 : 65);
    pass(2, 61_500);
    venue.must("bob", order("buy", 10_000, 61_500));
    venue.must("alice", order("sell", 10_000, 61_500));
    pass(6);
    t.same([dollarsOf(health("alice").equity), dollarsOf(health("alice").withdrawable)], [85_000, withdrawable]);
  }
});
