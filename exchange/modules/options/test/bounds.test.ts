/** What users and reporters can grow, and where it ends. */

import t from "tap";
import { encodeKeys } from "../../../types/venue/announcement.ts";
import { venue } from "../../../types/venue/venue.ts";
import { violationsOf } from "../../margin/test/conservation.ts";
import { BTC, DOLLAR, IDLE_CHAIN, idOf, order, slotsOf } from "../../margin/test/margin_fixture.ts";
import { options } from "../api.ts";
import { encodeStrikes, encodeSurfaces, LISTED_VAULTS_MAX, SURFACE_POINTS } from "../wire/series.ts";
import { FAR_MS, listOp, OptionsFixture, optionsEventsOf, optionsOp } from "./options_fixture.ts";

t.test("X33, MK20: only a report that would be stored has priority", async (t) => {
  const fixture = new OptionsFixture();
  fixture.list();
  const isPriority = (sender, afterMs, expiryMs = FAR_MS) => {
    const surfaces = encodeSurfaces([{ feed: 1, expiryMs, forward: 10_000, volatilities: SURFACE_POINTS.map(() => 600_000) }]);
    const bytes = fixture.bytesOf([sender, optionsOp("report", { timeMs: fixture.timeMs + afterMs, surfaces })]);
    return fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length) !== undefined;
  };
  const claims = [
    isPriority("reporter 1", 1),
    isPriority("alice", 1),
    isPriority("reporter 1", -2_000),
    isPriority("reporter 1", 1, FAR_MS + 1_000),
  ];
  t.same(claims, [true, false, false, false]);
});

t.test("X93: settling series early makes no room for more on the same day", async (t) => {
  const fixture = new OptionsFixture({ optionsLimits: { dailySeriesMax: 3 } });
  fixture.must(["venue", listOp(), optionsOp("settleExpiry", { perpetual: BTC, expiryMs: FAR_MS })]);
  t.same([fixture.send("venue", listOp()), fixture.run([["venue", listOp()]], 86_400_000).codes], ["noRoom", ["ok"]]);
});

t.test("X93, X101: a key alone lists 256 series and then 32 a day, which leaves the room to other keys", async (t) => {
  const signers = { keys: encodeKeys(["venue", "alice", "bob"].map(idOf)), threshold: 2 };
  const fixture = new OptionsFixture({ signers, chain: IDLE_CHAIN });
  const puts = (from, count) => listOp({ hasFuture: false, kinds: "puts", strikes: Array.from({ length: count }, (_, at) => from + at) });
  const codesOf = (name, listings, afterMs = 1) =>
    fixture.run(
      listings.map((each) => [name, each]),
      afterMs,
    ).codes;
  const thefts = [puts(100, 64), puts(200, 64), puts(300, 64), puts(400, 57), puts(400, 56), puts(500, 1)];
  t.same(codesOf("alice", thefts), ["ok", "ok", "ok", "notApproved", "ok", "notApproved"]);
  fixture.addTwin();
  const futures = Array.from({ length: 29 }, (_, at) => listOp({ expiryMs: FAR_MS + 1_000 * (at + 1), strikes: [] }));
  t.same(codesOf("bob", futures), [...Array(28).fill("ok"), "notApproved"], "a new expiry counts as 8 more");
  t.same(codesOf("alice", [puts(500, 33), puts(500, 32), puts(600, 1)], 86_400_000), ["notApproved", "ok", "notApproved"]);
  const payload = new Uint8Array(options.operations.list.bytes);
  const terms = { perpetual: BTC, expiryMs: FAR_MS, batchMs: 0, hasFuture: false, kinds: "both" };
  options.operations.list.encode({ ...terms, strikes: encodeStrikes(Array.from({ length: 64 }, (_, at) => 600 + at)) }, payload, 0);
  const announcing = slotsOf(venue, "announce", { module: options.id, operation: options.operations.list.number, payload });
  fixture.must(["alice", announcing], ["bob", slotsOf(venue, "approve", { announcement: 1 })]);
  t.equal(optionsEventsOf(fixture.run()).length, 128, "an announced listing needs no allowance");
});

t.test("X96: the series of an asset end at 2^48 scaled base units, and no forward rises beyond three times that", async (t) => {
  const fixture = new OptionsFixture({ revision: 0, terms: { capUnits: 560_000_000 } })
    .open("alice", 100_000_000)
    .open("bob", 1_500_000_000);
  const [market] = fixture.list({ strikes: [] });
  const size = 300_000_000;
  fixture.must(["bob", order("sell", size, 10_000, { market, mode: "postOnly" })], ["alice", order("buy", size, 10_000, { market })]);
  t.equal(fixture.series(market).openInterest, Math.floor(2 ** 48 / DOLLAR));
  const markAt = (price) => {
    fixture.prices[BTC] = price;
    fixture.until(fixture.timeMs + 4_000);
    return [fixture.series(market).mark, fixture.ask("expiries", {}).expiries[0].status];
  };
  t.same([29_900, 30_100, 29_000].flatMap(markAt), [29_900, "live", 29_900, "stale", 29_000, "live"]);
  t.same(violationsOf(fixture), []);
});

t.test("X67: vaults are listed in pages", async (t) => {
  const fixture = new OptionsFixture().open("alice", 10_000);
  const plans = Array.from({ length: LISTED_VAULTS_MAX + 1 }, (_, index) => {
    const open = optionsOp("openVault", { subaccount: index + 1, from: 0, perpetual: BTC, tenorDays: 7, grains: 10 * DOLLAR });
    return ["alice", { type: "subaccountOpen", subaccount: index + 1 }, open] as const;
  });
  fixture.must(...plans);
  const first = fixture.ask("vaults", { from: 0 });
  t.same([first.vaults.length, first.next], [LISTED_VAULTS_MAX, LISTED_VAULTS_MAX + 1]);
  t.match(fixture.ask("vaults", { from: first.next }), { vaults: { length: 1, 0: { vault: first.next, cash: 10 * DOLLAR } }, next: 0 });
});

t.test("X143: an account with only an order in a series, a restored ledger counts the same work for it", async (t) => {
  const chain = new OptionsFixture({ revision: 3 }).open("alice", 5_000);
  const [future] = chain.list();
  chain.second();
  chain.must(["alice", order("buy", 100, 9_500, { market: future })]);
  const twin = chain.addTwin();
  chain.second();
  t.same(twin.query("work"), chain.ledger.query("work"));
});
