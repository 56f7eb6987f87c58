/** Collateral under segregated margin, and the transition of a running venue. Alice and carol are the mixed accounts, and bob holds the
 *  other side. */

import t from "tap";
import { linked } from "../../../../client/operations.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { margin } from "../../margin/api.ts";
import { MIXED_MATCH_SECONDS, MIXED_OFFER_SECONDS } from "../../margin/limits.ts";
import { activeOf, BTC, DOLLAR, ETH, idOf, nextMarginOf, op, order, USD } from "../../margin/sim/fixture.ts";
import { LendingFixture, post, supply, withdraw } from "../sim/fixture.ts";

const DAY_MS = 86_400_000;
const segregate = (lastDayMs) => op("segregateMargin", { lastDayMs });
const stop = (fields) =>
  op("placeTrigger", {
    id: 1,
    market: BTC,
    side: "sell",
    kind: "stop",
    isReduceOnly: false,
    triggerPrice: 5_000,
    limit: 4_000,
    size: 100,
    ...fields,
  });
const mixedOf = (fixture) => fixture.query("segregation", {}).mixedAccounts;
const closesOf = ({ events }) => events.filter(({ name }) => name === "positionClosed").map(({ owner, why, size }) => [owner, why, size]);

function open(options = {}) {
  const fixture = new LendingFixture({ revision: 3, ...options });
  fixture.must(["erin", supply(100_000)]);
  return fixture.open("bob", 100_000).open("dave", 100_000);
}

/** Alice is long 5,000 lots against her collateral. The last day is 3 s ahead when it returns. */
function openSwitched(options = {}, prepare = (_) => {}) {
  const fixture = open(options).borrow("alice", { lots: 10_000, dollars: 1_000 });
  fixture.trade("alice", "bob", 5_000);
  prepare(fixture);
  fixture.second();
  const lastDayMs = fixture.timeMs + 3_000;
  fixture.must(["venue", segregate(lastDayMs)]);
  fixture.addTwin();
  /** Runs to this second after the last day, in steps that are no outage. Returns the last block. */
  const runTo = (second, prices = {}) => {
    while (lastDayMs + 1_000 * second - fixture.timeMs > 5_000) {
      fixture.report(prices);
      fixture.run([], 4_000 - (fixture.timeMs % 1_000));
    }
    while (lastDayMs + 1_000 * second - fixture.timeMs > 1_000) fixture.second(prices);
    return fixture.second(prices);
  };
  return { fixture, runTo, lastDayMs };
}

t.test("X421, X422: collateral shares an account with nothing, and its loan trades in another subaccount", async (t) => {
  const fixture = open({ margin: "segregated" }).borrow("alice", { lots: 10_000 }).open("carol", 1_000);
  fixture.must(["bob", order("buy", 100, 9_900)], ["carol", stop()], ["alice", op("deposit", { asset: USD, grains: 2_000 * DOLLAR })]);
  const tried = [order("buy", 100, 9_900), stop(), op("setBackstop", { grains: 1_000 * DOLLAR })];
  for (const each of tried) t.equal(fixture.send("alice", each), "otherProduct");
  for (const name of ["bob", "carol"]) t.equal(fixture.send(name, post(10_000)), "subaccountInUse", name);
  t.same(
    ["alice", "bob", "carol", "dave"].map((name) => fixture.health(name).products),
    [["collateral"], ["perpetuals"], ["perpetuals"], []],
  );
  fixture.must(["alice", post(1), { type: "subaccountOpen", subaccount: 1 }, op("move", { to: 1, grains: 5_000 * DOLLAR })]);
  fixture.must(["dave", order("sell", 20_000, 10_000)], ["alice", order("buy", 20_000, 10_000, { subaccount: 1 })]);
  t.match(fixture.health("alice", 1).positions, [{ size: 20_000 }]);
});

t.test("X422, X424: an offer is void while its account has collateral, and a deferred cancel keeps out no post", async (t) => {
  const fixture = open({ margin: "segregated", marketLimits: { blockScansMax: 0 } });
  fixture.must(["dave", op("setBackstop", { grains: 50_000 * DOLLAR }), post(10_000)], ["bob", order("buy", 100, 9_900)]);
  t.match(fixture.query("backstops", {}).backstops, [{ owner: idOf("dave"), strength: 0 }]);
  fixture.must(["bob", { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" }, post(10_000)]);
});

t.test("X423: under portfolio margin, collateral backs every perpetual but an isolated one", async (t) => {
  const fixture = open({ secondTerms: { isIsolated: true } }).borrow("alice", { lots: 10_000 });
  t.equal(fixture.send("alice", order("buy", 100, 9_900, { market: ETH })), "otherProduct");
  fixture.must(["alice", order("buy", 100, 9_900)], ["bob", order("buy", 100, 9_900, { market: ETH })], ["dave", order("buy", 100, 9_900)]);
  t.same([fixture.send("bob", post(10_000)), fixture.send("dave", post(10_000))], ["subaccountInUse", "ok"]);
  t.equal(fixture.health("alice").products, undefined);
});

t.test("X420, X425: only the venue switches, with a last day ahead, and nothing switches back", async (t) => {
  const fixture = open({ version: 2 });
  const withKind = (kind) =>
    plannedModuleOf(atVersion(margin, 4), { ...activeOf(fixture.ledger, margin).parameters, takerPpm: 1, margin: kind });
  fixture.upgrade(nextMarginOf(fixture.ledger));
  t.throws(() => fixture.upgrade(withKind("segregated")), /announce segregateMargin/);
  t.equal(fixture.send("bob", segregate(fixture.timeMs + DAY_MS)), "notApproved");
  for (const aheadMs of [1, 731 * DAY_MS + 2]) t.equal(fixture.send("venue", segregate(fixture.timeMs + aheadMs)), "badLastDay");
  t.not(fixture.send("venue", linked([...segregate(fixture.timeMs + DAY_MS), ...segregate(0)])), "ok");
  t.same([fixture.query("segregation", {}).margin, fixture.query("contracts", {}).segregation], ["portfolio", undefined]);
  fixture.must(["venue", segregate(fixture.timeMs + DAY_MS)]);
  const lastDayMs = fixture.timeMs + 500;
  t.match(fixture.must(["venue", segregate(lastDayMs)]).events, [{ name: "marginSegregated", lastDayMs }]);
  fixture.second();
  t.equal(fixture.send("venue", segregate(fixture.timeMs + DAY_MS)), "alreadySegregated");
  fixture.upgrade(withKind("portfolio"));
  t.match(fixture.query("segregation", {}, fixture.addTwin()), { margin: "segregated", lastDayMs });
  t.equal(open({ revision: 2 }).send("venue", segregate(lastDayMs)), "revisionTooLow");
  t.throws(() => open({ revision: 2, margin: "segregated" }), /needs revision 3/);
});

t.test("X425: the switch changes nobody's margin, and a mixed account can only reduce, protect, repay and post", async (t) => {
  const fixture = open().borrow("alice", { lots: 10_000, dollars: 1_000 });
  fixture.trade("alice", "bob", 5_000);
  fixture.must(["alice", order("buy", 100, 9_950)]);
  const before = fixture.health("alice");
  fixture.must(["venue", segregate(fixture.timeMs + DAY_MS)]);
  t.same(fixture.health("alice"), { ...before, products: ["perpetuals", "collateral"] });
  fixture.must(["bob", order("sell", 100, 9_950, { mode: "immediateOrCancel" })]);
  t.match(fixture.health("alice").positions, [{ size: 5_000, buys: 0 }], "its earlier order ends when it would fill");
  const refused = [order("buy", 100, 9_900), order("sell", 5_001, 10_100), order("buy", 100, 9_900, { market: ETH }), stop()];
  for (const each of [...refused, stop({ market: ETH, isReduceOnly: true })]) t.equal(fixture.send("alice", each), "otherProduct");
  fixture.must(["alice", stop({ isReduceOnly: true }), post(1), op("deposit", { asset: USD, grains: DOLLAR }), withdraw(1)]);
  t.equal(mixedOf(fixture), 1);
  fixture.trade("bob", "alice", 5_000);
  t.same([mixedOf(fixture), fixture.health("alice").products], [0, ["collateral"]]);
});

t.test("X426: from the last day on, the book gets a position at a limit that moves away from the mark", async (t) => {
  const { fixture, runTo } = openSwitched({}, (each) =>
    each.must(
      ["dave", order("buy", 2_000, 10_000), order("buy", 3_000, 9_990)],
      ["alice", stop(), order("buy", 100, 9_000, { market: ETH })],
    ),
  );
  const sizes = [-1, 0, 10, 11].map((second) => runTo(second) && fixture.sizeOf("alice"));
  t.same(sizes, [5_000, 3_000, 3_000, 0], "10 ticks are 12/300 of the discount of 250");
  t.equal(mixedOf(fixture), 1);
  t.match(runTo(12).events, [{ name: "triggerEnded", why: "settled" }]);
  t.same([mixedOf(fixture), fixture.sizeOf("bob"), fixture.contract().fund.size], [0, -5_000, 0]);
  t.match(fixture.account("alice"), { holdings: [{ lots: 10_000 }] });
});

t.test("X426: without bids, mixed accounts close at the mark against each other first, and no equity changes", async (t) => {
  const { fixture, runTo } = openSwitched({ parameters: { periodSeconds: 3_600 } }, (each) => {
    each.borrow("carol", { lots: 10_000 }).trade("dave", "carol", 2_000);
    each.must(["dave", order("buy", 100, 9_700)], ["bob", order("buy", 5_000, 9_100, { isReduceOnly: true })]);
  });
  const equities = () => [...["alice", "bob", "carol", "dave"].map((name) => fixture.health(name).equity), fixture.contract().fund.equity];
  runTo(MIXED_OFFER_SECONDS - 1);
  const before = equities();
  t.equal(fixture.sizeOf("alice"), 5_000);
  t.same(closesOf(runTo(MIXED_OFFER_SECONDS)), [
    [idOf("carol"), "settled", 2_000],
    [idOf("bob"), "deleveraged", 3_000],
    [idOf("alice"), "settled", 5_000],
  ]);
  for (const [at, equity] of equities().entries()) t.ok(Math.abs(equity - before[at]) < DOLLAR / 100, "only a second's funding");
  t.same([mixedOf(fixture), fixture.contract().fund.size, fixture.contract().openInterest], [0, 0, 2_000]);
});

t.test("X426: nothing closes in a halted market or without a price, and the next round takes it", async (t) => {
  const round = MIXED_OFFER_SECONDS + MIXED_MATCH_SECONDS;
  const { fixture, runTo } = openSwitched();
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "cancelsOnly" }]);
  runTo(MIXED_OFFER_SECONDS + 5);
  runTo(MIXED_OFFER_SECONDS + 15, { [BTC]: 0 });
  fixture.must(["venue", { type: "marketSet", market: BTC, state: "open" }]);
  runTo(round);
  t.same([fixture.sizeOf("alice"), fixture.contract().status], [5_000, "stale"]);
  runTo(round + MIXED_OFFER_SECONDS, { [BTC]: 10_000 });
  t.equal(mixedOf(fixture), 0);
});

t.test("X426: after a halt of the chain across the offers, the book still gets the position first", async (t) => {
  const { fixture, runTo, lastDayMs } = openSwitched();
  fixture.run([], lastDayMs + 1_000 * (MIXED_OFFER_SECONDS - 58) - fixture.timeMs);
  runTo(MIXED_OFFER_SECONDS + 10);
  t.same([fixture.contract().status, fixture.sizeOf("alice")], ["live", 5_000]);
  fixture.must(["dave", order("buy", 5_000, 9_990)]);
  runTo(MIXED_OFFER_SECONDS + 22);
  t.same([mixedOf(fixture), fixture.sizeOf("dave"), fixture.sizeOf("bob")], [0, 5_000, -5_000]);
});

t.test("X426: a second serves a bounded number of accounts, in turn, and one that cannot close holds up no other", async (t) => {
  const { fixture, runTo } = openSwitched({ limits: { mixedMax: 1 } }, (each) => {
    for (const subaccount of [1, 2]) {
      each.borrow("carol", { lots: 10_000, subaccount });
      each.must(["carol", order("sell", 1_000, 10_000, { subaccount })], ["dave", order("buy", 1_000, 10_000)]);
    }
    each.must(["dave", order("sell", 2_000, 10_000)]);
  });
  t.same(
    [-1, 0, 1, 2, 3].map((second) => runTo(second) && mixedOf(fixture)),
    [3, 3, 2, 2, 1],
  );
});
