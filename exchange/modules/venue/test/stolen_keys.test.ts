/** The scenario in which a thief has all keys of a venue with price feeds and perpetuals, and how the announcements read. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { announcementOf, encodeKeys, venueAnnouncementOf } from "../../../types/venue/announcement.ts";
import { VENUE_DELAY_MS_DEFAULT as DELAY_MS } from "../../../types/venue/venue.ts";
import { margin } from "../../margin/api.ts";
import { IDLE_CHAIN } from "../../margin/sim/fixture.ts";
import { state as marginState } from "../../margin/state/index.ts";
import { BTC, ETH, idOf, MarginFixture, SPOT, slotsOf, USD } from "../../margin/test/margin_fixture.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { oracles } from "../../oracles/api.ts";
import { encodeReporters } from "../../oracles/wire/feeds.ts";
import { venue } from "../api.ts";
import { describeAnnouncement } from "../wire/description.ts";

const THIEVES = ["alice", "bob", "carol", "dave"].map(idOf);
const TERMS = { initialPpm: 400_000, capUnits: 1_000_000, takerPpm: 0, makerPpm: 0, rebatePpm: 0 };
const RATE = [margin, "setTerms", { market: BTC, ...TERMS }];
const REPORTERS = [oracles, "setFeed", { symbol: "BTC/USD", decimals: 2, jumpPpm: 100_000, reporters: encodeReporters(THIEVES) }];
const SIGNERS = [venue, "setSigners", { keys: encodeKeys(THIEVES), threshold: 1, guardian: THIEVES[0] }];

/** The thief has tried each operation directly, and then announced and approved it. */
function robbed(t) {
  const fixture = new MarginFixture({
    chain: IDLE_CHAIN,
    signers: { keys: encodeKeys([idOf("venue"), idOf("erin")]), threshold: 2, delayMs: DELAY_MS },
  });
  const guarded = () => {
    const [keys, feeds] = [venue, oracles].map((api) => fixture.ledger.modules.active.find((each) => each.api === api));
    const reporters = feeds.query("feed", { symbol: "BTC/USD" }).output.reporters.map(({ reporter }) => reporter);
    return { rate: fixture.contract().maintenancePpm, reporters: reporters.toSorted(), guardian: keys.query("status", {}).output.guardian };
  };
  const before = guarded();
  const operations = [RATE, REPORTERS, SIGNERS];
  for (const operation of operations)
    t.same(
      ["venue", "guardian"].map((name) => fixture.send(name, slotsOf(...operation))),
      ["notApproved", "notApproved"],
    );
  t.equal(fixture.send("venue", { type: "marketSet", market: SPOT, state: "cancelsOnly" }), "notVenue");
  fixture.must(
    ["venue", ...operations.map((operation) => slotsOf(venue, "announce", announcementOf(...operation)))],
    ["erin", ...[1, 2, 3].map((announcement) => slotsOf(venue, "approve", { announcement }))],
  );
  return { fixture, guarded, before, dueMs: fixture.timeMs + DELAY_MS };
}

t.test("X64: the venue's keys are taken: no rate or reporter changes for 48 hours", async (t) => {
  const { fixture, guarded, before, dueMs } = robbed(t);
  t.equal(fixture.send("guardian", slotsOf(venue, "reopen", { announcement: 1 })), "notReopening", "not even with the guardian's key");
  fixture.addTwin();
  for (let hour = 1; hour < 48; hour++) fixture.run([], 3_600_000);
  fixture.run([], dueMs - 1 - fixture.timeMs);
  t.same(guarded(), before);
  fixture.run();
  t.same(guarded(), before, "X501: after a gap in the prices, the rate waits for up to an hour");
  fixture.run([], 3_600_000);
  t.same(guarded(), { rate: 200_000, reporters: THIEVES.toSorted(), guardian: THIEVES[0] }, "if nobody acts, they change then");
});

t.test("X64: the guardian strikes out what stolen keys have announced, and lowers a cap at once", async (t) => {
  const { fixture, guarded, before } = robbed(t);
  fixture.run([], DELAY_MS - 10);
  const lowerCap = slotsOf(margin, "lowerCap", { market: BTC, capUnits: 5 });
  t.same([fixture.send("venue", lowerCap), fixture.send("guardian", lowerCap)], ["notGuardian", "ok"]);
  const [strike, halt] = [slotsOf(venue, "strike", { announcement: 0 }), slotsOf(venue, "halt", { market: BTC })];
  const urgent = (name) =>
    [strike, halt]
      .map((slots) => fixture.bytesOf([name, slots]))
      .map((bytes) => fixture.ledger.plain.priorityClaims(bytes, 0, bytes.length) !== undefined);
  t.same(
    [urgent("guardian"), urgent("venue")],
    [
      [true, true],
      [false, false],
    ],
    "MK20",
  );
  t.equal(fixture.send("guardian", strike, halt), "ok");
  t.same(urgent("guardian"), [false, false]);
  fixture.run([], DELAY_MS);
  t.same(guarded(), before);
});

t.test("X64: terms that were announced before the guardian lowered a cap do not raise it again", async (t) => {
  const fixture = new MarginFixture({ chain: IDLE_CHAIN, signers: { delayMs: DELAY_MS } });
  const announce = (fields) => slotsOf(venue, "announce", announcementOf(margin, "setTerms", { market: BTC, ...TERMS, ...fields }));
  const termsOf = ({ events }) => events.flatMap(({ name, market, capUnits }) => (name === "termsSet" ? [[market, capUnits]] : []));
  fixture.must(["venue", announce({ capUnits: 5 }), announce({}), announce({ market: ETH })]);
  fixture.must(["guardian", slotsOf(margin, "lowerCap", { market: BTC, capUnits: 5 })], ["venue", announce({ capUnits: 7 })]);
  // X501: with such a gap in the prices, terms wait for an hour.
  t.same(termsOf(fixture.run([], DELAY_MS + 3_600_000)), [
    [BTC, 5],
    [ETH, 1_000_000],
    [BTC, 7],
  ]);
});

t.test("X64, X47: a reopening that was announced before a halt does not undo it", async (t) => {
  let isFaulty = false;
  function create(context) {
    const own = marginState.create(context);
    const { clearing } = own.callbacks;
    return { ...own, callbacks: { clearing: { ...clearing, check: (market) => clearing.check(market) && !isFaulty } } };
  }
  const fixture = new MarginFixture({ chain: IDLE_CHAIN, signers: { delayMs: DELAY_MS }, state: { ...marginState, create } });
  const announce = (state) =>
    fixture.must(["venue", slotsOf(venue, "announce", venueAnnouncementOf({ type: "marketSet", market: BTC, state }))]);
  const stateAfter = (ms) => fixture.run([], ms) && marketsOf(fixture.ledger).market(BTC).state;
  const halts = {
    guardian: () => fixture.must(["guardian", slotsOf(venue, "halt", { market: BTC })]),
    check() {
      isFaulty = true;
      fixture.run();
      isFaulty = false;
    },
  };
  for (const [name, halt] of Object.entries(halts)) {
    announce("open");
    halt();
    fixture.run([], 1_000);
    announce("open");
    fixture.run([], 1_000);
    announce("open");
    fixture.addTwin();
    t.same([stateAfter(DELAY_MS - 1_500), stateAfter(1_000)], ["cancelsOnly", "open"], `${name}: only a later one opens`);
    halt();
    t.equal(stateAfter(DELAY_MS), "cancelsOnly", `${name}: one from an earlier halt does not`);
    announce("open");
    t.equal(stateAfter(DELAY_MS), "open");
  }
  announce("cancelsOnly");
  fixture.run([], 1_000);
  announce("open");
  t.same([stateAfter(DELAY_MS - 500), stateAfter(1_000)], ["cancelsOnly", "open"], "the venue can plan a pause");
});

t.test("describeAnnouncement: shows the operation in symbols and decimals, and anything else in hex", async (t) => {
  const names = {
    apis: [venue, oracles, margin],
    admissions: [
      { asset: USD, grainDigits: 0, unit: 1e6 },
      { asset: 2, grainDigits: 3, unit: 0 },
    ],
    orderUnitsMin: 10,
    asset: (asset) => [undefined, { symbol: "USD", decimals: 6 }, { symbol: "ETH", decimals: 9 }][asset],
    market: (market) => (market === BTC ? "BTC-PERP" : undefined),
    feed: () => ({ symbol: "BTC/USD", decimals: 2 }),
  };
  const opening = { type: "marketOpen", market: 0, base: 2, quote: USD, lot: 1_000, tickValue: 10 };
  const cases = [
    [announcementOf(...RATE), "margin.setTerms: market BTC-PERP, initial 40%, capUnits 1000000, taker 0%, maker 0%, rebate 0%"],
    [
      announcementOf(margin, "openContract", { feed: 1, asset: USD, lot: 5, sizeDecimals: 3, tick: 50, ...TERMS }),
      /: feed BTC\/USD, asset USD, lot 0.005, tick 0.5, /,
    ],
    [announcementOf(...REPORTERS), /^oracles.setFeed: symbol BTC\/USD, decimals 2, jump 10%, reporters( \w{64}){4}$/],
    [venueAnnouncementOf(opening), "markets.marketOpen: market ETH/USD, tick 0.01, lot 0.001"],
    [venueAnnouncementOf({ ...opening, base: 9, lot: 0 }), "markets.marketOpen: market 9/1, lot 0 grains, tickValue 10 grains"],
    [venueAnnouncementOf({ type: "assetAdmit", asset: USD, grainDigits: 2, unit: 10_000 }), /asset USD, step 0.0001, minimum 10$/],
    [venueAnnouncementOf({ type: "marketSet", market: 9, state: "open", batchMs: 500 }), "market 9, state open, auctions every 500 ms"],
    [venueAnnouncementOf({ ...opening, lot: 3_000 }), /tick 0.00333/],
    [{ module: 1, operation: 45, payload: new Uint8Array(64).fill(255, 2).fill(45, 0, 1) }, "module 1, operation 45: payload 2d00ffff"],
    [{ module: 200, operation: 1, payload: Uint8Array.of(1, 2) }, "module 200, operation 1: payload 0102"],
  ];
  for (const [announced, text] of cases) {
    const { operation, terms } = describeAnnouncement(announced, names);
    t.match(
      `${operation}: ${Object.entries(terms)
        .map((term) => term.join(" "))
        .join(", ")}`,
      text,
    );
  }
  // A thief must not be able to blind the guardian with bytes that cannot be shown.
  const stream = createStream(64, "announcements");
  t.doesNotThrow(() => {
    for (let count = 0; count < 3_000; count++) {
      const [announced] = stream.pick(cases);
      const payload = announced.payload.slice();
      for (let changes = 0; changes < 3; changes++) payload[stream.below(payload.length)] = stream.pick([0, 1, 255, stream.below(256)]);
      describeAnnouncement({ ...announced, payload }, names);
    }
  });
});
