/** A wrong index on the real ledger, with a perpetual and collateral on one feed. Its lowest rate is 10 %, and so is its jump limit. A
 *  twin runs the oracles' model. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { pairHasher } from "../../../../chaos/workload/pair_hasher.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { REVISION_STATES } from "../../../../modules/revision/state/index.ts";
import { activeOf, DOLLAR, ETH, op, order, SPOT, slotsOf } from "../../margin/sim/fixture.ts";
import { state as margin } from "../../margin/state/index.ts";
import { state as markets } from "../../markets/state/index.ts";
import { oracles } from "../../oracles/api.ts";
import { model } from "../../oracles/sim/model.ts";
import { state as venue } from "../../venue/state/index.ts";
import { lending as api } from "../api.ts";
import { LendingFixture, post, supply, withdraw } from "../sim/fixture.ts";
import { state as lending } from "../state/index.ts";

const feed = 2;
const hold = (seconds, number = feed) => slotsOf(oracles, "holdFeed", { feed: number, seconds });

/** Alice is long 10,000 dollars with a leverage of 2, and Carol owes 4,000 against collateral worth 10,000. */
function openVenue(revision = 2) {
  const chain = new LendingFixture({ revision, isAudited: false });
  chain.open("alice", 5_000).open("bob", 50_000).trade("alice", "bob", 10_000, { market: ETH });
  chain.must(["dave", supply(100_000)]);
  chain.borrow("carol", { lots: 10_000, dollars: 4_000 });
  const modules = [...REVISION_STATES, markets, venue, model, margin, lending];
  const twin = createLedger({ genesis: chain.genesis, chainId: chain.ledger.chainId, modules, hasher: pairHasher });
  twin.restore(chain.ledger.snapshot());
  chain.twins.push(twin);
  const { tables } = activeOf(chain.ledger, oracles);
  /** Reports a price for so many seconds, and describes the feed after them. */
  function report(price, seconds = 1) {
    for (let second = 0; second < seconds; second++) chain.second({ [ETH]: price });
    const { status, price: index } = tables.indices.get({ feed });
    return `${status} ${index}`;
  }
  const equities = () => ["alice", "carol"].map((name) => Math.round(chain.health(name).equity / DOLLAR));
  return { chain, report, equities, waited: () => tables.farJumps.get({ feed }).waitedSeconds };
}

t.test("X281: an absurd index of three seconds takes everything at revision 1, and nothing at revision 2", async (t) => {
  const outcomes = [1, 2].map((revision) => {
    const { report, equities } = openVenue(revision);
    report(1, 3);
    return [report(10_000, 3), ...equities()].join(" ");
  });
  t.same(outcomes, ["valid 10000 0 0", "valid 10000 5000 4000"]);
});

t.test("X280: a step waits beyond three rates, in both directions", async (t) => {
  const feeds = [7_693, 7_692, 13_000, 13_001].map((price) => openVenue().report(price, 3));
  t.same(feeds, ["valid 7693", "jumping 10000", "valid 13000", "jumping 10000"]);
});

t.test("X281: during the wait nobody borrows, posts, opens or withdraws, and a position can close", async (t) => {
  const { chain, report } = openVenue();
  report(1_000_000, 4);
  t.equal(chain.send("carol", withdraw(1)), "marginTooLow");
  t.not(chain.send("carol", post(1_000)), "ok");
  t.equal(chain.send("alice", order("buy", 100, 10_000, { market: ETH })), "marketClosed");
  t.equal(chain.send("bob", withdraw(1)), "indexNotValid");
  chain.trade("bob", "alice", 10_000, { market: ETH });
  t.equal(chain.sizeOf("alice", ETH), 0);
});

t.test("X280: steps below the jump limit stop at five rates, and the true price returns without a wait", async (t) => {
  const { chain, report } = openVenue();
  report(10_000, 10);
  for (let price = 9_400; price > 1_000; price -= 600) report(price);
  t.equal(report(1_000), "jumping 7000");
  t.equal(report(10_100, 3), "valid 10100");
  t.equal(chain.sizeOf("alice", ETH), 10_000);
});

t.test("X281: a wrong price that recovers in steps counts only once it is back", async (t) => {
  const { report } = openVenue();
  const feeds = [1, 5_000, 8_000, 8_999, 9_000].map((price) => report(price, 3));
  t.same(feeds, [...Array(4).fill("jumping 10000"), "valid 9000"]);
});

t.test("X281: another far price waits anew, and a halt of the chain does not count", async (t) => {
  const { chain, report, waited } = openVenue();
  report(6_000, 5);
  chain.run([], 3_600_000);
  report(5_900);
  t.equal(waited(), 6);
  report(1);
  t.equal(waited(), 1);
});

t.test("X281: a real far jump is the index after 300 seconds, and the mark after the grace period", async (t) => {
  const { chain, report, equities } = openVenue();
  t.equal(report(6_000, 300), "jumping 10000");
  t.equal(report(6_000), "valid 6000");
  report(6_000, 59);
  t.same(equities(), [5_000, 4_000]);
  report(6_000);
  t.same([chain.contract(ETH).status, ...equities()], ["live", 1_000, 800]);
  t.equal(report(10_000, 5), "jumping 6000", "the way back is a far jump too");
});

t.test("X282: a hold bounds a slow slide and outlasts the wait, until the guardian ends it", async (t) => {
  const { chain, report } = openVenue();
  const refused = [chain.send("venue", hold(1)), chain.send("guardian", hold(259_201)), chain.send("guardian", hold(1, 3))];
  t.same([...refused, openVenue(1).chain.send("guardian", hold(1))], ["notGuardian", "badHold", "badHold", "revisionTooLow"]);
  chain.must(["guardian", hold(1_000)]);
  t.equal(report(8_000, 35), "valid 8000");
  t.equal(report(6_600, 305), "jumping 8000");
  t.same(activeOf(chain.ledger, oracles).query("doubted", {}).output.feeds, [{ feed, waitedSeconds: 305, heldSeconds: 661 }]);
  chain.must(["guardian", hold(0)]);
  t.equal(report(6_600), "valid 6600");
});

t.test("X280, X281, X282: random prices, gaps and holds give the model's roots", async (t) => {
  const { chain, report, waited } = openVenue();
  const stream = createStream(1, "far jumps");
  const waits = Array.from({ length: 120 }, () => {
    if (stream.chance(0.1)) chain.run([["guardian", hold(stream.below(20))]], stream.below(20_000));
    report(stream.between(6_000, 14_000), stream.between(1, 4));
    return waited();
  });
  t.ok(waits.filter((seconds) => seconds > 0).length > 10 && waits.filter((seconds) => seconds === 0).length > 10);
});

t.test("X276: new decimals change no value, collateral can follow them, and a far jump and a hold cover both numbers", async (t) => {
  const { chain, report, equities } = openVenue();
  const { tables } = activeOf(chain.ledger, oracles);
  const before = equities();
  report(1, 2);
  chain.must(["venue", slotsOf(oracles, "setDecimals", { symbol: "ETH/USD", decimals: 4 })], ["guardian", hold(600, 3)]);
  t.equal(tables.farJumps.get({ feed }).heldUntilMs, chain.timeMs + 600_000);
  report(1, 4);
  t.match(tables.indices.get({ feed: 3 }), { status: "jumping", price: 1_000_000 }, "although no market uses the new number yet");
  const [terms] = activeOf(chain.ledger, api).query("collateral", {}).output.assets;
  const follow = (number) => chain.send("venue", slotsOf(api, "setCollateral", { ...terms, feed: number }));
  t.same([follow(1), follow(3)], ["badListing", "ok"]);
  t.equal(tables.bounds.get({ feed, market: SPOT }), undefined);
  chain.must(["venue", op("setTick", { market: ETH, tick: 1, priceDecimals: 3, lot: 1, sizeDecimals: 2 })]);
  t.equal(report(10_000, 3), "valid 10000");
  t.same(equities(), before);
});
