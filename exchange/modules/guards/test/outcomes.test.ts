/** What the manual promises of the loss limit and of a pause, on the venue of `sealstone init --venue`. The owner has 100,000 USD of
 *  margin, and so a limit of 10,000. A lot is worth 60 USD. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { MODULES } from "../../../../modules/index.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { margin } from "../../margin/api.ts";
import { activeOf, BTC, idOf, MarginFixture } from "../../margin/sim/fixture.ts";
import { guards } from "../api.ts";
import { sdkOf } from "../sim/loss/sdk.ts";
import { Thief } from "../sim/loss/thief.ts";
import { cancelAll, DOLLAR, FIRST_INDEX, openVenue, PERPETUAL, SPOT } from "../sim/loss/venue.ts";
import { state } from "../state/index.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../wire/limits.ts";
import { GuardsFixture } from "./guards_fixture.ts";
import { filled, makes, perps, takes } from "./traders.ts";

t.setTimeout(120_000);

const released = await openVenue(3, MODULES);
const latest = await openVenue(LATEST_REVISION, MODULES);
const ID = { owner: idOf("owner"), subaccount: 1 };

function open(venue = latest) {
  venue.restore();
  const order = (lots, price, mode, isReduceOnly = false) => venue.order(PERPETUAL, { lots, price, mode, isReduceOnly });
  return {
    venue,
    order,
    /** The agent takes at the mark. Returns the lots that have traded. */
    take(lots, isReduceOnly = false) {
      const { mark } = venue.contract();
      const making = ["dealer", cancelAll(PERPETUAL), order(-lots, mark, "postOnly")];
      return filled(venue.execute([making, ["agent", order(lots, mark, "immediateOrCancel", isReduceOnly)]], venue.timeMs + 1));
    },
    move(percent, seconds = 1) {
      venue.index = Math.round(FIRST_INDEX * (1 + percent / 100));
      venue.advance(seconds);
    },
    counted: () => Math.round(venue.query(guards, "status", ID).counts[0].loss / DOLLAR),
    isPaused: () => venue.query(guards, "status", ID).pause.length > 0,
  };
}

t.test("X121: fees at the mark take a tenth and pause the subaccount, where revision 3 counts nothing", async (t) => {
  const [before, after] = [released, latest].map((each) => {
    const { venue, take, isPaused } = open(each);
    for (let trade = 0; trade < 100; trade++) take(venue.position() === 0 ? 8_000 : -8_000, venue.position() !== 0);
    return [100_000 - venue.health().equity / DOLLAR, isPaused()];
  });
  t.strictSame(before, [21_600, false]);
  t.strictSame(after, [9_936, true]);
});

t.test("X540: a move within five seconds of a fill counts and pauses nobody, and a later one does not count", async (t) => {
  for (const [seconds, loss] of [
    [4, 18_405],
    [5, 405],
  ]) {
    const { venue, take, move, counted, isPaused } = open();
    take(15_000);
    venue.advance(seconds);
    move(-2);
    t.ok(Math.abs(counted() - loss) < 5, `a fall after ${seconds + 1} s leaves a count of ${counted()}`);
    t.equal(take(-15_000, true), 15_000, "the position can be closed");
    t.strictSame([take(100), isPaused()], [seconds === 4 ? 0 : 100, false]);
  }
});

t.test("X121: a close after a halt and a fall counts only its fee, where revision 3 counts the fall", async (t) => {
  const [before, after] = [released, latest].map((each) => {
    const { venue, order, take, move, counted } = open(each);
    take(8_000);
    venue.advance(6);
    move(-4, 3_600);
    const price = 0.96 * venue.contract().mark;
    venue.must(["agent", order(-8_000, price - 100, "limit", true)]);
    new Thief(venue, "agent").wait(20);
    venue.must(["dealer", order(8_000, price, "limit")]);
    venue.advance(20);
    t.equal(venue.position(), 0);
    return counted();
  });
  t.ok(before > 10_000 && after < 600, `${before} and ${after} USD count`);
});

t.test("X68: a busy taker and a maker are neither refused nor paused in a moving market", async (t) => {
  for (const role of ["taker", "maker"]) {
    const { venue, order, take, move, counted, isPaused } = open();
    const stream = createStream(1, role);
    let lots = 0;
    let highest = 0;
    // In ten minutes each trades 180 times its equity, while the price moves by 0.05 % in every step.
    for (let step = 0, percent = 0; step < 300; step++) {
      const size = (venue.position() > 0 ? -1 : 1) * 1_000;
      const price = venue.contract().mark - Math.sign(size) * 24;
      if (role === "maker") venue.must(["agent", order(size, price, "postOnly")]);
      percent += stream.pick([-0.05, 0.05]);
      move(percent, 2);
      if (role === "taker") lots += take(size);
      else lots += filled(venue.execute([["dealer", order(-size, price, "immediateOrCancel")]], venue.timeMs + 1));
      highest = Math.max(highest, counted());
    }
    t.strictSame([lots, isPaused()], [300_000, false], `the ${role}'s highest count is ${highest} USD`);
  }
});

t.test("X123: for 15 minutes a paused subaccount places no order, but withdraws and closes near the mark", async (t) => {
  const { venue, order, take } = open();
  take(1_000);
  const bid = () => ["agent", order(10, 100_000, "postOnly")];
  venue.must(bid());
  await sdkOf(venue, "owner").pause();
  const withdrawal = slotsOf(margin, "withdraw", { subaccount: 1, grains: 100 * DOLLAR });
  t.strictSame([venue.run(bid(), ["owner", withdrawal]), take(-1_000, true)], [["subaccountPaused", "ok"], 1_000]);
  for (let seconds = 0; seconds < 899; seconds += 29) venue.advance(29);
  t.strictSame(venue.run(bid()), ["subaccountPaused"]);
  venue.advance(2);
  t.strictSame(venue.run(bid()), ["ok"]);
});

t.test("X54: an agent passes the order limit by no order, quote or trigger, and trades in no other market", async (t) => {
  const { venue, order } = open();
  await sdkOf(venue, "owner").setLimits({ order: "20000 USD" });
  const { mark } = venue.contract();
  const at = { subaccount: 1, market: PERPETUAL };
  const stop = { ...at, id: 1, side: "buy", kind: "stop", isReduceOnly: false, triggerPrice: mark + 9, limit: mark + 9 };
  const ways = (size) => [
    order(size, mark, "immediateOrCancel"),
    order(-size, 1, "immediateOrCancel"),
    { type: "quote", ...at, layer: 0, bid: mark - 9, bidSize: size, ask: 0, askSize: 0, tillMs: 0, number: 0 },
    slotsOf(margin, "placeTrigger", { ...stop, size }),
  ];
  const codesOf = (operations) => venue.run(...operations.map((each) => ["agent", each]));
  t.notOk(codesOf([{ type: "orderLimitSet", subaccount: 1, units: 0 }, ...ways(400)]).includes("ok"));
  t.strictSame(codesOf(ways(300)), Array(4).fill("ok"));
  t.strictSame(codesOf([{ ...order(10, 300_000, "limit"), market: SPOT }]), ["noRight"]);
});

t.test("X121: a rebate hides no loss", async (t) => {
  const fixture = perps({ fees: { takerPpm: 500, rebatePpm: 100 } });
  fixture.must(["carol", makes("buy", 100_000, 10_001)], ["bob", takes("sell", 100_000, 10_001)]);
  t.match(fixture.status("alice").counts, [{ loss: 10 * DOLLAR }]);
});

t.test("X540, X123: markouts survive a restart, and the next subaccount in a slot inherits none", async (t) => {
  const fixture = new GuardsFixture().open("bob", 1_000_000).open("alice", 20_000).open("carol", 20_000);
  const markouts = () => activeOf(fixture.ledger, guards).tables.markouts.count;
  for (const name of ["alice", "carol"]) fixture.trade(name, "bob", 100_000);
  fixture.second();
  fixture.trade("bob", "alice", 100_000);
  fixture.addTwin();
  const closing = [
    slotsOf(margin, "withdraw", { subaccount: 0, grains: fixture.health("alice").equity }),
    slotsOf(margin, "closeAccount", { subaccount: 0 }),
  ];
  t.equal(markouts(), 5);
  fixture.must(["alice", ...closing, { type: "subaccountClose", subaccount: 0 }]);
  t.equal(markouts(), 3);
  for (let second = 0; second < 5; second++) fixture.second({ [BTC]: 9_900 });
  t.strictSame([markouts(), Math.round(fixture.status("carol").counts[0].loss / DOLLAR / 10)], [0, 100]);
});

t.test("X540: version 1 counts at the mark without markouts, and version 2 goes on from its counts", async (t) => {
  const fixture = new MarginFixture({ later: [{ state }] }).open("alice", 20_000).open("bob", 1_000_000);
  const activate = (version) => t.ok(fixture.upgrade(plannedModuleOf(atVersion(guards, version), DEFAULT_GUARD_PARAMETERS)));
  const buyBeforeFall = (mark) => {
    fixture.must(["bob", makes("sell", 10_000, mark + 10)], ["alice", takes("buy", 10_000, mark + 10)]);
    for (let second = 0; second < 5; second++) fixture.second({ [BTC]: mark - 100 });
    const { counts } = activeOf(fixture.ledger, guards).query("status", { owner: idOf("alice"), subaccount: 0 }).output;
    return 10 * Math.round(counts[0].loss / DOLLAR / 10);
  };
  activate(1);
  t.equal(buyBeforeFall(10_000), 10);
  activate(2);
  t.equal(buyBeforeFall(9_900), 120);
});
